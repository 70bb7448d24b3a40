package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.coordinator.batch.SlurmCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The partitions to which a run submits its allocations.
 *
 * @param nodes what each of their nodes has
 * @param exclusive whether a job gets a whole node there, however little it asks for
 */
public record Partitions(List<Resources> nodes, boolean exclusive) {
  /** Matches the configuration of a cluster that allocates only whole nodes. */
  private static final Pattern LINEAR = Pattern.compile("(?m)^SelectType +=.*select/linear");

  /** Asks Slurm about the partitions that the options name, or else about the default one. */
  public static Partitions of(SlurmCommands slurm, SbatchOptions options) {
    Optional<String> names = options.value("partition");
    List<String> command =
        new ArrayList<>(List.of("sinfo", "--noheader", "--Node", "--format=%P|%c|%m|%h|%G"));
    names.ifPresent(list -> command.add("--partition=" + list));
    String listing = slurm.ask(command);
    // Without scontrol, or without an answer, the partitions' own settings have to be enough.
    String configuration = slurm.run(List.of("scontrol", "show", "config")).text();
    return parse(listing, configuration, /* onlyDefault= */ names.isEmpty());
  }

  /** Reads the output of {@code sinfo} and of {@code scontrol show config}. */
  static Partitions parse(String listing, String configuration, boolean onlyDefault) {
    List<String[]> rows =
        listing
            .lines()
            .filter(line -> line.matches("[^|]*\\|[0-9]{1,9}\\|[0-9]{1,12}\\|[^|]*\\|.*"))
            .map(line -> line.split("\\|", 5))
            .filter(row -> !onlyDefault || row[0].endsWith("*"))
            .toList();
    return new Partitions(
        rows.stream()
            .map(row ->
                new Resources(
                    Double.parseDouble(row[1]),
                    // A site that does not manage memory leaves it at the default of 1 MiB.
                    row[2].equals("1") ? Double.POSITIVE_INFINITY : Double.parseDouble(row[2]),
                    Resources.gpusIn(row[4])))
            .toList(),
        rows.stream().anyMatch(row -> row[3].equals("EXCLUSIVE"))
            || LINEAR.matcher(configuration).find());
  }
}
