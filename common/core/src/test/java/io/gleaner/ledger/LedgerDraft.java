package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.QUIESCENCE;
import static io.gleaner.ledger.LedgerRule.SETTLING_IS_NOT_QUIESCENT;
import static io.gleaner.ledger.LedgerRule.TOKENS_OUTGROW_A_ROLLBACK;

import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The working copy of the ledger during one request. The rules change {@link #state}, which then
 * becomes the next state.
 */
final class LedgerDraft {
  final Set<LedgerRule> rules;
  private static final long CLOCK_TICK_MICROS = 100_000;
  private static final long LOST_WRITES_MICROS = 60_000_000;

  final RedisInstance server;

  /** The ledger's time, which follows the Redis clock but never goes back. */
  long micros;

  long now;

  LedgerState state;

  /** The bytes of found items in the reply so far. */
  long told;

  /** Whether this request has offered an item to other hosts. */
  boolean offered;

  /**
   * When the calling worker should ask again, in microseconds, or 0 if it has not been given a
   * turn.
   */
  long turn;

  /** The cause that the request gives for the attempts that it ends, if any. */
  Refunds.@Nullable Cause cause;

  LedgerDraft(LedgerState before, RedisInstance server, Set<LedgerRule> rules) {
    this.rules = rules;
    this.server = server;
    state = before.copy();
    setClock(Math.max(server.nowMicros() + state.clockAhead, state.clock));
  }

  boolean has(LedgerRule rule) {
    return rules.contains(rule);
  }

  private void setClock(long time) {
    micros = time;
    now = time / 1_000;
  }

  /**
   * Stores the ledger's time so that it never goes back, which would lengthen every stored lease,
   * delay and deadline. To save writes, the time is stored at most once per tick.
   */
  void keepTime() {
    state.clockAhead = micros - server.nowMicros();
    if (micros >= state.clock + CLOCK_TICK_MICROS) {
      state.clock = micros;
    }
  }

  /**
   * Stores the ledger's time after a restart. If the Redis clock went back, the ledger's clock
   * skips ahead of the times and tokens in any writes that the restart has lost.
   */
  void keepTimeAfterRestart() {
    if (micros > server.nowMicros() + state.clockAhead) {
      setClock(micros + LOST_WRITES_MICROS);
    }
    keepTime();
  }

  long createdAt() {
    return state.createdAt == 0 ? state.openedAt : state.createdAt;
  }

  boolean settling() {
    return now < state.settlingUntil;
  }

  boolean terminal(long index) {
    return state.terminal(index);
  }

  ItemHistory history(long index) {
    return state.histories.getOrDefault(index, ItemHistory.NONE);
  }

  /** Returns the lease of the item's backup attempt, or null if none is running. */
  @Nullable Lease backup(long index) {
    return state.backups.get(index) instanceof Backup.Running running ? running.lease() : null;
  }

  /** Ends the item's lease and removes any backup attempt. */
  void unlease(long index) {
    state.leases = state.leases.minus(index);
    state.backups = state.backups.minus(index);
  }

  /** Deletes what is remembered about an item that has become terminal. */
  void forgetHistory(long index) {
    state.histories = state.histories.minus(index);
    state.refunds = state.refunds.minus(index);
    state.continued = state.continued.minus(index);
    state.waited = state.waited.minus(index);
    state.solo = state.solo.minus(index);
    state.stuck = state.stuck.minus(index);
    state.givingWay = state.givingWay.minus(index);
  }

  Placement placement(long index) {
    return state.placements.getOrDefault(index, Placement.NEW);
  }

  void place(long index, Placement placement) {
    state.placements = state.placements.plus(index, placement);
  }

  void forgetPlacement(long index) {
    state.placements = state.placements.minus(index);
    state.offers = state.offers.minus(index);
  }

  /** Returns a worker's host, or an empty string if the worker is not registered. */
  String hostOf(String worker) {
    RegisteredWorker record = state.workers.get(worker);
    return record == null ? "" : record.info().host();
  }

  long newToken() {
    long next = state.lastToken + 1;
    state.lastToken = has(TOKENS_OUTGROW_A_ROLLBACK) ? Math.max(next, micros) : next;
    return state.lastToken;
  }

  /**
   * A worker is live for a short lease after its last heartbeat, and while it has an extended one.
   */
  boolean live(String worker) {
    RegisteredWorker record = state.workers.get(worker);
    return record != null
        && (now < record.seenAt() + state.spec.shortLeaseMillis()
            || (has(LedgerRule.EXTENDED_LEASES_KEEP_WORKERS_LIVE)
                && ExtendedLeases.of(this, worker).getCount() > 0));
  }

  boolean quiescent() {
    if (!state.phase.terminal()) {
      return false;
    }
    if (settling() && has(SETTLING_IS_NOT_QUIESCENT)) {
      return false;
    }
    return !has(QUIESCENCE) || state.grants.values().stream().noneMatch(this::live);
  }

  /** Suspends a draining Job once nothing runs. A Job that ends first is not suspended. */
  void checkDrain() {
    boolean ended = state.phase.terminal();
    if (state.draining
        && (ended || (!settling() && state.grants.values().stream().noneMatch(this::live)))) {
      state.draining = false;
      state.suspended = !ended;
    }
  }

  boolean grantsNothing() {
    return state.suspended || state.draining;
  }

  JobView view() {
    checkDrain();
    boolean paused = !state.phase.terminal() && micros < state.pausedUntil;
    return new JobView(
        state.phase,
        state.reason,
        quiescent(),
        state.suspended,
        state.epoch,
        state.draining,
        paused);
  }
}
