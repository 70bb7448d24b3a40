package io.gleaner.worker.handler.container;

import io.gleaner.platform.ShortProgram;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.Executables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Finds the UUIDs of a Slurm job's GPUs. The job counts its own GPUs from 0, but an engine takes a
 * number for one of the whole node, which may be another job's.
 */
final class GpuUuids {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private GpuUuids() {}

  /** Returns the UUID of each device that has only a number, or throws if one is unknown. */
  static Map<String, String> of(List<String> devices, Map<String, String> env) {
    List<String> numbers = devices.stream().filter(name -> name.matches("[0-9]+")).toList();
    if (numbers.isEmpty() || !env.containsKey("SLURM_JOB_ID")) {
      return Map.of();
    }
    String program = Executables.onPath("nvidia-smi", env).map(Path::toString).orElse("nvidia-smi");
    ShortProgram.Result answer =
        ShortProgram.of(
                new ProcessBuilder(program, "--query-gpu=index,uuid", "--format=csv,noheader"),
                TIMEOUT)
            .run();
    Map<String, String> uuids = new HashMap<>();
    Pattern.compile("(?m)^([0-9]+), *(GPU-\\S+)")
        .matcher(answer.output().text())
        .results()
        .forEach(line -> uuids.put(line.group(1), line.group(2)));
    if (!uuids.keySet().containsAll(numbers)) {
      throw Preparation.failure(
          "Docker and Podman need the UUIDs of the Slurm job's GPUs (%s), but nvidia-smi %s. Use --container-engine apptainer, or make nvidia-smi available on the nodes"
              .formatted(
                  String.join(",", numbers),
                  answer.succeeded() ? "does not list all of them" : answer.problem()));
    }
    return Map.copyOf(uuids);
  }
}
