package io.gleaner.coordinator.backend.slurm.scheduler;

import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Slurm job inside which this run was started.
 *
 * @param nodes what the job has on each of its nodes
 */
public record SurroundingJob(String id, Map<String, Share> nodes) {
  private static final Pattern NODE_GROUP =
      Pattern.compile("\\sNodes=(\\S+) CPU_IDs=([0-9,-]+) Mem=([0-9]+)(?: GRES(?:_IDX)?=(\\S*))?");

  /** Matches a generic resource that consists of devices, such as {@code gpu:a100:2(IDX:0,3)}. */
  private static final Pattern DEVICES =
      Pattern.compile("(?:^|,)([^:,(]+)[^,(]*?(?::([0-9]{1,9}))?\\(IDX:([0-9][0-9,-]*)\\)");

  /** Matches one entry of SLURM_JOB_CPUS_PER_NODE, where {@code 4(x2)} stands for two nodes. */
  private static final Pattern CPU_COUNT = Pattern.compile("([0-9]{1,6})(?:\\(x([0-9]{1,6})\\))?");

  /**
   * What a job has on one node.
   *
   * @param memory in MiB
   * @param devices the number of devices of each generic resource, such as gpu
   */
  record Share(int cpus, double memory, Map<String, Integer> devices) {
    Resources resources() {
      return new Resources(cpus, memory, devices.getOrDefault("gpu", 0));
    }
  }

  /** Returns the job that SLURM_JOB_ID names, unless it has ended and the variable is left over. */
  public static Optional<SurroundingJob> find(SlurmCommands slurm) {
    String id = slurm.env().getOrDefault("SLURM_JOB_ID", "");
    if (!id.matches("[0-9]+")) {
      return Optional.empty();
    }
    slurm.require("scontrol", "srun");
    SlurmCommands.Output shown = slurm.run(List.of("scontrol", "--details", "show", "job", id));
    if (shown.isTemporaryFailure()) {
      throw GleanerException.unreachable("scontrol failed: " + shown.error(), null);
    }
    return parse(
        id,
        shown.text(),
        slurm.env().getOrDefault("SLURM_JOB_CPUS_PER_NODE", ""),
        list -> slurm.ask(List.of("scontrol", "show", "hostnames", list)).lines().toList());
  }

  /**
   * Reads the output of {@code scontrol --details show job}.
   *
   * @param cpusPerNode the value of SLURM_JOB_CPUS_PER_NODE, or empty
   * @param hostNames expands a list such as {@code node[1-3]}
   */
  static Optional<SurroundingJob> parse(
      String id, String shown, String cpusPerNode, Function<String, List<String>> hostNames) {
    // The id of an array's last task is also that of the array, for which all tasks are shown.
    String details =
        Stream.of(shown.split("(?m)^(?=JobId=)", -1))
            .filter(job -> job.startsWith("JobId=" + id + " ") && job.contains("JobState=RUNNING"))
            .findFirst()
            .orElse("");
    List<Integer> usableCpus = cpuCounts(cpusPerNode);
    Map<String, Share> nodes = new LinkedHashMap<>();
    for (Matcher group = NODE_GROUP.matcher(details); group.find(); ) {
      double memory = Resources.mebibytes(group.group(3));
      Map<String, Integer> devices = devices(Objects.requireNonNullElse(group.group(4), ""));
      for (String node : hostNames.apply(group.group(1))) {
        // CPU_IDs lists every hardware thread of the job's cores, even those that it may not use.
        int threads = count(group.group(2));
        int cpus = nodes.size() < usableCpus.size() ? usableCpus.get(nodes.size()) : threads;
        nodes.put(node, new Share(Math.min(cpus, threads), memory, devices));
      }
    }
    return nodes.isEmpty() ? Optional.empty() : Optional.of(new SurroundingJob(id, nodes));
  }

  private static List<Integer> cpuCounts(String cpusPerNode) {
    List<Integer> counts = new ArrayList<>();
    for (Matcher entry = CPU_COUNT.matcher(cpusPerNode); entry.find(); ) {
      int repeats = entry.group(2) == null ? 1 : Integer.parseInt(entry.group(2));
      counts.addAll(Collections.nCopies(repeats, Integer.parseInt(entry.group(1))));
    }
    return counts;
  }

  private static Map<String, Integer> devices(String resources) {
    Map<String, Integer> devices = new TreeMap<>();
    for (Matcher entry = DEVICES.matcher(resources); entry.find(); ) {
      // Old versions give only the indexes.
      int count = entry.group(2) == null ? count(entry.group(3)) : Integer.parseInt(entry.group(2));
      devices.merge(entry.group(1), count, Integer::sum);
    }
    return devices;
  }

  /** Counts the numbers in a list such as {@code 0-3,8}. */
  private static int count(String ranges) {
    return Stream.of(ranges.split(",", -1))
        .map(range -> range.split("-", -1))
        .mapToInt(ends -> Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
        .sum();
  }

  Share node(String name) {
    return Objects.requireNonNull(nodes.get(name), name);
  }

  /** Returns the resources of each node. */
  public List<Resources> resources() {
    return nodes.values().stream().map(Share::resources).toList();
  }

  /**
   * Returns the options with which {@code srun} gives one task all that the job has on a node. A
   * step that names no devices inherits the job's request, which may be per task or for all nodes.
   */
  List<String> stepRequest(String node) {
    Share share = node(node);
    String cpus = "--cpus-per-task=" + share.cpus();
    if (nodes.values().stream().allMatch(each -> each.devices().isEmpty())) {
      return List.of(cpus);
    }
    String devices =
        share.devices().entrySet().stream()
            .map(kind -> kind.getKey() + ":" + kind.getValue())
            .collect(Collectors.joining(","));
    return List.of(cpus, "--gres=" + (devices.isEmpty() ? "none" : devices));
  }
}
