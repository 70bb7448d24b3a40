package io.gleaner.simulation.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.jvm.DaemonThreads;
import io.gleaner.queue.amqp.RealBroker;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/** Runs draws side by side, because each mostly waits, and reports all that fail. */
final class Soak {

  private static final int AT_ONCE = Integer.getInteger("gleaner.soak.parallel", 3);

  /** A draw is repeated if a feature had no effect by chance, but never after a failed check. */
  private static final int MAX_TRIALS = 4;

  private final Iterator<Draw> draws;
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  private Soak(Stream<Draw> draws) {
    this.draws = draws.iterator();
  }

  static void run(Stream<Draw> draws) {
    // This skips the test if the build has no servers.
    RealBroker.uri();
    Soak soak = new Soak(draws);
    CompletableFuture.allOf(
            Stream.generate(() ->
                    CompletableFuture.runAsync(
                        soak::work, task -> DaemonThreads.start("soak", task)))
                .limit(AT_ONCE)
                .toArray(CompletableFuture<?>[]::new))
        .join();
    assertThat(soak.failures).as("The draws that failed").isEmpty();
  }

  private synchronized Optional<Draw> next() {
    return draws.hasNext() ? Optional.of(draws.next()) : Optional.empty();
  }

  private void work() {
    Stream.generate(this::next)
        .takeWhile(Optional::isPresent)
        .flatMap(Optional::stream)
        .forEach(this::play);
  }

  private void play(Draw draw) {
    Queue<String> log = new ConcurrentLinkedQueue<>();
    long began = System.nanoTime();
    try {
      List<Feature> missing = new Trial(draw, log).run();
      for (int trials = 1; !missing.isEmpty(); trials++) {
        Check.require(trials < MAX_TRIALS, "%s had no effect.", missing);
        System.out.printf("repeating %s, because %s had no effect%n", draw, missing);
        log.clear();
        missing = new Trial(draw, log).run();
      }
      System.out.printf(
          "passed %s in %s s%n", draw, Duration.ofNanos(System.nanoTime() - began).toSeconds());
    } catch (AssertionError | IOException | RuntimeException e) {
      String failure = "%s: %s See %s".formatted(draw, e.getMessage(), save(draw, log, e));
      System.out.println("failed " + failure);
      failures.add(failure);
    }
  }

  private static Path save(Draw draw, Queue<String> log, Throwable failure) {
    Path file = Path.of("target", "soak-" + draw.seed() + ".log").toAbsolutePath();
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
      log.forEach(out::println);
      failure.printStackTrace(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }
}
