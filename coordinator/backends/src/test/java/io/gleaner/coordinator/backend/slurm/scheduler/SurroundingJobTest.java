package io.gleaner.coordinator.backend.slurm.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.slurm.request.Resources;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurroundingJobTest {
  @Test
  void stepsAskForTheCpusThatTheJobMayUseAndNotForAllThreadsOfItsCores() {
    SurroundingJob job =
        job("2(x2),3", "a CPU_IDs=0-1 Mem=1024 GRES=", "b,c CPU_IDs=0-3,8-9 Mem=1024 GRES=");

    assertThat(job.resources()).extracting(Resources::cpus).containsExactly(2.0, 2.0, 3.0);
    assertThat(job.stepRequest("b")).containsExactly("--cpus-per-task=2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "gpu:2(IDX:0-1) | 2 | gpu:2",
        "gpu(IDX:0,2-3) | 3 | gpu:3",
        "gpu:a100:1(IDX:3),gpu:1g.5gb:2(IDX:4,6) | 3 | gpu:3",
        "gpu:a100:0(IDX:N/A),tmp(CNT:100),fpga:1(IDX:0),gpu:v100:1(IDX:0) | 1 | fpga:1,gpu:1"
      })
  void aStepAsksForAllDevicesOfItsNodeAndForNoOthers(String shown, int gpus, String request) {
    SurroundingJob job = job("", "a CPU_IDs=0-3 Mem=1024 GRES=" + shown, "b CPU_IDs=0 Mem=1 GRES=");

    assertThat(job.node("a").resources()).isEqualTo(new Resources(4, 1024, gpus));
    assertThat(job.stepRequest("a")).containsExactly("--cpus-per-task=4", "--gres=" + request);
    assertThat(job.stepRequest("b")).containsExactly("--cpus-per-task=1", "--gres=none");
  }

  private static SurroundingJob job(String cpusPerNode, String... nodeGroups) {
    String shown =
        "JobId=7 JobName=wrap\n   JobState=RUNNING Reason=None\n     Nodes="
            + String.join("\n     Nodes=", nodeGroups);
    return SurroundingJob.parse("7", shown, cpusPerNode, list -> List.of(list.split(",", -1)))
        .orElseThrow();
  }
}
