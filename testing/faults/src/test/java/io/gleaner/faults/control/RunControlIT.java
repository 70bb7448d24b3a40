package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a detached run that is scaled, killed, resumed and attached to. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class RunControlIT extends ShellLines {
  final String job = "control-" + UUID.randomUUID().toString().substring(0, 8);

  /** Returns the options that name the servers, or an empty string for the embedded ones. */
  String servers() {
    return "";
  }

  @BeforeEach
  void writeCommand() {
    write(
        "item.sh",
        """
        echo "$1" >>started
        until [ -e go ]; do sleep 0.1; done
        [ "$1" != 3 ] || [ -e fixed ] || exit 1
        echo "done $1"
        """);
  }

  @AfterEach
  void letEverythingEnd() {
    write("go", "");
  }

  @Test
  void aDetachedRunIsScaledKilledResumedAndRetriedWithoutItsCommand() throws IOException {
    // The hangup reaches the whole process group, as when a terminal is closed.
    write(
        "start.sh",
        program(
            "seq 4 | "
                + gleaner("run")
                + " --job "
                + job
                + " --detach -p 1 --max-attempts 2 -- sh item.sh {} 2>said; kill -HUP 0"));
    exit(shell("setsid -w sh start.sh"));
    assertThat(lines("said")).last().asString().contains("is running in the background");

    assertThat(exit(shell(gleaner("scale " + job) + " -p 2 2>scaled"))).isZero();
    assertThat(lines("scaled"))
        .containsExactly("gleaner: job " + job + " is scaled to 2 items at once.");
    eventually(() -> lines("started").size() == 2);
    assertThat(Files.readString(state("run.json"))).contains("item.sh").doesNotContain("@");

    kill(lines("said"));
    assertThat(exit(shell(gleaner("resume " + job) + " 2>hint"))).isZero();
    assertThat(lines("hint")).last().asString().endsWith("resume " + job + " --run");
    assertThat(exit(shell("cd / && " + gleaner("resume " + job) + " --run --detach"))).isZero();
    write("go", "");
    assertThat(exit(shell(gleaner("attach " + job) + " --keep-order >shown"))).isEqualTo(3);
    assertThat(lines("shown")).containsExactly("done 1", "done 2", "done 4");

    write("fixed", "");
    Files.delete(folder.resolve("go"));
    assertThat(exit(shell("cd / && " + gleaner("retry " + job) + " --run --detach"))).isZero();
    Process attached = shell(gleaner("attach " + job) + " >all 2>messages");
    eventually(() -> lines("all").size() == 3);
    write("go", "");
    assertThat(exit(attached)).isZero();
    assertThat(lines("messages"))
        .as("the failure that was put back")
        .noneMatch(line -> line.contains("has failed"));
    assertThat(lines("all")).containsExactlyInAnyOrder("done 1", "done 2", "done 3", "done 4");
    assertThat(exit(shell(gleaner("delete " + job) + " --force"))).isZero();
  }

  @Test
  void waitAndAttachWaitForTheTableButNotForTheNotification() {
    // The run cannot write its table before somebody has read its output.
    Process run =
        shell(
            gleaner("run --job " + job)
                + " --results t.csv --line-buffer --on-end 'until [ -e go ]; do sleep 0.1; done' -- sh -c ': >began; seq $0' ::: 30000 | { until [ -e read ] || [ -e go ]; do sleep 0.1; done; cat >/dev/null; }");
    eventually(() -> Files.exists(folder.resolve("began")));
    Process waiting = shell(gleaner("wait " + job) + " 2>waited && test -s t.csv");
    Process attached = shell(gleaner("attach " + job) + " >shown && test -s t.csv");
    eventually(
        () -> lines("waited").toString().contains("complete") && lines("shown").size() == 30_000);
    await(attached, 1_000);
    assertThat(List.of(waiting, attached)).allMatch(Process::isAlive);

    write("read", "");

    assertThat(exit(waiting)).isZero();
    assertThat(exit(attached)).isZero();
    assertThat(exit(shell(gleaner("retry " + job) + " --run >/dev/null"))).isZero();
    assertThat(run.isAlive()).isTrue();
    write("go", "");
    assertThat(exit(run)).isZero();
    assertThat(exit(shell(gleaner("delete " + job)))).isZero();
  }

  @Test
  @Tag("queue-independent")
  void theReaderOfARunMayWaitForItsJob() {
    Process line =
        shell(
            "%s -- seq ::: 30000 | { read -r first; %s && wc -l >count; }"
                .formatted(gleaner("run --job " + job), gleaner("wait " + job)));

    assertThat(exit(line)).isZero();
    assertThat(lines("count")).containsExactly("29999");
    assertThat(exit(shell(gleaner("delete " + job)))).isZero();
  }

  String gleaner(String command) {
    return "gleaner " + command + " " + servers();
  }

  Path state(String file) {
    return folder.resolve("state/gleaner/jobs").resolve(job).resolve(file);
  }

  /** Kills the run that printed these lines when it detached, and waits until it is gone. */
  static void kill(List<String> said) {
    String pid = said.getLast().replaceFirst(".* as process ([0-9]+).*", "$1");
    signal("KILL", pid);
    eventually(() -> ProcessHandle.of(Long.parseLong(pid)).isEmpty());
  }

  static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
