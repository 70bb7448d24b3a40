package io.gleaner.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.jvm.StandInProgram;
import io.gleaner.process.Executables;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A Mac whose programs are scripts, except for lsof, which is the same program on Linux. */
@Timeout(60)
class MacOsTest {

  @TempDir Path root;

  @Test
  void theHostNameStaysWhenTheNetworkChanges() throws IOException {
    OperatingSystem mac = new MacOs(root);
    install("bin/hostname", "echo laptop.local");
    assertThat(mac.hostName()).contains("laptop.local");

    install("bin/hostname", "echo dhcp-17.example");
    assertThat(mac.hostName()).contains("laptop.local");
  }

  @Test
  void theMemoryIsTheKernelsTotal() throws IOException {
    install("usr/sbin/sysctl", "[ \"$*\" = '-n hw.memsize' ] && echo 17179869184");

    assertThat(new MacOs(root).memoryBytes()).hasValue(16L << 30);
  }

  @Test
  void missingProgramsLeaveTheFactsUnknown() {
    OperatingSystem mac = new MacOs(root);
    try (OperatingSystem.WakeLock awake = mac.keepAwake()) {
      assertThat(mac.hostName()).isEmpty();
      assertThat(mac.memoryBytes()).isEmpty();
    }
  }

  @Test
  void aFileThatIsOpenForWritingIsFoundByItsDescriptor() throws IOException {
    Optional<Path> lsof = Executables.onPath("lsof", System.getenv());
    assumeTrue(lsof.isPresent(), "lsof is not installed");
    install("usr/sbin/lsof", "exec " + lsof.orElseThrow() + " \"$@\"");
    Path file = root.toRealPath().resolve("my\tresults $1.txt");

    try (OutputStream open = Files.newOutputStream(file)) {
      int descriptor =
          IntStream.range(0, 1 << 16)
              .filter(number -> OperatingSystem.CURRENT.nameOf(number).equals(Optional.of(file)))
              .findFirst()
              .orElseThrow();

      assertThat(new MacOs(root).pathToReopen(descriptor)).contains(file);
    }
  }

  @Test
  void escapedBytesAreReadAsUtf8() {
    assertThat(MacOs.unescape("/r\\xc3\\xa9sultats\\\\n")).isEqualTo("/résultats\\n");
  }

  @Test
  void caffeinateWatchesThisProcessUntilTheLockIsClosed() throws Exception {
    Path report = root.resolve("report");
    assertThat(new ProcessBuilder("mkfifo", report.toString()).start().waitFor()).isZero();
    install("usr/bin/caffeinate", "exec >'" + report + "'; echo \"$@\"; read -r _");

    OperatingSystem.WakeLock awake = new MacOs(root).keepAwake();
    try (BufferedReader lines = Files.newBufferedReader(report)) {
      try (awake) {
        assertThat(lines.readLine()).isEqualTo("-i -w " + ProcessHandle.current().pid());
      }
      assertThat(lines.readLine()).isNull();
    }
  }

  private void install(String program, String script) throws IOException {
    Path file = root.resolve(program);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + script);
    StandInProgram.makeExecutable(file);
  }
}
