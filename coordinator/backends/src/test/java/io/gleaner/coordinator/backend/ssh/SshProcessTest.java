package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.process.Executables;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The client of a ControlMaster handles SIGINT even if it was started with that signal ignored. */
class SshProcessTest {
  @Test
  void anSshThatAsksNothingIsOutsideTheTerminalsProcessGroup() throws Exception {
    assumeTrue(Executables.exists("perl", System.getenv()), "perl is not installed");

    SshProcess ssh = SshProcess.startDetached(List.of("perl", "-e", "print getpgrp == $$"));

    assertThat(SshProcess.readLine(ssh.input())).isEqualTo("1");
  }

  @Test
  void anSshAtTheTerminalDoesNotReceiveItsSignals() throws Exception {
    assumeTrue(Executables.exists("perl", System.getenv()), "perl is not installed");
    assumeTrue(
        new ProcessBuilder("env", "--block-signal=INT", "true").start().waitFor() == 0,
        "env cannot block signals");
    String client = "$SIG{INT} = sub { die }; kill INT => $$; print 'alive'";

    SshProcess ssh = SshProcess.startAtTerminal(List.of("perl", "-e", client), line -> {});

    assertThat(SshProcess.readLine(ssh.input())).isEqualTo("alive");
  }
}
