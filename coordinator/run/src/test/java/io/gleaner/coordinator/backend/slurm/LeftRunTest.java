package io.gleaner.coordinator.backend.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.SlotRange;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.WorkerRequest;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.job.session.JobFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeftRunTest {
  private static final JobName JOB = new JobName("thumbs");

  @TempDir private Path cluster;

  @ParameterizedTest
  @CsvSource({
    "CANCELLED,idle,'',true",
    "TIMEOUT,mixed-,'',true",
    "forgotten,allocated,'',true",
    "CANCELLED,idle*,'',false",
    "forgotten,down,'',false",
    "NODE_FAIL,idle,'',false",
    "COMPLETING,completing,'',false",
    "forgotten,mixed,gleaner-w|9.0,false"
  })
  void aWorkerIsGoneOnlyIfItsJobHasEndedOnANodeInService(
      String jobState, String nodeState, String step, boolean gone) throws IOException {
    StateFolder state = new StateFolder(JOB, cluster.resolve("state"));
    OpenJob job =
        new OpenJob(
            JOB,
            "u1",
            Endpoints.of("amqp://broker", "redis://ledger"),
            new JobFiles(state, "u1").prepare(),
            false);
    RunFolder folder = RunFolder.open(job, "work", cluster.resolve("shared"), Map.of());
    folder.writeWorker(
        "w",
        new WorkerRequest(new WorkerPlan(new SlotRange(0, 1, 4), null), 0),
        cluster,
        List.of("java"));
    folder.writeJob("w", "5");
    folder.files().write("w.status", "started node1\n");
    // Nobody waits for a worker that was asked to stop before.
    folder.withdraw("w");
    String listed =
        jobState.equals("forgotten")
            ? ""
            : "5|%s|None|main|%s".formatted(jobState, folder.scriptCall("w").get(0));
    Map<String, String> env =
        TestJobs.standIns(
            cluster,
            Map.of(
                "squeue",
                "if [ $1 = --steps ]; then echo '%s'; else echo '%s'; fi".formatted(step, listed),
                "sinfo",
                "echo 'node1|%s'".formatted(nodeState),
                "scancel",
                "true"));

    Throwable doubt = catchThrowable(LeftRun.workersIn(state, env).get(0)::stop);

    if (gone) {
      assertThat(doubt).isNull();
      assertThat(RunFolder.notedIn(state)).isEmpty();
      assertThat(cluster.resolve("shared")).isEmptyDirectory();
    } else {
      assertThat(doubt).hasMessageContaining("has not confirmed");
      assertThat(LeftRun.workersIn(state, env)).hasSize(1);
      assertThat(folder.isFor("work")).isFalse();
    }
  }
}
