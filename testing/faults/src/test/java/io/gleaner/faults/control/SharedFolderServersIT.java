package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the program on nodes that share a state folder but not its lock. A node is a set of Linux
 * namespaces with its own host name and lock file.
 */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class SharedFolderServersIT extends ShellLines {
  private static final String UNSHARE = "unshare --map-root-user --uts --mount";

  private final String job = "shared-" + UUID.randomUUID();
  private final String state = "state/gleaner/jobs/" + job;
  private final List<ProcessHandle> started = new ArrayList<>();
  private String servers = "";

  @BeforeEach
  void prepareNodes() {
    assumeTrue(exit(shell(UNSHARE + " true")) == 0, "Linux namespaces cannot be created");
    write(
        "node",
        """
        hostname "$NODE"
        mkdir -p "$STATE"
        touch "lock-$NODE" "$STATE/lock"
        mount --bind "lock-$NODE" "$STATE/lock"
        exec "$@"
        """);
    // The script must not read $NODE, because a Job is refused if such a variable has changed.
    write(
        "work",
        """
        node=$(hostname)
        echo "$node $1" >>began
        until [ "$1" = 1 ] || [ -e "go-$node" ]; do sleep 0.1; done
        echo "$node $1"
        """);
  }

  @AfterEach
  void killWhatIsLeft() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void aRunOnAnotherNodeIsNotDeleted() {
    Process run = startAndAwaitSecondItem("a");
    assertThat(exit(on("b", "delete", job))).isEqualTo(2);
    assertThat(errors("b")).contains("is in use by pid %s on a".formatted(run.pid()));
    write("go-a", "");
    assertThat(exit(run)).isZero();
    assertThat(exit(on("b", "delete", job))).isZero();
  }

  @Tag("soak")
  @ParameterizedTest(name = "configured servers: {0}")
  @ValueSource(booleans = {false, true})
  void aPausedRunIsReadThenReplacedAndDoesNoDamageWhenItWakes(boolean configured) {
    if (configured) {
      useConfiguredServers();
    }
    Process old = startAndAwaitSecondItem("a");
    String paused = pause(old);
    List<String> before = checksums();
    assertThat(exit(on("b", "status", job))).isZero();
    assertThat(exit(on("b", "results", job))).isOne();
    assertThat(lines("b.out")).containsExactly("a 1");
    assertThat(exit(on("b", "delete", job))).isEqualTo(2);
    assertThat(errors("b")).contains("give --force");
    assertThat(checksums()).containsAll(before);

    Process successor = startAndAwaitSecondItem("b");
    write("go-a", "");
    exit(shell("kill -CONT " + paused));
    assertThat(exit(old)).isEqualTo(1);
    assertThat(errors("a")).contains("was taken over");
    write("go-b", "");
    assertThat(exit(successor)).isZero();
    assertThat(exit(on("a", "results", job))).isZero();
    assertThat(lines("a.out")).containsExactlyInAnyOrder("a 1", "b 2", "b 3");
    assertThat(exit(on("a", "delete", "--force " + job))).isZero();
  }

  @Tag("soak")
  @Test
  void aPausedRunIsDeletedByForceAndStaysDeleted() {
    Process old = startAndAwaitSecondItem("a");
    String paused = pause(old);
    assertThat(exit(on("b", "delete", "--force " + job))).isZero();
    exit(shell("kill -CONT " + paused));
    assertThat(exit(old)).isEqualTo(1);
    assertThat(folder.resolve(state)).doesNotExist();
  }

  @Tag("soak")
  @Test
  void twoNodesThatResumeAtTheSameMomentNeverBothRunTheJob() {
    Process winner = startAndAwaitSecondItem("first");
    for (int round = 0; round < 50; round++) {
      // A killed run leaves a silent owner, which both nodes then try to replace.
      signal(round % 10 == 0 ? "KILL" : "TERM", Long.toString(winner.pid()));
      assertThat(exit(winner)).isNotZero();
      write("began", "");
      Process a = run("a" + round);
      Process b = run("b" + round);
      until(() -> !lines("began").isEmpty() && !(a.isAlive() && b.isAlive()));
      winner = a.isAlive() ? a : b;
      String node = (winner.equals(a) ? "a" : "b") + round;
      assertThat(errors((winner.equals(a) ? "b" : "a") + round)).contains("running on " + node);
      assertThat(lines("began")).allMatch(line -> line.startsWith(node + " "));
    }
    write("go-a49", "");
    write("go-b49", "");
    assertThat(exit(winner)).isZero();
    assertThat(exit(on("last", "results", job))).isZero();
    assertThat(lines("last.out")).hasSize(3).contains("first 1");
  }

  private void useConfiguredServers() {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    assumeTrue(
        !broker.isEmpty() && !ledger.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    write("broker", broker);
    write("ledger", ledger);
    servers = "--broker-file broker --ledger-file ledger";
  }

  private Process startAndAwaitSecondItem(String node) {
    Process run = run(node);
    until(() -> lines("began").contains(node + " 2") && !lines(node + ".out").isEmpty());
    return run;
  }

  private Process run(String node) {
    return on(
        node,
        "run",
        "--job %s -p 2 --lease 10s --drain 0s --max-attempts 100 -- sh work ::: 1 2 3"
            .formatted(job));
  }

  private Process on(String node, String command, String arguments) {
    write(node + ".out", "");
    Process process =
        shell(
            "exec env NODE=%1$s STATE=%2$s %3$s sh -e node gleaner %4$s %5$s %6$s >%1$s.out 2>%1$s.err"
                .formatted(node, state, UNSHARE, command, servers, arguments));
    started.add(process.toHandle());
    return process;
  }

  /** Pauses a run with its Redis and its commands, and returns their process ids. */
  private String pause(Process run) {
    List<ProcessHandle> family =
        Stream.concat(Stream.of(run.toHandle()), run.descendants()).toList();
    started.addAll(family);
    String ids =
        family.stream().map(it -> Long.toString(it.pid())).collect(Collectors.joining(" "));
    // The command fails if one of the short-lived processes has ended.
    exit(shell("kill -STOP " + ids));
    return ids;
  }

  private List<String> checksums() {
    assertThat(exit(shell("find " + state + " -type f -exec cksum {} + >checksums"))).isZero();
    return lines("checksums");
  }

  private String errors(String node) {
    return String.join("\n", lines(node + ".err"));
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
