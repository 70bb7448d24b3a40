package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one known Redis process, together with its durability barrier. Only one barrier
 * runs at a time. Callers that arrive meanwhile share the next one, because a barrier covers only
 * the replies received before it started.
 */
final class RedisSession {
  /** Two of the server's one-second sync intervals, plus a margin for the delay of its timer. */
  private static final int TWO_INTERVALS_MILLIS = 2_200;

  private static final int POLL_INTERVAL_MILLIS = 100;

  /** The maximum number of INFO polls before a barrier fails because the disk is too slow. */
  private static final int MAX_POLLS = 300;

  private static final String SYNCED = "synced its append-only file";

  private final Connection connection;
  private final Connection barrierConnection;
  private final String runId;
  private final Durability durability;
  private final @Nullable FailoverGuard guard;
  private final SessionKeeper keeper;

  private CompletableFuture<@Nullable Void> last = CompletableFuture.completedFuture(null);

  /**
   * True while the most recently requested barrier has not started, so that further callers can
   * share it.
   */
  private boolean waiting;

  /**
   * Creates a session. Barriers run on {@code barrierConnection}, which may be the same object as
   * {@code connection}. {@code guard} is null unless barriers must survive the sentinels'
   * failovers.
   */
  RedisSession(
      Connection connection,
      Connection barrierConnection,
      String runId,
      Durability durability,
      @Nullable FailoverGuard guard,
      SessionKeeper keeper) {
    this.guard = guard;
    this.connection = connection;
    this.barrierConnection = barrierConnection;
    this.runId = runId;
    this.durability = durability;
    this.keeper = keeper;
  }

  /**
   * Completes with this session after checking that the server has not lost writes that an earlier
   * barrier confirmed. Fails if it has. The check writes nothing, so that a server that refuses
   * writes can still be read.
   */
  CompletableFuture<RedisSession> checked() {
    StartedBarrier seen = keeper.latestBarrier.get();
    return seen == null || seen.uid.isEmpty()
        ? CompletableFuture.completedFuture(this)
        : begin(Bytes.utf8("dry").array()).thenApply(begun -> this);
  }

  Connection connection() {
    return connection;
  }

  private Stream<Connection> connections() {
    return Stream.of(connection, barrierConnection).distinct();
  }

  void whenLost(Runnable lost) {
    connections().forEach(each -> each.whenLost(lost));
  }

  void close() {
    connections().forEach(Connection::close);
  }

  @Nullable FailoverGuard guard() {
    return guard;
  }

  String runId() {
    return runId;
  }

  /** Returns the longer {@link Connection#silenceNanos silence} of the two connections. */
  long silenceNanos(long now) {
    return Math.max(connection.silenceNanos(now), barrierConnection.silenceNanos(now));
  }

  /** Requests a barrier, and completes when all writes confirmed before this call are durable. */
  CompletableFuture<@Nullable Void> pass() {
    CompletableFuture<@Nullable Void> turn = new CompletableFuture<>();
    CompletableFuture<@Nullable Void> before;
    CompletableFuture<@Nullable Void> mine;
    synchronized (this) {
      if (waiting) {
        return last;
      }
      waiting = true;
      before = last;
      mine = turn.thenCompose(now -> next());
      last = mine;
    }
    var _ = before.whenComplete((done, error) -> turn.complete(null));
    return mine;
  }

  private CompletableFuture<@Nullable Void> next() {
    synchronized (this) {
      waiting = false;
    }
    return begin().thenCompose(begun -> sync(begun.replicas).thenAccept(done -> passed(begun)));
  }

  private void passed(StartedBarrier barrier) {
    if (durability != Durability.VOLATILE) {
      keeper.latestBarrier.accumulateAndGet(
          barrier, (old, now) -> now != null && now.follows(old) ? now : old);
    }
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
  private CompletableFuture<StartedBarrier> begin(byte[]... arguments) {
    StartedBarrier before = keeper.latestBarrier.get();
    return barrierConnection
        .script(LuaScript.BARRIER, keeper.keys.ofBarrier(), arguments)
        .thenApply(answer -> {
          ReplyFields in = new ReplyFields(answer);
          if (!in.text().equals(runId)) {
            throw GleanerException.unreachable(
                "the latest writes are not confirmed as durable: Redis was restarted", null);
          }
          StartedBarrier begun =
              new StartedBarrier(runId, in.text(), in.number(), in.number(), in.integer());
          if (!begun.uid.isEmpty() && !begun.follows(before)) {
            throw GleanerException.permanent(
                keeper.options
                    + " has come back with an older state of this Job than it had"
                    + " confirmed: an old backup was restored, or writes were lost by"
                    + " its disk or in a failover. Items that finished since then may"
                    + " be missing. Repeat the gleaner run or gleaner fill command"
                    + " with the same input, then run gleaner fill --missing");
          }
          return begun;
        });
  }

  /**
   * Waits until the barrier's write would survive a crash. {@code replicas} is the number of
   * replicas that are online.
   */
  private CompletableFuture<@Nullable Void> sync(int replicas) {
    // Slightly below the connection's timeout, so that a slow disk or replica fails only the
    // barrier and not the connection.
    long timeoutMillis = Math.max(1, keeper.options.timeout().toMillis() * 9 / 10);
    CompletableFuture<@Nullable Void> local =
        switch (durability) {
          case ANSWER, VOLATILE -> CompletableFuture.completedFuture(null);
          case WAITAOF, WAITAOF_SEPARATE_CONNECTION ->
              barrierConnection
                  .waitForSync(timeoutMillis)
                  .thenAccept(count -> requireInTime(count, 1, SYNCED));
          case TWO_INTERVALS -> pollUntilSynced(null, 0, 0);
        };
    int wanted = keeper.options.durability().wanted(replicas);
    return local
        .thenCompose(done ->
            guard == null
                ? barrierConnection.waitForReplicas(wanted, timeoutMillis)
                : guard.replicate(wanted, timeoutMillis))
        .thenAccept(count -> requireReplicated(count, wanted, replicas));
  }

  private static void requireReplicated(long count, int wanted, int online) {
    if (count < wanted && online < wanted) {
      throw GleanerException.unreachable(
          ("the latest writes are not confirmed as durable: the ledger's URI has"
                  + " durability=replicas:%s, but Redis has %s online. Start the missing replicas,"
                  + " or choose another durability (docs/reference/servers.md)")
              .formatted(wanted, Replicas.inWords(online)),
          null);
    }
    requireInTime(count, wanted, "copied the latest writes to " + wanted + " of its replicas");
  }

  /**
   * Polls INFO until the server's periodic sync must have covered the barrier's write. {@code
   * delayed} is the value of aof_delayed_fsync at the previous poll, or null before the first.
   */
  private CompletableFuture<@Nullable Void> pollUntilSynced(
      @Nullable String delayed, int pause, int polls) {
    Executor later = CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS);
    return CompletableFuture.runAsync(() -> {}, later)
        .thenCompose(due -> barrierConnection.info())
        .thenCompose(info -> {
          String now = info.getOrDefault("aof_delayed_fsync", "");
          if (!now.equals(delayed)) {
            // This is the first poll, or a sync was delayed, so the wait of two intervals
            // starts again.
            return pollUntilSynced(now, TWO_INTERVALS_MILLIS, polls + 1);
          } else if (Objects.equals(info.get("aof_last_write_status"), "ok")
              && Objects.equals(info.get("aof_pending_bio_fsync"), "0")) {
            return CompletableFuture.completedFuture(null);
          }
          requireInTime(0, polls < MAX_POLLS ? 0 : 1, SYNCED);
          return pollUntilSynced(now, POLL_INTERVAL_MILLIS, polls + 1);
        });
  }

  private static void requireInTime(long count, int wanted, String what) {
    if (count < wanted) {
      throw GleanerException.unreachable(
          "the latest writes are not confirmed as durable: Redis has not " + what + " in time",
          null);
    }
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
