package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A shell command line whose output is checked, so that a wrong run never yields a figure. {@link
 * Site#start} lists the variables that the line can use.
 *
 * @param input the file for the standard input
 * @param expected the lines that must be printed, in any order
 * @param onServers whether the line gets the variables that name the benchmark's servers
 */
record Script(String line, Path input, List<String> expected, boolean onServers) {
  static final Path NO_INPUT = Path.of("/dev/null");

  private static final double NANOS_PER_SECOND = 1e9;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  private static final Duration LAST_LINE_LIMIT = Duration.ofMinutes(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  Script(String line, Path input, List<String> expected) {
    this(line, input, expected, /* onServers= */ false);
  }

  /** Times the script, and throws if it fails, prints wrong results or does not end. */
  Timing time(Site site, Checkout checkout) throws IOException, InterruptedException {
    Timing timing = timeUpTo(TIME_LIMIT, site, checkout);
    if (timing.stopped()) {
      throw new IllegalStateException("it did not end within " + TIME_LIMIT.toSeconds() + " s");
    }
    return timing;
  }

  /** Times the script, and stops it at the limit. Throws if it fails or prints wrong results. */
  Timing timeUpTo(Duration limit, Site site, Checkout checkout)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(site.folder(), "script", ".out");
    long began = System.nanoTime();
    try (Running running = start(site, checkout, output)) {
      if (!running.endsWithin(limit)) {
        return new Timing(limit.toNanos() / NANOS_PER_SECOND, /* stopped= */ true);
      }
      double seconds = (System.nanoTime() - began) / NANOS_PER_SECOND;
      check(running, output);
      return new Timing(seconds, /* stopped= */ false);
    }
  }

  /**
   * Times the script until it has printed a number of lines, which leaves out its cleaning up.
   * Throws as {@link #time} does.
   */
  Timing timeToLine(int lines, Site site, Checkout checkout)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(site.folder(), "script", ".out");
    long began = System.nanoTime();
    try (Running running = start(site, checkout, output)) {
      while (Files.readAllLines(output).size() < lines && !running.endsWithin(POLL_INTERVAL)) {
        if (System.nanoTime() - began > LAST_LINE_LIMIT.toNanos()) {
          throw running.failed("it did not end within " + LAST_LINE_LIMIT.toSeconds() + " s");
        }
      }
      double seconds = (System.nanoTime() - began) / NANOS_PER_SECOND;
      check(running, output);
      return new Timing(seconds, /* stopped= */ false);
    }
  }

  private Running start(Site site, Checkout checkout, Path output) throws IOException {
    String redirected = line + " >" + output.getFileName();
    return site.start(checkout, redirected, input, onServers);
  }

  private void check(Running running, Path output) throws IOException, InterruptedException {
    running.await();
    List<String> printed = Files.readAllLines(output);
    if (!printed.stream().sorted().toList().equals(expected.stream().sorted().toList())) {
      throw running.failed("its results are wrong");
    }
  }
}
