package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.client.Applier;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.MemoryStore;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ApplierTest {
  private static final ObjectKey QUEUE = new ObjectKey(Kind.WORK_QUEUE_JOB, "q");

  @TempDir private Path folder;
  private final ObjectStore store = new MemoryStore();

  @Test
  void aJobThatWasCreatedWithoutAnAnswerHasItsItems() {
    assertThatThrownBy(() -> apply(new CrashingStores(1, true).over(store), false))
        .isInstanceOf(CrashingStores.Killed.class);

    assertThat(folder.resolve("kept").resolve(store.get(QUEUE).orElseThrow().uid()))
        .isNotEmptyDirectory();
  }

  @Test
  void aDryRunKeepsNoItems() throws IOException {
    apply(store, true);

    assertThat(folder.resolve("kept")).isEmptyDirectory();
  }

  private void apply(ObjectStore to, boolean dryRun) throws IOException {
    Path file = Files.writeString(folder.resolve("items"), "2\n3\n");
    String text = Town.queueManifest("\"items\": {\"file\": \"%s\"}, ".formatted(file));
    new Applier(to, new AppliedItems(folder.resolve("kept")))
        .apply(List.of(new Manifest(QUEUE, Json.of(text))), dryRun, Instant.EPOCH);
  }
}
