package io.gleaner.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog.Reservation;
import io.gleaner.ledger.LedgerReply.Assigned;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Workers get the items of the backlog that they have room for. Sizes here are only memory. */
abstract class BacklogRules extends ExtendedLeaseRules {
  private static final long HOLD = 3_000;

  @Test
  void smallItemsOvertakeOneThatWaitsForEarlierItems() {
    Ledger ledger = feed(on(3, "a"), 6, 8, 1, 1, 1);
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 6), room(2, 1), room(3, 1));
  }

  @Test
  void onlyOneWorkerMakesRoomForAnItemThatWasOvertaken() {
    Ledger ledger = feed(on(3, "a", "b"), 8, 1, 1);
    assertThat(take(ledger, "a", 8, room(10, 1))).isEmpty();
    assertThat(take(ledger, "b", 8, room(11, 1))).containsExactly(room(1, 1), room(2, 1));
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 8));
  }

  @Test
  void noWorkerMakesRoomForAnItemThatWasClaimedAfterItsHoldHadEnded() {
    Ledger ledger = feed(on(3, "a", "b"), 8, 1);
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 8));
    pass(HOLD);
    assertThat(take(ledger, "b", 8, room(10, 1))).isEmpty();
    granted(ledger, "a", 0);

    assertThat(take(ledger, "b", 8, room(10, 1))).containsExactly(room(1, 1));
  }

  @Test
  void aWorkerGetsNothingThatIsTooSmallTooLargeOrTooLongForIt() {
    Ledger ledger = feed(on(3, "a"), 16, 17, 41);
    List<Backlog.Entry> timed = List.of(entry(3, 17, 1_001), entry(4, 17, 1_000));
    ask(ledger, new LedgerRequest.AddToBacklog(0, false, timed));
    assertThat(take(ledger, "a", new Backlog.Room(memory(40), memory(17), 9, 1_000, List.of())))
        .containsExactly(room(1, 17), room(4, 17));
  }

  @Test
  void aTakenItemComesBackUnlessItRunsOrHasEnded() {
    Ledger ledger = feed(on(3, "a", "b"), 1, 1, 1);
    assertThat(take(ledger, "a", 8)).hasSize(3);
    succeed(ledger, "a", 0);
    granted(ledger, "a", 1);
    pass(HOLD);
    assertThat(take(ledger, "b", 8)).containsExactly(room(2, 1));
    assertThat(backlog(ledger).items()).isEqualTo(2);
  }

  @Test
  void anItemIsNotTakenDuringItsRetryDelay() {
    Ledger ledger = sealedJob(SPEC, 1);
    fail(ledger, "a", 0, 1);
    assertThat(take(feed(ledger, 1), "a", 8)).isEmpty();
    pass(DELAY);
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 1));
  }

  @Test
  void aWorkerLearnsWhichOfItsDeliveriesAreOverOrUnknown() {
    Ledger ledger = feed(sealedJob(SPEC, 4), 1, 1, 1);
    succeed(ledger, "b", 0);
    ask(ledger, new LedgerRequest.Cancel(List.of(1L)));
    Backlog.Room none = new Backlog.Room(Size.NONE, Size.NONE, 0, 0, List.of());
    List<Long> delivered = List.of(0L, 1L, 2L, 3L, 4L);
    assertThat(ask(ledger, new LedgerRequest.TakeItems("a", none, List.of(), List.of(), delivered)))
        .isEqualTo(new Assigned(List.of(), List.of(0L, 1L, 4L), List.of(3L), 0));
  }

  @Test
  void theWorkerThatHasADeliveryReplacesTheNeedsThatAnotherWorkerComputed() {
    Ledger ledger = on(3, "wrong", "right");
    deliver(ledger, "wrong", 0, 1_000);
    deliver(ledger, "wrong", 1, 1_000);

    assertThat(deliver(ledger, "right", 1, 2)).isTrue();
    assertThat(deliver(ledger, "right", 0, 1)).isTrue();
    assertThat(deliver(ledger, "right", 0, 1)).as("asked again").isFalse();
    assertThat(take(ledger, "right", 8)).containsExactly(room(0, 1), room(1, 2));
  }

  @Test
  void noWorkerReplacesTheNeedsThatTheLeaderComputed() {
    Ledger ledger = on(3, "a", "b");
    deliver(ledger, "a", 0, 1_000);
    ask(ledger, new LedgerRequest.AddToBacklog(0, false, List.of(entry(0, 1, 0))));

    assertThat(deliver(ledger, "b", 0, 1_000)).isFalse();
    assertThat(take(ledger, "b", 8)).containsExactly(room(0, 1));
  }

  @Test
  void atMostEightWorkersMakeRoomForItemsThatAllCouldHold() {
    Ledger ledger = feed(on(3, "a"), 8, 8, 8, 8, 8, 8, 8, 8, 8, 1);
    for (int i = 0; i < 8; i++) {
      assertThat(take(ledger, "w" + i, 8, room(10 + i, 1))).isEmpty();
    }

    assertThat(take(ledger, "a", 8, room(20, 1))).containsExactly(room(9, 1));
  }

  @Test
  void anEntryBeyondTheEndOfTheInputIsNeitherBuriedNorTaken() {
    Ledger ledger = feed(opened(SPEC), 1, 1);
    ask(ledger, new LedgerRequest.Filled(0, 1, "digest"));
    ask(ledger, new LedgerRequest.Seal(0, 1));
    bury(ledger, 1);
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 1));
  }

  @Test
  void anItemThatHasRunOutOfMemoryGetsMoreUpToTheLargestWorker() {
    Ledger ledger = outOfMemory();
    ask(ledger, new LedgerRequest.Register(Samples.worker("large")));
    take(ledger, "large", 10);
    assertThat(take(feed(ledger, 6), "small", 8)).isEmpty();
    assertThat(take(ledger, "large", 10)).containsExactly(room(0, 10));
  }

  @Test
  void anItemThatHasRunOutOfMemoryWaitsForALargerWorkerThatTheLeaderCanStart() {
    Ledger ledger = feed(outOfMemory(), 8);
    allowGrowth(ledger, 100, Long.MAX_VALUE);

    assertThat(take(ledger, "small", 8)).isEmpty();
    assertThat(backlog(ledger).next())
        .containsExactly(new Backlog.Waiting(0, new Needs(memory(16), 0), memory(8)));
    Backlog.Room onlyForLargeItems =
        new Backlog.Room(memory(16), memory(12), 1, Backlog.Room.ANY_TIME, List.of());
    assertThat(take(ledger, "large", onlyForLargeItems)).containsExactly(room(0, 16));
  }

  @Test
  void anItemAsksForLessInStepsOfAQuarterIfNoWorkerCanHaveTwiceItsMemory() {
    Ledger ledger = feed(outOfMemory(), 40);

    Map.of(79L, 70L, 69L, 60L, 49L, 40L, 39L, 40L)
        .forEach((largest, asked) -> {
          allowGrowth(ledger, largest, Long.MAX_VALUE);
          assertThat(backlog(ledger).next().get(0).needs().size()).isEqualTo(memory(asked));
        });
  }

  @Test
  void theWaitForALargerWorkerEndsAfterItsTime() {
    Ledger ledger = feed(outOfMemory(), 8);
    pass(HOLD);
    allowGrowth(ledger, 100, HOLD);

    assertThat(take(ledger, "small", 9)).containsExactly(room(0, 9));
  }

  @Test
  void theWaitForALargerWorkerEndsWhenTheLeaderIsGone() {
    Ledger ledger = feed(outOfMemory(), 8);
    allowGrowth(ledger, 100, Long.MAX_VALUE);
    pass(LEASE);

    assertThat(take(ledger, "small", 9)).containsExactly(room(0, 9));
  }

  @Test
  void anItemThatHasFailedWaitsForAnotherHostOnlyIfOneCanHoldIt() {
    Ledger ledger = on(3, "a", "b");
    fail(ledger, "a", 0, 2);
    assertThat(take(feed(ledger, 1, 4), "a", 8)).as("before b has reported its size").isEmpty();
    take(ledger, "b", 2, room(9, 2));
    assertThat(take(ledger, "a", 8)).containsExactly(room(1, 4));
    granted(ledger, "a", 1);
    assertThat(take(ledger, "b", 2)).containsExactly(room(0, 1));
  }

  @Test
  void anItemThatHasFailedDoesNotWaitForAPausedHost() {
    Ledger ledger = on(3, "a", "b", "c");
    take(ledger, "b", 8);
    take(ledger, "c", 2);
    fail(ledger, "b", 1, 6);
    fail(ledger, "a", 0, 1);
    assertThat(take(feed(ledger, 4), "a", 8)).containsExactly(room(0, 4));
  }

  @Test
  void anItemDoesNotWaitForAHomeThatItHasOutgrown() {
    Ledger ledger = on(3, "a", "b", "c");
    take(ledger, "a", 4);
    take(ledger, "b", 8);
    take(ledger, "c", 8);
    LedgerRequest claim =
        new LedgerRequest.Exchange("a", List.of(), List.of(Samples.claim(0))).on("a", true);
    ask(ledger, claim);
    ask(ledger, new LedgerRequest.Revoke(0, "a", FailedAttempt.OUT_OF_MEMORY, false));
    passWith(ledger, 0, "a");
    assertThat(take(feed(ledger, 4), "a", 4)).isEmpty();
    assertThat(take(ledger, "b", 8)).containsExactly(room(0, 8));
    granted(ledger, "b", 0);
  }

  @Test
  void aPausedHostRunsAnItemThatNoOtherCanHoldAndStaysPaused() {
    Ledger ledger = on(3, "a", "b");
    take(ledger, "b", 2);
    fail(ledger, "a", 0, 5);
    assertThat(take(feed(ledger, 1), "a", 8)).isEmpty();
    assertThat(take(feed(ledger, 4), "a", 8)).containsExactly(room(0, 4));
    granted(ledger, "a", 0);
    assertThat(claimed(ledger, "a", Samples.claim(9))).isInstanceOf(ClaimOutcome.HostPaused.class);
  }

  @Test
  void anItemThatFitsOnlyOnAHostThatIsLeftOutHasItsAttemptsThereAfterAWait() {
    Ledger ledger = withALeftOut(2);
    take(ledger, "b", 2);
    assertThat(take(feed(ledger, 4), "a", 8)).isEmpty();
    passWith(ledger, WAIT, "a", "b");
    assertThat(take(ledger, "a", 8)).containsExactly(room(0, 4));
    fail(ledger, "a", 0, 1);
    fail(ledger, "a", 0, 1);
    assertThat(summary(ledger).failed()).isEqualTo(1);
  }

  @Test
  void anUnfitItemBecomesADeadLetterOnceNoLeaseCoversIt() {
    Ledger ledger = feed(sealedJob(SPEC.withChunk(8), 9), 9, 9, 9, 9, 9, 9, 9, 9, 9);
    granted(ledger, "a", Chunk.of(0, 8));
    granted(ledger, "a", 8);
    bury(ledger, 0, 8);
    assertThat(reading(ledger).results(0, 1_000).stream()).isEmpty();
    pass(LEASE);
    bury(ledger, 0, 8);
    assertThat(reading(ledger).results(0, 1_000).stream().map(ItemResult::error))
        .containsExactly("0 is too large", "8 is too large");
  }

  @Test
  void aSnapshotHasTheClassesOfTheReadyItemsAndTheWorkers() {
    Ledger ledger =
        feed(on(3, "a"), LongStream.range(0, 21).map(index -> 64 + index % 2).toArray());
    take(ledger, "a", 100);
    granted(ledger, "a", 0);
    List<Backlog.Waiting> first =
        LongStream.rangeClosed(1, Backlog.SAMPLE)
            .mapToObj(index -> new Backlog.Waiting(index, new Needs(memory(64 + index % 2), 0)))
            .toList();
    assertThat(backlog(ledger))
        .isEqualTo(
            new Backlog(21, List.of(new Backlog.SizeClass(20, first)), Map.of("a", memory(100))));
  }

  @Test
  void anItemOfAnAbsurdSizeDoesNotDisturbTheOthers() {
    assertThat(take(feed(on(3, "a"), Long.MAX_VALUE, 1), "a", 8)).containsExactly(room(1, 1));
  }

  /** Returns a Job whose only item has run out of memory once. */
  private Ledger outOfMemory() {
    Ledger ledger = sealedJob(SPEC, 1);
    granted(ledger, "dead", 0);
    ask(ledger, new LedgerRequest.Revoke(0, "dead", FailedAttempt.OUT_OF_MEMORY, false));
    return ledger;
  }

  private static void allowGrowth(Ledger ledger, long largest, long waitMillis) {
    ask(
        ledger,
        new LedgerRequest.AllowGrowth(0, new Backlog.Growth(List.of(memory(largest)), waitMillis)));
  }

  /** Replaces the backlog with the first items, in the order of their indexes. */
  private static Ledger feed(Ledger ledger, long... sizes) {
    List<Backlog.Entry> entries =
        IntStream.range(0, sizes.length).mapToObj(i -> entry(i, sizes[i], 0)).toList();
    ask(ledger, new LedgerRequest.AddToBacklog(0, true, entries));
    return ledger;
  }

  private static List<Reservation> take(
      Ledger ledger, String worker, long capacity, Reservation... reserved) {
    return take(
        ledger,
        worker,
        new Backlog.Room(memory(capacity), Size.NONE, 9, Backlog.Room.ANY_TIME, List.of(reserved)));
  }

  private static List<Reservation> take(Ledger ledger, String worker, Backlog.Room room) {
    LedgerRequest request =
        new LedgerRequest.TakeItems(worker, room, List.of(), List.of(), List.of());
    return ((Assigned) ask(ledger, request))
        .items().stream().map(Assigned.Item::reservation).toList();
  }

  /** Reports a delivery and then adds its item. Returns whether the ledger had asked for it. */
  private static boolean deliver(Ledger ledger, String worker, long index, long size) {
    Backlog.Room full = new Backlog.Room(memory(8), Size.NONE, 0, 0, List.of());
    LedgerReply reply =
        ask(
            ledger,
            new LedgerRequest.TakeItems(worker, full, List.of(), List.of(), List.of(index)));
    Backlog.Entry item = entry(index, size, 0);
    List<Backlog.Entry> added =
        List.of(new Backlog.Entry(item.item(), item.needs(), Backlog.Entry.LAST));
    ask(ledger, new LedgerRequest.TakeItems(worker, full, List.of(), added, List.of()));
    return ((Assigned) reply).unknown().contains(index);
  }

  private static void bury(Ledger ledger, long... indexes) {
    SortedMap<Long, String> reasons = new TreeMap<>();
    LongStream.of(indexes).forEach(index -> reasons.put(index, index + " is too large"));
    ask(ledger, new LedgerRequest.BuryUnfit(0, reasons));
  }

  private static Backlog backlog(Ledger ledger) {
    return ((LedgerReply.BacklogRead) ask(ledger, new LedgerRequest.ReadBacklog(0))).backlog();
  }

  private static Backlog.Entry entry(long index, long size, long millis) {
    return new Backlog.Entry(
        new WorkItem(index, Bytes.utf8("item")), new Needs(memory(size), millis), index);
  }

  private static Reservation room(long index, long size) {
    return new Reservation(index, index, memory(size));
  }

  private static Size memory(long bytes) {
    return new Size(0, bytes, 0);
  }
}
