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
 */
record Script(String line, Path input, List<String> expected) {
  static final Path NO_INPUT = Path.of("/dev/null");

  private static final double NANOS_PER_SECOND = 1e9;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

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
    try (Running running = site.start(checkout, line + " >" + output.getFileName(), input)) {
      if (!running.endsWithin(limit)) {
        return new Timing(limit.toNanos() / NANOS_PER_SECOND, /* stopped= */ true);
      }
      double seconds = (System.nanoTime() - began) / NANOS_PER_SECOND;
      running.await();
      List<String> printed = Files.readAllLines(output);
      if (!printed.stream().sorted().toList().equals(expected.stream().sorted().toList())) {
        throw running.failed("its results are wrong");
      }
      return new Timing(seconds, /* stopped= */ false);
    }
  }
}
