package io.gleaner.worker.handler.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.container.Engine;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.StandInProgram;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GpusTest {
  private static final Map<String, String> ASSIGNED = Map.of("CUDA_VISIBLE_DEVICES", "2,3");

  @TempDir Path dev;

  @Test
  void aHostWithoutADriverGetsNoOptions() {
    assertThat(Gpus.of(Engine.DOCKER, ASSIGNED, Map.of(), dev)).isEqualTo(Gpus.NONE);
  }

  @Test
  void devicesAreNumberedAnewWhereTheEngineHidesTheOthers() throws IOException {
    Files.createFile(dev.resolve("nvidiactl"));
    List<Bytes> anew = List.of(Bytes.utf8("CUDA_VISIBLE_DEVICES=0,1"));

    assertThat(Gpus.of(Engine.DOCKER, ASSIGNED, Map.of(), dev))
        .isEqualTo(new Gpus(List.of("--gpus=\"device=2,3\""), anew));
    assertThat(Gpus.of(Engine.PODMAN, ASSIGNED, Map.of(), dev))
        .isEqualTo(
            new Gpus(List.of("--device=nvidia.com/gpu=2", "--device=nvidia.com/gpu=3"), anew));
    assertThat(Gpus.of(Engine.APPTAINER, ASSIGNED, Map.of(), dev))
        .isEqualTo(new Gpus(List.of("--nv"), List.of()));
    assertThat(Gpus.of(Engine.DOCKER, Map.of("CUDA_VISIBLE_DEVICES", ""), Map.of(), dev))
        .isEqualTo(Gpus.NONE);
  }

  @Test
  void inASlurmJobEnginesGetUuidsAndTheTrialGetsOneGpu() throws IOException {
    Map<String, String> env = inSlurmJob("echo '0, GPU-aa-1'; echo '1, GPU-bb-2'");
    HostGpus docker = HostGpus.of(Engine.DOCKER, oneGpu(), env, dev);

    assertThat(docker.forTrial().options()).containsExactly("--gpus=\"device=GPU-aa-1\"");
    assertThat(HostGpus.of(Engine.PODMAN, oneGpu(), env, dev).forItem(Map.of(Gpus.CUDA, "1")))
        .isEqualTo(
            new Gpus(
                List.of("--device=nvidia.com/gpu=GPU-bb-2"),
                List.of(Bytes.utf8("CUDA_VISIBLE_DEVICES=0"))));
    assertThat(HostGpus.of(Engine.DOCKER, ItemResources.NONE, env, dev).forTrial())
        .isEqualTo(Gpus.NONE);
  }

  @Test
  void aSlurmJobsNumbersAreNeverPassedOffAsTheNodes() throws IOException {
    Map<String, String> env = inSlurmJob("exit 9");

    assertThatThrownBy(() -> HostGpus.of(Engine.DOCKER, oneGpu(), env, dev))
        .hasMessageContainingAll("UUIDs", "exit code 9", "apptainer");
    assertThat(HostGpus.of(Engine.APPTAINER, oneGpu(), env, dev).forTrial().options())
        .containsExactly("--nv");
  }

  private static ItemResources oneGpu() {
    return new HandlerSettings(Settings.NONE.with(JobSettings.ITEM_GPUS, 1.0)).resources();
  }

  private Map<String, String> inSlurmJob(String nvidiaSmi) throws IOException {
    Files.createFile(dev.resolve("nvidiactl"));
    Path program = Files.writeString(dev.resolve("nvidia-smi"), "#!/bin/sh\n" + nvidiaSmi);
    StandInProgram.makeExecutable(program);
    return Map.of("SLURM_JOB_ID", "7", "CUDA_VISIBLE_DEVICES", "0,1", "PATH", dev.toString());
  }
}
