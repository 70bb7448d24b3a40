package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.failure.Notices;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class LateFilesTest {
  @TempDir private Path folder;
  private final List<String> notices = new ArrayList<>();
  private final AtomicInteger seconds = new AtomicInteger();

  @Test
  void theWaitEndsWhenTheFolderAppears() {
    Path late = folder.resolve("late");

    LateFiles.await(
        late,
        pause -> seconds.incrementAndGet() < 10 || late.toFile().mkdir(),
        Notices.to(notices::add));

    assertThat(seconds).hasValue(10);
    assertThat(notices).singleElement().asString().contains(late.toString());
  }

  @Test
  void theWaitForAFolderThatNeverAppearsOutlastsTheCacheOfNfsAndEnds() {
    LateFiles.await(
        folder.resolve("never"), pause -> seconds.incrementAndGet() > 0, Notices.to(notices::add));

    assertThat(seconds.get()).isBetween(61, 120);
  }

  @Test
  void aLocalFileSystemIsNotWaitedFor() {
    assertThat(LateFiles.isOnNetwork(Path.of("/proc/no/such/file"))).isFalse();
  }
}
