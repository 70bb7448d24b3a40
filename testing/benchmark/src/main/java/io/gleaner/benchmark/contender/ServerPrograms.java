package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.process.Running;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;

/**
 * The programs of one run on the benchmark's RabbitMQ and Redis. Closing it stops them and deletes
 * their Job.
 */
final class ServerPrograms implements AutoCloseable {
  static final String JOB = "benchmark";

  private static final long POLL_MILLIS = 20;
  private static final Duration TIME_LIMIT = Duration.ofMinutes(5);

  private final Site site;
  private final Checkout checkout;
  private final Deque<Running> started = new ArrayDeque<>();
  private boolean hasJob;

  /** The value of a counter at a time of {@link System#nanoTime}. */
  record Reading(long count, long nanos) {}

  ServerPrograms(Site site, Checkout checkout) {
    this.site = site;
    this.checkout = checkout;
  }

  /** Starts a command of Gleaner for the Job. */
  Running gleaner(String command, String arguments) throws IOException {
    hasJob = true;
    return start("\"$GLEANER_PROGRAM\" %s --job %s %s".formatted(command, JOB, arguments));
  }

  Running start(String command) throws IOException {
    Running program = site.startOnServers(checkout, "exec " + command);
    started.push(program);
    return program;
  }

  /**
   * Waits until a counter has reached a value, and throws if a program fails first or if that takes
   * too long.
   */
  Reading await(Callable<Long> counter, long value) throws Exception {
    long began = System.nanoTime();
    while (true) {
      Reading reading = new Reading(counter.call(), System.nanoTime());
      if (reading.count() >= value) {
        return reading;
      }
      if (reading.nanos() - began > TIME_LIMIT.toNanos()) {
        throw started
            .element()
            .failed("it has reached only %s of %s".formatted(reading.count(), value));
      }
      letRun(POLL_MILLIS);
    }
  }

  /** Waits for a time, and throws if a program has failed by then. */
  void letRun(long millis) throws InterruptedException {
    Thread.sleep(millis);
    for (Running program : started) {
      if (program.endsWithin(Duration.ZERO)) {
        program.await();
      }
    }
  }

  /** Kills a program, and waits until all the others have succeeded. */
  void finishWithout(Running victim) throws InterruptedException {
    victim.kill();
    started.remove(victim);
    for (Running program : started) {
      if (!program.endsWithin(TIME_LIMIT)) {
        throw program.failed("the Job does not end");
      }
      program.await();
    }
  }

  @Override
  public void close() throws IOException, InterruptedException {
    started.forEach(Running::close);
    if (hasJob) {
      try (Running delete = start("\"$GLEANER_PROGRAM\" delete --force " + JOB)) {
        delete.await();
      }
    }
  }
}
