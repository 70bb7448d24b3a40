package io.gleaner.worker.runtime;

import io.gleaner.item.Chunk;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.state.WorkerEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs handlers in a limited number of slots, and queues the items that are waiting for one. The
 * thread that reports a handler's end starts the next item itself, without involving the worker's
 * thread.
 *
 * <p>This class is thread-safe. Handlers are started while holding its lock, so none can start
 * after {@link #close} has returned.
 */
final class Slots {
  /**
   * A chunk ends when its output reaches this many bytes. The output is one value in Redis, which
   * disconnects a subscriber that has 32 MB pending.
   */
  private static final long MAX_CHUNK_OUTPUT_BYTES = 4 << 20;

  /** Limits the output that the running chunks of all slots hold, by ending each of them sooner. */
  private static final long MAX_OUTPUT_BYTES_OF_ALL_CHUNKS = 64 << 20;

  /** The most items that a handler may have received without having answered them. */
  private static final int MAX_PIPELINED = 256;

  /**
   * The time limit of a chunk. A chunk that is projected to exceed it ends after half this time, so
   * that other workers get its remaining items sooner.
   */
  private final long longestChunkMicros;

  private final String job;
  private final ItemNames names;
  private final Handler handler;
  private final Mailbox mailbox;
  private final LongSupplier nanoTime;
  private final Map<Grant, Running> runs = new HashMap<>();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final BitSet taken = new BitSet();
  private int size;
  private boolean closed;

  /**
   * True if the latest chunk ended so quickly that the next one may be pipelined fully after its
   * first items.
   */
  private boolean lastChunkWasQuick;

  /** The time at which more than three quarters of the slots were last in use. */
  private long lastBusyAt;

  Slots(
      String job,
      ItemNames names,
      int firstSlot,
      int size,
      long longestChunkMillis,
      Handler handler,
      Mailbox mailbox) {
    this(job, names, firstSlot, size, longestChunkMillis, handler, mailbox, System::nanoTime);
  }

  Slots(
      String job,
      ItemNames names,
      int firstSlot,
      int size,
      long longestChunkMillis,
      Handler handler,
      Mailbox mailbox,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastBusyAt = nanoTime.getAsLong();
    this.longestChunkMicros = TimeUnit.MILLISECONDS.toMicros(longestChunkMillis);
    this.job = job;
    this.names = names;
    this.size = size;
    this.handler = handler;
    this.mailbox = mailbox;
    taken.set(0, firstSlot);
  }

  /**
   * Queues an item, whose handler starts when a slot is free and all earlier items have started. If
   * that is not before the time {@code startBy}, the item is reported as not started.
   */
  synchronized void start(WorkItem item, Grant grant, int attempt, long startBy, int outOfMemory) {
    waiting.add(new Waiting(item, grant, attempt, startBy, outOfMemory));
    startNext();
  }

  /** Stops a running handler, or cancels its start if it is still waiting for a slot. */
  synchronized void stop(Grant grant, boolean hard) {
    Running running = runs.get(grant);
    if (running != null) {
      running.stop(hard);
    } else if (waiting.removeIf(each -> each.grant.equals(grant))) {
      notStarted(grant);
    }
  }

  /** Tells the running handlers that they will be stopped soon. */
  synchronized void warn() {
    runs.values().forEach(Running::warn);
  }

  /** Cancels all items that are waiting for a slot, and reports them as not started. */
  synchronized void withdraw() {
    waiting.forEach(each -> notStarted(each.grant));
    waiting.clear();
  }

  /** Changes the number of slots. Handlers that run in surplus slots are not affected. */
  synchronized void resize(int slots) {
    size = slots;
    startNext();
  }

  /** Prevents any further handler from starting. Running handlers are not affected. */
  synchronized void close() {
    closed = true;
  }

  private void startNext() {
    while (!closed && !waiting.isEmpty() && runs.size() < size) {
      Waiting first = waiting.remove();
      if (Mailbox.now() < first.startBy) {
        int slot = taken.nextClearBit(0);
        taken.set(slot);
        Running running = new Running(first, slot);
        runs.put(first.grant, running);
        running.begin();
      } else {
        notStarted(first.grant);
      }
    }
  }

  /**
   * Ends the run of a chunk that has taken too long. Its running item continues as a single item.
   */
  synchronized void split(Grant chunk) {
    Running running = runs.get(chunk);
    if (running == null) {
      // The chunk is still waiting for a slot, or has already ended.
      stop(chunk, false);
      return;
    }
    if (running.handedOut > running.outcomes.size() + 1) {
      // The handler has received several items of the chunk. They must not go to other workers, so
      // let it finish them first.
      running.overdue = true;
      return;
    }
    runs.remove(chunk);
    mailbox.post(running.chunkEnded(true));
    WorkItem item = running.items.get(running.outcomes.size());
    running.grant = new Grant(item.index(), chunk.token());
    runs.put(running.grant, running);
  }

  private boolean manySlotsAreIdle() {
    return 4L * runs.size() <= 3L * size;
  }

  private long maxChunkOutput() {
    return Math.min(MAX_CHUNK_OUTPUT_BYTES, MAX_OUTPUT_BYTES_OF_ALL_CHUNKS / Math.max(1, size));
  }

  private void notStarted(Grant grant) {
    mailbox.post(new WorkerEvent.HandlerNotStarted(grant));
  }

  private record Waiting(WorkItem item, Grant grant, int attempt, long startBy, int outOfMemory) {}

  /**
   * The run of one item, or of a chunk's items one after another, in one slot. Guarded by the lock
   * of {@link Slots}.
   */
  private final class Running {
    private final Waiting request;
    private final int slot;
    private final long beganAt = nanoTime.getAsLong();
    private final List<WorkItem> items;
    private final List<AttemptOutcome> outcomes = new ArrayList<>();

    /**
     * Created once per run: without the C2 compiler, creating a method reference costs more than
     * running a short item.
     */
    private final Consumer<AttemptOutcome> whenEnded = this::ended;

    private final Supplier<List<Assignment>> ahead = this::handOut;

    /**
     * The grant of the item or chunk. When a chunk is split, this becomes the grant of its running
     * item.
     */
    private Grant grant;

    private @Nullable RunningAttempt run;
    private boolean stopped;
    private boolean overdue;
    private long output;

    /**
     * The number of items, from the start of the chunk, that the handler may have begun through
     * pipelining.
     */
    private int handedOut;

    Running(Waiting request, int slot) {
      this.request = request;
      this.slot = slot;
      this.grant = request.grant;
      this.items = Chunk.is(grant.index()) ? Chunk.unpack(request.item) : List.of(request.item);
    }

    void begin() {
      int next = outcomes.size();
      RunningAttempt started = handler.start(assignment(items.get(next)), whenEnded);
      if (outcomes.size() == next) {
        run = started;
      }
    }

    private Assignment assignment(WorkItem item) {
      long token = request.grant.token();
      return new Assignment(
          job,
          item.index(),
          request.attempt,
          token,
          slot,
          item.body(),
          ahead,
          request.outOfMemory,
          /* checkpoint= */ null,
          /* limits= */ null,
          names);
    }

    /**
     * Returns further items of the chunk for the handler to pipeline: as many as have finished so
     * far, or the maximum after a quick chunk. Returns none once the chunk has used a quarter of
     * its time or output limit.
     */
    private List<Assignment> handOut() {
      synchronized (Slots.this) {
        boolean room = micros() < longestChunkMicros / 4 && output < maxChunkOutput() / 4;
        if (!room || overdue || stopped || !Chunk.is(grant.index())) {
          return List.of();
        }
        int from = outcomes.size() + 1;
        // The first items show whether the list has become slow since the last chunk.
        boolean quick = lastChunkWasQuick && from > 1 && micros() < longestChunkMicros / 64;
        int more = quick ? MAX_PIPELINED - 1 : Math.min(from, MAX_PIPELINED - 1);
        handedOut = Math.min(items.size(), from + more);
        List<Assignment> assignments = new ArrayList<>(more);
        for (int i = from; i < handedOut; i++) {
          assignments.add(assignment(items.get(i)));
        }
        return assignments;
      }
    }

    void warn() {
      if (run != null) {
        run.warn();
      }
    }

    void stop(boolean hard) {
      stopped = true;
      if (run != null && hard) {
        run.kill();
      } else if (run != null) {
        run.terminate();
      }
    }

    private void ended(AttemptOutcome outcome) {
      synchronized (Slots.this) {
        String defect = outcome.kind() == AttemptOutcome.Kind.DONE ? null : handler.defect();
        if (defect != null) {
          mailbox.post(new WorkerEvent.HandlerUnusable(defect));
          withdraw();
          // The handler is at fault, so this does not count as an attempt, either for a single item
          // or in a chunk.
          freeSlot(new WorkerEvent.HandlerNotStarted(grant));
          return;
        }
        outcomes.add(outcome);
        output += outcome.size();
        boolean chunk = Chunk.is(grant.index());
        boolean begun = handler.isAhead(slot);
        handedOut = begun ? handedOut : 0;
        boolean inTime = begun || (!overdue && fits(micros()) && Mailbox.now() < request.startBy);
        boolean last = outcomes.size() == items.size() || output >= maxChunkOutput();
        if (chunk && !last && inTime && !stopped && !closed) {
          begin();
          return;
        }
        freeSlot(new WorkerEvent.HandlerEnded(grant, outcome, micros()));
      }
    }

    /**
     * Frees the slot and starts the next waiting item. Posts {@code itemEvent} for a single item,
     * or the outcomes so far for a chunk.
     */
    private void freeSlot(WorkerEvent itemEvent) {
      handler.takeBack(slot);
      if (Chunk.is(request.grant.index())) {
        lastChunkWasQuick =
            outcomes.size() == items.size()
                && micros() < longestChunkMicros / 16
                && output < maxChunkOutput() / 4;
      }
      if (!manySlotsAreIdle()) {
        lastBusyAt = nanoTime.getAsLong();
      }
      mailbox.post(Chunk.is(grant.index()) ? chunkEnded(false) : itemEvent);
      runs.remove(grant);
      taken.clear(slot);
      startNext();
    }

    /** Returns whether the chunk should continue after it has run for this long. */
    private boolean fits(long micros) {
      if (micros >= longestChunkMicros / 16 && isWorthSharing(micros)) {
        return false;
      }
      return micros < longestChunkMicros / 2
          || micros * items.size() < longestChunkMicros * outcomes.size();
    }

    /**
     * Returns true if slots have been idle for a while, and much of the chunk's time is still to
     * come. That happens when fewer chunks are left than there are slots.
     */
    private boolean isWorthSharing(long micros) {
      long remaining = micros * (items.size() - outcomes.size()) / outcomes.size();
      long idle = TimeUnit.NANOSECONDS.toMicros(nanoTime.getAsLong() - lastBusyAt);
      return manySlotsAreIdle()
          && idle >= longestChunkMicros / 16
          && remaining >= longestChunkMicros / 2;
    }

    private WorkerEvent chunkEnded(boolean running) {
      return new WorkerEvent.ChunkEnded(grant, List.copyOf(outcomes), running, micros());
    }

    private long micros() {
      return TimeUnit.NANOSECONDS.toMicros(nanoTime.getAsLong() - beganAt);
    }
  }
}
