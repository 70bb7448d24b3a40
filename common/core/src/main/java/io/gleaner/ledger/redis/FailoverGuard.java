package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps barriers from passing on a primary that the sentinels have replaced. SENTINEL FAILOVER
 * promotes any one replica, and the old primary takes writes for many seconds afterwards. It sees
 * only that a replica has left, which also happens when a replica dies.
 *
 * <p>A barrier therefore waits for every responsive replica, and asks the sentinels if one has not
 * confirmed or the replicas have changed. If they name another primary, the connection is closed.
 * While they name two, barriers fail but the connection stays open, so that leases are still
 * renewed.
 */
final class FailoverGuard {
  /** The time after a promotion within which the sentinels turn the old primary into a replica. */
  private static final Duration DEMOTION = Duration.ofSeconds(30);

  // Polls run outside the client's network thread, because they may read a file.
  private static final Executor AT_ONCE = CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS);
  private static final Executor AFTER_POLL_INTERVAL =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final NodeFinder nodes;
  private final SentinelPoll.Node primary;
  private final Connection connection;

  /** The last reading of the replicas for which a promotion was ruled out, or null. */
  private volatile @Nullable Replicas trusted;

  /** Creates a guard for the connection to {@code primary} on which barriers run. */
  FailoverGuard(NodeFinder nodes, SentinelPoll.Node primary, Connection connection) {
    this.nodes = nodes;
    this.primary = primary;
    this.connection = connection;
  }

  /**
   * Waits until the connection's last write has reached all responsive replicas, and at least
   * {@code wanted}. Completes with the number that have it, which is smaller after the timeout.
   * Fails with a transient error if another node has been promoted.
   */
  CompletableFuture<Long> replicate(int wanted, long timeoutMillis) {
    return connection
        .info("replication")
        .thenApply(info -> Math.max(wanted, Replicas.countResponsive(info)))
        .thenCompose(all -> connection.waitForReplicas(all, timeoutMillis))
        .thenCompose(confirmed ->
            replicas()
                .thenCompose(now -> ruleOutPromotion(now, confirmed))
                .thenApply(done -> confirmed));
  }

  /** Looks for a promotion without a barrier, so that an idle client follows a failover too. */
  CompletableFuture<@Nullable Void> check() {
    return replicas().thenCompose(now -> ruleOutPromotion(now, now.responsive()));
  }

  private CompletableFuture<Replicas> replicas() {
    return connection.info("replication").thenCombine(connection.info("stats"), Replicas::of);
  }

  private CompletableFuture<@Nullable Void> ruleOutPromotion(Replicas now, long confirmed) {
    if (now.equals(trusted) && confirmed >= now.responsive()) {
      return CompletableFuture.completedFuture(null);
    }
    trusted = null;
    return pollSentinels(now.stillHolding(confirmed), System.nanoTime(), AT_ONCE)
        .whenComplete((done, error) -> TwoPrimariesException.warnIfCauseOf(error))
        .thenAccept(done -> trusted = now);
  }

  private CompletableFuture<@Nullable Void> pollSentinels(
      long confirmed, long since, Executor executor) {
    return CompletableFuture.supplyAsync(
            () -> Duration.ofNanos(System.nanoTime() - since), executor)
        .thenCompose(waited ->
            SentinelPoll.ask(nodes.current(), primary)
                // A demotion closes the connection, which must end the wait.
                .thenCompose(poll -> connection.info("replication").thenApply(open -> poll))
                .thenApply(poll -> verdictOn(poll, confirmed, waited)))
        .thenCompose(verdict ->
            switch (verdict) {
              case STILL_PRIMARY -> CompletableFuture.completedFuture(null);
              case UNDECIDED -> pollSentinels(confirmed, since, AFTER_POLL_INTERVAL);
              case REPLACED -> leave();
            });
  }

  private Verdict verdictOn(SentinelPoll.Result poll, long confirmed, Duration waited) {
    // If every answer names another node, that may be a new primary which only this client cannot
    // reach.
    return poll.answered() && poll.view().isEmpty()
        ? Verdict.REPLACED
        : judge(poll.view(), primary.address(), confirmed, waited);
  }

  private CompletableFuture<@Nullable Void> leave() {
    connection.close();
    return CompletableFuture.failedFuture(
        Barriers.notDurable("the sentinels have named a new primary"));
  }

  /**
   * Decides whether a primary has been replaced.
   *
   * @param view the sentinels' answer, or empty if none has answered
   * @param confirmed the number of replicas that have the barrier's write and are still attached
   * @param waited the time from reading the replicas to asking the sentinels
   */
  static Verdict judge(Optional<SentinelView> view, Host primary, long confirmed, Duration waited) {
    if (view.isEmpty()) {
      return waited.compareTo(DEMOTION) >= 0 ? Verdict.STILL_PRIMARY : Verdict.UNDECIDED;
    }
    if (!view.get().primary().equals(primary)) {
      return Verdict.REPLACED;
    }
    return confirmed >= view.get().candidates() || waited.compareTo(SentinelPoll.ANNOUNCEMENT) >= 0
        ? Verdict.STILL_PRIMARY
        : Verdict.UNDECIDED;
  }

  /** What is known about a primary whose replicas have changed. */
  enum Verdict {
    STILL_PRIMARY,
    REPLACED,
    UNDECIDED
  }
}
