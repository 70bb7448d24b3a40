package io.gleaner.coordinator.backend.kubernetes.client.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.bundle.Bundle;
import io.gleaner.coordinator.backend.kubernetes.client.spec.ImageFacts;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.notation.JobName;
import io.gleaner.process.Executables;
import io.gleaner.servers.Promised;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts that pods run, on this machine. */
@Timeout(120)
class PodScriptsTest {
  private static final Path SCRIPTS =
      Path.of("src/main/resources/io/gleaner/coordinator/backend/kubernetes/client")
          .toAbsolutePath();

  @TempDir private Path folder;

  @Test
  void aStoredProgramArrivesByteForByteAndReplacesTheOneBefore() throws Exception {
    if (Stream.of("redis-server", "redis-cli")
        .anyMatch(program -> Executables.onPath(program, System.getenv()).isEmpty())) {
      Promised.missing("embedded", "Redis is not installed");
    }
    byte[] content = new byte[3_000_000];
    new Random(1).nextBytes(content);
    Path java = Files.write(folder.resolve("java"), content);
    Bundle earlier = Bundle.of(List.of(new Bundle.Entry("other", java, false)));
    Bundle program = Bundle.of(List.of(new Bundle.Entry("bin/java", java, true)));
    StateFolder state = new StateFolder(new JobName("thumbs"), folder.resolve("state"));

    try (EmbeddedServers redis = EmbeddedServers.start(state, System.getenv())) {
      URI uri = redis.endpoints().ledger();
      String password = uri.getUserInfo().substring(1);
      Files.writeString(folder.resolve("password"), password);
      try (ProgramStore store = ProgramStore.connect(uri.getPort(), password)) {
        store.put(earlier);
        assertThat(store.has(program)).isFalse();
        store.put(program);
        assertThat(store.has(program)).isTrue();
      }
      String port = String.valueOf(uri.getPort());
      run(
          Map.of(),
          "spec/fetch-program.sh",
          "127.0.0.1",
          port,
          "password",
          program.hash(),
          "program");
    }

    assertThat(folder.resolve("program/bin/java")).isExecutable().hasBinaryContent(content);
    assertThat(folder.resolve("program/other")).doesNotExist();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aRequestThatIsNeverAnsweredIsGivenUpAndTheProgramIsFetchedAgain() throws Exception {
    Path java = Files.writeString(folder.resolve("java"), "the program");
    Bundle.of(List.of(new Bundle.Entry("java", java, false)))
        .writeArchive(Files.newOutputStream(folder.resolve("archive")));
    String client =
        """
        #!/bin/sh
        case $* in
          *LLEN*) echo 2 ;;
          *' 0') echo hash ;;
          *) mkdir unanswered && exec tail -f /dev/null; cat archive; echo ;;
        esac
        """;
    StandInProgram.makeExecutable(Files.writeString(folder.resolve("redis-cli"), client));

    // This stand-in passes each request to the real timeout, with a limit of one second.
    String timeout = "#!/bin/sh\nshift; PATH=${PATH#*:} exec timeout 1 ./\"$@\"\n";
    StandInProgram.makeExecutable(Files.writeString(folder.resolve("timeout"), timeout));
    Map<String, String> env = Map.of("PATH", folder + ":" + System.getenv("PATH"));
    run(env, "spec/fetch-program.sh", "127.0.0.1", "1", "/dev/null", "hash", "program");

    assertThat(folder.resolve("unanswered")).exists();
    assertThat(folder.resolve("program/java")).hasContent("the program");
  }

  @Test
  void theProbeFindsJavaAndLooksUpAUser() throws Exception {
    Path java =
        Files.writeString(folder.resolve("java"), "echo 'openjdk version \"21.0.2\" 2024' >&2\n");
    StandInProgram.makeExecutable(java);

    run(Map.of("PATH", folder + ":" + System.getenv("PATH")), "probe.sh", "report", "root");

    ImageFacts facts = ImageFacts.parse(Files.readString(folder.resolve("report")));
    assertThat(facts.java()).isEqualTo(21);
    assertThat(facts.missingPrograms()).isEmpty();
    assertThat(facts.machine()).isNotEmpty();
    assertThat(facts.values()).containsEntry("user", "0");
    assertThat(facts.needingUser().user()).isEqualTo(ImageFacts.DEFAULT_USER);
  }

  @Test
  void theWorkerGetsAHomeAndNotTheJavaOptionsOfTheUsersPrograms() throws Exception {
    Path java = Files.writeString(folder.resolve("java"), "env\n");
    StandInProgram.makeExecutable(java);

    String environment =
        run(
            Map.of("HOME", "/", "JAVA_TOOL_OPTIONS", "-Xmx9g"),
            "spec/start-worker.sh",
            folder.toString(),
            "command",
            java.toString());

    assertThat(environment.lines())
        .contains("HOME=" + folder.resolve("home"), "GLEANER_SAVED_JAVA_TOOL_OPTIONS==-Xmx9g")
        .noneMatch(line -> line.startsWith("JAVA_TOOL_OPTIONS="));
    assertThat(folder.resolve("home")).isDirectory();
  }

  private String run(Map<String, String> env, String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("/bin/sh", SCRIPTS.resolve(script).toString()));
    command.addAll(List.of(arguments));
    Path output = folder.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(env);
    Process process = builder.start();
    try {
      assertThat(process.waitFor()).as("%s", script).isZero();
      return new String(Files.readAllBytes(output), UTF_8);
    } finally {
      process.destroyForcibly();
    }
  }
}
