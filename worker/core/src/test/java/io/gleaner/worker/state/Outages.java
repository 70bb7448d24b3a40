package io.gleaner.worker.state;

import io.gleaner.queue.QueueEvent;
import java.util.List;

/** The faults of the model that last: a worker is cut off, or all workers are paused. */
final class Outages {
  private static final WorkerEvent DOWN = new WorkerEvent.OfQueue(new QueueEvent.Down(""));
  private static final WorkerEvent UP = new WorkerEvent.OfQueue(new QueueEvent.Up());

  private Outages() {}

  static void partition(Model model, World world, int w) {
    world.partitioned = w;
    Broker.loseQueue(world, w);
    model.happen(world, w, DOWN);
  }

  static void heal(Model model, World world) {
    int w = world.partitioned;
    world.partitioned = -1;
    model.happen(world, w, UP);
  }

  static void pauseAll(Model model, World world) {
    world.now += Model.MAX_LEASE + Model.GRID;
    world.asked = 0;
    for (int w = 0; w < world.workers.length; w++) {
      Broker.loseQueue(world, w);
      for (WorkerEvent event : List.of(DOWN, UP)) {
        model.happen(world, w, event);
      }
    }
  }

  /** Returns true if the guard has paused a worker's handlers. */
  static boolean isPaused(Model model, World world, ModelWorker worker) {
    LeaseTerms terms = model.setup.leases();
    return terms.expiry() == LeaseTerms.Expiry.PAUSE
        && world.now >= worker.state().guardDeadline(terms);
  }
}
