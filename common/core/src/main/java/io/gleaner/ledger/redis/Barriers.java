package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.BarrierHistory.StartedBarrier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the durability barriers of one session in rounds. A round makes one write for each link that
 * has asked, and then waits once for the disk and the replicas. Callers that arrive meanwhile share
 * the next round, because a barrier covers only the replies received before it started.
 *
 * <p>A wait for a slow sync or a stalled replica blocks all later commands on its connection, so
 * barriers that wait have a connection of their own. This class is thread-safe.
 */
final class Barriers {
  /** Two of the server's one-second sync intervals, plus a margin for the delay of its timer. */
  private static final int TWO_INTERVALS_MILLIS = 2_200;

  private static final int POLL_INTERVAL_MILLIS = 100;

  /** The maximum number of INFO polls before a barrier fails because the disk is too slow. */
  private static final int MAX_POLLS = 300;

  private static final String SYNCED = "synced its append-only file";

  private final RedisSession session;
  private final NodeFinder nodes;
  private final RedisOptions options;
  private final Durability durability;

  private volatile Connection connection;

  /** Null unless barriers must survive the sentinels' failovers. */
  private volatile @Nullable FailoverGuard guard;

  /** The barriers of the next round. */
  private Map<BarrierHistory, CompletableFuture<@Nullable Void>> waiting = new LinkedHashMap<>();

  private boolean busy;

  /** Begins on the connection that carries the session's commands. */
  Barriers(RedisSession session, Connection commands, Durability durability, NodeFinder nodes) {
    this.session = session;
    this.connection = commands;
    this.durability = durability;
    this.nodes = nodes;
    this.options = nodes.options();
  }

  /** Opens the connection for barriers, if they need one with this many replicas online. */
  CompletableFuture<@Nullable Void> prepare(int replicas) {
    if (!needsOwnConnection(replicas)) {
      return CompletableFuture.completedFuture(null);
    }
    return session
        .openConnection()
        .thenAccept(own -> {
          guard = isGuarded() ? new FailoverGuard(nodes, session.node(), own) : null;
          connection = own;
        });
  }

  private boolean needsOwnConnection(int replicas) {
    return connection == session.connection()
        && (isGuarded()
            || durability == Durability.WAITAOF_SEPARATE_CONNECTION
            || options.durability().wanted(replicas) > 0);
  }

  private boolean isGuarded() {
    return options.sentinels() && options.durability().usesReplicas();
  }

  @Nullable FailoverGuard guard() {
    return guard;
  }

  /** Requests a barrier, and completes when all writes confirmed before this call are durable. */
  CompletableFuture<@Nullable Void> pass(BarrierHistory link) {
    CompletableFuture<@Nullable Void> passed;
    synchronized (this) {
      passed = waiting.computeIfAbsent(link, it -> new CompletableFuture<>());
      if (busy) {
        return passed;
      }
      busy = true;
    }
    nextRound();
    return passed;
  }

  private void nextRound() {
    Map<BarrierHistory, CompletableFuture<@Nullable Void>> round;
    synchronized (this) {
      busy = !waiting.isEmpty();
      if (!busy) {
        return;
      }
      round = waiting;
      waiting = new LinkedHashMap<>();
    }
    CompletableFuture<Map<BarrierHistory, StartedBarrier>> written = write(round);
    CompletableFuture<?> ended =
        written
            .thenCompose(this::confirm)
            .whenComplete((done, error) -> round.values().forEach(it -> end(it, error)));
    // Polling leaves the connection free, so the next round need not wait for it.
    var _ =
        (durability == Durability.TWO_INTERVALS ? written : ended)
            .whenComplete((done, error) -> nextRound());
  }

  /** Makes the writes of a round. A barrier whose write fails ends at once, and alone. */
  private CompletableFuture<Map<BarrierHistory, StartedBarrier>> write(
      Map<BarrierHistory, CompletableFuture<@Nullable Void>> round) {
    Map<BarrierHistory, StartedBarrier> started = new ConcurrentHashMap<>();
    CompletableFuture<?>[] writes =
        round.entrySet().stream()
            .map(each ->
                each.getKey()
                    .begin(connection, session.runId())
                    .thenAccept(barrier -> started.put(each.getKey(), barrier))
                    .exceptionally(error -> end(each.getValue(), error)))
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(writes)
        .thenCompose(done ->
            // The first replica has joined. Redis waits only for the writes of the same connection.
            needsOwnConnection(replicas(started))
                ? prepare(replicas(started)).thenCompose(opened -> write(round))
                : CompletableFuture.completedFuture(started));
  }

  private static int replicas(Map<BarrierHistory, StartedBarrier> started) {
    return started.values().stream().mapToInt(StartedBarrier::replicas).max().orElse(0);
  }

  private CompletableFuture<@Nullable Void> confirm(Map<BarrierHistory, StartedBarrier> started) {
    if (started.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return sync(replicas(started))
        .thenRun(() -> {
          if (durability != Durability.VOLATILE) {
            started.forEach(BarrierHistory::passed);
          }
        });
  }

  private static @Nullable Void end(
      CompletableFuture<@Nullable Void> barrier, @Nullable Throwable error) {
    var _ = error == null ? barrier.complete(null) : barrier.completeExceptionally(error);
    return null;
  }

  /**
   * Waits until the round's writes would survive a crash. {@code replicas} is the number of
   * replicas that are online.
   */
  private CompletableFuture<@Nullable Void> sync(int replicas) {
    // Slightly below the connection's timeout, so that a slow disk or replica fails only the
    // barrier and not the connection.
    long timeoutMillis = Math.max(1, options.timeout().toMillis() * 9 / 10);
    CompletableFuture<@Nullable Void> local =
        switch (durability) {
          case ANSWER, VOLATILE -> CompletableFuture.completedFuture(null);
          case WAITAOF, WAITAOF_SEPARATE_CONNECTION ->
              connection
                  .waitForSync(timeoutMillis)
                  .thenAccept(count -> requireInTime(count, 1, SYNCED));
          case TWO_INTERVALS -> pollUntilSynced(null, 0, 0);
        };
    int wanted = options.durability().wanted(replicas);
    FailoverGuard failovers = guard;
    return local
        .thenCompose(done ->
            failovers == null
                ? connection.waitForReplicas(wanted, timeoutMillis)
                : failovers.replicate(wanted, timeoutMillis))
        .thenAccept(count -> requireReplicated(count, wanted, replicas));
  }

  private static void requireReplicated(long count, int wanted, int online) {
    if (count < wanted && online < wanted) {
      throw notDurable(
          ("the ledger's URI has"
                  + " durability=replicas:%s, but Redis has %s online. Start the missing replicas,"
                  + " or choose another durability (docs/guides/servers.md)")
              .formatted(wanted, Replicas.inWords(online)));
    }
    requireInTime(count, wanted, "copied the latest writes to " + wanted + " of its replicas");
  }

  /**
   * Polls INFO until the server's periodic sync must have covered the round's writes. {@code
   * delayed} is the value of aof_delayed_fsync at the previous poll, or null before the first.
   */
  private CompletableFuture<@Nullable Void> pollUntilSynced(
      @Nullable String delayed, int pause, int polls) {
    Executor later = CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS);
    return CompletableFuture.runAsync(() -> {}, later)
        .thenCompose(due -> connection.info())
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
      throw notDurable("Redis has not " + what + " in time");
    }
  }

  /** Returns the transient error of a barrier that has failed for this reason. */
  static GleanerException notDurable(String why) {
    return GleanerException.unreachable(
        "the latest writes are not confirmed as durable: " + why, null);
  }
}
