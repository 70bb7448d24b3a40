package io.gleaner.ledger;

import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Stands in for Redis in tests by applying {@link LedgerRules} to one Job's state. The test moves
 * the clock and injects failures. Everything runs in the caller's thread.
 */
public final class MemoryLedgerServer {
  private final LedgerRules rules = LedgerRules.whole();
  private final List<MemoryLedger> connections = new ArrayList<>();
  private final MemoryByteStreams streams = new MemoryByteStreams(this::up);
  private LedgerState state = LedgerState.NOTHING;
  private LedgerState durable = LedgerState.NOTHING;
  private long nowMicros = 1_700_000_000_000_000L;
  private int runs = 1;
  private long cuts;
  private int mostLeases;
  private boolean up = true;
  private boolean repliesLost;
  private boolean barriersBroken;
  private WriteConditions serverState = WriteConditions.HEALTHY;

  /** Opens a new connection, as another process would. */
  public synchronized MemoryLedger connect() {
    MemoryLedger connection = new MemoryLedger(this);
    connections.add(connection);
    return connection;
  }

  /** Returns the Job's streams of bytes, which all connections share. */
  public MemoryByteStreams streams() {
    return streams;
  }

  /** Sets what {@link Ledger#serverState} reports. This has no effect on requests. */
  public synchronized void report(WriteConditions reported) {
    serverState = reported;
  }

  synchronized WriteConditions serverState() {
    return serverState;
  }

  /** Advances the clock. */
  public synchronized void advance(long millis) {
    nowMicros += millis * 1_000;
  }

  /** Returns the server's time. */
  public synchronized long nowMillis() {
    return nowMicros / 1_000;
  }

  /** Returns the server's run id and time. */
  public synchronized RedisInstance server() {
    return new RedisInstance("run-" + runs, nowMicros);
  }

  /** Returns the ledger's current state. */
  public synchronized LedgerState state() {
    return state;
  }

  /** Returns the largest number of leases that existed at the same time. */
  public synchronized int mostLeases() {
    return mostLeases;
  }

  /** Replaces the state without notifying any client. */
  public synchronized void replace(LedgerState other) {
    state = other;
  }

  /** Restarts the server without losing data. All clients are disconnected and reconnect. */
  public void restart() {
    cut("restarted");
    synchronized (this) {
      runs++;
    }
    mend();
  }

  /** Restarts the server, and loses all writes since the last barrier. */
  public void crash() {
    synchronized (this) {
      state = durable;
    }
    restart();
  }

  /** Breaks every connection; calls fail until {@link #mend}. */
  public void cut(String why) {
    List<MemoryLedger> all;
    synchronized (this) {
      up = false;
      cuts++;
      all = List.copyOf(connections);
    }
    all.forEach(connection -> connection.hint(hints -> hints.disconnected(why)));
  }

  /** Makes the server reachable again. */
  public void mend() {
    List<MemoryLedger> all;
    synchronized (this) {
      up = true;
      all = List.copyOf(connections);
    }
    all.forEach(connection -> connection.hint(Ledger.Hints::connected));
  }

  /**
   * Sets whether requests are applied but fail for the caller, as when a connection breaks before
   * the reply.
   */
  public synchronized void loseReplies(boolean lost) {
    repliesLost = lost;
  }

  /** Sets whether barriers fail. */
  public synchronized void breakBarriers(boolean broken) {
    barriersBroken = broken;
  }

  synchronized boolean up() {
    return up;
  }

  synchronized void disconnect(MemoryLedger connection) {
    connections.remove(connection);
  }

  LedgerReply apply(String uid, LedgerRequest request) {
    List<MemoryLedger> all;
    LedgerState before;
    LedgerRules.Applied applied;
    boolean lost;
    boolean quietBefore;
    boolean quietAfter;
    synchronized (this) {
      requireUp();
      before = state;
      quietBefore = quiescent(before);
      applied = rules.apply(before, uid, request, server());
      state = applied.state();
      if (!before.uid.isEmpty() && state.uid.isEmpty()) {
        // The streams are deleted with their Job.
        streams.clear();
      }
      mostLeases = Math.max(mostLeases, state.leases.size());
      quietAfter = quiescent(state);
      lost = repliesLost;
      all = List.copyOf(connections);
    }
    publish(all, before, applied.state(), request, quietBefore != quietAfter, server().nowMicros());
    if (applied.offered()) {
      all.forEach(connection -> connection.hint(Ledger.Hints::offered));
    }
    if (applied.reply() instanceof LedgerReply.Sought sought && sought.found()) {
      all.forEach(connection -> connection.hint(hints -> hints.straggler(sought.index())));
    }
    if (request instanceof LedgerRequest.Announce announce
        && applied.reply() instanceof LedgerReply.Accepted) {
      all.forEach(connection -> connection.hint(hints -> hints.scaling(announce.message())));
    }
    if (lost) {
      throw GleanerException.unreachable("the connection broke before the answer", null);
    }
    return applied.reply();
  }

  /** Returns the number of the clients' current connection, which rises with every {@link #cut}. */
  synchronized long connections() {
    return cuts;
  }

  synchronized void barrier(boolean connectionLostBefore) {
    requireUp();
    if (barriersBroken || connectionLostBefore) {
      throw GleanerException.unreachable("the barrier is void", null);
    }
    durable = state;
  }

  private void requireUp() {
    if (!up) {
      throw GleanerException.unreachable("the ledger cannot be reached", null);
    }
  }

  private boolean quiescent(LedgerState of) {
    return new LedgerDraft(of, server(), Set.of(LedgerRule.values())).quiescent();
  }

  private static void publish(
      List<MemoryLedger> all,
      LedgerState before,
      LedgerState after,
      LedgerRequest request,
      boolean quietened,
      long nowMicros) {
    boolean changed =
        quietened
            || before.phase != after.phase
            || before.suspended != after.suspended
            || before.draining != after.draining
            || !before.cancelling.containsAll(after.cancelling)
            || !before.spec.equals(after.spec)
            || (before.pausedUntil <= nowMicros && after.pausedUntil > nowMicros)
            || (before.total < 0 && after.total >= 0)
            || before.epoch != after.epoch
            || before.deleting != after.deleting
            || !before.uid.equals(after.uid);
    if (changed) {
      all.forEach(connection -> connection.hint(Ledger.Hints::changed));
    }
    if (!after.results.isEmpty()
        && (before.results.isEmpty() || after.resultsFrom > before.resultsFrom)) {
      all.forEach(MemoryLedger::announceResults);
    }
    for (long index : after.cancelling.minusAll(before.cancelling)) {
      all.forEach(connection -> connection.hint(hints -> hints.freed(index)));
    }
    for (long index : before.givingWay.minusAll(after.givingWay)) {
      all.forEach(connection -> connection.hint(hints -> hints.freed(index)));
    }
    if (request instanceof LedgerRequest.Release
        || request instanceof LedgerRequest.Revoke
        || request instanceof LedgerRequest.Exchange) {
      Set<Long> freed = new HashSet<>(before.leases.keySet());
      freed.removeAll(after.leases.keySet());
      freed.removeIf(index ->
          after.terminal(index)
              && !before.placements.containsKey(index)
              && !(before.backups.get(index) instanceof Backup.Running));
      freed.forEach(index -> all.forEach(connection -> connection.hint(h -> h.freed(index))));
    }
  }
}
