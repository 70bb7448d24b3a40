package io.gleaner.worker.state;

import io.gleaner.queue.DeliveryId;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** A worker's lanes (queue consumers). {@link LaneCredit} decides which lanes it needs. */
final class LaneSet {
  private boolean queueUp;
  private boolean needBarriers = true;

  /** The credit (prefetch count) of each lane, by its number. A cancelled lane has credit 0. */
  private PSortedMap<Integer, Integer> credits = TreePMap.empty();

  private int nextLane = 1;

  /** The deliveries that are being set aside or unpacked. They still use their lane's credit. */
  private PSet<DeliveryId> aside = HashTreePSet.empty();

  LaneSet copy() {
    LaneSet copy = new LaneSet();
    copy.queueUp = queueUp;
    copy.needBarriers = needBarriers;
    copy.credits = credits;
    copy.nextLane = nextLane;
    copy.aside = aside;
    return copy;
  }

  boolean queueUp() {
    return queueUp;
  }

  PSortedMap<Integer, Integer> credits() {
    return credits;
  }

  PSet<DeliveryId> aside() {
    return aside;
  }

  /** Returns whether an acknowledgement must wait for a barrier. */
  boolean needBarriers() {
    return needBarriers;
  }

  void needNoBarriers() {
    needBarriers = false;
  }

  void connected() {
    queueUp = true;
  }

  void disconnected() {
    queueUp = false;
    credits = TreePMap.empty();
    aside = HashTreePSet.empty();
  }

  /** Adds a lane, and returns its number, which is never used again. */
  int open(int credit) {
    credits = credits.plus(nextLane, credit);
    return nextLane++;
  }

  void cancel(int lane) {
    credits = credits.plus(lane, 0);
  }

  void close(int lane) {
    credits = credits.minus(lane);
  }

  void lost(int lane) {
    close(lane);
    aside = aside.minusAll(aside.stream().filter(id -> id.lane() == lane).toList());
  }

  void setAside(DeliveryId delivery) {
    aside = aside.plus(delivery);
  }

  void settled(DeliveryId delivery) {
    aside = aside.minus(delivery);
  }
}
