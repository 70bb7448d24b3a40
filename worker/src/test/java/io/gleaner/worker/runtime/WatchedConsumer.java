package io.gleaner.worker.runtime;

import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.QueueEvent;
import io.gleaner.queue.RecordingListener;
import io.gleaner.queue.TestConsumer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Passes everything on, and remembers what came: for what cannot be seen from outside. */
final class WatchedConsumer extends TestConsumer {
  private final Seen seen;

  WatchedConsumer(ItemConsumer real, Seen seen) {
    super(real);
    this.seen = seen;
  }

  @Override
  public void start(Consumer<QueueEvent> listener) {
    // What is remembered here is remembered first.
    super.start(seen.heard.andThen(listener));
  }

  @Override
  public void giveBack(DeliveryId delivery) {
    seen.givenBack.add(delivery);
    super.giveBack(delivery);
  }

  /** What the workers of a test saw. */
  static final class Seen {
    private final RecordingListener heard = new RecordingListener();
    private final List<DeliveryId> givenBack = new CopyOnWriteArrayList<>();

    /** How often an item was delivered. */
    long deliveriesOf(long index) {
      return heard.deliveries().stream().filter(each -> each.item().index() == index).count();
    }

    /** Why lanes were lost. */
    List<String> losses() {
      return heard.losses();
    }

    /** How many deliveries were given back. */
    int givenBack() {
      return givenBack.size();
    }
  }
}
