package io.gleaner.coordinator.job.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.item.WorkItem;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Converts files of release 0.1.0-SNAPSHOT (2026-11-28) from each state in which a killed
 * conversion leaves them.
 */
@NullMarked
class FolderUpgradeTest {
  private static final List<String> ITEMS =
      IntStream.range(0, 5000).mapToObj(index -> "item " + index).toList();

  @TempDir private Path path;
  private StateFolder folder;

  @BeforeEach
  void storeTheOldFiles() throws IOException {
    folder = new StateFolder(new JobName("old"), path);
    Files.createDirectories(folder.path());
    storeSpool();
    storeHeldOutputs();
    // Items 0 and 1 were printed.
    ByteArrayOutputStream shown = titled("gleaner-shown 1");
    shown.writeBytes(frame('d', ByteBuffer.allocate(16).putLong(0).putLong(2).array()));
    Files.write(folder.file("shown-uid"), shown.toByteArray());
  }

  @Test
  void aSecondUpgradeChangesNothing() throws IOException {
    upgrade();
    upgrade();

    assertConverted();
  }

  @Test
  void twoUpgradesMayRunAtOnce() throws IOException {
    CompletableFuture<?> other = CompletableFuture.runAsync(this::upgrade);
    upgrade();
    other.join();

    assertConverted();
  }

  @Test
  void killedWhileWritingTheSpool() throws IOException {
    upgrade();
    keepHalfAsDraft("items-uid");
    Files.delete(folder.file("results-uid"));
    storeSpool();
    storeHeldOutputs();

    upgrade();

    assertConverted();
  }

  @Test
  void killedWhileWritingTheResults() throws IOException {
    upgrade();
    keepHalfAsDraft("results-uid");
    storeHeldOutputs();

    upgrade();

    assertConverted();
  }

  @Test
  void killedBeforeDeletingTheHeldOutputs() throws IOException {
    upgrade();
    storeHeldOutputs();

    upgrade();

    assertConverted();
  }

  private void upgrade() {
    new FolderUpgrade(folder, "uid").run();
  }

  private void assertConverted() throws IOException {
    List<String> items = new ArrayList<>();
    try (Spool spool = new Spool(folder.file("items-uid"))) {
      assertThat(spool.complete()).isTrue();
      ItemCursor cursor = spool.items();
      for (WorkItem item = cursor.next(); item != null; item = cursor.next()) {
        items.add(item.body().text());
      }
    }
    assertThat(items).isEqualTo(ITEMS);
    assertThat(folder.file("results-uid"))
        .content()
        .containsOnlyOnce("output 3")
        .containsOnlyOnce("output 4")
        .doesNotContain("output 1");
    assertThat(folder.file("held-uid")).doesNotExist();
    assertThat(folder.file("upgrade.new")).doesNotExist();
  }

  private void keepHalfAsDraft(String name) throws IOException {
    byte[] whole = Files.readAllBytes(folder.file(name));
    Files.write(folder.file("upgrade.new"), Arrays.copyOf(whole, whole.length / 2));
    Files.delete(folder.file(name));
  }

  private void storeSpool() throws IOException {
    ByteArrayOutputStream file = titled("gleaner-spool 1");
    ITEMS.forEach(item -> file.writeBytes(frame('i', item.getBytes(UTF_8))));
    file.writeBytes(frame('e', new byte[0]));
    Files.write(folder.file("items-uid"), file.toByteArray());
  }

  private void storeHeldOutputs() throws IOException {
    ByteArrayOutputStream file = titled("gleaner-held 1");
    for (int index : List.of(1, 4, 3)) {
      String item = ITEMS.get(index);
      byte[] texts = (item + "output " + index).getBytes(UTF_8);
      ByteBuffer body = ByteBuffer.allocate(Long.BYTES + Integer.BYTES + texts.length);
      file.writeBytes(frame('d', body.putLong(index).putInt(item.length()).put(texts).array()));
    }
    Files.write(folder.file("held-uid"), file.toByteArray());
  }

  private static ByteArrayOutputStream titled(String title) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.writeBytes((title + "\n").getBytes(UTF_8));
    return file;
  }

  /** Returns a frame in the format that {@link FrameReader} describes. */
  private static byte[] frame(char kind, byte[] body) {
    ByteBuffer frame = ByteBuffer.allocate(9 + body.length).putInt(body.length).put((byte) kind);
    CRC32C checksum = new CRC32C();
    checksum.update(frame.array(), 0, frame.position());
    checksum.update(body);
    return frame.putInt((int) checksum.getValue()).put(body).array();
  }
}
