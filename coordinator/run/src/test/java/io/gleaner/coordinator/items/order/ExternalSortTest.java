package io.gleaner.coordinator.items.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.disk.OwnPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ExternalSortTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(longs = {1, 5_000, 100_000, Long.MAX_VALUE})
  void itEqualsAStableSortInMemoryWhateverTheSizeOfItsRuns(long runBytes) throws IOException {
    Random random = new Random(runBytes);
    int[] weights = random.ints(1_000, 0, 30).toArray();
    List<WorkItem> items = new ArrayList<>();
    List<WorkItem> sorted = new ArrayList<>();
    try (ExternalSort sort =
        new ExternalSort(OwnPath.createTempFile(folder, "scratch", ""), runBytes)) {
      for (int index = 0; index < weights.length; index++) {
        byte[] body = new byte[random.nextInt(index % 50 == 0 ? 30_000 : 20)];
        random.nextBytes(body);
        items.add(new WorkItem(index, Bytes.wrap(body)));
        sort.add(items.get(index), weights[index]);
      }
      assertThat(folder).isEmptyDirectory();
      for (WorkItem item = sort.poll(); item != null; item = sort.poll()) {
        sorted.add(item);
      }
    }
    items.sort(Comparator.comparingInt(item -> -weights[(int) item.index()]));
    assertThat(sorted).isEqualTo(items);
  }
}
