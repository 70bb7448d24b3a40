package io.gleaner.worker.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.SendSettings;
import io.gleaner.worker.transfer.SentVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class CheckpointStoreTest {
  @TempDir private Path top;
  private final List<String> notices = new ArrayList<>();
  private HandlerSettings settings = HandlerSettings.DEFAULT;
  private String argument = "{}";
  private String folder = "";

  @Test
  void aCheckpointFollowsItsRowThroughListsThatChangeOnlyUnusedCells() throws IOException {
    settings = settings.with(JobSettings.COLUMNS, true);
    argument = "{name}";
    save(list("one"), 0, "{\"name\":\"a\",\"memory\":\"1G\"}");

    CheckpointStore without = list("two");
    assertThat(open(without, 0, "{\"name\":\"b\",\"memory\":\"1G\"}")).isEmptyDirectory();
    without.removeCompleted();

    CheckpointStore back = list("three");
    assertThat(open(back, 5, "{\"memory\":\"2G\",\"name\":\"a\"}")).isNotEmptyDirectory();
    back.removeCompleted();
    assertThat(top).isEmptyDirectory();
    assertThat(notices).isEmpty();
  }

  @Test
  void equalRowsOnTwoWorkersGetOneCheckpointEach() throws IOException {
    save(list("one"), 0, "a");
    save(list("one"), 1, "a");
    CheckpointStore worker = list("two");
    CheckpointStore other = list("two");

    assertThat(open(worker, 3, "a").resolve("state")).hasContent("0");
    assertThat(open(other, 4, "a").resolve("state")).hasContent("1");
    assertThat(open(worker, 5, "a")).isEmptyDirectory();
  }

  @Test
  void aFinishedItemThatIsRedoneStartsAnew() throws IOException {
    save(list("one"), 0, "a");
    list("one").finished(0);

    assertThat(open(list("two"), 0, "a")).isEmptyDirectory();
  }

  @Test
  void anotherFolderOrNumberIsOtherWork() throws IOException {
    argument = "{#}";
    save(list("one"), 0, "a");
    assertThat(open(list("two"), 1, "a")).isEmptyDirectory();

    folder = "../other";
    assertThat(open(list("two"), 0, "a")).isEmptyDirectory();
    assertThat(notices).singleElement().asString().contains("starts from the beginning");
  }

  @Test
  void aFolderInputCountsWithoutTheOutputsInIt() throws IOException {
    Path data = Files.createDirectory(top.resolve("data"));
    settings =
        settings
            .with(JobSettings.OUTPUT, data + "/{}.txt")
            .with(JobSettings.WHEN_NEWER, List.of(data.toString()));
    save(list("one"), 0, "a");
    save(list("one"), 1, "b");

    Files.writeString(data.resolve("b.txt"), "output");
    assertThat(open(list("two"), 0, "a")).isNotEmptyDirectory();

    Files.writeString(data.resolve("c.txt"), "input");
    assertThat(open(list("two"), 0, "a")).isEmptyDirectory();
  }

  @Test
  void aPlannedInputThatTheWorkerCannotSeeIsRefused() {
    settings =
        settings.with(JobSettings.PLANNED, true).with(JobSettings.WHEN_NEWER, List.of(top + "/{}"));

    assertThatThrownBy(() -> open(list("one"), 0, "a"))
        .hasMessageContaining("cannot see the input");
  }

  @Test
  void manyListsLeaveNoFoldersBehind() throws IOException {
    save(list("one"), 0, "a");
    for (int version = 1; version <= 100; version++) {
      assertThat(open(list("v" + version), version, "a")).isNotEmptyDirectory();
    }
    assertThat(job().path().toFile().list()).containsOnly("list-v99", "list-v100");
  }

  private CheckpointFolder job() {
    return CheckpointFolder.of(top, new JobName("job"), "one");
  }

  private CheckpointStore list(String uid) {
    SentVersions none =
        new SentVersions(
            SendSettings.NONE,
            () -> {
              throw new AssertionError("nothing is sent");
            });
    List<Bytes> command = List.of(Bytes.utf8("work"), Bytes.utf8(argument));
    return new CheckpointStore(job(), uid, new CheckpointNames(settings, command, folder, none));
  }

  private Path open(CheckpointStore store, long index, String item) throws IOException {
    return store.open(new WorkItem(index, Bytes.utf8(item)), () -> false, Notices.to(notices::add));
  }

  private void save(CheckpointStore store, long index, String item) throws IOException {
    Files.writeString(open(store, index, item).resolve("state"), Long.toString(index));
  }
}
