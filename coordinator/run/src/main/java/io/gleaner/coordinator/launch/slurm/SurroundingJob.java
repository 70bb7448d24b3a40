package io.gleaner.coordinator.launch.slurm;

import io.gleaner.failure.GleanerException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Slurm job inside which this run was started.
 *
 * @param nodes what the job has on each of its nodes
 */
record SurroundingJob(String id, Map<String, Resources> nodes) {
  private static final Pattern NODE_GROUP =
      Pattern.compile("\\sNodes=(\\S+) CPU_IDs=([0-9,-]+) Mem=([0-9]+)(?: GRES(?:_IDX)?=(\\S*))?");

  /** Returns the job that SLURM_JOB_ID names, unless it has ended and the variable is left over. */
  static Optional<SurroundingJob> find(SlurmCommands slurm) {
    String id = slurm.env().getOrDefault("SLURM_JOB_ID", "");
    if (!id.matches("[0-9]+")) {
      return Optional.empty();
    }
    slurm.require("scontrol", "srun");
    SlurmCommands.Output shown = slurm.run(List.of("scontrol", "--details", "show", "job", id));
    if (shown.isTemporaryFailure()) {
      throw GleanerException.unreachable("scontrol failed: " + shown.error(), null);
    }
    // The id of an array's last task is also that of the array, for which all tasks are shown.
    String details =
        Stream.of(shown.text().split("(?m)^(?=JobId=)", -1))
            .filter(job -> job.startsWith("JobId=" + id + " ") && job.contains("JobState=RUNNING"))
            .findFirst()
            .orElse("");
    Map<String, Resources> nodes = new LinkedHashMap<>();
    for (Matcher group = NODE_GROUP.matcher(details); group.find(); ) {
      Resources each =
          new Resources(
              count(group.group(2)),
              Resources.mebibytes(group.group(3)),
              group.group(4) == null ? 0 : Resources.gpusIn(group.group(4)));
      slurm
          .ask(List.of("scontrol", "show", "hostnames", group.group(1)))
          .lines()
          .forEach(node -> nodes.put(node, each));
    }
    return nodes.isEmpty() ? Optional.empty() : Optional.of(new SurroundingJob(id, nodes));
  }

  /** Counts the numbers in a list such as {@code 0-3,8}. */
  private static int count(String ranges) {
    return Stream.of(ranges.split(",", -1))
        .map(range -> range.split("-", -1))
        .mapToInt(ends -> Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
        .sum();
  }
}
