package io.gleaner.worker.state;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import java.util.Map;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * The model's first-in, first-out queue. {@link World#returnsFirst} decides whether requeued
 * messages go to its front or its back.
 */
final class Broker {
  private Broker() {}

  /** Hands the first item to a worker's lane. */
  static Delivery deliver(World world, int w, int lane, int chunk) {
    ModelWorker worker = world.workers[w];
    long index = world.ready.get(0);
    world.ready = world.ready.minus(0);
    DeliveryId id = new DeliveryId(lane, worker.nextTag());
    world.workers[w] =
        worker.queue(worker.unacked().plus(id, index), worker.lanes()).tag(worker.nextTag() + 1);
    // A chunk's body holds the length of each item, and the model's items are empty.
    Bytes body = Bytes.wrap(new byte[Chunk.is(index) ? Integer.BYTES * chunk : 0]);
    return new Delivery(id, "u", new WorkItem(index, body));
  }

  static void open(World world, int w, WorkerEffect.OpenLane open) {
    ModelWorker worker = world.workers[w];
    boolean connected = !worker.inbox().contains(new WorkerEvent.OfQueue(new QueueEvent.Down("")));
    if (connected) {
      world.workers[w] =
          worker.queue(worker.unacked(), worker.lanes().plus(open.lane(), open.credit()));
    }
  }

  static void cancel(World world, int w, int number) {
    ModelWorker worker = world.workers[w];
    if (worker.lanes().containsKey(number)) {
      world.workers[w] = worker.queue(worker.unacked(), worker.lanes().plus(number, 0));
    }
  }

  static void acknowledge(Model model, World world, int w, DeliveryId delivery) {
    ModelWorker worker = world.workers[w];
    Long index = worker.unacked().get(delivery);
    if (index != null) {
      ProtocolInvariants.acknowledged(model, world, w, delivery, index);
      world.workers[w] = worker.queue(worker.unacked().minus(delivery), worker.lanes());
    }
  }

  static void giveBack(World world, int w, DeliveryId delivery) {
    ModelWorker worker = world.workers[w];
    Long index = worker.unacked().get(delivery);
    if (index != null) {
      requeue(world, index);
      world.workers[w] = worker.queue(worker.unacked().minus(delivery), worker.lanes());
    }
  }

  private static void requeue(World world, long index) {
    world.ready = world.ready.plus(world.returnsFirst ? 0 : world.ready.size(), index);
  }

  /** A worker begins to unpack a chunk that it still holds. */
  static void unpack(World world, int w, WorkerEffect.Unpack unpack) {
    if (world.workers[w].unacked().containsKey(unpack.delivery())) {
      PVector<Long> items = TreePVector.from(unpack.items().stream().map(WorkItem::index).toList());
      world.unpacking = world.unpacking.plus(new World.Unpacked(w, unpack.delivery(), items));
    }
  }

  /** Publishes the next item of a chunk, and returns true if it was the last one. */
  static boolean publishNext(Model model, World world, World.Unpacked next) {
    requeue(world, next.items().get(0));
    world.unpacking = world.unpacking.minus(next);
    if (next.items().size() > 1) {
      world.unpacking =
          world.unpacking.plus(
              new World.Unpacked(next.worker(), next.delivery(), next.items().minus(0)));
      return false;
    }
    acknowledge(model, world, next.worker(), next.delivery());
    return true;
  }

  /** Closes a lane, and requeues its unacknowledged deliveries. */
  static void loseLane(World world, int w, int lane) {
    for (World.Unpacked each : world.unpacking) {
      if (each.worker() == w && each.delivery().lane() == lane) {
        world.unpacking = world.unpacking.minus(each);
      }
    }
    ModelWorker worker = world.workers[w];
    PSortedMap<DeliveryId, Long> unacked = worker.unacked();
    for (Map.Entry<DeliveryId, Long> entry : worker.unacked().entrySet()) {
      if (entry.getKey().lane() == lane) {
        unacked = unacked.minus(entry.getKey());
        requeue(world, entry.getValue());
      }
    }
    world.workers[w] = worker.queue(unacked, worker.lanes().minus(lane));
  }

  /** Closes a worker's connection, and with it all of the worker's lanes. */
  static void loseQueue(World world, int w) {
    for (int lane : world.workers[w].lanes().keySet()) {
      loseLane(world, w, lane);
    }
    world.workers[w] = world.workers[w].queue(TreePMap.empty(), TreePMap.empty());
  }
}
