package io.gleaner.faults.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.faults.examples.ExampleProject;
import io.gleaner.faults.process.Command;
import io.gleaner.faults.servers.Rigs;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A folder on the cluster that {@code .ci/run slurm} starts, in which scripts run as an ordinary
 * user on the login host. The cluster has three nodes with 4 CPUs each, and node3 has two GPUs.
 */
final class TestCluster {
  private static final Duration PATIENCE = Duration.ofMinutes(8);

  private final Path program;
  private final Path folder;

  private TestCluster(Path program, Path folder) {
    this.program = program;
    this.folder = folder;
  }

  /** Copies the assembled program to the folder that the cluster shares, and returns the copy. */
  static Path install() throws IOException {
    Promised.orSkip("slurm");
    Path home = Path.of(System.getProperty("gleaner.program")).toRealPath().resolve("../..");
    return Path.of(
        here(
                "copy=$(mktemp -d -p \"$GLEANER_TEST_SHARED\") && cp -RL \"$1/.\" \"$copy\" && chmod -R a+rX \"$copy\" && echo \"$copy\"",
                home.normalize().toString())
            .strip());
  }

  static TestCluster inNewFolder(Path program) {
    Path folder = Path.of(here("ssh login mktemp -d -p \"$GLEANER_TEST_SHARED\"").strip());
    return new TestCluster(program, folder);
  }

  /** Runs a script on this machine, with the cluster's {@code ssh} on the PATH. */
  private static String here(String script, String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "bash", "-c", "set -e; env=$(\"$0\" env); eval \"$env\"; " + script, Rigs.SLURM));
    command.addAll(List.of(arguments));
    return Command.output(command);
  }

  /** Runs the script that crashes and heals hosts, and runs commands on them as root. */
  static void hosts(String... arguments) {
    here("\"${0%/*}/hosts\" \"$@\"", arguments);
  }

  /** Copies an example project below the folder, where the cluster's user may write to it. */
  void copy(ExampleProject project) throws IOException {
    project.copyBelow(folder);
    here("chmod -R a+rwX \"$1/docs\"", folder.toString());
  }

  /** Runs a bash script that must succeed, and returns all that it printed. */
  String sh(String script) {
    try {
      Path file = Files.createTempFile(folder, "script", ".sh");
      Files.writeString(
          file,
          "cd '%s'\nexport PATH='%s/bin':$PATH XDG_STATE_HOME=$PWD/state\n%s\n"
              .formatted(folder, program, script));
      assertThat(file.toFile().setReadable(true, /* ownerOnly= */ false)).isTrue();
      return here("ssh login bash -e \"$1\"", file.toString()).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Starts {@code gleaner run --on slurm} in the background. It writes the files out, err and pid,
   * and finally code.
   */
  void begin(int items, String arguments) {
    begin("seq %s >items".formatted(items), "-a items " + arguments);
  }

  /** Starts a run in the same way, after a script that writes its input. */
  void begin(String preparation, String arguments) {
    sh(
        """
        rm -f code; %s
        (set +e; gleaner run --on slurm %s >out 2>err & echo $! >pid; wait $!; echo $? >code) </dev/null >/dev/null 2>&1 &
        """
            .formatted(preparation, arguments));
  }

  /** Gives each host its own lock files in a Job's state folder. */
  void useLocalLocks(String job) {
    here("\"$0\" local-locks \"$1\"", folder.resolve("state/gleaner/jobs/" + job).toString());
  }

  /** Kills the run with SIGKILL, and waits until it is gone. */
  void kill() {
    sh("kill -9 $(cat pid)");
    until(() -> !read("code").isEmpty());
  }

  /** Waits for the run, which must exit with this code and leave nothing in Slurm's queue. */
  void awaitExit(int code) {
    until(() -> !read("code").isEmpty());
    assertThat(read("code")).as(read("err")).isEqualTo(Integer.toString(code));
    assertThat(queue()).as(read("err")).isEmpty();
  }

  /**
   * Waits until this many attempts have written a line to the file "started", and returns the words
   * of the last.
   */
  String[] awaitStarts(int count) {
    until(() -> lines("started").size() >= count || !read("code").isEmpty());
    assertThat(lines("started")).as(read("err")).hasSizeGreaterThanOrEqualTo(count);
    return lines("started").get(count - 1).split(" ", -1);
  }

  /** Runs the script that controls the cluster. */
  static void rig(String... arguments) {
    here("\"$0\" \"$@\"", arguments);
  }

  List<String> queue() {
    return sh("squeue --noheader --format=%i").lines().toList();
  }

  void until(Callable<Boolean> condition) {
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(500)).until(condition);
  }

  /** Returns the text of a file in the folder, or an empty text if there is none yet. */
  String read(String name) {
    try {
      Path file = folder.resolve(name);
      return Files.exists(file) ? Files.readString(file).strip() : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines(String name) {
    return read(name).lines().toList();
  }

  /** Ends what a failed test may have left running. */
  void clear() {
    sh("if [ -f pid ] && [ ! -f code ]; then kill -9 \"$(cat pid)\" || true; fi; scancel --me");
  }
}
