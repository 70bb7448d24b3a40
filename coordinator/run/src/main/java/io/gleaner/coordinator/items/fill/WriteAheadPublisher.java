package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import java.util.List;

/**
 * Flushes the copy of the input before each message. A resumed run compares its input with that
 * copy, so no item may reach a worker before the copy has it.
 */
record WriteAheadPublisher(ItemSource input, ItemPublisher publisher) implements ItemPublisher {
  @Override
  public void publish(List<WorkItem> items) {
    input.flush();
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
