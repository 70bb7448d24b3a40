package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Grant;
import io.gleaner.worker.state.WorkerEvent;
import io.gleaner.worker.state.WorkerEvent.ChunkAdvanced;
import io.gleaner.worker.state.WorkerEvent.ChunkEnded;
import io.gleaner.worker.state.WorkerEvent.ItemOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs chunks of eight items in three slots, with a clock that the test moves. */
class ChunkSlotsTest {
  private static final Grant FIRST = new Grant(-1, 1);
  private static final Grant SECOND = new Grant(-2, 2);

  private final List<WorkerEvent> posted = new ArrayList<>();
  private final Mailbox mailbox = new Mailbox(posted::add);
  private final FakeHandler handler = FakeHandler.patient();
  private long nanos;
  private final Slots slots =
      new Slots(
          "job", ItemNames.WITHOUT_KEY, 1, 3, 1_000, handler, mailbox, () -> nanos, Mailbox::now);

  @Test
  void aChunkUsesAllSlotsAndTheNextOneFollowsWithoutAGap() {
    start(FIRST);
    start(SECOND);
    assertThat(started()).containsExactly(0L, 1L, 2L);

    finishAfter(10, 2, 0, 3, 4, 5, 6);
    assertThat(started()).endsWith(7L, 8L);
    finishAfter(10, 7, 1);

    assertThat(indexes(ended().outcomes())).containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L);
    assertThat(handler.mostAtOnce()).isEqualTo(3);
  }

  @Test
  void tinyItemsShareOneSlotUntilOneOfThemLags() {
    start(FIRST);
    finishAfter(0, 0, 1, 2, 3, 4, 5, 6, 7);
    start(SECOND);
    assertThat(started()).endsWith(7L, 8L);

    reviewAfter(125, SECOND);

    assertThat(started()).endsWith(8L, 9L, 10L);
  }

  @Test
  void aSingleItemGetsTheNextFreeSlot() {
    start(FIRST);
    slots.start(new WorkItem(99, Bytes.EMPTY), new Grant(99, 3), 1, Long.MAX_VALUE, 0);

    finishAfter(10, 0, 99);

    assertThat(started()).containsExactly(0L, 1L, 2L, 99L, 3L);
  }

  @Test
  void finishedItemsAreReportedAfterHalfASecondWhileTheChunkGoesOn() {
    runForHalfASecondAtHighSpeed();

    reviewAfter(0, FIRST);

    assertThat(indexes(((ChunkAdvanced) event()).done())).containsExactly(0L, 1L);
    finishAfter(10, 2, 3, 4, 5, 6, 7);
    assertThat(indexes(ended().outcomes())).containsExactly(2L, 3L, 4L, 5L, 6L, 7L);
  }

  @Test
  void aLongChunkAsksForItsSuccessorWhenTheFirstSlotIsIdle() {
    start(FIRST);
    finishAfter(500, 0, 1, 2, 3, 4);
    assertThat(mailbox.poll()).isNull();

    finishAfter(10, 5, 6);

    assertThat(event()).isEqualTo(new WorkerEvent.ChunkLingers(FIRST));
  }

  @Test
  void aFailureEndsTheChunkAtItsNextReport() {
    runForHalfASecondAtHighSpeed();
    handler.attemptsOf(2).get(0).failed();

    reviewAfter(0, FIRST);

    assertThat(indexes(ended().outcomes())).containsExactly(0L, 1L, 2L);
  }

  @Test
  void longItemsContinueAsSingleItemsThatCanBeStoppedAlone() {
    start(FIRST);
    reviewAfter(375, FIRST);
    assertThat(mailbox.poll()).isNull();
    reviewAfter(125, FIRST);
    assertThat(ended().running()).containsExactlyInAnyOrder(0L, 1L, 2L);

    slots.stop(new Grant(1, FIRST.token()), false);

    assertThat(((WorkerEvent.HandlerEnded) event()).grant()).isEqualTo(new Grant(1, 1));
    assertThat(handler.attempts()).map(it -> it.stopped()).containsExactly(false, true, false);
  }

  @Test
  void aLaggingItemLeavesItsChunkEarlyIfSlotsAreIdle() {
    start(FIRST);
    finishAfter(10, 0, 2, 3, 4, 5, 6, 7);

    reviewAfter(125, FIRST);

    ChunkEnded ended = ended();
    assertThat(ended.running()).containsExactly(1L);
    assertThat(ended.outcomes()).hasSize(7);
  }

  @Test
  void aStopReachesEveryRunningItemAndStartsNoOther() {
    start(FIRST);

    slots.stop(FIRST, false);

    assertThat(handler.attempts()).hasSize(3).allMatch(FakeHandler.Attempt::stopped);
    assertThat(ended().running()).isEmpty();
  }

  @Test
  void stoppedItemsStayInTheirChunkUntilTheyHaveEnded() {
    FakeHandler slowToStop = FakeHandler.patient().ignoringStops();
    Slots others = new Slots("job", ItemNames.WITHOUT_KEY, 1, 3, 1_000, slowToStop, mailbox);
    others.start(chunk(FIRST), FIRST, 1, Long.MAX_VALUE, 0);

    others.stop(FIRST, false);
    others.split(FIRST);
    assertThat(event()).isEqualTo(new WorkerEvent.ChunkLingers(FIRST));
    slowToStop.attempts().forEach(FakeHandler.Attempt::failed);

    assertThat(ended().running()).isEmpty();
  }

  @Test
  void aChunkThatHasWaitedForASecondIsNotStarted() {
    start(FIRST);
    start(SECOND);

    reviewAfter(1_000, SECOND);

    assertThat(event()).isEqualTo(new WorkerEvent.HandlerNotStarted(SECOND));
  }

  @Test
  void nothingStartsAfterTheTimeThatTheLastReviewHasSet() {
    start(FIRST);
    slots.review(FIRST, Long.MIN_VALUE);

    finishAfter(10, 0);

    assertThat(started()).hasSize(3);
    assertThat(ended().running()).containsExactlyInAnyOrder(1L, 2L);
  }

  /** Finishes the items 0 and 1 in one slot, with a pause between them. Item 2 then runs. */
  private void runForHalfASecondAtHighSpeed() {
    slots.resize(1);
    start(FIRST);
    slots.resize(0);
    finishAfter(10, 0);
    nanos += Duration.ofMillis(500).toNanos();
    slots.resize(1);
    finishAfter(10, 1);
  }

  private void start(Grant grant) {
    slots.start(chunk(grant), grant, 1, Long.MAX_VALUE, 0);
  }

  private static WorkItem chunk(Grant grant) {
    long first = Chunk.first(grant.index(), 8);
    return Chunk.pack(WorkItem.from(first, Collections.nCopies(8, Bytes.EMPTY)));
  }

  private void finishAfter(long millis, long... indexes) {
    nanos += Duration.ofMillis(millis).toNanos();
    for (long index : indexes) {
      handler.attemptsOf(index).get(0).done();
    }
  }

  private void reviewAfter(long millis, Grant chunk) {
    nanos += Duration.ofMillis(millis).toNanos();
    slots.review(chunk, Long.MAX_VALUE);
  }

  private List<Long> started() {
    return handler.attempts().stream().map(it -> it.assignment().index()).toList();
  }

  private ChunkEnded ended() {
    return (ChunkEnded) event();
  }

  /** Returns the only event that has been posted since the last call. */
  private WorkerEvent event() {
    for (Runnable task = mailbox.poll(); task != null; task = mailbox.poll()) {
      task.run();
    }
    assertThat(posted).hasSize(1);
    return posted.remove(0);
  }

  private static List<Long> indexes(List<ItemOutcome> outcomes) {
    return outcomes.stream().map(it -> it.item().index()).toList();
  }
}
