package io.gleaner.coordinator.backend.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.slurm.folder.RunFolder;
import io.gleaner.coordinator.backend.slurm.folder.WorkerRequest;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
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
    "NODE_FAIL,idle,'',111,true",
    "forgotten,down,'',111,true",
    "NODE_FAIL,down*,'',105,false",
    "NODE_FAIL,down*,'',None,false",
    "RUNNING,mixed,'',111,false",
    "CANCELLED,idle,'',50,true",
    "TIMEOUT,mixed-,'',50,true",
    "forgotten,allocated,'',50,true",
    "CANCELLED,idle*,'',50,false",
    "forgotten,down,'',50,false",
    "NODE_FAIL,idle,'',50,false",
    "COMPLETING,completing,'',50,false",
    "forgotten,mixed,gleaner-w|9.0,50,false"
  })
  void aWorkerIsGoneOnlyIfItsJobHasEndedOnANodeThatIsInServiceOrHasRebooted(
      String jobState, String nodeState, String step, String bootTime, boolean gone)
      throws IOException {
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
    folder.files().write("w.status", "time 110\nstarted node1\n");
    folder.writeTimes("w", new SlurmJob.Times(100, 200));
    // Nobody waits for a worker that was asked to stop before.
    folder.withdraw("w");
    String listed =
        jobState.equals("forgotten")
            ? ""
            : "5|%s|None|main|100 N/A|%s".formatted(jobState, folder.scriptCall("w").get(0));
    Map<String, String> env =
        TestJobs.standIns(
            cluster,
            Map.of(
                "squeue",
                "if [ $1 = --steps ]; then echo '%s'; else echo '%s'; fi".formatted(step, listed),
                "sinfo",
                "echo 'node1|%s'".formatted(nodeState),
                "scontrol",
                "echo 'NodeName=node1 Arch=x86_64 BootTime=%s SlurmdStartTime=999'"
                    .formatted(bootTime),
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
