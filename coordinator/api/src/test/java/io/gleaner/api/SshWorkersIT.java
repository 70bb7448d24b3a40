package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jobs of the Java API on a host behind a stand-in for ssh. */
@Timeout(300)
public class SshWorkersIT {
  @TempDir Path home;

  /** Returns what the setup has exported, and where this class was loaded from. */
  public static final class Whereabouts implements WorkHandler {
    @Override
    public Bytes handle(WorkContext context, Bytes item) {
      Object source = getClass().getProtectionDomain().getCodeSource().getLocation();
      return Bytes.utf8(System.getenv("PLACE") + " " + source);
    }
  }

  @Test
  void aHandlerRunsFromACopyOfTheClassPath() throws IOException {
    SshWorkers workers =
        host("JAVA_HOME='%s' exec sh -c \"$2\"".formatted(System.getProperty("java.home")))
            .setup("export PLACE=there")
            .remoteDir(home.resolve("copies").toString());

    try (Job job = job().handler(Whereabouts.class).parallelism(1).on(workers).start()) {
      assertThat(job.results().map(Result::output))
          .singleElement()
          .asString()
          .startsWith("there file:" + home.resolve("copies"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theValuesOfEnvAreNotAmongAWorkersArguments(boolean onHost) throws IOException {
    String secret = "two=lines\nof a secret";
    String script =
        "printf %s \"$KEY\"; env | grep -c ^GLEANER_ASSIGNMENT; cat /proc/$PPID/cmdline";
    JobBuilder builder =
        job().env("KEY", secret + "{#}").command("sh", "-c", script).parallelism(1);
    if (onHost) {
      builder.on(
          host("JAVA_HOME='%s' exec sh -c \"$2\"".formatted(System.getProperty("java.home")))
              .remoteDir(home.resolve("copies").toString()));
    } else {
      builder.workerJavaOptions("-Xmx64m");
    }

    try (Job job = builder.start()) {
      assertThat(job.results().findFirst().orElseThrow().output())
          .startsWith(secret + "10\n")
          .contains("--env-from=")
          .containsOnlyOnce(secret);
    }
  }

  @Test
  void aJobWithoutHostsEndsWithTheReason() throws IOException {
    SshWorkers workers = host("echo No route to host >&2; exit 255").maxWait(Duration.ZERO);

    try (Job job = job().command("echo").on(workers).start()) {
      assertThatThrownBy(job::await)
          .isInstanceOf(JobException.class)
          .hasMessageContaining("lab: No route to host");
    }
    assertThatIllegalArgumentException().isThrownBy(() -> SshWorkers.hosts("0/lab"));
  }

  @Test
  void aCommandComesFromTheSoftware() throws IOException {
    Files.createSymbolicLink(
        Files.createDirectories(home.resolve("sw/bin")).resolve("tool"), Path.of("/bin/echo"));
    SshWorkers workers =
        host("JAVA_HOME='%s' exec sh -c \"$2\"".formatted(System.getProperty("java.home")))
            .remoteDir(home.resolve("copies").toString());

    try (Job job = job().command("tool").software(home.resolve("sw")).on(workers).start()) {
      assertThat(job.results().map(Result::output)).singleElement().asString().startsWith("1");
    }
  }

  @Test
  void softwareThatCannotWorkIsRefused() {
    Map.of(
            "is not one",
            job().command("tool").software(home.resolve("missing")),
            "current folder",
            job().command("tool").software(Path.of(".")),
            "Java handler",
            job().handler(Whereabouts.class).software(home),
            "into the image",
            job().command("tool").software(home).container("busybox"),
            "PATH",
            job().command("tool").software(home).env("PATH", "/bin"))
        .forEach((words, job) ->
            assertThatIllegalArgumentException()
                .isThrownBy(job::start)
                .withMessageContaining(words));
  }

  private JobBuilder job() {
    return Gleaner.job().stateHome(home).items(List.of(1));
  }

  private SshWorkers host(String script) throws IOException {
    return SshWorkers.hosts("sh " + Files.writeString(home.resolve("login"), script) + " lab");
  }
}
