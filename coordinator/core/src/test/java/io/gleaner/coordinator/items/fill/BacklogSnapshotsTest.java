package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BacklogSnapshotsTest {
  private final List<Long> reads = new ArrayList<>();
  private final BacklogSnapshots snapshots = new BacklogSnapshots(this::read);
  private long now;
  private long done;

  @Test
  void aQuietJobIsReadAtIntervalsThatGrowToTwoHeartbeats() {
    pollUntil(30_000);

    assertThat(reads).containsExactly(0L, 500L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 26_000L);
  }

  @Test
  void aFinishedItemIsSeenAtTheNextPoll() {
    pollUntil(10_000);
    done++;
    pollUntil(11_000);

    assertThat(reads).endsWith(8_000L, 10_000L, 10_500L);
  }

  @Test
  void addedItemsAreSeenAtTheNextPoll() {
    pollUntil(10_000);
    snapshots.invalidate();
    pollUntil(10_500);

    assertThat(reads).endsWith(8_000L, 10_000L);
  }

  private Backlog read() {
    reads.add(now);
    return Backlog.EMPTY;
  }

  private void pollUntil(long end) {
    JobView view = new JobView(Phase.ACTIVE, "", false, false, 1);
    for (; now < end; now += 500) {
      snapshots.at(
          new JobSnapshot(
              "job",
              "uid",
              1,
              Specs.of("{}"),
              view,
              false,
              0,
              9,
              9,
              done,
              0,
              0,
              0,
              0,
              0,
              0,
              0,
              "",
              now,
              List.of(),
              0,
              0,
              List.of(),
              -1,
              SoloWaiters.NONE));
    }
  }
}
