package io.gleaner.faults.cli;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.report.SoakFacts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Collects the report's facts about the machine, the servers and the program. */
final class SoakFactsFinder {
  private final SoakFacts facts;

  SoakFactsFinder(List<String> servers, Path gleaner, String command, long leaseMillis)
      throws IOException {
    List<String> versions = new ArrayList<>(servers);
    versions.add("Java " + System.getProperty("java.version"));
    facts =
        new SoakFacts(
            LocalDate.now(ZoneOffset.UTC).toString(),
            "%d processors, %s of memory, %s %s"
                .formatted(
                    Runtime.getRuntime().availableProcessors(),
                    memory(),
                    System.getProperty("os.name"),
                    System.getProperty("os.arch")),
            versions,
            commit(gleaner),
            command,
            leaseMillis);
  }

  /**
   * Returns the commit of the checkout that contains the program, marked if there are uncommitted
   * changes.
   */
  private static String commit(Path gleaner) {
    String folder = String.valueOf(gleaner.toAbsolutePath().getParent());
    try {
      return Command.output(
              List.of("git", "-C", folder, "describe", "--always", "--dirty", "--abbrev=12"))
          .strip();
    } catch (IllegalStateException | UncheckedIOException noCheckout) {
      return "unknown";
    }
  }

  SoakFacts facts() {
    return facts;
  }

  private static String memory() throws IOException {
    String first = Files.readAllLines(Path.of("/proc/meminfo")).get(0);
    long kilobytes = Long.parseLong(first.replaceAll("[^0-9]", ""));
    return kilobytes / 1024 / 1024 + " GiB";
  }
}
