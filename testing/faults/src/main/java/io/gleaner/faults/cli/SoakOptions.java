package io.gleaner.faults.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that all soaks share: the duration, the runs, and where reports and evidence go. */
final class SoakOptions {
  @Option(names = "--minutes", description = "No run begins after so many minutes.")
  private int minutes = 60;

  @Option(names = "--runs", description = "At most so many runs.")
  private int runs = Integer.MAX_VALUE;

  @Option(names = "--first-run", description = "The first run's number: repeats one of a soak.")
  private int firstRun;

  @Option(names = "--seed", description = "Makes all that is left to chance.")
  private long seed = 1;

  @Option(names = "--gleaner", required = true, description = "The assembled program.")
  private Path gleaner = Path.of("gleaner");

  @Option(names = "--keep", description = "Where the evidence of runs with violations is kept.")
  private @Nullable Path keep;

  @Option(names = "--report", description = "Where the report is written, anew after each run.")
  private @Nullable Path report;

  private long until;

  /** Starts the clock for {@code --minutes}. */
  void begin() {
    until = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
  }

  /** Returns true if the limits on time and runs allow this run to start. */
  boolean beginsWith(int run) {
    return System.nanoTime() - until < 0 && run - firstRun < runs;
  }

  int minutes() {
    return minutes;
  }

  int first() {
    return firstRun;
  }

  long seed() {
    return seed;
  }

  Path gleaner() {
    return gleaner.toAbsolutePath();
  }

  /** Creates a new parent folder for the runs' folders, so that they find no earlier evidence. */
  Path folder() throws IOException {
    return keep != null
        ? Files.createTempDirectory(Files.createDirectories(keep), "").toAbsolutePath()
        : Files.createTempDirectory("gleaner-faults-runs");
  }

  /** Writes the report if {@code --report} was given. */
  void report(String page) throws IOException {
    if (report != null) {
      Files.writeString(report, page);
    }
  }
}
