package io.gleaner.coordinator.watch.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork.Running;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class JobOverviewTest {
  private static final long OPENED = 1_700_000_000_000L;
  private static final long NOW = OPENED + 60_000;

  private JobHistory history = new JobHistory(ItemNames.WITHOUT_KEY, KeptItems.none());
  private LedgerSpec spec = Specs.of("sort");
  private long estimate = -1;
  private long total = 100;

  @Test
  void theCountsIncludeTheItemsThatAnUpdateHasKept() {
    BitSet three = BitSet.valueOf(new long[] {0b1011});
    history =
        new JobHistory(
            ItemNames.WITHOUT_KEY,
            new KeptItems(three, new ItemNumbering(4), OptionalLong.empty()));
    ended(10, 1_000);

    assertThat(picture(List.of()).counts())
        .isEqualTo(new ListCounts(OptionalLong.of(103), 103, 13, 90, 3));
  }

  @Test
  void aRefreshedJobHasItsCountsBeforeItIsFilled() {
    BitSet three = BitSet.valueOf(new long[] {0b1011});
    history =
        new JobHistory(
            ItemNames.WITHOUT_KEY, new KeptItems(three, ItemNumbering.SAME, OptionalLong.of(5)));
    total = -1;

    assertThat(picture(List.of()).counts())
        .isEqualTo(new ListCounts(OptionalLong.of(5), 5, 3, 2, 3));
  }

  @Test
  void anItemIsAStragglerWhenItRunsLongerThanOthersAndThreeTimesTheMedian() {
    ended(20, 1_000);
    List<WorkerAtWork> workers = picture(List.of(held(7, 12_000), held(8, 900))).workers();
    assertThat(workers).hasSize(1);
    assertThat(workers.get(0).items()).extracting(Running::index).containsExactly(7L, 8L);
    assertThat(workers.get(0).items()).extracting(Running::slow).containsExactly(true, false);
    assertThat(workers.get(0).items().get(0).times()).isEqualTo(12);
  }

  @Test
  void ofFewItemsNobodyKnowsWhatIsUsual() {
    ended(2, 1_000);
    assertThat(picture(List.of(held(7, 12_000))).workers().get(0).items().get(0).slow()).isFalse();
  }

  @Test
  void ofWhatWasTakenAheadOnlyThatIsShownWhichCanRun() {
    List<LeasedItem> many = IntStream.range(0, 9).mapToObj(i -> held(i, 9 - i)).toList();
    assertThat(picture(many).workers().get(0).items())
        .extracting(Running::index)
        .containsExactly(0L, 1L);
  }

  @Test
  void theForecastOfLongItemsGoesByHowLongTheyTake() {
    ended(4, 600_000);
    JobOverview picture = picture(List.of(held(7, 1), held(8, 1)));
    assertThat(picture.perSecond()).hasValue(2 / 600.0);
    assertThat(picture.left()).hasValue(96 * 300_000L);
  }

  @Test
  void noForecastIsQuickerThanTheRateOfTheJob() {
    spec = Specs.paced(spec, 60_000_000);
    ended(4, 100);
    assertThat(picture(List.of(held(7, 1))).perSecond()).hasValue(1 / 60.0);
  }

  @Test
  void theLeadersEstimateReplacesTheForecast() {
    ended(4, 600_000);
    estimate = 5_000;
    assertThat(picture(List.of(held(7, 1))).left()).hasValue(5_000);
    estimate = 0;
    assertThat(picture(List.of(held(7, 1))).left()).isEmpty();
  }

  @Test
  void whatIsLeftOfStragglersHasNoForecast() {
    ended(98, 1_000);
    assertThat(picture(List.of(held(98, 50_000), held(99, 50_000))).left()).isEmpty();
  }

  @Test
  void theRateIsOfTheLastHalfMinuteAndNotOfEarlierRuns() {
    RateMeter rate = new RateMeter();
    assertThat(rate.update(0, 5_000)).isEmpty();
    for (long second = 1; second <= 60; second++) {
      long count = second <= 30 ? 5_000 + second * 10 : 5_300 + (second - 30) * 100;
      rate.update(second * 1_000, count);
    }
    assertThat(rate.update(61_000, 8_400).orElseThrow()).isBetween(99.0, 101.0);
    assertThat(rate.update(62_000, 0).orElseThrow()).isBetween(99.0, 101.0);
    assertThat(rate.update(92_000, 0)).hasValue(0);
  }

  @Test
  void theRateHoldsStillWhileLongItemsEndInWaves() {
    RateMeter rate = new RateMeter();
    for (long second = 0; second <= 1_200; second++) {
      // Sixteen items end every 20 seconds, half of them a second after the others.
      long count = 8 * (second / 20) + 8 * (Math.max(0, second - 1) / 20);
      double perSecond = rate.update(second * 1_000, count).orElse(0);
      if (second > 200) {
        assertThat(perSecond).as("after %s s", second).isBetween(0.74, 0.86);
      }
    }
  }

  private void ended(int count, long millis) {
    for (int i = 0; i < count; i++) {
      history.accept(
          new ItemResult(
              i,
              i,
              Bytes.EMPTY,
              1,
              "w",
              true,
              0,
              OPENED + 10L * i,
              millis,
              Bytes.EMPTY,
              "",
              OutputFile.NONE,
              List.of()));
    }
  }

  private JobOverview picture(List<LeasedItem> leasedItems) {
    long done = history.spread().count();
    JobSnapshot job =
        new JobSnapshot(
            "thumbs",
            "uid",
            1,
            spec,
            new JobView(Phase.ACTIVE, "", false, false, 1),
            false,
            OPENED,
            Math.max(0, total),
            total,
            done,
            0,
            leasedItems.size(),
            0,
            0,
            0,
            0,
            0,
            "",
            NOW,
            List.of(
                new RegisteredWorker(
                    new WorkerInfo(
                        "w", "h", 1, "running", done, 2, 2, Collections.emptySortedMap()),
                    0,
                    NOW)),
            0,
            0,
            List.of(),
            estimate,
            SoloWaiters.NONE);
    return JobOverview.of(
        job, OptionalLong.empty(), leasedItems, FailedItems.NONE, OptionalDouble.of(0), history);
  }

  private static LeasedItem held(long index, long forMillis) {
    return new LeasedItem(index, "w", 1, NOW - forMillis, false);
  }
}
