package io.gleaner.coordinator.batch;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of limit that an allocation may exceed and a smaller one may not. */
public enum SizeLimit {
  CPUS(accounting("Cpu|CPU")),
  MEMORY(accounting("Mem")),
  GPUS(accounting("GRES")),

  /** A weighted sum of the other resources. */
  BILLING(accounting("Billing")),

  /** What a node has, or what its partition allows on one node. */
  NODE(
      "node configuration is not available|can not be satisfied|More processors requested"
          + "|PartitionConfig");

  private final Pattern wording;

  SizeLimit(String wording) {
    this.wording = Pattern.compile(wording);
  }

  /** Matches the limits of a QOS or an association, such as QOSMaxCpuPerUserLimit. */
  private static String accounting(String resource) {
    return "\\b(QOS|Assoc)?(Max|Grp)(" + resource + ")";
  }

  /** Returns the limit that an error of {@code sbatch} or a pending job's reason names. */
  public static Optional<SizeLimit> namedIn(String text) {
    return Stream.of(values()).filter(limit -> limit.wording.matcher(text).find()).findFirst();
  }

  /** Returns the clause of such a text that names this limit, without sbatch's other words. */
  public String clauseIn(String text) {
    return Stream.of(text.split("[:;] ", -1))
        .filter(wording.asPredicate())
        .findFirst()
        .orElse(text);
  }
}
