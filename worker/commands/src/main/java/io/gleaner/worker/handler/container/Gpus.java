package io.gleaner.worker.handler.container;

import io.gleaner.container.Engine;
import io.gleaner.item.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What gives a container its item's GPUs.
 *
 * @param options the engine's options
 * @param variables the entries that replace the item's, because its devices are numbered anew
 */
record Gpus(List<String> options, List<Bytes> variables) {
  static final Gpus NONE = new Gpus(List.of(), List.of());
  static final String CUDA = "CUDA_VISIBLE_DEVICES";

  /**
   * Returns nothing for a host without a driver, where the options would make the engine fail.
   *
   * @param assigned the variables that restrict the item to its GPUs outside a container
   * @param uuids what the engine must be told in place of a device's number
   * @param dev the host's folder of devices
   */
  static Gpus of(Engine engine, Map<String, String> assigned, Map<String, String> uuids, Path dev) {
    String list = assigned.getOrDefault(CUDA, "");
    if (list.isEmpty()) {
      return NONE;
    }
    if (hasNvidia(dev)) {
      return nvidia(
          engine, Stream.of(list.split(",", -1)).map(it -> uuids.getOrDefault(it, it)).toList());
    }
    if (!Files.exists(dev.resolve("kfd"))) {
      return NONE;
    }
    return new Gpus(
        engine.usesFiles() ? List.of("--rocm") : List.of("--device=/dev/kfd", "--device=/dev/dri"),
        List.of());
  }

  /** Returns whether an engine is told which of NVIDIA's devices to show. Apptainer shows all. */
  static boolean areNamedTo(Engine engine, Path dev) {
    return !engine.usesFiles() && hasNvidia(dev);
  }

  /** WSL has dxg in place of NVIDIA's own devices. */
  private static boolean hasNvidia(Path dev) {
    return Files.exists(dev.resolve("nvidiactl")) || Files.exists(dev.resolve("dxg"));
  }

  private static Gpus nvidia(Engine engine, List<String> devices) {
    if (engine.usesFiles()) {
      return new Gpus(List.of("--nv"), List.of());
    }

    String positions =
        IntStream.range(0, devices.size())
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(","));
    return new Gpus(
        engine == Engine.DOCKER
            ? List.of("--gpus=\"device=" + String.join(",", devices) + "\"")
            : devices.stream().map(device -> "--device=nvidia.com/gpu=" + device).toList(),
        List.of(Bytes.utf8(CUDA + "=" + positions)));
  }
}
