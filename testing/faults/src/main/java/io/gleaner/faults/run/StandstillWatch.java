package io.gleaner.faults.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.faults.check.Violation;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A background thread that checks that {@code gleaner status} says why a Job stands still. */
final class StandstillWatch implements AutoCloseable {
  /** Gleaner may take a minute to find a cause. */
  static final long SILENCE_MILLIS = 65_000;

  private static final long INTERVAL_MILLIS = 5_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final LongSupplier lastProgress;
  private final BooleanSupplier jobHasEnded;
  private final Supplier<Status> status;
  private final Thread thread = new Thread(this::watch, "watches-standstills");
  private volatile @Nullable String problem;

  /** What {@code gleaner status -o json} has printed, and how it has ended. */
  record Status(End end, String output) {}

  enum End {
    SUCCEEDED,
    /** The command's error, such as an unreachable Redis, counts as the cause. */
    FAILED,
    HUNG
  }

  /**
   * Creates an instance that is idle until {@link #start}.
   *
   * @param lastProgress returns the machine's uptime at the latest sign of a running handler
   */
  StandstillWatch(LongSupplier lastProgress, BooleanSupplier jobHasEnded, Supplier<Status> status) {
    this.lastProgress = lastProgress;
    this.jobHasEnded = jobHasEnded;
    this.status = status;
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  /** Returns the first standstill that had no stated cause. */
  List<Violation> violations() {
    return Violation.of(
        "A Job that stands still says why", Optional.ofNullable(problem).stream().toList());
  }

  /** Asks for the cause if the Job has been still for too long at this uptime. */
  void check(long now) {
    long since = lastProgress.getAsLong();
    if (problem != null || now - since < SILENCE_MILLIS) {
      return;
    }
    Optional<String> lack = lackOfCause(status.get());
    // The Job may have moved or ended while the command ran.
    if (lack.isPresent() && lastProgress.getAsLong() == since && !jobHasEnded.getAsBoolean()) {
      problem = "no item had run for %d s, and %s".formatted((now - since) / 1000, lack.get());
    }
  }

  private static Optional<String> lackOfCause(Status answer) {
    return switch (answer.end()) {
      case SUCCEEDED -> lackOfCause(answer.output());
      case FAILED -> Optional.empty();
      case HUNG -> Optional.of("gleaner status did not end");
    };
  }

  private static Optional<String> lackOfCause(String json) {
    JsonNode standstill;
    try {
      standstill = JSON.readTree(json.getBytes(StandardCharsets.UTF_8)).path("standstill");
    } catch (IOException e) {
      return Optional.of("gleaner status printed no JSON: " + e.getMessage());
    }
    if (!standstill.hasNonNull("cause")) {
      return Optional.of("gleaner status reported no standstill");
    }
    return standstill.get("cause").asText().equals("Unknown")
        ? Optional.of("gleaner status knew no cause: " + standstill.path("message").asText())
        : Optional.empty();
  }

  private void watch() {
    long pause = SILENCE_MILLIS;
    while (Polling.pause(pause)) {
      check(ProcFs.uptimeMillis());
      long untilDue = lastProgress.getAsLong() + SILENCE_MILLIS - ProcFs.uptimeMillis();
      pause = Math.max(INTERVAL_MILLIS, untilDue);
    }
  }

  /** Stops the thread, and waits until it has ended. */
  void stop() {
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop();
  }
}
