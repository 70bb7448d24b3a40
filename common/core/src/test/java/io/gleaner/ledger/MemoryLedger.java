package io.gleaner.ledger;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection to a {@link MemoryLedgerServer}. Every call completes before it returns. */
public final class MemoryLedger implements Ledger, LedgerReading, StartReading {
  private final MemoryLedgerServer server;
  private final List<Hints> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> resultListeners = new CopyOnWriteArrayList<>();
  private volatile String uid = "";

  /**
   * The number of the connection that carried the last barrier, or the first reply if there was no
   * barrier yet.
   */
  private final AtomicLong trusted = new AtomicLong(-1);

  MemoryLedger(MemoryLedgerServer server) {
    this.server = server;
  }

  @Override
  public CompletionStage<LedgerReply> send(LedgerRequest request) {
    return stage(() -> {
      LedgerReply reply = server.apply(uid, request);
      trusted.compareAndSet(-1, server.connections());
      if (reply instanceof LedgerReply.Opened opened) {
        uid = opened.uid();
      } else if (reply instanceof LedgerReply.Registered registered) {
        uid = registered.uid();
      }
      return reply;
    });
  }

  @Override
  public CompletionStage<@Nullable Void> barrier() {
    return stage(
            () -> {
              long now = server.connections();
              long before = trusted.getAndSet(now);
              server.barrier(before >= 0 && before != now);
              return now;
            })
        .thenAccept(passed -> {});
  }

  @Override
  public CompletionStage<WriteConditions> serverState() {
    return server.up()
        ? CompletableFuture.completedFuture(server.serverState())
        : CompletableFuture.failedFuture(GleanerException.unreachable("the ledger is down", null));
  }

  @Override
  public void subscribe(Hints listener) {
    listeners.add(listener);
    if (server.up()) {
      listener.connected();
    }
  }

  @Override
  public void subscribeToResults(Runnable listener) {
    resultListeners.add(listener);
    subscribe(
        new Hints() {
          @Override
          public void connected() {
            listener.run();
          }
        });
  }

  @Override
  public ByteStreams streams() {
    return server.streams();
  }

  @Override
  public void close() {
    server.disconnect(this);
  }

  @Override
  public Optional<JobSnapshot> summary() {
    return summaryOf(read(), server.server());
  }

  /** Returns the summary of the Job in a state, if there is one. */
  public static Optional<JobSnapshot> summaryOf(LedgerState state, RedisInstance redis) {
    if (!state.present()) {
      return Optional.empty();
    }
    LedgerDraft draft = new LedgerDraft(state, redis, EnumSet.allOf(LedgerRule.class));
    return Optional.of(
        new JobSnapshot(
            "memory",
            state.uid,
            state.generation,
            state.spec,
            draft.view(),
            state.told == state.generation,
            state.openedAt,
            state.mark,
            state.total,
            state.done.size(),
            state.dead.size(),
            state.leases.size(),
            state.retries,
            state.results.size(),
            state.resultsFrom,
            state.resultBytes,
            Math.max(0, (state.pausedUntil - draft.micros + 999) / 1_000),
            draft.now < state.leader.until() ? state.leader.holder() : "",
            draft.now,
            state.workers.values().stream().map(it -> ExtendedLeases.summarize(draft, it)).toList(),
            state.cancelled.size(),
            state.continuations,
            new Hosts(draft).failing(),
            draft.now < state.leader.until() ? state.estimate : -1,
            Waits.soloWaiters(state),
            draft.createdAt(),
            state.phase.terminal() ? state.endedAt : 0,
            new Submitting(draft).describe()));
  }

  @Override
  public ResultPage results(long from, long maxBytes) {
    LedgerState state = read();
    long first = Math.max(from, state.resultsFrom);
    List<ItemResult> page = new ArrayList<>();
    long bytes = 0;
    for (long at = first - state.resultsFrom; at < state.results.size(); at++) {
      ItemResult result = state.results.get((int) at);
      bytes += Collecting.size(result);
      if (!page.isEmpty() && bytes > maxBytes) {
        return new ResultPage(page.stream(), OptionalLong.of(result.number()));
      }
      page.add(result);
    }
    return new ResultPage(page.stream(), OptionalLong.empty());
  }

  @Override
  public List<LeasedItem> leasedItems(int most) {
    LedgerState state = read();
    List<LeasedItem> found = new ArrayList<>();
    if (state.leases.size() > most) {
      return found;
    }
    state.leases.forEach((index, lease) -> found.add(leasedItems(index, lease, false)));
    state.backups.forEach((index, backup) -> {
      if (backup instanceof Backup.Running running) {
        found.add(leasedItems(index, running.lease(), true));
      }
    });
    return found;
  }

  @Override
  public Starts starts() {
    LedgerState state = read();
    long pacedUntil =
        Math.max(state.lastStart + state.spec.stepMicros(), state.pausedUntil) / 1_000;
    long retried =
        state.histories.values().stream().mapToLong(ItemHistory::notBefore).max().orElse(0);
    return new Starts(
        state.lastToken / 1_000, Math.max(Math.max(pacedUntil, state.settlingUntil), retried));
  }

  @Override
  public Backlog backlog(String jobUid) {
    return server.apply(jobUid, new LedgerRequest.ReadBacklog(0))
            instanceof LedgerReply.BacklogRead read
        ? read.backlog()
        : Backlog.EMPTY;
  }

  private static LeasedItem leasedItems(long index, Lease lease, boolean backup) {
    return new LeasedItem(index, lease.worker(), lease.attempt(), lease.token() / 1_000, backup);
  }

  @Override
  public List<NumberedDeadLetter> deadLetters(long from, int max) {
    return read().dead.entrySet().stream()
        .filter(entry -> entry.getKey() >= from)
        .limit(max)
        .map(entry -> new NumberedDeadLetter(entry.getKey(), entry.getValue()))
        .toList();
  }

  @Override
  public List<NumberedDeadLetter> deadLetters(List<Long> indexes) {
    Map<Long, DeadLetter> dead = read().dead;
    return indexes.stream()
        .filter(dead::containsKey)
        .map(index -> new NumberedDeadLetter(index, Objects.requireNonNull(dead.get(index))))
        .toList();
  }

  @Override
  public Optional<SubmittedInput> submittedInput() {
    return Optional.of(read())
        .filter(LedgerState::present)
        .map(state -> new SubmittedInput(state.uid, state.parameters, state.fingerprint));
  }

  @Override
  public List<WorkItem> toRepublish() {
    return read().republish.entrySet().stream()
        .map(entry -> new WorkItem(entry.getKey(), entry.getValue()))
        .toList();
  }

  @Override
  public List<Long> indexesAwaiting(PendingStep step) {
    return List.copyOf(
        switch (step) {
          case RETRY -> read().dead.keySet();
          case REPUBLISH -> read().republish.keySet();
          case CANCEL -> read().cancelling;
        });
  }

  @Override
  public List<WorkItem> found(long from, long to) {
    return read().found.subMap(from, Math.max(from, to)).entrySet().stream()
        .map(entry -> new WorkItem(entry.getKey(), entry.getValue().body()))
        .toList();
  }

  @Override
  public BitSet settled() {
    LedgerState state = read();
    BitSet settled = new BitSet();
    Consumer<Long> set = index -> settled.set(Math.toIntExact(index));
    state.done.forEach(set);
    state.dead.keySet().forEach(set);
    state.republish.keySet().forEach(set);
    return settled;
  }

  void announceResults() {
    resultListeners.forEach(Runnable::run);
  }

  void hint(Consumer<Hints> hint) {
    listeners.forEach(hint);
  }

  private LedgerState read() {
    if (!server.up()) {
      throw GleanerException.unreachable("the ledger cannot be reached", null);
    }
    return server.state();
  }

  private static <T> CompletableFuture<T> stage(Supplier<T> call) {
    try {
      return CompletableFuture.completedFuture(call.get());
    } catch (GleanerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
