package io.gleaner.worker.cli;

import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.ShortProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a worker when the end of its Slurm job has moved, and when its run is being requeued. The
 * batch script {@code allocation.sh} describes the files.
 */
final class SlurmWatch {
  private static final Logger LOG = LoggerFactory.getLogger(SlurmWatch.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** A longer time between two polls suggests that the job was suspended. */
  private static final long MAX_GAP_SECONDS = 3;

  /** The least time between two questions to Slurm for which nothing gives a reason. */
  private static final long MIN_ASK_SECONDS = 15;

  private static final long RETRY_SECONDS = 60;

  private final Path files;
  private final Consumer<Duration> timeLeft;
  private final Consumer<Boolean> handover;
  private boolean handingOver;
  private String times = "";
  private long askInSeconds;

  /**
   * Creates a watch without starting it.
   *
   * @param limit the time that the job had left at the worker's start, if that is known
   */
  SlurmWatch(
      Path files,
      @Nullable Duration limit,
      Consumer<Duration> timeLeft,
      Consumer<Boolean> handover) {
    this.files = files;
    this.timeLeft = timeLeft;
    this.handover = handover;
    this.askInSeconds = limit == null ? RETRY_SECONDS : secondsUntilNextQuestion(limit);
  }

  /** Starts two threads, so that a slow answer from Slurm cannot delay a handover. */
  void start() {
    DaemonThreads.start("watch-handover", () -> repeat(elapsed -> checkHandover()));
    DaemonThreads.start("watch-time-left", () -> repeat(this::checkTimeLeft));
  }

  private static void repeat(Consumer<Duration> check) {
    while (true) {
      long before = System.nanoTime();
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      check.accept(Duration.ofNanos(System.nanoTime() - before));
    }
  }

  void checkHandover() {
    boolean announced =
        read(files.resolveSibling("handover")).map(it -> !it.isBlank()).orElse(handingOver);
    if (announced != handingOver) {
      handingOver = announced;
      handover.accept(announced);
    }
  }

  /** Asks Slurm if the end may have moved in the time that has elapsed since the last call. */
  void checkTimeLeft(Duration elapsed) {
    String latest = read(Path.of(files + ".times")).orElse(times);
    askInSeconds -= elapsed.toSeconds();
    if (askInSeconds <= 0 || elapsed.toSeconds() > MAX_GAP_SECONDS || !latest.equals(times)) {
      times = latest;
      Optional<Duration> left = askSlurm();
      left.ifPresent(timeLeft);
      askInSeconds = left.map(SlurmWatch::secondsUntilNextQuestion).orElse(RETRY_SECONDS);
    }
  }

  /** A run that is away reports no change, so the worker also asks whenever half its time is up. */
  private static long secondsUntilNextQuestion(Duration left) {
    return Math.max(MIN_ASK_SECONDS, left.toSeconds() / 2);
  }

  private Optional<Duration> askSlurm() {
    ProcessBuilder script =
        new ProcessBuilder("/bin/bash", files.resolveSibling("time-left.sh").toString());
    String answer = ShortProgram.of(script, Duration.ofMinutes(2)).run().output().text();
    try {
      return Optional.of(Duration.ofSeconds(Long.parseLong(answer.strip())));
    } catch (NumberFormatException e) {
      LOG.debug("Slurm did not say how much time is left", e);
      return Optional.empty();
    }
  }

  private static Optional<String> read(Path file) {
    try {
      return Optional.of(Files.readString(file));
    } catch (IOException e) {
      LOG.debug("{} cannot be read", file, e);
      return Optional.empty();
    }
  }
}
