package io.gleaner.worker.handler.container;

import io.gleaner.container.Engine;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The GPUs that a worker's items will get, as one engine must be told of them.
 *
 * @param uuids what the engine must be told in place of a device's number
 * @param dev the host's folder of devices
 */
record HostGpus(Engine engine, List<String> devices, Map<String, String> uuids, Path dev) {
  /** Throws if the items need GPUs that the host lacks, or that the engine cannot be told of. */
  static HostGpus of(Engine engine, ItemResources needs, Map<String, String> env, Path dev) {
    List<String> devices = needs.usesGpus() ? Capacity.of(needs, env).gpus().names() : List.of();
    return new HostGpus(
        engine, devices, Gpus.areNamedTo(engine, dev) ? GpuUuids.of(devices, env) : Map.of(), dev);
  }

  /** Returns one GPU, with which a trial shows that the engine can provide them. */
  Gpus forTrial() {
    return devices.isEmpty() ? Gpus.NONE : forItem(Map.of(Gpus.CUDA, devices.get(0)));
  }

  /** Takes the variables that restrict an item to its GPUs outside a container. */
  Gpus forItem(Map<String, String> assigned) {
    return Gpus.of(engine, assigned, uuids, dev);
  }
}
