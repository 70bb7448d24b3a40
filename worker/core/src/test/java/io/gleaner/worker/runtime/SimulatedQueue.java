package io.gleaner.worker.runtime;

import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A queue without threads, which hands each message to the next lane that has room. */
final class SimulatedQueue {
  private final Deque<WorkItem> ready = new ArrayDeque<>();
  private final List<Session> sessions = new ArrayList<>();
  private final boolean unpacksToFront;
  private long lastTag;
  private int unpacked;

  /** Creates a queue that delivers unpacked items first like the embedded one, or else last. */
  SimulatedQueue(boolean unpacksToFront) {
    this.unpacksToFront = unpacksToFront;
  }

  void publish(WorkItem message) {
    ready.add(message);
  }

  /** Returns how many items the workers have published. */
  int unpacked() {
    return unpacked;
  }

  Session connect(Consumer<QueueEvent> listener) {
    Session session = new Session(listener);
    sessions.add(session);
    listener.accept(new QueueEvent.Up());
    return session;
  }

  private void deliver() {
    boolean delivered = true;
    while (delivered) {
      delivered = false;
      for (Session session : sessions) {
        delivered |= !ready.isEmpty() && session.takeOne();
      }
    }
  }

  /** The lanes of one worker. */
  final class Session implements Lanes {
    private final Consumer<QueueEvent> listener;
    private final SortedMap<DeliveryId, WorkItem> held = new TreeMap<>();
    private final Map<Integer, Integer> credits = new HashMap<>();

    /** The unused credit of the lanes that have some. */
    private final SortedMap<Integer, Integer> room = new TreeMap<>();

    private Session(Consumer<QueueEvent> listener) {
      this.listener = listener;
    }

    private boolean takeOne() {
      if (room.isEmpty()) {
        return false;
      }
      DeliveryId id = new DeliveryId(room.firstKey(), ++lastTag);
      room.computeIfPresent(id.lane(), (lane, left) -> left == 1 ? null : left - 1);
      WorkItem message = ready.remove();
      held.put(id, message);
      listener.accept(new QueueEvent.Delivered(new Delivery(id, "uid", message)));
      return true;
    }

    @Override
    public void open(int lane, int credit) {
      credits.put(lane, credit);
      room.put(lane, credit);
      deliver();
    }

    @Override
    public void cancel(int lane) {
      credits.remove(lane);
      room.remove(lane);
    }

    @Override
    public void close(int lane) {
      cancel(lane);
      List.copyOf(held.subMap(new DeliveryId(lane, 0), new DeliveryId(lane + 1, 0)).keySet())
          .forEach(this::giveBack);
    }

    void disconnect() {
      List.copyOf(credits.keySet()).forEach(this::cancel);
      List.copyOf(held.keySet()).forEach(this::giveBack);
    }

    @Override
    public void acknowledge(DeliveryId delivery) {
      if (held.remove(delivery) != null && credits.containsKey(delivery.lane())) {
        room.merge(delivery.lane(), 1, Integer::sum);
      }
      deliver();
    }

    @Override
    public void giveBack(DeliveryId delivery) {
      WorkItem message = held.get(delivery);
      if (message != null) {
        ready.addFirst(message);
        acknowledge(delivery);
      }
    }

    @Override
    public void setAside(DeliveryId delivery, String why) {
      throw new AssertionError("a message was set aside: " + why);
    }

    @Override
    public void unpack(DeliveryId delivery, List<WorkItem> items) {
      for (int i = 0; held.containsKey(delivery) && i < items.size(); i++) {
        unpacked++;
        if (unpacksToFront) {
          ready.addFirst(items.get(items.size() - 1 - i));
        } else {
          ready.addLast(items.get(i));
        }
      }
      listener.accept(new QueueEvent.Settled(delivery, ""));
      acknowledge(delivery);
    }
  }
}
