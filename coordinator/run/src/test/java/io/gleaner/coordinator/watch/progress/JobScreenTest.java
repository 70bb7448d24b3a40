package io.gleaner.coordinator.watch.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class JobScreenTest {
  private static final String KEYS = "q quit";

  @Test
  void theLongestRunningItemStandsFirstAndFailuresAreGrouped() {
    assertThat(JobScreen.lines(picture(3), 80, 24, KEYS))
        .containsExactly(
            "thumbs [############################.....................................]  44 %",
            "44 of 100 done, 2 failed, 3 running, 2.00/s, 1 min 00 s so far, 27 s left",
            "",
            "WORKER  ITEM            ATTEMPT           FOR  × MEDIAN",
            "w0      1               1               3.0 s",
            "w1      2 b.png         1               2.0 s",
            "w2      3               1               1.0 s",
            "",
            "FAILED  CAUSE",
            "     2  exited with 1: no such file",
            "",
            KEYS);
  }

  @Test
  void whereThereIsNoRoomTheFiguresAndTheKeysStay() {
    for (int height = 4; height < 30; height++) {
      for (int width : new int[] {1, 20, 80, 300}) {
        List<String> lines = JobScreen.lines(picture(200), width, height, KEYS);
        assertThat(lines).hasSizeLessThanOrEqualTo(height).allMatch(line -> line.length() <= width);
        assertThat(KEYS).startsWith(lines.getLast());
        assertThat("thumbs").startsWith(lines.get(0).substring(0, 1));
      }
    }
    assertThat(JobScreen.lines(picture(200), 80, 20, KEYS)).contains("… and 190 more");
  }

  @Test
  void wideCharactersTakeTwoColumnsAndAccentsNone() {
    assertThat(JobScreen.lines(picture(2, "写真🙂e\u0301.png"), 80, 24, KEYS))
        .contains(
            "w0      1               1               3.0 s",
            "w1      2 写真🙂e\u0301.png   1               2.0 s");
    assertThat(JobScreen.lines(picture(2, "写真"), 13, 24, KEYS)).contains("w1      2 写");
    assertThat(JobScreen.lines(picture(2, "写".repeat(30)), 80, 24, KEYS))
        .contains("w1      2 " + "写".repeat(16) + "…  1               2.0 s");
  }

  @Test
  void theLastLineOfAnItemGoesBelowItOrElseAfterIt() {
    WorkerAtWork.Running item =
        new WorkerAtWork.Running(1, "b.png", 1, 1, false, 2_000, 0, false, "epoch 3");
    JobOverview printing =
        picture(0)
            .withWorkers(none ->
                List.of(new WorkerAtWork("w1", "host", 1, "working", false, List.of(item))));
    String row = "w1      2 b.png         1               2.0 s";

    assertThat(JobScreen.lines(printing, 80, 24, KEYS)).containsSequence(row, "        > epoch 3");
    assertThat(JobScreen.lines(printing, 80, 10, KEYS)).contains(row + "  > epoch 3");
  }

  private static JobOverview picture(int running) {
    return picture(running, "b.png");
  }

  private static JobOverview picture(int running, String second) {
    List<RegisteredWorker> workers =
        IntStream.range(0, running)
            .mapToObj(i ->
                new WorkerInfo(
                    "w" + i, "host", i, "working", 0, 1, 1, new TreeMap<>(Map.of(1L, second))))
            .map(info -> new RegisteredWorker(info, 0, 60_000))
            .toList();
    List<LeasedItem> held =
        IntStream.range(0, running)
            .mapToObj(i -> new LeasedItem(i, "w" + i, 1, 57_000 + Math.min(i, 3) * 1_000, false))
            .toList();
    JobSnapshot job =
        new JobSnapshot(
            "thumbs",
            "u",
            1,
            Specs.of("{}"),
            new JobView(Phase.ACTIVE, "", false, false, 1),
            false,
            0,
            100,
            100,
            44,
            2,
            running,
            0,
            0,
            0,
            0,
            0,
            "run",
            60_000,
            workers,
            0,
            0,
            List.of(),
            -1,
            SoloWaiters.NONE);
    FailedItems.Cause cause = new FailedItems.Cause(7, "exited with 1: no such file", 2, false);
    return JobOverview.of(
        job,
        OptionalLong.empty(),
        held,
        new FailedItems(List.of(cause), 2, false, 0),
        OptionalDouble.of(2),
        new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none()));
  }
}
