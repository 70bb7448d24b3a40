package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the commands for a run that is a batch job, with a stand-in for Slurm's scontrol. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BatchRunIT {
  private static final String[] RUN = {
    "run",
    "--job=night",
    "--refresh",
    "--max-attempts=1",
    "--drain=0s",
    "--",
    "sh",
    "work",
    ":::",
    "a"
  };

  @TempDir Path folder;

  @SuppressWarnings("NullAway.Init")
  private Coordination login;

  @BeforeEach
  void writePrograms() {
    login = new Coordination(folder, Map.of("PATH", folder + ":" + System.getenv("PATH")));
    Path scontrol =
        login.write(
            "scontrol", "#!/bin/sh\necho \"JobId=7 $(cat '%s/shown') \"\n".formatted(folder));
    assertThat(scontrol.toFile().setExecutable(true)).isTrue();
    login.write(
        "work", "echo $1 >>started; until [ -e code ]; do sleep 0.1; done; exit $(cat code)");
  }

  @Test
  void aRequeuedRunIsWaitedFor() throws InterruptedException {
    preemptRun();

    assertThat(login.gleaner("status")).containsPattern("night +Waiting");
    assertThat(login.gleaner("status", "night")).contains("(waiting for Slurm job 7)");
    assertThat(login.gleaner("resume", "night", "--run", "--detach")).contains("needs no new run");
    Process wait = login.begin("wait.log", "wait", "night");
    login.awaitLine("wait.log", "waiting to start again as Slurm job 7");
    login.write("code", "0");
    batchJob(7, 1).gleaner(RUN);

    assertThat(wait.waitFor()).isZero();
  }

  @Test
  void onlyAnotherBatchJobReopensAJobThatWasCancelledInTheQueue() throws InterruptedException {
    preemptRun();
    login.write("code", "0");

    assertThat(login.gleaner("cancel", "night")).contains("run: scancel 7");
    assertThat(batchJob(7, 1).gleaner("retry", "night")).contains("nothing is put back");
    assertThat(batchJob(7, 1).exitOf("delete", "night")).isEqualTo(2);
    assertThat(batchJob(7, 1).exitOf(RUN)).isEqualTo(3);
    assertThat(login.lines("started")).hasSize(1);
    assertThat(batchJob(8, 0).exitOf(RUN)).isZero();
  }

  @Test
  void aRunWhoseBatchJobHasEndedIsNotMovedInSilence() throws InterruptedException {
    preemptRun();
    login.write("shown", "JobState=TIMEOUT Restarts=0");
    login.write("code", "0");

    assertThat(login.exitOf("wait", "night")).isEqualTo(1);
    assertThat(login.lines("command.log").toString())
        .contains("submit the script of Slurm job 7 again");
    assertThat(login.gleaner("resume", "night", "--run"))
        .contains("ran as Slurm job 7 in the partition long");
  }

  @Test
  void aBatchScriptIsWarnedOfDetachingAndToldToBeSubmittedAgain() {
    login.write("code", "1");
    Coordination script = batchJob(7, 0);

    assertThat(
            script.exitOf("run", "--job=night", "--max-attempts=1", "--", "sh", "work", ":::", "a"))
        .isEqualTo(3);
    assertThat(script.lines("command.log").toString())
        .contains("retry night, and then submit the script of Slurm job 7 again")
        .doesNotContain("--run");
    assertThat(script.exitOf("run", "--job=night", "--detach", "--", "true", ":::", "a"))
        .isEqualTo(2);
    assertThat(script.lines("command.log").toString()).contains("when this batch script ends");
  }

  /** Starts a run as Slurm job 7, and stops it as Slurm does when it requeues the job. */
  private void preemptRun() throws InterruptedException {
    Process run = batchJob(7, 0).begin("run.log", RUN);
    login.awaitLines("started", 1);
    login.write("shown", "JobState=PENDING Restarts=1");
    run.destroy();
    assertThat(run.waitFor()).isEqualTo(75);
    assertThat(login.lines("run.log").toString())
        .contains("submit the script of Slurm job 7 again");
  }

  private Coordination batchJob(int id, int restarts) {
    return new Coordination(
        folder,
        Map.of(
            "ENVIRONMENT",
            "BATCH",
            "SLURM_JOB_ID",
            Integer.toString(id),
            "SLURM_JOB_PARTITION",
            "long",
            "SLURM_RESTART_COUNT",
            Integer.toString(restarts)));
  }
}
