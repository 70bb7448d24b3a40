package io.gleaner.worker.cli;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out when the run that a worker belongs to is gone, so that the worker does not wait for it
 * forever.
 *
 * @param timeout how long the run may be out of sight
 * @param needsLeader whether the run is also out of sight while the ledger answers but no process
 *     leads the Job
 * @param knownGone says, without asking the ledger, that the run's servers have ended for good
 * @param outlastsLeases whether the worker waits beyond the timeout until its last lease has ended
 */
record OrphanDetector(
    Duration timeout, boolean needsLeader, BooleanSupplier knownGone, boolean outlastsLeases) {
  /** The default timeout of a worker that reaches a run's embedded server through a tunnel. */
  static final Duration TUNNEL_TIMEOUT = Duration.ofMinutes(1);

  private static final int PROBES_UNTIL_AWAY = 4;
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(1);

  /** The longest time between two probes of a worker that is running. */
  private static final Duration MAX_ROUND = Duration.ofSeconds(10);

  /** The ledger answers a leader's request with this token by naming the real leader. */
  private static final long NOBODYS_TOKEN = -1;

  private enum Sight {
    LEADER,
    NO_LEADER,
    /** The ledger may still answer, and a slow answer is as good as any. */
    WAITING,
    NO_ANSWER
  }

  /**
   * Returns the detector that a worker needs, or empty if it is to wait for its servers forever.
   *
   * @param timeout the value of --orphan-timeout, or null if it was not given
   * @param joined the state folder in which the worker found the servers, or null if they were
   *     given to it
   * @param launched whether Gleaner started the worker, and so decides when it stops
   */
  static Optional<OrphanDetector> of(
      @Nullable Duration timeout,
      Endpoints servers,
      @Nullable StateFolder joined,
      boolean launched) {
    BooleanSupplier knownGone = () -> joined != null && !EmbeddedRun.remains(joined, servers);
    if (timeout != null) {
      return Optional.of(new OrphanDetector(timeout, true, knownGone, launched));
    }
    if (joined != null) {
      return Optional.of(new OrphanDetector(FOREVER, false, knownGone, true));
    }
    // Only an embedded server holds both the queue and the ledger on a loopback address.
    String host = String.valueOf(servers.ledger().getHost());
    boolean tunnel = servers.brokerIsRedis() && host.matches("localhost|127\\.[0-9.]+|\\[::1]");
    return tunnel && !launched
        ? Optional.of(new OrphanDetector(TUNNEL_TIMEOUT, false, knownGone, true))
        : Optional.empty();
  }

  /**
   * Blocks until the run is gone, and returns a sentence that says how that is known.
   *
   * @param leaseLeft gives the time until the worker's last lease ends
   * @param away is told when a worker that outlasts its leases loses or regains sight of its run
   */
  String awaitEnd(Ledger ledger, Supplier<Duration> leaseLeft, Consumer<Boolean> away)
      throws InterruptedException {
    long intervalMillis = Math.min(PROBE_INTERVAL.toMillis(), timeout.toMillis() / 4 + 1);
    long seenAt = System.nanoTime();
    boolean wasAway = false;
    Duration leasesEnd = FOREVER;
    Future<LedgerReply> probe = null;
    long lookedAt = seenAt;
    while (true) {
      Thread.sleep(intervalMillis);
      if (probe == null) {
        probe = ledger.send(new LedgerRequest.CheckDeadline(NOBODYS_TOKEN)).toCompletableFuture();
      }
      Sight sight = look(probe);
      probe = sight == Sight.WAITING ? probe : null;
      long now = System.nanoTime();
      if (now - lookedAt > MAX_ROUND.toNanos()) {
        // The worker itself was suspended, which says nothing about its run.
        seenAt += now - lookedAt;
      }
      lookedAt = now;
      if (sight == Sight.LEADER || (sight == Sight.NO_LEADER && !needsLeader)) {
        seenAt = now;
        leasesEnd = FOREVER;
      } else if (sight == Sight.NO_ANSWER && knownGone.getAsBoolean()) {
        return "The run that this worker joined is over, and its embedded servers have stopped.";
      }
      Duration absence = Duration.ofNanos(now - seenAt);
      boolean isAway = outlastsLeases && absence.toMillis() > PROBES_UNTIL_AWAY * intervalMillis;
      if (isAway != wasAway) {
        away.accept(isAway);
        wasAway = isAway;
      }
      if (absence.compareTo(timeout) >= 0) {
        // A ledger that still answers renews leases for ever, so their end never moves later here.
        Duration end = outlastsLeases ? absence.plus(leaseLeft.get()) : absence;
        leasesEnd = end.compareTo(leasesEnd) < 0 ? end : leasesEnd;
        if (absence.compareTo(leasesEnd) >= 0) {
          String what =
              sight == Sight.NO_LEADER ? "The Job has had no run" : "The ledger has not answered";
          return "%s for %s s.".formatted(what, (outlastsLeases ? absence : timeout).toSeconds());
        }
      }
    }
  }

  private static Sight look(Future<LedgerReply> probe) throws InterruptedException {
    try {
      LedgerReply reply = probe.get(PROBE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
      return reply instanceof LedgerReply.NotLeader other && other.waitMillis() > 0
          ? Sight.LEADER
          : Sight.NO_LEADER;
    } catch (TimeoutException e) {
      return Sight.WAITING;
    } catch (ExecutionException e) {
      return Sight.NO_ANSWER;
    }
  }
}
