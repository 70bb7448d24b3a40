package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code cancel} and {@code suspend --finish} on the assembled program, with the embedded
 * servers.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CancelIT {
  /**
   * This program runs until its go file exists. On SIGTERM it records the signal and exits with 0.
   */
  private static final String PROGRAM =
      """
      trap 'echo $1 >>terminated; exit 0' TERM
      echo $1 >>started
      until [ -e go-$1 ] || [ -e go ]; do sleep 0.1; done
      echo result $1
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  final String job = "cancel-" + UUID.randomUUID().toString().substring(0, 8);

  @SuppressWarnings("NullAway.Init")
  private Coordination here;

  /** Returns the variables that name the servers. */
  Map<String, String> servers() {
    return Map.of();
  }

  @BeforeEach
  void writeFiles() {
    here = new Coordination(folder, servers());
    here.write("items", "a\nb\nc\nd\n");
    here.write("program", PROGRAM);
  }

  @AfterEach
  void endEverything() {
    here.write("go", "");
    here.close();
  }

  private Process run() {
    Process run =
        here.begin(
            "run.log",
            "run",
            "--job",
            job,
            "--items=items",
            "-p2",
            "--halt=now,fail=1",
            "--",
            "sh",
            "program");
    here.awaitLines("started", 2);
    here.awaitSaid(said -> said.contains("\"total\" : 4"), "status", job, "-o", "json");
    return run;
  }

  private void awaitStatus(String part) {
    here.awaitSaid(said -> said.contains(part), "status", job, "-o", "json");
  }

  @Test
  void cancelledItemsBecomeDeadLettersWhileTheOthersContinue() {
    Process run = run();
    assertThat(here.exitOf("cancel", job, "--item", "2", "5")).isEqualTo(2);
    assertThat(here.gleaner("cancel", job, "--item", "1,4"))
        .contains(
            "item 1 is cancelled, and is being stopped", "item 4 is cancelled, and will not start");
    here.awaitLine("started", "c");
    assertThat(here.lines("terminated")).containsExactly("a");
    // Both slots are taken, so no worker can have claimed item 4.
    awaitStatus("\"cancelled\" : 2");
    assertThat(here.gleaner("retry", job, "1")).contains("1 item put back");
    here.write("go", "");

    assertThat(ShellLines.exit(run)).isEqualTo(3);
    assertThat(here.lines("run.log"))
        .filteredOn(line -> line.startsWith("result"))
        .containsExactlyInAnyOrder("result a", "result b", "result c");
    assertThat(here.lines("started")).doesNotContain("d");
    assertThat(here.gleaner("dead-letters", job)).contains("cancelled");
    assertThat(here.exitOf("cancel", job, "--item", "2")).isEqualTo(1);
    here.gleaner("delete", job);
  }

  @Test
  void runningItemsFinishBeforeTheSuspensionAndASuspendedRunCanBeCancelled() {
    Process run = run();
    assertThat(here.gleaner("suspend", job, "--finish")).contains("after 2 running items");
    here.write("go", "");
    awaitStatus("\"suspended\" : true");
    assertThat(here.lines("started")).hasSize(2);
    assertThat(here.lines("terminated")).isEmpty();

    assertThat(here.gleaner("cancel", job)).contains("cancelled with 2 items done");
    assertThat(ShellLines.exit(run)).isEqualTo(3);
    assertThat(here.lines("run.log")).anyMatch(line -> line.contains("failed (Cancelled)"));
    here.gleaner("delete", job);
  }

  @Test
  void anAppliedJobFinishesItsRunningItemsAndCanBeCancelled() {
    assumeTrue(servers().isEmpty(), "the configured servers may have another test's coordinator");
    here.write(
        "job.yaml",
        """
        apiVersion: gleaner.io/v1
        kind: WorkQueueJob
        metadata: {name: %s}
        spec:
          parallelism: 1
          items: {list: [a, b, c]}
          template:
            spec:
              restartPolicy: Never
              containers: [{name: work, command: [sh, program], workingDir: %s}]
        """
            .formatted(job, folder));
    here.start();
    here.gleaner("apply", "-f", "job.yaml");
    here.awaitLines("started", 1);
    here.gleaner("suspend", "workqueuejob/" + job, "--finish");
    awaitStatus("\"finishing\" : true");
    here.write("go", "");
    here.gleaner("wait", "workqueuejob/" + job, "--for=condition=Suspended", "--timeout=3m");
    assertThat(here.lines("started")).containsExactly("a");
    assertThat(here.lines("terminated")).isEmpty();

    here.gleaner("cancel", "workqueuejob/" + job);
    here.gleaner("wait", "workqueuejob/" + job, "--for=condition=Failed", "--timeout=3m");
    assertThat(here.gleaner("describe", "workqueuejob/" + job)).contains("The Job was cancelled");
    here.gleaner("delete", "workqueuejob/" + job);
  }
}
