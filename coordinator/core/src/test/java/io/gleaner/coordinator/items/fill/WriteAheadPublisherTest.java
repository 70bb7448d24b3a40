package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.MemoryQueue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WriteAheadPublisherTest {
  @TempDir private Path folder;

  @Test
  void aPublishedItemIsInTheSpoolFile() {
    Path file = folder.resolve("items");
    MemoryQueue queue = new MemoryQueue("gleaner.job");
    queue.admin().create();
    try (Spool spool = new Spool(file).record(ItemSource.of(List.of("a", "b")).items());
        ItemCursor cursor = spool.bufferedItems();
        ItemPublisher publisher =
            new WriteAheadPublisher(spool, item -> {}, queue.publisher("uid"))) {
      WorkItem first = Objects.requireNonNull(cursor.next());
      assertThat(itemsIn(file)).isEmpty();

      publisher.publish(first);

      assertThat(itemsIn(file)).containsExactly("a");
      assertThat(queue.takeReady()).hasSize(1);
    }
  }

  private static List<String> itemsIn(Path file) {
    List<String> items = new ArrayList<>();
    Spool.peek(file, item -> items.add(item.text()));
    return items;
  }
}
