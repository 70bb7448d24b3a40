package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.MemoryQueue;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChunkingPublisherTest {
  private static final int SIZE = Chunk.SIZE;
  private static final long FIRST = 2 * SIZE;

  private final MemoryQueue queue = new MemoryQueue("gleaner.job");

  private ItemPublisher publisher() {
    queue.admin().create();
    return ChunkingPublisher.of(queue.publisher("uid"), SIZE);
  }

  private static void publish(ItemPublisher publisher, long from, long to, int bytes) {
    LongStream.range(from, to)
        .mapToObj(index -> new WorkItem(index, Bytes.wrap(new byte[bytes])))
        .forEach(publisher::publish);
  }

  private List<Long> published() {
    return queue.takeReady().stream().map(MemoryQueue.Message::index).toList();
  }

  private static List<Long> indexes(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  @Test
  void whereAChunkBeginsAndEndsDoesNotDependOnWhereTheFillerBegan() {
    try (ItemPublisher publisher = publisher()) {
      publish(publisher, FIRST - 2, FIRST + 2 * SIZE, 9);
      assertThat(published())
          .containsExactly(
              FIRST - 2, FIRST - 1, Chunk.of(FIRST, SIZE), Chunk.of(FIRST + SIZE, SIZE));
    }
    try (ItemPublisher publisher = publisher()) {
      publish(publisher, FIRST + SIZE - 3, FIRST + 2 * SIZE, 9);
      assertThat(published())
          .containsExactly(
              FIRST + SIZE - 3, FIRST + SIZE - 2, FIRST + SIZE - 1, Chunk.of(FIRST + SIZE, SIZE));
    }
  }

  @Test
  void aShortListOfCommandsIsSpreadItemByItem() {
    queue.admin().create();
    try (ItemPublisher small = ChunkingPublisher.of(queue.publisher("uid"), Chunk.COMMAND_SIZE)) {
      publish(small, 0, FIRST + Chunk.COMMAND_SIZE, 9);
      List<Long> messages = published();
      assertThat(messages.subList(0, 1_024)).isEqualTo(indexes(0, 1_024));
      assertThat(messages).hasSize(1_025).endsWith(Chunk.of(FIRST, Chunk.COMMAND_SIZE));
    }
  }

  @Test
  void whatIsTooLargeTogetherGoesAlone() {
    try (ItemPublisher publisher = publisher()) {
      publish(publisher, FIRST, FIRST + SIZE, 2_000);
      assertThat(published()).isEqualTo(indexes(FIRST, FIRST + SIZE));
    }
  }

  @Test
  void whatTheInputDoesNotCompleteGoesAlone() {
    try (ItemPublisher publisher = publisher()) {
      publish(publisher, FIRST, FIRST + 3, 9);
      await().until(() -> publisher.confirmedBelow() == FIRST + 3);
      publish(publisher, FIRST + 3, FIRST + 5, 9);
      publisher.flush();
      assertThat(published()).isEqualTo(indexes(FIRST, FIRST + 5));
    }
  }
}
