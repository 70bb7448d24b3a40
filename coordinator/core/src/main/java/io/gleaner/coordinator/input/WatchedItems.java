package io.gleaner.coordinator.input;

import io.gleaner.item.WorkItem;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** An input that shows each item to a listener whenever it is read. It does not close the input. */
public record WatchedItems(ItemSource input, Consumer<WorkItem> listener) implements ItemSource {
  @Override
  public ItemCursor items() {
    return watch(input.items());
  }

  @Override
  public ItemCursor bufferedItems() {
    return watch(input.bufferedItems());
  }

  private ItemCursor watch(ItemCursor cursor) {
    return cursor.watchedBy(listener).closing(cursor::close);
  }

  @Override
  public void flush() {
    input.flush();
  }

  @Override
  public OptionalLong total() {
    return input.total();
  }

  @Override
  public void sync() {
    input.sync();
  }

  @Override
  public void reject() {
    input.reject();
  }
}
