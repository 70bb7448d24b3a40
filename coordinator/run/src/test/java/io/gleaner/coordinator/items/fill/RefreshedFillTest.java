package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.PlanNote;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fills a Job whose whole list was planned beforehand. */
class RefreshedFillTest {
  @TempDir private Path folder;
  private final MemoryServers servers = new MemoryServers();
  private final List<Long> filledAtStart = new ArrayList<>();

  @BeforeEach
  void planThreeItems() {
    ItemDigest list = new ItemDigest();
    Stream.of("a", "b", "c").map(Bytes::utf8).forEach(list::add);
    files("old").newDraft().keepPlan(new PlanNote(list.mark(), true, Set.of()));
    files("old")
        .leave(
            new EarlierResults("old.1", 0, 0, 0, new BitSet(), new EarlierResults.Rewritten(3, 0)));
  }

  /**
   * Otherwise the kept items would outnumber the known ones, and no worker would seem to be needed.
   */
  @Test
  void theLedgerKnowsTheWholeListBeforeWorkersStart() {
    fill("abc");
    assertThat(filledAtStart).containsExactly(3L);
    assertThat(servers.server.state().total).isEqualTo(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ab", "acb", "abcd"})
  void anotherListIsRefused(String letters) {
    assertThatThrownBy(() -> fill(letters)).hasMessageContaining("not the input");
    assertThat(filledAtStart).isEmpty();
  }

  private JobFiles files(String uid) {
    return new JobFiles(new StateFolder(MemoryServers.JOB, folder), uid);
  }

  private void fill(String letters) {
    try (JobSession session = servers.open("filler", MemoryServers.SPEC, false)) {
      ItemSource input = ItemSource.of(letters.chars().mapToObj(Character::toString).toList());
      Filler filler =
          new Filler(
              session,
              new QueueAccess(servers.queue.admin(), servers.queue::publisher),
              input,
              new FolderRecords(files("new").takeOver()),
              servers.stopToken(),
              Notices.to(servers.notices::add));
      filler.whenDeclared(() -> filledAtStart.add(session.summary().filled()));
      filler.fill(true);
    }
  }
}
