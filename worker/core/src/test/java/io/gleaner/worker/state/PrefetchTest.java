package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests how the prefetch follows the duration and size of items. */
class PrefetchTest {
  private static final long BATCH_MILLIS = 100;
  private static final int MOST = 64;
  private static final WorkerSettings SETTINGS = allowing(MOST);

  private Prefetch prefetch = Prefetch.UNKNOWN;
  private long bytes = 64;
  private int changes;

  @Test
  void aWorkerThatHasRunNothingTakesNothingAhead() {
    assertThat(prefetch.ahead()).isZero();
  }

  @Test
  void coarseItemsAreNeverTakenAhead() {
    run(100, i -> 1_000_000);
    assertThat(changes).isZero();
  }

  @Test
  void eachOfAFewSlotsGetsItsNextItemInAdvance() {
    Prefetch measured = Prefetch.UNKNOWN.ended(1, BATCH_MILLIS * 1_000, 64, 0);
    assertThat(measured.fitted(1, 2, SETTINGS.withSlots(2)).ahead()).isEqualTo(2);
    assertThat(measured.fitted(1, 5, SETTINGS.withSlots(5)).ahead()).isEqualTo(5);
  }

  /** An item whose only attempt is lost with such a worker must not run again. */
  @Test
  void aWorkerWithOneSlotPrefetchesOnlyVeryShortItemsAlsoAfterItWasScaledDown() {
    Prefetch measured = Prefetch.UNKNOWN.ended(1, BATCH_MILLIS * 1_000 / 2, 64, 0);
    assertThat(measured.fitted(1, 1, SETTINGS).ahead()).isZero();
    assertThat(measured.fitted(1, 2, SETTINGS.withSlots(2)).fitted(1, 2, SETTINGS).ahead())
        .isZero();
  }

  @Test
  void shortItemsAreTakenAheadByStepsToTheMost() {
    run(10_000, i -> 20);
    assertThat(prefetch.ahead()).isEqualTo(MOST);
    assertThat(changes).isPositive();
  }

  /** In a large Job, each worker gets only a few single items before the chunks begin. */
  @Test
  void singleItemsThatTrickleInAskForNoMoreCreditThanChunksDo() {
    for (int i = 0; i < 100; i++) {
      prefetch = prefetch.ended(1, 20, bytes, 0).fitted(1, 1, SETTINGS);
    }
    assertThat(prefetch.ahead()).isEqualTo(prefetch.fitted(512, 1, SETTINGS).ahead());
  }

  @Test
  void aHandThatIsEmptyForAMomentGivesNoCreditBack() {
    run(100, i -> 20);
    assertThat(prefetch.fitted(1, 1, SETTINGS).ahead()).isEqualTo(MOST);
  }

  @Test
  void noMoreIsTakenAheadThanTheSettingsAllowThoughMoreWouldFit() {
    Prefetch quick = Prefetch.UNKNOWN.ended(1, 20, 64, 0);
    assertThat(grown(quick, allowing(1_000)).ahead()).isEqualTo(64);
    assertThat(grown(quick, allowing(24)).ahead()).isEqualTo(24);
    assertThat(quick.fitted(512, MOST, allowing(1_000)).ahead()).isEqualTo(8);
    assertThat(quick.fitted(512, MOST, allowing(3)).ahead()).isEqualTo(3);
  }

  @Test
  void smallChunksOfCommandsAreTakenAheadWhereNoLargeOneFits() {
    Prefetch commands = Prefetch.UNKNOWN.ended(1, 1_000, 64, 0);
    assertThat(commands.fitted(512, MOST, allowing(1_000)).ahead()).isZero();
    assertThat(commands.fitted(32, MOST, allowing(1_000)).ahead()).isPositive();
  }

  @Test
  void aStrayChunkInAJobWithoutAnyChangesNothing() {
    Prefetch quick = Prefetch.UNKNOWN.ended(1, 20, 64, 0);
    assertThat(quick.fitted(0, MOST, SETTINGS)).isEqualTo(quick.fitted(1, MOST, SETTINGS));
  }

  @Test
  void manySlotsTakeMoreAheadUnlessAsManyChunksWouldNotFitTheHeap() {
    WorkerSettings eight =
        new WorkerSettings(
            "worker",
            "",
            1,
            "",
            8,
            0,
            0,
            WorkerSettings.UNLIMITED,
            0,
            512,
            250,
            LeaseTerms.FIXED,
            /* keepsItems= */ false);
    assertThat(grown(Prefetch.UNKNOWN.ended(1, 3_000, 64, 0), eight).ahead()).isEqualTo(256);
    assertThat(grown(Prefetch.UNKNOWN.ended(1, 3_000, 1_024, 0), eight).ahead()).isEqualTo(64);
  }

  @Test
  void whatIsTakenAheadFitsABatchOfWork() {
    for (long micros : new long[] {50, 300, 2_000, 7_000, 30_000}) {
      prefetch = Prefetch.UNKNOWN;
      run(2_000, i -> micros);
      assertThat(prefetch.ahead() * micros).isLessThanOrEqualTo(BATCH_MILLIS * 1_000);
    }
  }

  /** Each item has the default maximum size of one megabyte, and as much output. */
  @Test
  void whatIsTakenAheadFitsTheHeap() {
    for (long each : new long[] {100, 10_000, 100_000, 2 << 20, 100 << 20}) {
      prefetch = Prefetch.UNKNOWN;
      bytes = each;
      run(2_000, i -> 20);
      assertThat(prefetch.ahead() * each).isLessThanOrEqualTo(Prefetch.MAX_BYTES);
      assertThat(prefetch.ahead()).isLessThanOrEqualTo(MOST);
    }
  }

  @Test
  void itemsThatGrowLargeAreTakenAheadNoMore() {
    run(10_000, i -> 20);
    bytes = 8 << 20;
    run(2_000, i -> 20);
    assertThat(prefetch.ahead()).isZero();
  }

  /** Each change opens a queue consumer, which on a busy machine would cost more than the items. */
  @Test
  void handlersThatWaitForAProcessorNowAndThenChangeNothing() {
    run(10_000, i -> 20);
    changes = 0;
    Random random = new Random(1);
    run(100_000, i -> random.nextInt(300) == 0 ? 10_000 + random.nextInt(30_000) : 20);
    assertThat(changes).isZero();
  }

  @Test
  void itemsThatGrowLongAreTakenAheadNoMore() {
    run(10_000, i -> 20);
    run(600, i -> 30_000);
    assertThat(prefetch.ahead()).isZero();
  }

  @Test
  void afterAStallItTakesNothingAheadUntilItemsAreSeenToBeShortAgain() {
    run(10_000, i -> 20);
    prefetch = prefetch.stalled(SETTINGS, 0);
    assertThat(prefetch.ahead()).isZero();
    run(10, i -> 20);
    assertThat(prefetch.ahead()).isZero();
    run(1_000, i -> 20);
    assertThat(prefetch.ahead()).isEqualTo(MOST);
  }

  /** A prefetched chunk that waits too long is released and unpacked. */
  @Test
  void ofChunksThatComeAfterSingleItemsNoMoreIsTakenThanFits() {
    run(2_000, i -> 50);
    assertThat(prefetch.ahead()).isEqualTo(MOST);
    prefetch = prefetch.fitted(512, MOST, SETTINGS);
    assertThat(prefetch.ahead()).isEqualTo(2);
    prefetch = prefetch.ended(512, 512 * 1_000, 512 * 64, 0).fitted(512, MOST, SETTINGS);
    assertThat(prefetch.ahead()).isZero();
  }

  @Test
  void aStepNeverWaitsSoLongThatTheSlotsRunOutOfWork() {
    assertThat(prefetch.lingerMillis(0, SETTINGS)).isZero();
    for (long micros : new long[] {1, 50, 300, 2_000, 7_000, 12_000}) {
      prefetch = Prefetch.UNKNOWN;
      run(2_000, i -> micros);
      long work = prefetch.ahead() * micros / 1_000;
      assertThat(prefetch.lingerMillis(prefetch.ahead(), SETTINGS)).isBetween(0L, work / 2);
      assertThat(prefetch.lingerMillis(0, SETTINGS)).isZero();
    }
    assertThat(prefetch.lingerMillis(8, SETTINGS)).isPositive();
  }

  @Test
  void aStepWaitsLongerOnlyIfEverySlotHasAnItemWaiting() {
    Prefetch slow = Prefetch.UNKNOWN.ended(1, 100_000, 64, 0);

    assertThat(slow.lingerMillis(63, SETTINGS.withSlots(64))).isEqualTo(12);
    assertThat(slow.lingerMillis(64, SETTINGS.withSlots(64))).isEqualTo(50);
  }

  /** Returns the prefetch after the queue has repeatedly used up all of the worker's credit. */
  private static Prefetch grown(Prefetch from, WorkerSettings settings) {
    Prefetch next = from.fitted(1, from.ahead() + 1, settings);
    return next.equals(from) ? from : grown(next, settings);
  }

  private static WorkerSettings allowing(int maxAhead) {
    return new WorkerSettings(
        "worker",
        "",
        1,
        "",
        1,
        0,
        0,
        WorkerSettings.UNLIMITED,
        0,
        maxAhead,
        BATCH_MILLIS,
        LeaseTerms.FIXED,
        /* keepsItems= */ false);
  }

  private void run(int items, LongUnaryOperator micros) {
    for (int i = 0; i < items; i++) {
      int before = prefetch.ahead();
      prefetch = prefetch.ended(1, micros.applyAsLong(i), bytes, 0).fitted(1, MOST, SETTINGS);
      if (prefetch.ahead() != before) {
        changes++;
      }
    }
  }
}
