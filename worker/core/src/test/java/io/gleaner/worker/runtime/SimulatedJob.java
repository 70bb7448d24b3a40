package io.gleaner.worker.runtime;

import static io.gleaner.worker.runtime.Agenda.MILLI;
import static io.gleaner.worker.runtime.Agenda.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.ItemHistory;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.worker.runtime.SimulatedHandler.Pipelining;
import io.gleaner.worker.runtime.SimulatedHandler.Work;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * A Job whose workers run on a simulated clock, with the model of the ledger. It checks what
 * concerns all workers, and {@link WorkerChecks} the rest.
 */
final class SimulatedJob {
  private static final long LEAD_MILLIS = 1L << 40;
  private static final long MAX_MICROS = 3_600 * SECOND;
  private static final long SAMPLE_MICROS = 100 * MILLI;
  private static final long HEARTBEAT_MICROS = 5 * SECOND;

  /**
   * The circumstances of a run.
   *
   * @param latency the microseconds that a message takes to or from a server
   */
  record Scenario(
      int items, Pipelining pipelining, long latency, boolean losesHints, boolean unpacksToFront) {}

  final Agenda agenda = new Agenda();
  final MemoryLedgerServer server = new MemoryLedgerServer();
  final List<SimulatedWorker> workers = new ArrayList<>();
  final Scenario scenario;
  final SimulatedQueue queue;
  final long lead;

  private final Ledger coordinator = server.connect();
  private final LongFunction<Work> work;
  private final BitSet running = new BitSet();
  private final BitSet succeeded = new BitSet();
  private final Map<Long, Long> cancelledAt = new HashMap<>();

  // Since when the ledger has forbidden all starts, and those in chunks. Each is 0 if it has not.
  private long closedSince;
  private long rateSince;

  /** Fills a Job whose first chunk consists of single items. */
  SimulatedJob(Scenario scenario, LedgerSpec spec, LongFunction<Work> work) {
    this.scenario = scenario;
    this.work = work;
    this.queue = new SimulatedQueue(scenario.unpacksToFront());
    send(new LedgerRequest.Open("uid", spec));
    this.lead = ((LedgerReply.Leading) send(new LedgerRequest.Lead("me", LEAD_MILLIS))).token();
    for (int first = 0; first < scenario.items(); first += spec.chunk()) {
      int count = Math.min(spec.chunk(), scenario.items() - first);
      List<WorkItem> items = WorkItem.from(first, Collections.nCopies(count, Bytes.EMPTY));
      boolean packed = first > 0 && count == spec.chunk();
      (packed ? List.of(Chunk.pack(items)) : items).forEach(queue::publish);
    }
    send(new LedgerRequest.Filled(lead, scenario.items(), "digest"));
    send(new LedgerRequest.Seal(lead, scenario.items()));
  }

  LedgerReply send(LedgerRequest request) {
    return coordinator.send(request).toCompletableFuture().join();
  }

  SimulatedWorker addWorker(int slots) {
    SimulatedWorker worker = new SimulatedWorker(this, "w" + workers.size(), slots);
    workers.add(worker);
    return worker;
  }

  void cancel(long index) {
    cancelledAt.putIfAbsent(index, agenda.now());
    send(new LedgerRequest.Cancel(List.of(index)));
  }

  /** Returns the lowest index of a running item, or -1 if none runs. */
  long firstRunningItem() {
    return running.nextSetBit(0);
  }

  /** Runs until the Job has ended and all workers have exited. */
  void runToEnd() {
    sample();
    while (!server.state().phase.terminal()
        || !workers.stream().allMatch(SimulatedWorker::hasExited)) {
      assertThat(agenda.now()).as("the time of a Job that does not end").isLessThan(MAX_MICROS);
      long before = agenda.nowMillis();
      Runnable action = agenda.next();
      server.advance(agenda.nowMillis() - before);
      noteControls();
      action.run();
      noteControls();
      workers.forEach(SimulatedWorker::lookAtMailbox);
    }
  }

  private void noteControls() {
    LedgerState ledger = server.state();
    boolean closed =
        ledger.suspended
            || ledger.draining
            || ledger.phase.terminal()
            || server.server().nowMicros() < ledger.pausedUntil;
    closedSince = !closed ? 0 : closedSince == 0 ? agenda.now() : closedSince;
    rateSince = !ledger.spec.hasRate() ? 0 : rateSince == 0 ? agenda.now() : rateSince;
  }

  /** Fails if a control has forbidden a start for longer than its news may take to arrive. */
  void checkAllowed(long index, boolean inChunk, long cutUntil) {
    long byHint = 3 * scenario.latency() + MILLI;
    // A heartbeat that is under way delays the one that the hint asks for.
    long delay = 2 * scenario.latency() + byHint;
    checkNews(
        "a pause or an end", closedSince, delay + (scenario.losesHints() ? SECOND : 0), cutUntil);
    long byHeartbeat = delay + (scenario.losesHints() ? HEARTBEAT_MICROS + SAMPLE_MICROS : 0);
    checkNews("a rate", inChunk ? rateSince : 0, byHeartbeat, cutUntil);
    checkNews("a cancellation", cancelledAt.getOrDefault(index, 0L), byHeartbeat, cutUntil);
  }

  private void checkNews(String control, long since, long maxMicros, long cutUntil) {
    if (since > 0) {
      assertThat(agenda.now() - Math.max(since, cutUntil))
          .as("the microseconds between %s and a start", control)
          .isLessThanOrEqualTo(maxMicros);
    }
  }

  /** Fails if an attempt is stopped only because of another item. */
  void checkMayBeStopped(Grant grant, boolean hasOwnReason) {
    LedgerState ledger = server.state();
    boolean tied = Chunk.is(grant.index()) && scenario.pipelining() == Pipelining.KEEPS_ITEMS;
    assertThat(
            hasOwnReason
                || tied
                || ledger.phase.terminal()
                || cancelledAt.containsKey(grant.index()))
        .as("%s is stopped without a reason", grant)
        .isTrue();
  }

  Work begin(long index, boolean mayRepeat) {
    assertThat(running.get((int) index)).as("item %s runs twice at once", index).isFalse();
    assertThat(succeeded.get((int) index) && !mayRepeat)
        .as("item %s runs again after its success", index)
        .isFalse();
    succeeded.clear((int) index);
    running.set((int) index);
    return work.apply(index);
  }

  void end(long index) {
    running.clear((int) index);
  }

  void succeeded(long index) {
    succeeded.set((int) index);
  }

  private void sample() {
    // Leases and lost hints may keep items from other workers for seconds.
    boolean excused =
        closedSince > 0
            || rateSince > 0
            || scenario.losesHints()
            || workers.stream().anyMatch(it -> it.cutUntil() > 0 || it.handler.keepsItems());
    boolean workWaits = !excused && IntStream.range(0, scenario.items()).anyMatch(this::couldStart);
    workers.forEach(worker -> worker.checks.sample(workWaits));
    agenda.after(SAMPLE_MICROS, this::sample);
  }

  private boolean couldStart(int index) {
    if (running.get(index) || succeeded.get(index) || cancelledAt.containsKey((long) index)) {
      return false;
    }
    ItemHistory history = server.state().histories.get((long) index);
    return !server.state().dead.containsKey((long) index)
        && (history == null || history.notBefore() <= server.nowMillis());
  }
}
