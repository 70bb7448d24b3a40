package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRule.QUIESCENCE;
import static io.gleaner.ledger.LedgerRule.SETTLING_IS_NOT_QUIESCENT;
import static io.gleaner.ledger.LedgerRule.TOKENS_OUTGROW_A_ROLLBACK;

import io.gleaner.ledger.JobSummary.RegisteredWorker;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A state being changed by one request: the rules write here, then {@link #state} is the next
 * state.
 */
final class LedgerDraft {
  final Set<LedgerRule> rules;
  private static final long CLOCK_TICK_MICROS = 100_000;
  private static final long LOST_WRITES_MICROS = 60_000_000;

  final RedisInstance server;

  /** The ledger's own clock: Redis', but it never goes back. */
  long micros;

  long now;

  LedgerState state;

  /** How many bytes of found items this request is answered with. */
  long told;

  /** Whether this request has offered an item to other hosts. */
  boolean offered;

  /** When the turn of the worker comes that asks, in microseconds; 0 while it was given none. */
  long turn;

  /** Why the attempts that this request ends have ended, if the request says so. */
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
   * Notes the time, so that it never goes back: every lease, delay and deadline that is written
   * down would be longer by that. Not at each request, for what is written down costs.
   */
  void keepTime() {
    state.clockAhead = micros - server.nowMicros();
    if (micros >= state.clock + CLOCK_TICK_MICROS) {
      state.clock = micros;
    }
  }

  /**
   * The same after a restart. Where Redis' clock was set back, the ledger's goes on from what is on
   * disk: it leaps over the time of the writes that were lost, and over the tokens given in it.
   */
  void keepTimeAfterRestart() {
    if (micros > server.nowMicros() + state.clockAhead) {
      setClock(micros + LOST_WRITES_MICROS);
    }
    keepTime();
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

  /** The lease of the item's backup attempt, null where none runs. */
  @Nullable Lease backup(long index) {
    return state.backups.get(index) instanceof Backup.Running running ? running.lease() : null;
  }

  /** Ends the item's lease, and what there is of a backup with it. */
  void unlease(long index) {
    state.leases = state.leases.minus(index);
    state.backups = state.backups.minus(index);
  }

  /** Deletes what is remembered about an item that has become terminal. */
  void forgetHistory(long index) {
    state.histories = state.histories.minus(index);
    state.refunds = state.refunds.minus(index);
    state.continued = state.continued.minus(index);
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
    return new JobView(
        state.phase, state.reason, quiescent(), state.suspended, state.epoch, state.draining);
  }
}
