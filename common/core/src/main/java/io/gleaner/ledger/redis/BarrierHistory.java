package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the latest barrier that one link has passed, in any session, and so detects that Redis
 * has lost confirmed writes. This class is thread-safe.
 */
final class BarrierHistory {
  private final JobKeys keys;
  private final RedisOptions options;
  private final AtomicReference<@Nullable StartedBarrier> latest = new AtomicReference<>();

  BarrierHistory(JobKeys keys, RedisOptions options) {
    this.keys = keys;
    this.options = options;
  }

  /**
   * Fails if the session's server has lost writes that an earlier barrier confirmed. The check
   * writes nothing, so that a server that refuses writes can still be read.
   */
  CompletableFuture<?> checkNothingLost(RedisSession session) {
    StartedBarrier seen = latest.get();
    return seen == null || seen.uid.isEmpty()
        ? CompletableFuture.completedFuture(true)
        : begin(session.connection(), session.runId(), Bytes.utf8("dry").array());
  }

  /**
   * Runs the barrier's write without waiting for the disk. Fails with a transient error if Redis
   * has restarted.
   *
   * <p>Fails permanently if the Job's barrier counter is behind that of a barrier that has already
   * passed. In that case an old backup was restored, a replica without the latest writes took over,
   * or the disk lost synced data. Items acknowledged since then are neither in the queue nor in the
   * ledger, so continuing would silently lose them.
   */
  CompletableFuture<StartedBarrier> begin(
      Connection connection, String runId, byte[]... arguments) {
    StartedBarrier before = latest.get();
    return connection
        .script(LuaScript.BARRIER.text(), keys.ofBarrier(), arguments)
        .thenApply(answer -> {
          ReplyFields in = new ReplyFields(answer);
          if (!in.text().equals(runId)) {
            throw Barriers.notDurable("Redis was restarted");
          }
          StartedBarrier begun =
              new StartedBarrier(runId, in.text(), in.number(), in.number(), in.integer());
          if (!begun.uid.isEmpty() && !begun.follows(before)) {
            throw GleanerException.permanent(
                options
                    + " has come back with an older state of this Job than it had"
                    + " confirmed: an old backup was restored, or writes were lost by"
                    + " its disk or in a failover. Items that finished since then may"
                    + " be missing. Repeat the gleaner run or gleaner fill command"
                    + " with the same input, then run gleaner fill --missing");
          }
          return begun;
        });
  }

  /** Records that a barrier's write has become durable. */
  void passed(StartedBarrier barrier) {
    latest.accumulateAndGet(barrier, (old, now) -> now != null && now.follows(old) ? now : old);
  }

  /**
   * The reply of {@code barrier.lua}: a barrier whose write is done but not yet known to be
   * durable.
   */
  record StartedBarrier(String runId, String uid, long number, long inherited, int replicas) {
    /**
     * Returns true unless this barrier shows that the writes of {@code other} were lost. A
     * different Redis process is judged by the counter value that it started with, because its own
     * barriers have raised the counter since.
     */
    boolean follows(@Nullable StartedBarrier other) {
      return other == null
          || !uid.equals(other.uid)
          || (runId.equals(other.runId) ? number > other.number : inherited >= other.number);
    }
  }
}
