package io.gleaner.worker.handler.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.container.Engine;
import io.gleaner.item.Bytes;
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
    assertThat(Gpus.of(Engine.DOCKER, ASSIGNED, dev)).isEqualTo(Gpus.NONE);
  }

  @Test
  void devicesAreNumberedAnewWhereTheEngineHidesTheOthers() throws IOException {
    Files.createFile(dev.resolve("nvidiactl"));
    List<Bytes> anew = List.of(Bytes.utf8("CUDA_VISIBLE_DEVICES=0,1"));

    assertThat(Gpus.of(Engine.DOCKER, ASSIGNED, dev))
        .isEqualTo(new Gpus(List.of("--gpus=\"device=2,3\""), anew));
    assertThat(Gpus.of(Engine.PODMAN, ASSIGNED, dev))
        .isEqualTo(
            new Gpus(List.of("--device=nvidia.com/gpu=2", "--device=nvidia.com/gpu=3"), anew));
    assertThat(Gpus.of(Engine.APPTAINER, ASSIGNED, dev))
        .isEqualTo(new Gpus(List.of("--nv"), List.of()));
    assertThat(Gpus.of(Engine.DOCKER, Map.of("CUDA_VISIBLE_DEVICES", ""), dev))
        .isEqualTo(Gpus.NONE);
  }
}
