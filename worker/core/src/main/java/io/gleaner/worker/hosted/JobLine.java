package io.gleaner.worker.hosted;

import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.RestartedTask;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.SlotUse;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets submitted Jobs take turns at one set of slots. The Jobs wait in a line, of which {@link
 * SlotShares} serves the first, each with a {@link Turn}. While others wait, a Job goes to the end
 * of the line after a few seconds. A slot passes to another Job only when its item has ended, so
 * neither the running handlers nor the turns ever outnumber the slots. While a Job has an item that
 * may be killing this process, no other Job has a slot.
 *
 * <p>This class is thread-safe.
 */
public final class JobLine {
  private static final Logger LOG = LoggerFactory.getLogger(JobLine.class);

  /** A turn counts from its first item, and lasts longer if it took long to get that far. */
  private static final long MIN_TURN_MILLIS = 3_000;

  private static final long MAX_TURN_MILLIS = 40_000;
  private static final int TURN_PER_SETUP = 4;

  /**
   * A Job that has given up slots gets none for this long, so that short Jobs cannot make it flap.
   */
  private static final long REGROW_MILLIS = 1_000;

  /** A turn that has not reached its queue after this time counts as idle. */
  private static final long CONNECT_MILLIS = 10_000;

  /** A turn that has seen a full heap is ended once it has run no handler for this long. */
  private static final long DOUBT_MILLIS = 5_000;

  /** How often the slots are looked at while some are to change hands, and otherwise. */
  private static final long FAST_TICK_MILLIS = 10;

  private static final long SLOW_TICK_MILLIS = 100;

  private final Hosting hosting;
  private final Consumer<String> whenTurnEnds;
  private final int slots;

  /** The Jobs by uid, in the order of the line. */
  private final LinkedHashMap<String, Place> line = new LinkedHashMap<>();

  private final Set<Place> inTurn = new LinkedHashSet<>();
  private final RestartedTask task = new RestartedTask(this::run);

  /** The Job whose isolated item runs or is to run next. */
  private @Nullable Place alone;

  private boolean closed;
  private long changedAt;
  private volatile long stoppedAtNanos;

  /** A Job's place in the line. */
  private static final class Place {
    final JobName job;
    final String uid;
    final Demand demand = new Demand();
    @Nullable Turn turn;

    /** The queues that the Job had when its turn began, and those that it has now. */
    String turnQueues = "";

    String queues = "";
    boolean withdrawn;
    long startedAt;
    long movedBackAt;

    /**
     * How long the present turn lasts while others wait, which is unknown before its first item.
     */
    long turnMillis;

    long growsFrom = Long.MIN_VALUE;

    /** The slots that no other Job can have yet, and whether the turn has applied its last size. */
    int held;

    boolean resized;

    /** The slots with a running handler, and those among them whose handler cannot be stopped. */
    int busy;

    int stuck;

    /** When a handler that was not stuck was last seen to run. */
    long ranAt;

    /** The turn's {@link Turn#isolationRequest}, and the last one that has been allowed. */
    long isolation;

    long allowedIsolation;

    /** True if the turn has been allowed to run an item alone, and has started none. */
    boolean wastesIsolation;

    Place(JobName job, String uid) {
      this.job = job;
      this.uid = uid;
    }

    int slots() {
      return turn == null ? 0 : turn.slots();
    }

    /** Returns whether the Job runs no item, and can start none. Stuck handlers do not count. */
    boolean isOut() {
      return turn == null || (slots() == 0 && resized && busy <= stuck);
    }
  }

  /**
   * Creates an empty line.
   *
   * @param whenTurnEnds gets the Job's uid. The Job has no further turn until it is offered again.
   */
  public JobLine(Hosting hosting, Consumer<String> whenTurnEnds) {
    this.hosting = hosting;
    this.whenTurnEnds = whenTurnEnds;
    this.slots = hosting.handling().concurrency();
  }

  /** Starts the thread that hands out the slots. */
  public void start() {
    DaemonThreads.start("gleaner-turns", task);
  }

  /** Returns the error after which that thread is about to start again, or null. */
  public @Nullable Throwable failure() {
    return task.failure();
  }

  /**
   * Tells the line the latest state of a Job, which joins it at the end if it is new.
   *
   * @param isReachable false if the Job's queue cannot be reached, so that it asks for no slot
   */
  public synchronized void offer(JobSnapshot job, boolean isReachable) {
    if (!Demand.isOpen(job)) {
      withdraw(job.uid());
      return;
    }
    Place place = line.computeIfAbsent(job.uid(), uid -> new Place(new JobName(job.job()), uid));
    place.withdrawn = false;
    place.queues = job.queueSuffix().orElse("");
    place.demand.update(job, place.turn == null ? "" : place.turn.workerId());
    if (!isReachable) {
      place.demand.forgetItems();
    }
    if (!closed && inTurn.size() < slots) {
      // A Job that gets its turn at once need not be noted as waiting.
      step(now());
    }
    notifyAll();
  }

  /** Gives a Job no further turn. A worker that is in its turn learns from the ledger why. */
  public synchronized void withdraw(String uid) {
    Place place = line.get(uid);
    if (place != null && place.turn == null) {
      line.remove(uid);
    } else if (place != null) {
      place.withdrawn = true;
      place.demand.forgetItems();
    }
  }

  /** Returns whether a Job is in its turn. */
  public synchronized boolean isServed(String uid) {
    Place place = line.get(uid);
    return place != null && place.turn != null;
  }

  /**
   * Returns whether a Job waits for its next turn, and no error is known to keep it from running.
   */
  public synchronized boolean isWaiting(String uid) {
    Place place = line.get(uid);
    return place != null
        && place.turn == null
        && !place.demand.hasFailed()
        && inTurn.stream().mapToInt(it -> it.stuck).sum() < slots;
  }

  /**
   * Returns the names of the Jobs of which only handlers run here that cannot be stopped, each with
   * the description of one. Such a Job may have ended or been deleted.
   */
  public synchronized Map<String, String> blocked() {
    Map<String, String> found = new HashMap<>();
    for (Place place : inTurn) {
      if (place.turn != null && place.stuck > 0 && now() - place.ranAt >= Demand.WINDOW_MILLIS) {
        place.turn.stuckAttempts().forEach(it -> found.putIfAbsent(place.job.value(), it));
      }
    }
    return found;
  }

  /** Returns whether a Job has items for this worker, but none ran when it last had a slot. */
  public synchronized boolean isStalled(String uid) {
    Place place = line.get(uid);
    return place != null && place.demand.isStalled();
  }

  /** Returns the names of the Jobs that are in their turn. */
  public synchronized List<String> served() {
    return inTurn.stream().map(it -> it.job.value()).toList();
  }

  private synchronized void run() {
    try {
      while (!closed) {
        long now = now();
        boolean settled = step(now);
        // A slot whose item is long changes hands much later.
        boolean changesSoon = !settled && now - changedAt < REGROW_MILLIS;
        wait(line.isEmpty() ? 0 : changesSoon ? FAST_TICK_MILLIS : SLOW_TICK_MILLIS);
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    }
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Moves the slots towards their shares, and returns true if every Job has its share. */
  private boolean step(long now) {
    List.copyOf(inTurn).forEach(place -> observe(place, now));
    Place isolating = chooseAlone(now);
    List<Place> places = contenders(now);
    if (isolating != null) {
      return isolate(isolating, places, now);
    }
    int[] shares = divide(places, now);
    boolean someWait = false;
    for (int i = 0; i < shares.length; i++) {
      someWait |= shares[i] == 0 && places.get(i).demand.slots(now) > 0;
    }
    if (someWait) {
      for (int i = 0; i < shares.length; i++) {
        Place place = places.get(i);
        if (shares[i] > 0 && place.slots() > 0 && now - place.movedBackAt >= place.turnMillis) {
          moveBack(place, now);
        }
      }
      places = contenders(now);
      shares = divide(places, now);
    }
    return apply(places, shares, now);
  }

  /**
   * Returns the Jobs that have or could get a slot, in the order of the line, and one that waits.
   */
  private List<Place> contenders(long now) {
    Set<Place> found = new LinkedHashSet<>();
    int asking = 0;
    for (Iterator<Place> places = line.values().iterator(); places.hasNext() && asking <= slots; ) {
      Place place = places.next();
      boolean asks = place.demand.slots(now) > 0;
      if (asks || place.turn != null) {
        found.add(place);
        asking += asks ? 1 : 0;
      }
    }
    found.addAll(inTurn);
    return List.copyOf(found);
  }

  private @Nullable Place chooseAlone(long now) {
    if (alone != null && alone.isolation == 0) {
      moveBack(alone, now);
      alone.wastesIsolation = false;
      alone = null;
    }
    if (alone == null) {
      alone =
          inTurn.stream()
              .filter(it -> it.isolation != 0 && it.slots() > 0)
              .findFirst()
              .orElse(null);
    }
    return alone;
  }

  /** Takes the slots of all other Jobs, and then lets this one run its isolated item. */
  private boolean isolate(Place place, List<Place> places, long now) {
    if (place.allowedIsolation != place.isolation
        && place.busy == 0
        && places.stream().allMatch(it -> it == place || it.isOut())) {
      Objects.requireNonNull(place.turn).allowIsolation(place.isolation);
      place.allowedIsolation = place.isolation;
    }
    int share = place.wastesIsolation ? 0 : place.slots();
    return apply(places, places.stream().mapToInt(it -> it == place ? share : 0).toArray(), now);
  }

  private int[] divide(List<Place> places, long now) {
    return SlotShares.divide(
        slots,
        places.stream()
            .map(it -> new SlotShares.Request(it.demand.slots(now), it.slots()))
            .toList());
  }

  private void moveBack(Place place, long now) {
    if (line.get(place.uid) == place) {
      line.putLast(place.uid, place);
    }
    place.movedBackAt = now;
  }

  private void observe(Place place, long now) {
    Turn turn = place.turn;
    if (turn == null) {
      return;
    }
    if (turn.ended().isDone()) {
      end(place, turn, now);
      return;
    }
    SlotUse use = turn.use();
    place.resized = use.size() == turn.slots();
    place.held = Math.max(turn.slots(), Math.max(use.size(), use.busy()));
    place.busy = use.busy();
    place.stuck = turn.stuckSlots();
    // A stuck handler would keep all other Jobs out for good.
    place.isolation = place.stuck == 0 ? turn.isolationRequest() : 0;
    if (use.peak() > place.stuck) {
      place.ranAt = now;
    }
    if (use.peak() > 0 && place.turnMillis == Long.MAX_VALUE) {
      place.turnMillis =
          Math.clamp(TURN_PER_SETUP * (now - place.startedAt), MIN_TURN_MILLIS, MAX_TURN_MILLIS);
      place.movedBackAt = now;
    }
    if (turn.hasSeenFullHeap() && use.peak() == 0 && now - place.ranAt >= DOUBT_MILLIS) {
      turn.interrupt();
    }
    boolean isConnecting = !turn.isConsuming() && now - place.startedAt < CONNECT_MILLIS;
    boolean awaitsOthers = place.isolation != 0 && place.isolation != place.allowedIsolation;
    if (turn.slots() == 0 || isConnecting || awaitsOthers) {
      place.demand.restartWindow(now);
    } else if (place.demand.observe(use.peak(), turn.slots(), now)) {
      place.wastesIsolation = place == alone;
      moveBack(place, now);
    }
  }

  private void end(Place place, Turn turn, long now) {
    place.turn = null;
    inTurn.remove(place);
    place.held = 0;
    place.stuck = 0;
    place.isolation = 0;
    place.allowedIsolation = 0;
    place.demand.forgetItems();
    if (place.withdrawn) {
      line.remove(place.uid);
    }
    Throwable error = turn.failure();
    if (error != null) {
      place.demand.fail(now);
      moveBack(place, now);
    }
    whenTurnEnds.accept(place.uid);
    if (error instanceof GleanerException) {
      LOG.error(
          "Job {} cannot be worked on, and is tried again: {}", place.job, error.getMessage());
    } else if (error != null) {
      LOG.error("Job {} cannot be worked on, and is tried again.", place.job, error);
    }
  }

  private boolean apply(List<Place> places, int[] shares, long now) {
    int free = slots - places.stream().mapToInt(it -> it.held).sum();
    long turns = places.stream().filter(it -> it.turn != null).count();
    boolean settled = true;
    for (int i = 0; i < shares.length; i++) {
      Place place = places.get(i);
      Turn turn = place.turn;
      // A worker that has been frozen through a retry would wait at the queues of before.
      int share = turn != null && !place.queues.equals(place.turnQueues) ? 0 : shares[i];
      int wanted = Math.min(share, place.held + free);
      settled &= share == place.slots();
      if (turn == null && wanted > 0 && turns < slots) {
        turns++;
        begin(place, wanted, now);
      } else if (turn != null && place.resized && wanted != turn.slots()) {
        resize(place, turn, wanted, now);
      }
      free -= Math.max(0, place.slots() - place.held);
    }
    return settled;
  }

  private void begin(Place place, int wanted, long now) {
    Turn turn = new Turn(hosting, place.job, place.uid, wanted);
    var _ = turn.ended().thenRun(this::wake);
    turn.start();
    changedAt = now;
    place.turn = turn;
    inTurn.add(place);
    place.ranAt = now;
    place.turnQueues = place.queues;
    place.startedAt = now;
    place.turnMillis = Long.MAX_VALUE;
    place.demand.restartWindow(now);
  }

  private void resize(Place place, Turn turn, int wanted, long now) {
    boolean grows = wanted > turn.slots();
    if (grows && now < place.growsFrom) {
      return;
    }
    if (!turn.resize(wanted)) {
      if (wanted == 0 && now - place.startedAt >= CONNECT_MILLIS) {
        turn.abandonIfConnecting();
      }
    } else if (grows) {
      place.demand.restartWindow(now);
    } else {
      changedAt = now;
      place.growsFrom = now + REGROW_MILLIS;
    }
  }

  private synchronized void wake() {
    notifyAll();
  }

  /** Begins no further turn, and asks the workers to stop as SIGTERM does. */
  public synchronized void stop() {
    closed = true;
    stoppedAtNanos = System.nanoTime();
    notifyAll();
    turns().forEach(Turn::stop);
  }

  /** Waits after {@link #stop}, and interrupts the workers that take too long. */
  public void awaitStop() {
    List<Turn> turns = turns();
    hosting.awaitStop(
        stoppedAtNanos,
        CompletableFuture.allOf(turns.stream().map(Turn::ended).toArray(CompletableFuture[]::new)),
        () -> turns.forEach(Turn::interrupt));
  }

  private synchronized List<Turn> turns() {
    return inTurn.stream().map(it -> it.turn).filter(Objects::nonNull).toList();
  }
}
