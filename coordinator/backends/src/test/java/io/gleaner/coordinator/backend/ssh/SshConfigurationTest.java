package io.gleaner.coordinator.backend.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.process.Executables;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks the real ssh, which does not connect for that, what Gleaner's options make of a file. */
class SshConfigurationTest {
  @TempDir Path folder;

  @Test
  void localPortsAreLeftToTheUsersOwnSessions() throws Exception {
    assertThat(effective("LocalForward 8888 localhost:8888\nDynamicForward 1080"))
        .containsKey("hostname")
        .doesNotContainKeys("localforward", "dynamicforward");
  }

  @Test
  void aRemoteForwardingIsTriedButNotRequired() throws Exception {
    assertThat(effective("RemoteForward 5672 localhost:5672\nExitOnForwardFailure yes"))
        .containsKey("remoteforward")
        .containsEntry("exitonforwardfailure", "no");
  }

  @Test
  void theSettingsOfATunnelAreUndone() throws Exception {
    assumeTrue(effective("").containsKey("sessiontype"), "ssh is older than 8.7");

    assertThat(effective("SessionType none\nStdinNull yes\nForkAfterAuthentication yes"))
        .containsEntry("sessiontype", "default")
        .containsEntry("stdinnull", "no")
        .containsEntry("forkafterauthentication", "no");
  }

  private Map<String, String> effective(String settings) throws Exception {
    assumeTrue(Executables.exists("ssh", System.getenv()), "ssh is not installed");
    Path file = Files.writeString(folder.resolve("config"), settings + "\n");
    SshHost host =
        new SshHost("lab", OptionalInt.empty(), List.of("ssh", "-F", file.toString(), "lab"));
    List<String> options = SshConfiguration.of(host).options(Duration.ofMinutes(1));
    return SshConfiguration.of(new SshHost("lab", OptionalInt.empty(), host.commandWith(options)))
        .values();
  }
}
