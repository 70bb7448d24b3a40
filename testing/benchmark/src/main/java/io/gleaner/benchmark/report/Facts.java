package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.MachineLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The conditions of a measurement.
 *
 * @param machine the hardware and the versions, which the report lists once for all sections
 * @param notes the date, the command, and whatever else applies only to this measurement
 */
public record Facts(String machine, List<String> notes) {
  /**
   * Returns the current conditions.
   *
   * @param commit the measured commit and the command that measured it
   * @param versions the versions of the server and the peers
   * @param load the CPU time that other programs used meanwhile
   */
  public static Facts now(String commit, String versions, MachineLoad load) throws IOException {
    String processor = value(Path.of("/proc/cpuinfo"), "model name");
    double gib =
        Double.parseDouble(value(Path.of("/proc/meminfo"), "MemTotal").split(" ", 2)[0])
            / (1 << 20);
    String machine =
        String.format(
            Locale.ROOT,
            "%d processors (%s), %.0f GiB, Linux %s, Java %s, %s",
            Runtime.getRuntime().availableProcessors(),
            processor,
            gib,
            System.getProperty("os.version"),
            System.getProperty("java.version"),
            versions);
    List<String> notes = new ArrayList<>();
    notes.add(LocalDate.now(ZoneOffset.UTC) + ", commit " + commit);
    if (!load.quiet()) {
      notes.add(
          String.format(
              Locale.ROOT,
              "Other programs used %.0f %% of the CPU time, so the times may be too high",
              load.share() * 100));
    }
    return new Facts(machine, notes);
  }

  /** Returns these conditions with one more note. */
  public Facts with(String note) {
    return new Facts(machine, Stream.concat(notes.stream(), Stream.of(note)).toList());
  }

  private static String value(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse("0 unknown");
  }
}
