package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Decides how many equal pods a run still needs near its end. The class does no I/O, and is not
 * thread-safe.
 */
final class IdlePods {
  /** How long no item must have waited before idle pods are retired. */
  static final Duration IDLE_TIME = Duration.ofMinutes(1);

  /** The idle pod that stays, so that a retry need not wait for a new one. */
  private static final int SPARE_PODS = 1;

  private @Nullable Instant idleSince;
  private int needed = Integer.MAX_VALUE;

  /** Learns the Job's state. Waiting items raise the number of pods at once. */
  void observe(JobSnapshot job, Instant now) {
    // Idle workers are what runs backup attempts, and an unsealed Job may get any number of items.
    if (job.spec().speculate() || job.total() < 0) {
      idleSince = null;
      needed = Integer.MAX_VALUE;
    } else if (job.waiting() > 0) {
      idleSince = null;
      needed = Math.max(needed, podsFor(job));
    } else if (idleSince == null) {
      idleSince = now;
    } else if (!now.isBefore(idleSince.plus(IDLE_TIME))) {
      // An item that the spare pod has taken at once has waited too, only too briefly to be seen.
      idleSince = podsFor(job) > needed ? now : idleSince;
      needed = podsFor(job);
    }
  }

  /** Returns the number of pods, which is {@link Integer#MAX_VALUE} until some were idle. */
  int needed() {
    return needed;
  }

  private static int podsFor(JobSnapshot job) {
    int slots = job.workers().stream().mapToInt(it -> it.info().slots()).max().orElse(1);
    long busy =
        job.workers().stream().filter(it -> job.isLive(it) && it.info().running() > 0).count();
    // The heartbeats may not show the items that have just started.
    long working = Math.max(busy, podsFor(job.running(), slots));
    return (int) Math.min(Integer.MAX_VALUE, working + podsFor(job.waiting(), slots) + SPARE_PODS);
  }

  private static long podsFor(long items, int slots) {
    return -Math.floorDiv(-items, Math.max(1, slots));
  }
}
