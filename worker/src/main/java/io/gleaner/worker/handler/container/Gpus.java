package io.gleaner.worker.handler.container;

import io.gleaner.container.Engine;
import io.gleaner.item.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What gives a container its item's GPUs.
 *
 * @param options the engine's options
 * @param variables the entries that replace the item's, because its devices are numbered anew
 */
record Gpus(List<String> options, List<Bytes> variables) {
  static final Gpus NONE = new Gpus(List.of(), List.of());
  private static final String CUDA = "CUDA_VISIBLE_DEVICES";

  /**
   * Returns nothing for a host without a driver, where the options would make the engine fail.
   *
   * @param assigned the variables that restrict the item to its GPUs outside a container
   * @param dev the host's folder of devices
   */
  static Gpus of(Engine engine, Map<String, String> assigned, Path dev) {
    String list = assigned.getOrDefault(CUDA, "");
    if (list.isEmpty()) {
      return NONE;
    }
    // WSL has dxg in place of NVIDIA's own devices.
    if (Files.exists(dev.resolve("nvidiactl")) || Files.exists(dev.resolve("dxg"))) {
      return nvidia(engine, list);
    }
    if (!Files.exists(dev.resolve("kfd"))) {
      return NONE;
    }
    return new Gpus(
        engine.usesFiles() ? List.of("--rocm") : List.of("--device=/dev/kfd", "--device=/dev/dri"),
        List.of());
  }

  private static Gpus nvidia(Engine engine, String list) {
    if (engine.usesFiles()) {
      return new Gpus(List.of("--nv"), List.of());
    }
    List<String> devices = List.of(list.split(",", -1));
    String positions =
        IntStream.range(0, devices.size())
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(","));
    return new Gpus(
        engine == Engine.DOCKER
            ? List.of("--gpus=\"device=" + list + "\"")
            : devices.stream().map(device -> "--device=nvidia.com/gpu=" + device).toList(),
        List.of(Bytes.utf8(CUDA + "=" + positions)));
  }
}
