package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import java.util.List;
import java.util.function.Consumer;

/**
 * Flushes the copy of the input before each message. A resumed run compares its input with that
 * copy, so no item may reach a worker before the copy has it.
 *
 * @param listener sees each item before it is published
 */
record WriteAheadPublisher(ItemSource input, Consumer<WorkItem> listener, ItemPublisher publisher)
    implements ItemPublisher {
  @Override
  public void publish(List<WorkItem> items) {
    input.flush();
    items.forEach(listener);
    publisher.publish(items);
  }

  @Override
  public long confirmedBelow() {
    return publisher.confirmedBelow();
  }

  @Override
  public void flush() {
    publisher.flush();
  }

  @Override
  public void close() {
    publisher.close();
  }
}
