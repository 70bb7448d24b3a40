package io.gleaner.worker.runtime;

import io.gleaner.item.Chunk;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.state.ChunkPolicy;
import io.gleaner.worker.state.ExitRules;
import io.gleaner.worker.state.WorkerEffect;
import io.gleaner.worker.state.WorkerEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs handlers in a limited number of slots, and queues the items that are waiting for one. A free
 * slot takes a single item if one waits, and otherwise the next item of a chunk. The thread that
 * reports a handler's end starts the next item itself, without involving the worker's thread.
 *
 * <p>An outcome that may pause or fail the Job <em>holds</em> the slots: nothing starts until the
 * state machine has had the ledger's answer.
 *
 * <p>This class is thread-safe. Handlers are started while holding its lock, so none can start
 * after {@link #close} has returned.
 */
final class Slots {
  private final ChunkPolicy policy;
  private final String job;
  private final ItemNames names;
  private final Handler handler;
  private final Mailbox mailbox;
  private final LongSupplier nanoTime;

  /** The clock of the leases, in milliseconds. */
  private final LongSupplier leaseTime;

  private final Set<Slot> busy = new HashSet<>();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

  /** The chunks that are running or waiting, in the order of their grants. */
  private final Map<Grant, ChunkRun> chunks = new LinkedHashMap<>();

  private final BitSet taken = new BitSet();
  private int size;
  private int peak;
  private boolean closed;
  private FailurePolicy exitRules = FailurePolicy.NONE;

  /** The number of holds that the state machine has not released. */
  private int holds;

  /** The mean duration of an item in the latest chunk. */
  private long itemNanos;

  Slots(
      String job,
      ItemNames names,
      int firstSlot,
      int size,
      long chunkLimitMillis,
      Handler handler,
      Mailbox mailbox) {
    this(
        job,
        names,
        firstSlot,
        size,
        chunkLimitMillis,
        handler,
        mailbox,
        System::nanoTime,
        Mailbox::now);
  }

  Slots(
      String job,
      ItemNames names,
      int firstSlot,
      int size,
      long chunkLimitMillis,
      Handler handler,
      Mailbox mailbox,
      LongSupplier nanoTime,
      LongSupplier leaseTime) {
    this.nanoTime = nanoTime;
    this.leaseTime = leaseTime;
    this.policy = new ChunkPolicy(chunkLimitMillis);
    this.itemNanos = policy.unknownItemNanos();
    this.job = job;
    this.names = names;
    this.size = size;
    this.handler = handler;
    this.mailbox = mailbox;
    taken.set(0, firstSlot);
  }

  /** Carries out an effect of the state machine, or returns false if it is not for the slots. */
  boolean carryOut(WorkerEffect effect) {
    switch (effect) {
      case WorkerEffect.StartHandler start ->
          start(start.item(), start.grant(), start.attempt(), start.startBy(), start.outOfMemory());
      case WorkerEffect.ReviewChunk review -> review(review.chunk(), review.startBy());
      case WorkerEffect.SplitChunk split -> split(split.chunk());
      case WorkerEffect.StopHandler stop -> stop(stop.grant(), stop.hard());
      case WorkerEffect.WithdrawHandlers _ -> withdraw();
      case WorkerEffect.ReleaseSlots release -> release(release.holds());
      case WorkerEffect.WarnHandlers _ -> warn();
      case WorkerEffect.Resize resize -> resize(resize.slots());
      case WorkerEffect.ApplySettings settings -> obey(settings.spec().retry().failures());
      default -> {
        return false;
      }
    }
    return true;
  }

  /**
   * Queues an item or a chunk, which starts when a slot is free. If that is not before the time
   * {@code startBy}, it is reported as not started.
   */
  synchronized void start(WorkItem item, Grant grant, int attempt, long startBy, int outOfMemory) {
    if (Chunk.is(grant.index())) {
      chunks.put(grant, new ChunkRun(item, grant, startBy, policy, nanoTime.getAsLong()));
    } else {
      waiting.add(new Waiting(item, grant, attempt, startBy, outOfMemory));
    }
    startNext();
  }

  /** Stops the running handlers of a grant, and cancels the starts that wait for a slot. */
  synchronized void stop(Grant grant, boolean hard) {
    ChunkRun chunk = chunks.get(grant);
    if (chunk != null) {
      chunk.stopped = true;
      close(chunk);
      endIfOver(chunk);
    } else if (waiting.removeIf(each -> each.grant.equals(grant))) {
      notStarted(grant);
    }
    slotsOf(grant).forEach(slot -> slot.stop(hard));
  }

  /** Tells the running handlers that they will be stopped soon. */
  synchronized void warn() {
    busy.forEach(Slot::warn);
  }

  /** Cancels all items and chunks that have not begun, and reports them as not started. */
  synchronized void withdraw() {
    waiting.forEach(each -> notStarted(each.grant));
    waiting.clear();
    List.copyOf(chunks.values()).stream().filter(it -> !it.hasBegun()).forEach(this::split);
  }

  /** Changes the number of slots. Handlers that run in surplus slots are not affected. */
  synchronized void resize(int slots) {
    size = slots;
    startNext();
  }

  /** Returns the use of the slots, and begins the measurement of the next peak. */
  synchronized SlotUse use() {
    SlotUse use = new SlotUse(size, busy.size(), peak);
    peak = busy.size();
    return use;
  }

  /** Prevents any further handler from starting. Running handlers are not affected. */
  synchronized void close() {
    closed = true;
    busy.forEach(Slot::withdrawAhead);
  }

  /** Lets the chunk start no more items, and takes back those that handlers have not begun. */
  private void close(ChunkRun chunk) {
    chunk.close();
    slotsOf(chunk.grant).forEach(Slot::withdrawAhead);
  }

  private synchronized void obey(FailurePolicy rules) {
    exitRules = rules;
  }

  private void hold() {
    holds++;
    busy.forEach(Slot::withdrawAhead);
  }

  private synchronized void release(int count) {
    holds -= count;
    startNext();
  }

  /** Ends the run of a chunk. Its running items continue as single items. */
  synchronized void split(Grant grant) {
    ChunkRun chunk = chunks.get(grant);
    if (chunk != null) {
      split(chunk);
    }
  }

  private void split(ChunkRun chunk) {
    boolean first = !chunk.splitting;
    close(chunk);
    chunk.splitting = true;
    endIfOver(chunk);
    if (first && chunks.containsKey(chunk.grant)) {
      linger(chunk);
      advance(chunk);
    }
  }

  private void linger(ChunkRun chunk) {
    if (!chunk.lingers) {
      chunk.lingers = true;
      mailbox.post(new WorkerEvent.ChunkLingers(chunk.grant));
    }
  }

  /**
   * Returns whether slots run out of work while a long chunk finishes. No chunk is prefetched
   * behind such a chunk, because it would wait too long.
   */
  private boolean needsSuccessor(ChunkRun chunk) {
    return chunk.slots > 0
        && policy.isLong(nanoTime.getAsLong() - chunk.grantedAt)
        && chunks.values().stream().noneMatch(ChunkRun::hasNext);
  }

  private void advance(ChunkRun chunk) {
    WorkerEvent advanced = chunk.advance(nanoTime.getAsLong());
    if (advanced != null) {
      mailbox.post(advanced);
    }
  }

  /**
   * Splits a chunk that holds up other work, and otherwise reports its finished items if that is
   * due.
   *
   * @param startBy the new time after which no item of the chunk may start
   */
  synchronized void review(Grant grant, long startBy) {
    ChunkRun chunk = chunks.get(grant);
    if (chunk == null) {
      return;
    }
    chunk.startBy = startBy;
    long now = nanoTime.getAsLong();
    if (!chunk.hasBegun()) {
      if (policy.hasWaitedTooLong(now - chunk.grantedAt)) {
        split(chunk);
      }
      return;
    }
    ChunkPolicy.Verdict verdict = policy.review(describe(chunk, now));
    if (verdict == ChunkPolicy.Verdict.SPLIT) {
      split(chunk);
    }
    if (policy.isReportDue(chunk.sinceReport(now)) && chunks.containsKey(grant)) {
      advance(chunk);
    }
    if (verdict == ChunkPolicy.Verdict.SPREAD) {
      chunk.spread();
      slotsOf(grant).forEach(Slot::withdrawAhead);
      startNext();
    }
  }

  private ChunkPolicy.Review describe(ChunkRun chunk, long now) {
    boolean isAhead = chunk.sentAhead > 0;
    return new ChunkPolicy.Review(
        chunk.progress(),
        slotsOf(chunk.grant).stream().mapToLong(slot -> now - slot.beganAt).max().orElse(0),
        chunk.sinceReport(now),
        chunk.canReport(),
        chunk.hasNext() || (isAhead && handler.canWithdraw()),
        isAhead && !handler.canWithdraw(),
        busy.size() < size);
  }

  private void startNext() {
    while (!closed && holds == 0 && busy.size() < size) {
      Waiting single = waiting.poll();
      ChunkRun chunk = single == null ? chunkThatWantsASlot() : null;
      if (single != null && leaseTime.getAsLong() < single.startBy) {
        new Slot(single.grant, null).begin(single.item, single.attempt, single.outOfMemory);
      } else if (single != null) {
        notStarted(single.grant);
      } else if (chunk == null) {
        return;
      } else if (leaseTime.getAsLong() < chunk.startBy) {
        if (!chunk.hasBegun()) {
          chunk.begin(itemNanos, nanoTime.getAsLong());
        }
        chunk.slots++;
        new Slot(chunk.grant, chunk).begin(chunk, chunk.take());
      } else {
        split(chunk);
      }
    }
  }

  private @Nullable ChunkRun chunkThatWantsASlot() {
    for (ChunkRun chunk : chunks.values()) {
      if (chunk.wantsSlot()) {
        return chunk;
      }
    }
    return null;
  }

  /**
   * Reports the end of a chunk that starts no more items. A split waits for the items that a
   * handler was sent ahead and has not given back, because they must not go to other workers. It
   * also waits for stopped items, whose failures must not count.
   */
  private void endIfOver(ChunkRun chunk) {
    boolean splits = chunk.splitting && chunk.sentAhead == 0 && !chunk.stopped;
    boolean over = chunk.slots == 0 ? !chunk.hasNext() : splits;
    if (!over || chunks.remove(chunk.grant) == null) {
      return;
    }
    if (!chunk.hasBegun()) {
      notStarted(chunk.grant);
      return;
    }
    List<Long> running = new ArrayList<>();
    long runningNanos = 0;
    for (Slot slot : chunk.slots == 0 ? List.<Slot>of() : slotsOf(chunk.grant)) {
      slot.chunk = null;
      slot.grant = new Grant(chunk.items.get(slot.position).index(), chunk.grant.token());
      running.add(slot.grant.index());
      runningNanos += nanoTime.getAsLong() - slot.beganAt;
    }
    itemNanos = running.isEmpty() ? chunk.progress().meanNanos() : policy.unknownItemNanos();
    mailbox.post(chunk.end(running, runningNanos));
    if (chunk.holdsSlots) {
      reportHold();
    }
  }

  private List<Slot> slotsOf(Grant grant) {
    return busy.stream().filter(slot -> slot.grant.equals(grant)).toList();
  }

  /** Follows the report of the outcome, so that the state machine knows what to wait for. */
  private void reportHold() {
    mailbox.post(new WorkerEvent.SlotsHeld());
    mailbox.hurry();
  }

  private void notStarted(Grant grant) {
    mailbox.post(new WorkerEvent.HandlerNotStarted(grant));
  }

  private record Waiting(WorkItem item, Grant grant, int attempt, long startBy, int outOfMemory) {}

  /**
   * A slot that runs one single item, or items of one chunk in turn. Guarded by the lock of {@link
   * Slots}.
   */
  private final class Slot {
    private final int number = taken.nextClearBit(0);

    /**
     * Created once per slot: without the C2 compiler, creating a method reference costs more than
     * running a short item.
     */
    private final Consumer<AttemptOutcome> whenEnded = this::ended;

    private final Supplier<List<Assignment>> ahead = this::handOut;

    /** The grant of the item or chunk. A split replaces it with that of the running item. */
    private Grant grant;

    private @Nullable ChunkRun chunk;
    private @Nullable RunningAttempt run;
    private int starts;
    private long beganAt;

    // The positions in the chunk of the running item, and of those that the handler was sent ahead.
    private int position;
    private int aheadFrom;
    private int aheadTo;

    Slot(Grant grant, @Nullable ChunkRun chunk) {
      this.grant = grant;
      this.chunk = chunk;
      taken.set(number);
      busy.add(this);
      peak = Math.max(peak, busy.size());
    }

    void begin(ChunkRun of, int next) {
      position = next;
      begin(of.items.get(next), 1, 0);
    }

    void begin(WorkItem item, int attempt, int outOfMemory) {
      int count = ++starts;
      beganAt = nanoTime.getAsLong();
      RunningAttempt started = handler.start(assignment(item, attempt, outOfMemory), whenEnded);
      // A handler may have reported the end already, and so have begun the next item.
      if (starts == count) {
        run = started;
      }
    }

    private Assignment assignment(WorkItem item, int attempt, int outOfMemory) {
      return new Assignment(
          job,
          item.index(),
          attempt,
          grant.token(),
          number,
          item.body(),
          ahead,
          outOfMemory,
          /* checkpoint= */ null,
          /* limits= */ null,
          names);
    }

    /** Returns further items of the chunk for the handler to send ahead. */
    private List<Assignment> handOut() {
      synchronized (Slots.this) {
        ChunkRun of = chunk;
        boolean mayNeedThemBack = exitRules.mayStopOtherItems() && !handler.canWithdraw();
        if (of == null || closed || holds > 0 || mayNeedThemBack) {
          return List.of();
        }
        putBackAhead(of);
        aheadFrom = of.next();
        aheadTo = aheadFrom + of.takeAhead();
        List<Assignment> assignments = new ArrayList<>(aheadTo - aheadFrom);
        for (int i = aheadFrom; i < aheadTo; i++) {
          assignments.add(assignment(of.items.get(i), 1, 0));
        }
        return assignments;
      }
    }

    /** Takes back the items that the handler was sent ahead and has not begun, if it can. */
    void withdrawAhead() {
      if (chunk != null && aheadFrom < aheadTo) {
        int kept = Math.max(aheadFrom, aheadTo - handler.withdraw(number));
        chunk.putBack(kept, aheadTo);
        aheadTo = kept;
      }
    }

    private void putBackAhead(ChunkRun of) {
      of.putBack(aheadFrom, aheadTo);
      aheadTo = aheadFrom;
    }

    void warn() {
      if (run != null) {
        run.warn();
      }
    }

    void stop(boolean hard) {
      if (run != null && hard) {
        run.kill();
      } else if (run != null) {
        run.terminate();
      }
    }

    private void ended(AttemptOutcome outcome) {
      // The wait for the lock is not the item's time.
      long endedAt = nanoTime.getAsLong();
      synchronized (Slots.this) {
        ChunkRun of = chunk;
        String defect = outcome.kind() == AttemptOutcome.Kind.DONE ? null : handler.defect();
        if (defect != null) {
          // The handler is at fault, so this does not count as an attempt.
          mailbox.post(new WorkerEvent.HandlerUnusable(defect));
          withdraw();
          if (of == null) {
            notStarted(grant);
          } else {
            close(of);
          }
        } else if (of == null) {
          report(outcome, endedAt - beganAt);
        } else {
          record(of, outcome, endedAt - beganAt);
          if (goOn(of)) {
            return;
          }
        }
        free();
      }
    }

    private void report(AttemptOutcome outcome, long nanos) {
      mailbox.post(
          new WorkerEvent.HandlerEnded(grant, outcome, TimeUnit.NANOSECONDS.toMicros(nanos)));
      if (ExitRules.stopsOtherItems(exitRules, outcome)) {
        hold();
        reportHold();
      }
    }

    private void record(ChunkRun of, AttemptOutcome outcome, long nanos) {
      of.record(position, outcome, nanos);
      if (outcome.kind() != AttemptOutcome.Kind.DONE) {
        withdrawAhead();
        // The failure of a stopped item is not committed, and its chunk may take long to end.
        if (!of.holdsSlots && !of.stopped && ExitRules.stopsOtherItems(exitRules, outcome)) {
          of.holdsSlots = true;
          hold();
        }
      }
      if (of.mustEnd()) {
        close(of);
      }
    }

    /** Begins another item of the chunk in this slot, or returns false if it has none for it. */
    private boolean goOn(ChunkRun of) {
      // The outputs of a handler that gives nothing back could fill the chunk many times over.
      if (closed || of.stopped || (of.isFull() && !handler.canWithdraw())) {
        return false;
      }
      if (aheadFrom < aheadTo && handler.isAhead(number)) {
        of.sentAhead--;
        begin(of, aheadFrom++);
        if (of.sentAhead == 0 && (of.splitting || of.mustEnd())) {
          split(of);
        }
        return true;
      }
      putBackAhead(of);
      if (!waiting.isEmpty()
          || holds > 0
          || busy.size() > size
          || !of.hasNext()
          || leaseTime.getAsLong() >= of.startBy) {
        return false;
      }
      begin(of, of.take());
      if (busy.size() < size && of.wantsSlot()) {
        startNext();
      }
      return true;
    }

    private void free() {
      withdrawAhead();
      handler.takeBack(number);
      busy.remove(this);
      taken.clear(number);
      ChunkRun of = chunk;
      if (of != null) {
        putBackAhead(of);
        of.slots--;
        if (of.mustEnd()) {
          split(of);
        } else if (!of.splitting && needsSuccessor(of)) {
          linger(of);
        } else {
          endIfOver(of);
        }
      }
      startNext();
    }
  }
}
