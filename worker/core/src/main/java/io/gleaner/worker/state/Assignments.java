package io.gleaner.worker.state;

import io.gleaner.ledger.Backlog;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The work that a worker finds through the ledger instead of the queue: offered items ({@link
 * HostSteering}), backup attempts ({@link Stragglers}) and the backlog ({@link Reservations}).
 */
final class Assignments {
  /** True if the ledger may have items for this worker that it has not asked for yet. */
  private boolean offersAnnounced;

  /** The time of the next search for a straggler. Only an idle worker has one. */
  private long seekDue = MachineState.NEVER;

  /** Null unless the worker takes its items from the backlog. */
  private @Nullable WorkerSize size;

  private PSortedMap<Long, Backlog.Reservation> reserved = TreePMap.empty();

  /** The items whose reservations have ended since the backlog was last asked. */
  private PSortedSet<Long> returned = TreePSet.empty();

  /** The time at which the backlog is asked again even if nothing happens. */
  private long backlogDue;

  /** The time at which all retry delays of the items that have failed here are over. */
  private long lastRetryDue;

  /** How many workers the Job had when the backlog last answered. */
  private int workers;

  Assignments copy() {
    Assignments copy = new Assignments();
    copy.offersAnnounced = offersAnnounced;
    copy.seekDue = seekDue;
    copy.size = size;
    copy.reserved = reserved;
    copy.returned = returned;
    copy.backlogDue = backlogDue;
    copy.lastRetryDue = lastRetryDue;
    copy.workers = workers;
    return copy;
  }

  boolean offersAnnounced() {
    return offersAnnounced;
  }

  long seekDue() {
    return seekDue;
  }

  @Nullable WorkerSize size() {
    return size;
  }

  PSortedMap<Long, Backlog.Reservation> reserved() {
    return reserved;
  }

  PSortedSet<Long> returned() {
    return returned;
  }

  long backlogDue() {
    return backlogDue;
  }

  long lastRetryDue() {
    return lastRetryDue;
  }

  int workers() {
    return workers;
  }

  void setWorkers(int count) {
    workers = count;
  }

  void announceOffers() {
    offersAnnounced = true;
  }

  /** Notes that the worker has asked for items, and has thereby reported the returned ones. */
  void asked() {
    offersAnnounced = false;
    returned = TreePSet.empty();
  }

  void scheduleSeek(long time) {
    seekDue = time;
  }

  void useBacklog(WorkerSize workerSize) {
    size = workerSize;
  }

  void scheduleBacklog(long time) {
    backlogDue = time;
  }

  void reserve(long index, Backlog.Reservation reservation) {
    reserved = reserved.plus(index, reservation);
  }

  void release(long index) {
    reserved = reserved.minus(index);
    returned = returned.plus(index);
  }

  void expectRetry(long time) {
    lastRetryDue = Math.max(lastRetryDue, time);
  }
}
