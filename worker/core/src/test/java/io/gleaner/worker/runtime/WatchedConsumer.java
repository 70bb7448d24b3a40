package io.gleaner.worker.runtime;

import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.QueueEvent;
import io.gleaner.queue.RecordingListener;
import io.gleaner.queue.TestConsumer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Wraps a queue consumer, and records its events so that a test can inspect them. */
final class WatchedConsumer extends TestConsumer {
  private final Seen seen;

  WatchedConsumer(ItemConsumer real, Seen seen) {
    super(real);
    this.seen = seen;
  }

  @Override
  public void start(Consumer<QueueEvent> listener) {
    // Record each event before the worker can react to it.
    super.start(seen.heard.andThen(listener));
  }

  @Override
  public void giveBack(DeliveryId delivery) {
    seen.givenBack.add(delivery);
    super.giveBack(delivery);
  }

  /** The queue events of all workers of a test. */
  static final class Seen {
    private final RecordingListener heard = new RecordingListener();
    private final List<DeliveryId> givenBack = new CopyOnWriteArrayList<>();

    /** Returns how often an item was delivered. */
    long deliveriesOf(long index) {
      return heard.deliveries().stream().filter(each -> each.item().index() == index).count();
    }

    /** Returns the reason for each lost lane. */
    List<String> losses() {
      return heard.losses();
    }

    /** Returns how many deliveries were requeued. */
    int givenBack() {
      return givenBack.size();
    }
  }
}
