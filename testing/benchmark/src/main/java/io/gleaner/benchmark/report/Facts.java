package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.MachineLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Describes the conditions of a measurement: the date, the machine and the versions. */
public final class Facts {
  private Facts() {}

  /**
   * Returns the current conditions, one line each.
   *
   * @param commit the measured commit and the command that measured it
   * @param versions the versions of the server and the peers
   * @param load the CPU time that other programs used meanwhile
   */
  public static List<String> now(String commit, String versions, MachineLoad load)
      throws IOException {
    String processor = value(Path.of("/proc/cpuinfo"), "model name");
    double gib =
        Double.parseDouble(value(Path.of("/proc/meminfo"), "MemTotal").split(" ", 2)[0])
            / (1 << 20);
    List<String> facts = new ArrayList<>();
    facts.add(
        Instant.now(Clock.systemUTC()).truncatedTo(ChronoUnit.MINUTES) + ", commit " + commit);
    facts.add(
        String.format(
            Locale.ROOT,
            "%d processors (%s), %.0f GiB, Linux %s, Java %s",
            Runtime.getRuntime().availableProcessors(),
            processor,
            gib,
            System.getProperty("os.version"),
            System.getProperty("java.version")));
    facts.add(versions);
    if (!load.quiet()) {
      facts.add(
          String.format(
              Locale.ROOT,
              "Other programs used %.0f %% of the CPU time, so the times may be too high",
              load.share() * 100));
    }
    return facts;
  }

  private static String value(Path file, String name) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> line.startsWith(name))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse("0 unknown");
  }
}
