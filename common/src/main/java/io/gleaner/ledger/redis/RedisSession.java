package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection whose server is known, and the durability barrier behind what it answers. One pass
 * is under way at a time; whoever asks meanwhile shares the next one, since only a write that
 * starts after the question covers what was answered before it.
 */
final class RedisSession {
  /** Two of the server's intervals of a second, and some more for its timer's own delay. */
  private static final int TWO_INTERVALS_MILLIS = 2_200;

  private static final int LOOK_AGAIN_MILLIS = 100;

  /** A disk that is so slow for so long is an error worth telling. */
  private static final int MAX_LOOKS = 300;

  private static final String SYNCED = "synced its append-only file";

  private final Connection connection;
  private final Connection apart;
  private final String runId;
  private final Durability durability;
  private final SessionKeeper keeper;

  private CompletableFuture<@Nullable Void> last = CompletableFuture.completedFuture(null);

  /** Whether the last pass has not begun, and can be shared. */
  private boolean waiting;

  /** A session whose barrier has a connection {@code apart}, which may be the same. */
  RedisSession(
      Connection connection,
      Connection apart,
      String runId,
      Durability durability,
      SessionKeeper keeper) {
    this.connection = connection;
    this.apart = apart;
    this.runId = runId;
    this.durability = durability;
    this.keeper = keeper;
  }

  /** This session, unless a barrier was seen to pass and the server has an older state. */
  CompletableFuture<RedisSession> checked() {
    Begun seen = keeper.newest.get();
    return seen == null || seen.uid.isEmpty()
        ? CompletableFuture.completedFuture(this)
        : begin().thenApply(begun -> this);
  }

  Connection connection() {
    return connection;
  }

  private Stream<Connection> connections() {
    return Stream.of(connection, apart).distinct();
  }

  void whenLost(Runnable lost) {
    connections().forEach(each -> each.whenLost(lost));
  }

  void close() {
    connections().forEach(Connection::close);
  }

  /** As {@link Connection#stuckSince}, on either connection. */
  boolean stuckSince(long nanos) {
    return connections().anyMatch(each -> each.stuckSince(nanos));
  }

  /** Passes the barrier. */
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
    var unused = before.whenComplete((done, error) -> turn.complete(null));
    return mine;
  }

  private CompletableFuture<@Nullable Void> next() {
    synchronized (this) {
      waiting = false;
    }
    return begin().thenCompose(begun -> sync(begun.replicas).thenAccept(done -> passed(begun)));
  }

  private void passed(Begun barrier) {
    if (durability != Durability.VOLATILE) {
      keeper.newest.accumulateAndGet(
          barrier, (old, now) -> now != null && now.follows(old) ? now : old);
    }
  }

  /**
   * Writes, without waiting for the disk; fails if the server is another, and for good if it has an
   * older state. Where the Job's barriers count from less than one that has passed, an older copy
   * was put back, another server without the last writes has taken over, or a disk does not keep
   * what it syncs. What was acknowledged since then is in neither place, so nobody may go on as if
   * nothing had happened.
   */
  private CompletableFuture<Begun> begin() {
    Begun before = keeper.newest.get();
    return apart
        .script(LuaScript.BARRIER, keeper.keys.ofBarrier())
        .thenApply(
            answer -> {
              ReplyFields in = new ReplyFields(answer);
              if (!in.text().equals(runId)) {
                throw GleanerException.unreachable(
                    "the barrier is void: Redis was restarted", null);
              }
              Begun begun = new Begun(runId, in.text(), in.number(), in.number(), in.integer());
              if (!begun.uid.isEmpty() && !begun.follows(before)) {
                throw GleanerException.permanent(
                    keeper.options
                        + " has come back with an older state of this Job than it had confirmed: an"
                        + " old copy of its data was put back, or its disk or another server has"
                        + " lost writes. Items that were acknowledged since may be missing. Give the"
                        + " run's or the fill's command again with the same input, then gleaner fill"
                        + " --missing");
              }
              return begun;
            });
  }

  /** Waits until the write survives a crash, on a server with so many replicas online. */
  private CompletableFuture<@Nullable Void> sync(int replicas) {
    // A little less than the time-out of the connection, so that a slow disk or replica does not
    // cost the connection.
    long patience = Math.max(1, keeper.options.timeout().toMillis() * 9 / 10);
    CompletableFuture<@Nullable Void> local =
        switch (durability) {
          case ANSWER, VOLATILE -> CompletableFuture.completedFuture(null);
          case WAITAOF, WAITAOF_APART ->
              apart.waitForSync(patience).thenAccept(count -> inTime(count, 1, SYNCED));
          case TWO_INTERVALS -> watch(null, 0, 0);
        };
    int wanted = keeper.options.durability().wanted(replicas);
    String brought = "brought the last writes to " + wanted + " of its replicas";
    return wanted == 0
        ? local
        : local
            .thenCompose(done -> apart.command(redis -> redis.waitForReplication(wanted, patience)))
            .thenAccept(count -> inTime(count, wanted, brought));
  }

  /** Watches INFO until the server's own sync must have covered the write. */
  private CompletableFuture<@Nullable Void> watch(@Nullable String delayed, int pause, int looks) {
    Executor later = CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS);
    return CompletableFuture.runAsync(() -> {}, later)
        .thenCompose(due -> apart.info())
        .thenCompose(
            info -> {
              String now = info.getOrDefault("aof_delayed_fsync", "");
              if (!now.equals(delayed)) {
                // The first look, or a sync that took too long: the two intervals begin anew.
                return watch(now, TWO_INTERVALS_MILLIS, looks + 1);
              } else if (Objects.equals(info.get("aof_last_write_status"), "ok")
                  && Objects.equals(info.get("aof_pending_bio_fsync"), "0")) {
                return CompletableFuture.completedFuture(null);
              }
              inTime(0, looks < MAX_LOOKS ? 0 : 1, SYNCED);
              return watch(now, LOOK_AGAIN_MILLIS, looks + 1);
            });
  }

  private static void inTime(long count, int wanted, String what) {
    if (count < wanted) {
      throw GleanerException.unreachable(
          "the barrier is void: Redis has not " + what + " in time", null);
    }
  }

  /** What {@code barrier.lua} returns: a barrier that has not passed yet. */
  record Begun(String runId, String uid, long number, long inherited, int replicas) {
    /** Another server is judged by what it began with: every barrier since has raised its count. */
    boolean follows(@Nullable Begun other) {
      return other == null
          || !uid.equals(other.uid)
          || (runId.equals(other.runId) ? number > other.number : inherited >= other.number);
    }
  }
}
