package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Pauses and kills a local run while its items are running. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class RunningWorkE2E extends ShellLines {
  private static final String ITEM =
      "-- sh -c 'echo $PPID >>workers; echo $$ >>starts; until [ -e go ]; do sleep 0.2; done; echo $1' sh {} ::: a b";

  private final String job = "running-" + UUID.randomUUID().toString().substring(0, 8);
  private final List<ProcessHandle> started = new ArrayList<>();

  /** Returns the options that choose the servers. Without any, a run starts its own. */
  String servers() {
    return "";
  }

  @AfterEach
  void deleteTheJob() {
    started.forEach(ProcessHandle::destroyForcibly);
    assertThat(command("delete --force", "")).isZero();
  }

  @Test
  void items_go_on_after_a_pause_that_outlasts_their_leases() {
    Process run = start("--lease 3s -p 2 -c 2");
    List<ProcessHandle> paused = List.copyOf(started);

    paused.forEach(process -> signal("STOP", Long.toString(process.pid())));
    for (String item : lines("starts")) {
      until(() -> isStopped(item));
    }
    until(() -> command("status -o json", "") == 0 && !text("shown").contains("\"lost\" : false"));
    paused.forEach(process -> signal("CONT", Long.toString(process.pid())));
    write("go", "");

    assertThat(exit(run)).isZero();
    assertThat(lines("out")).containsExactlyInAnyOrder("a", "b");
    assertThat(lines("starts")).hasSize(2);
    assertThat(text("said")).doesNotContain("discarded");
  }

  @Test
  void a_killed_run_resumes_without_waiting_for_long_leases_and_says_what_was_lost() {
    Process killed = start("--lease 1h -p 2");
    assertThat(exit(killed.destroyForcibly())).isNotZero();
    write("go", "");

    assertThat(exit(run("--lease 1h -p 2"))).isZero();

    assertThat(lines("out")).containsExactlyInAnyOrder("a", "b");
    assertThat(text("said"))
        .containsOnlyOnce("discarded")
        .contains("2 running items")
        .doesNotContain("in use by");
  }

  @Test
  void a_silent_host_is_named_and_can_be_declared_dead() {
    Process run = start("--lease 1h -p 1 -c 2 --max-attempts 1");
    assertThat(command("declare-dead", "nowhere")).isEqualTo(2);
    assertThat(text("shown")).contains("no worker on a host named 'nowhere'");
    // The heartbeat that reports the items has also extended their leases.
    until(() -> command("status", "") == 0 && text("shown").matches("(?s).*working +0 +2\\b.*"));

    String worker = lines("workers").get(0);
    signal("STOP", worker);
    until(() -> text("said").contains("does not answer, and holds 2 items until"));
    until(() -> text("said").contains("end the wait with"));
    String host = text("said").replaceFirst("(?s).*declare-dead \\S+ (\\S+).*", "$1");
    assertThat(command("declare-dead", host)).isZero();
    assertThat(text("shown")).contains("frees 2 items");
    signal("CONT", worker);
    until(() -> lines("starts").size() == 4);
    write("go", "");

    assertThat(exit(run)).isZero();
    assertThat(lines("out")).containsExactlyInAnyOrder("a", "b");
    assertThat(text("said")).contains("2 running items: their host was declared dead");
  }

  private Process start(String options) {
    Process run = run(options);
    until(() -> lines("starts").size() == 2);
    run.children()
        .filter(child -> child.info().command().orElse("").endsWith("/java"))
        .forEach(started::add);
    return run;
  }

  private Process run(String options) {
    Process run =
        shell(
            "exec gleaner run --job %s %s %s %s >out 2>said"
                .formatted(job, servers(), options, ITEM));
    started.add(run.toHandle());
    return run;
  }

  private int command(String verb, String rest) {
    return exit(shell("gleaner %s %s %s %s >shown 2>&1".formatted(verb, servers(), job, rest)));
  }

  private String text(String file) {
    return String.join("\n", lines(file));
  }

  private static boolean isStopped(String pid) throws IOException {
    // A shell whose child was stopped just after vfork waits in state D.
    return Files.readString(Path.of("/proc", pid, "stat")).matches("(?s).*\\) [TD] .*");
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofMinutes(2)).until(condition);
  }
}
