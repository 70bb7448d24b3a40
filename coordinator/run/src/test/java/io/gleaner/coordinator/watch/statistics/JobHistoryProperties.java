package io.gleaner.coordinator.watch.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.watch.statistics.Durations.Span;
import io.gleaner.coordinator.watch.statistics.Durations.Spread;
import io.gleaner.coordinator.watch.statistics.JobHistory.Course;
import io.gleaner.coordinator.watch.statistics.Timeline.Block;
import io.gleaner.coordinator.watch.statistics.Timeline.Lane;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ItemResult;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** However many items there are and however long they take, little is kept and none is missing. */
@NullMarked
class JobHistoryProperties {
  private static final int RUNS = 200;
  private static final long BEGIN = 1_700_000_000_000L;

  @Test
  void durationsAreAllCountedAndTheirMedianIsRightToAFewPercent() {
    for (long seed = 1; seed <= RUNS; seed++) {
      Random random = new Random(seed);
      Durations durations = new Durations();
      double scale = Math.pow(10, random.nextInt(9));
      long[] all =
          random
              .longs(1 + random.nextInt(2_000), 0, 1_000_000)
              .map(i -> (long) (scale * Math.exp(random.nextGaussian())))
              .toArray();
      Arrays.stream(all).forEach(durations::add);
      Arrays.sort(all);
      Spread spread = durations.spread();
      assertThat(spread.count()).as("seed %d", seed).isEqualTo(all.length);
      assertThat(spread.longest()).isEqualTo(all[all.length - 1]);
      assertThat(spread.spans()).as("seed %d", seed).hasSizeBetween(1, 24);
      assertThat(spread.spans().stream().mapToLong(Span::count).sum()).isEqualTo(all.length);
      for (Span span : spread.spans()) {
        long inside = Arrays.stream(all).filter(d -> d >= span.from() && d < span.to()).count();
        assertThat(span.count()).as("seed %d, %s", seed, span).isEqualTo(inside);
      }
      long median = all[(all.length - 1) / 2];
      assertThat((double) spread.median())
          .as("seed %d", seed)
          .isBetween(median * 0.87 - 1, all[all.length / 2] * 1.13 + 1);
    }
  }

  @Test
  void whatTakesAlwaysAsLongHasThatForItsMedian() {
    Durations durations = new Durations();
    for (int i = 0; i < 100; i++) {
      durations.add(1_037);
    }
    assertThat(durations.spread().median()).isEqualTo(1_037);
    assertThat(durations.spread().p95()).isEqualTo(1_037);
  }

  @Test
  void everyEndIsInItsStretchOfTime() {
    for (long seed = 1; seed <= RUNS; seed++) {
      Random random = new Random(seed);
      JobHistory.EndTimes ends = new JobHistory.EndTimes();
      long begin = 1_700_000_000_000L + random.nextInt(10_000);
      long span = (long) Math.pow(10, 2 + random.nextInt(8));
      long[] all = random.longs(1_000, begin, begin + span).toArray();
      Arrays.stream(all).forEach(end -> ends.add(end, end % 3 != 0));
      Course course = ends.course();
      assertThat(course.done()).as("seed %d", seed).hasSizeBetween(1, 300);
      assertThat(course.failed()).hasSameSizeAs(course.done());
      for (int i = 0; i < course.done().size(); i++) {
        long from = course.from() + i * course.width();
        long[] inside =
            Arrays.stream(all).filter(t -> t >= from && t < from + course.width()).toArray();
        int failed = (int) Arrays.stream(inside).filter(t -> t % 3 == 0).count();
        assertThat(course.done().get(i)).as("seed %d", seed).isEqualTo(inside.length - failed);
        assertThat(course.failed().get(i)).as("seed %d", seed).isEqualTo(failed);
      }
    }
  }

  @Test
  void noAttemptIsMissingOnTheTimelineAndEveryoneCanSeeWhatWentWrong() {
    for (long seed = 1; seed <= 5; seed++) {
      Random random = new Random(seed);
      JobHistory history = new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none());
      int workers = 1 + random.nextInt(200);
      long[] free = new long[workers];
      int items = 50_000;
      int retried = 0;
      int lost = 0;
      for (int item = 0; item < items; item++) {
        int w = random.nextInt(workers);
        long from = free[w] + random.nextInt(3);
        long millis = (long) Math.exp(random.nextGaussian() * 2 + 2);
        free[w] = from + millis;
        List<FailedAttempt> earlier = new ArrayList<>();
        if (random.nextInt(1_000) == 0) {
          boolean alone = random.nextBoolean();
          String error = alone ? "exited with 1" : FailedAttempt.LOST;
          earlier.add(new FailedAttempt(1, "w" + (w / 2), alone ? 1 : -1, BEGIN + from, 3, error));
          retried += alone ? 1 : 0;
          lost += alone ? 0 : 1;
        }
        history.accept(
            new ItemResult(
                item,
                item,
                Bytes.EMPTY,
                1 + earlier.size(),
                "w" + w,
                true,
                0,
                BEGIN + from,
                millis,
                Bytes.EMPTY,
                "",
                OutputFile.NONE,
                earlier));
      }
      List<Block> blocks =
          history.lanes(List.of(), 0).stream().flatMap(lane -> lane.blocks().stream()).toList();
      assertThat(blocks).as("seed %d", seed).hasSizeBetween(workers, 12_000);
      assertThat(blocks.stream().mapToInt(Block::done).sum()).isEqualTo(items);
      assertThat(blocks.stream().mapToInt(Block::retried).sum()).isEqualTo(retried);
      assertThat(blocks.stream().mapToInt(Block::lost).sum()).isEqualTo(lost);
    }
  }

  @Test
  void aWorkerHasAsManyLanesAsItHadItemsAtOnceAndWhatRunsIsBehindWhatHasEnded() {
    JobHistory history = new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none());
    for (int item = 0; item < 40; item++) {
      // Two at a time, a second each.
      history.accept(
          new ItemResult(
              item,
              item,
              Bytes.EMPTY,
              1,
              "w",
              true,
              0,
              BEGIN + item / 2 * 1_000L,
              1_000,
              Bytes.EMPTY,
              "",
              OutputFile.NONE,
              List.of()));
    }
    long now = BEGIN + 21_000;
    WorkerAtWork worker =
        new WorkerAtWork(
            "w",
            "h",
            1,
            "running",
            false,
            List.of(running(40, now - 1_000), running(41, now - 1_000), running(42, now - 500)));
    List<Lane> lanes = history.lanes(List.of(worker), now);
    assertThat(lanes).extracting(lane -> lane.blocks().size()).containsExactly(21, 21, 1);
    assertThat(lanes.get(1).blocks().get(20))
        .isEqualTo(new Block(now - 1_000, now, 1_000, 41, 1, 0, 0, 0, 0, true, ""));
  }

  private static WorkerAtWork.Running running(long index, long since) {
    return new WorkerAtWork.Running(index, "", 1, 1, false, BEGIN + 21_000 - since, 1, false, "");
  }
}
