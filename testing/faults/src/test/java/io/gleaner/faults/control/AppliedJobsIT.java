package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Applies and runs a WorkQueueJob and a batch/v1 Job as a user would. */
@Timeout(600)
@Tag("quick")
class AppliedJobsIT {
  private static final String JOBS =
      """
      apiVersion: gleaner.io/v1
      kind: WorkQueueJob
      metadata: {name: queue}
      spec:
        parallelism: 2
        items: {file: items}
        template: {spec: {containers: [{name: it, command: [sh, -c, 'echo $LC_ALL $0']}]}}
      ---
      apiVersion: batch/v1
      kind: Job
      metadata: {name: plain}
      spec:
        template:
          spec: {restartPolicy: Never, containers: [{name: it, command: [sh, -c, 'echo grüß $LC_ALL']}]}
      """;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  void bothAreCompleteAndWhatTheyWroteIsThere() {
    try (Coordination here = new Coordination(folder, Map.of("LC_ALL", "POSIX"))) {
      here.start();
      here.write("items", "a\nb\nc\n");
      here.write("jobs.yaml", JOBS);
      here.gleaner("apply", "-f", "jobs.yaml");
      here.gleaner("wait", "wqj/queue", "job/plain", "--for=condition=complete", "--timeout=4m");

      assertThat(here.gleaner("results", "queue", "--keep-order"))
          .isEqualTo("POSIX a\nPOSIX b\nPOSIX c\n");
      assertThat(here.gleaner("logs", "job/plain")).contains("grüß POSIX");
      assertThat(here.exitOf("delete", "plain")).isEqualTo(2);
      assertThat(here.lines("command.log").get(0)).contains("delete job/plain");
    }
  }
}
