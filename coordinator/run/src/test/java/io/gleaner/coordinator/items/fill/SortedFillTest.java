package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills Jobs that sort their items. */
class SortedFillTest {
  @TempDir private Path folder;
  private final MemoryServers servers = new MemoryServers();
  private final List<Long> published = new ArrayList<>();
  private Setting<String> option = JobSettings.LONGEST_FIRST;
  private StopToken stop = servers.stopToken();
  private Consumer<Filler> declared = filler -> {};

  @Test
  void itemsArePublishedByWeightAndKeepTheirIndexes() {
    fill("90s", "2m", "100", "1h", "90");
    assertThat(published).containsExactly(3L, 1L, 2L, 0L, 4L);
    assertThat(servers.server.state().total).isEqualTo(5);
    assertThat(servers.server.state().spec.chunk()).isZero();
  }

  @Test
  void anEmptyListIsSealed() {
    fill();
    assertThat(servers.server.state().total).isZero();
  }

  @Test
  void theOrderCanBeReadWhenWorkersMayStart() {
    List<Optional<WorkItem>> first = new ArrayList<>();
    declared =
        filler -> {
          try (ItemCursor items = filler.input().inStartOrder()) {
            first.add(Optional.ofNullable(items.next()));
          }
        };
    fill("1K", "1G", "1M");
    assertThat(first).containsExactly(Optional.of(new WorkItem(1, Bytes.utf8("1G"))));
  }

  @ParameterizedTest
  @CsvSource({
    "soon, is not a number",
    "'', is empty",
    "-1, is not a number",
    "5m, both sizes and durations"
  })
  void aBadWeightIsReportedBeforeAnythingIsPublished(String weight, String problem) {
    assertThatThrownBy(() -> fill("5M", weight))
        .hasMessageContainingAll("item 2", "by {}", problem);
    assertThat(published).isEmpty();
    assertThat(folder).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2, 4, 6, 7, 8})
  void aFillThatIsStoppedAtAnyStepLosesNothing(int steps) {
    stop = MemoryServers.stopAfter(steps);
    assertThatThrownBy(() -> fill("1", "3", "2")).isInstanceOf(StoppedException.class);
    assertThat(servers.server.state().total).isEqualTo(-1);
    stop = servers.stopToken();
    fill("1", "3", "2");
    assertThat(published.stream().distinct()).containsExactly(1L, 2L, 0L);
    assertThat(servers.server.state().total).isEqualTo(3);
  }

  @Test
  void anotherListIsRefusedOnceAnItemIsPublished() {
    stop = pause -> published.isEmpty();
    assertThatThrownBy(() -> fill("1", "3", "2")).isInstanceOf(StoppedException.class);
    assertThatThrownBy(() -> fill("1", "3", "4")).hasMessageContaining("not the input");
  }

  @Test
  void aLostQueueIsFilledInTheStoredOrderAlthoughTheFilesHaveChanged() throws IOException {
    String[] names = fillFilesAndLoseQueue();
    Files.writeString(Path.of(names[0]), "now the largest");
    fill(names);
    assertThat(published).containsExactly(1L, 2L, 0L);
  }

  @Test
  void withoutTheStoredOrderAnItemWhoseFileHasGoneComesLast() throws IOException {
    String[] names = fillFilesAndLoseQueue();
    Files.delete(files().order());
    fill(names);
    assertThat(published).containsExactly(2L, 0L, 1L);
  }

  @Test
  void aDamagedOrderIsReported() throws IOException {
    String[] names = fillFilesAndLoseQueue();
    byte[] bytes = Files.readAllBytes(files().order());
    bytes[bytes.length - 1] = 0;
    Files.write(files().order(), bytes);
    assertThatThrownBy(() -> fill(names)).hasMessageContaining("it is damaged");
  }

  @Test
  void anUnsealedJobTakesALongerList() {
    fill("1", "3");
    try (JobSession session = servers.attach("client")) {
      session.asLeader(LedgerRequest.Unseal::new);
    }
    published.clear();
    fill("1", "3", "2");
    assertThat(published).containsExactly(1L, 2L, 0L);
    assertThat(servers.server.state().total).isEqualTo(3);
  }

  /** Fills a Job with two files and a folder, and then deletes its queue and its largest file. */
  private String[] fillFilesAndLoseQueue() throws IOException {
    option = JobSettings.LARGEST_FIRST;
    Path small = Files.writeString(folder.resolve("small"), "1");
    Path large = Files.writeString(folder.resolve("large"), "123");
    Path tree = Files.createDirectory(folder.resolve("tree"));
    Files.writeString(tree.resolve("a"), "1");
    Files.writeString(tree.resolve("b"), "2");
    String[] names = {small.toString(), large.toString(), tree.toString()};
    fill(names);
    Files.delete(large);
    servers.queue.admin().delete();
    published.clear();
    return names;
  }

  private JobFiles files() {
    return new JobFiles(new StateFolder(MemoryServers.JOB, folder), "uid");
  }

  private void fill(String... items) {
    LedgerSpec spec =
        new JobPolicy(Settings.NONE.with(option, "{}"))
            .ledgerSpec(MemoryServers.SPEC.parameters(), 32, false);
    try (JobSession session = servers.open("filler", spec, false)) {
      QueueAccess queue =
          new QueueAccess(servers.queue.admin(), (uid, awaitsRoom) -> new Recorder());
      ItemSource input = MemoryServers.input(Stream.of(items).map(Bytes::utf8).toList());
      Filler filler =
          new Filler(
              session,
              queue,
              input,
              new FolderRecords(files()),
              stop,
              Notices.to(servers.notices::add));
      filler.whenDeclared(() -> declared.accept(filler));
      filler.fill(true);
    }
  }

  private final class Recorder implements ItemPublisher {
    @Override
    public void publish(List<WorkItem> items) {
      items.forEach(item -> published.add(item.index()));
    }

    @Override
    public long confirmedBelow() {
      throw new AssertionError("the indexes do not ascend");
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
