package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.Notices;
import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.JobSummary;
import java.util.function.Consumer;

/**
 * Tells a user who only watches a Job, once, that it cannot end because a large output waits for a
 * collector. The worker says so too, but its log may be on another machine.
 */
public final class CollectorHint implements Consumer<JobSummary> {
  private static final long CHECK_INTERVAL_MILLIS = 2_000;

  private final JobSession session;
  private final Notices notices;
  private long nextCheckAt;

  public CollectorHint(JobSession session, Notices notices) {
    this.session = session;
    this.notices = notices;
  }

  /** Returns whether pieces of a large output wait in the ledger. */
  public static boolean isOutputWaiting(JobSession session) {
    return session
        .calls()
        .streams(streams -> streams.list(LargeOutput.KIND + "/", "", 100))
        .stream()
        .anyMatch(stream -> stream.start() < stream.end());
  }

  @Override
  public void accept(JobSummary job) {
    if (job.now() < nextCheckAt || job.ended() || !job.leader().isEmpty()) {
      return;
    }
    nextCheckAt = job.now() + CHECK_INTERVAL_MILLIS;
    if (isOutputWaiting(session)) {
      nextCheckAt = Long.MAX_VALUE;
      notices.say(
          "an output is too large to keep in Redis, and its item waits for a collector: run gleaner results %s --follow."
              .formatted(session.job()));
    }
  }
}
