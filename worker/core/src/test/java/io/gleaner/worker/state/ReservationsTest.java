package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Needs;
import io.gleaner.item.OutputFile;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Assigned;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.TakeItems;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.Specs;
import io.gleaner.queue.QueueEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A worker that takes its items from the backlog. Each item is said to take ten minutes. */
class ReservationsTest extends MachineCase {
  private static final long MINUTE = 60_000;
  private static final long HOUR = 60 * MINUTE;
  private static final long NONE = AllocationLimits.NONE;

  ReservationsTest() {
    super(settings(2), MachineState.START);
  }

  @Test
  void onlyANewWorkerTakesItemsThatWouldOutlastItsTimeLimit() {
    limit(HOUR, NONE);
    assign(start());
    now += 2_000;
    assertThat(poll().room().millisLeft()).isEqualTo(Backlog.Room.ANY_TIME);
    now += 55 * MINUTE - 2_000;
    // The grace period and the exit take seven seconds.
    assertThat(poll().room().millisLeft()).isEqualTo(5 * MINUTE - 7_000);
  }

  @Test
  void aWorkerThatWasSlowToConnectIsStillNew() {
    limit(HOUR, NONE);
    now += MINUTE;
    assertThat(start().room().millisLeft()).isEqualTo(Backlog.Room.ANY_TIME);
  }

  @Test
  void aLongItemWithAStatedDurationDoesNotMakeItsWorkerLeaveEarly() {
    limit(HOUR, NONE);
    runOne(AttemptOutcome.Kind.DONE, new CommitOutcome.Committed());
    now += 55 * MINUTE;
    assertThat(poll().room().freeSlots()).isEqualTo(2);
  }

  @Test
  void aWorkerWithNothingButDeliveriesIsIdle() {
    limit(NONE, MINUTE);
    assign(start());
    step(delivered(7, 1));
    assign(only(TakeItems.class));
    now += MINUTE;
    step();
    assertThat(effects()).hasAtLeastOneElementOfType(WorkerEffect.GiveBack.class);
    assertThat(sent(LedgerRequest.Leave.class)).hasSize(1);
  }

  @Test
  void aWorkerIsNotIdleDuringARetryDelay() {
    limit(NONE, MINUTE);
    runOne(AttemptOutcome.Kind.FAILED, new CommitOutcome.RetryAfter(2 * MINUTE));
    now += 2 * MINUTE;
    assertThat(poll().room().freeSlots()).isEqualTo(2);
    now += MINUTE;
    step();
    assertThat(sent(LedgerRequest.Leave.class)).hasSize(1);
  }

  @Test
  void itemsAreClaimedInTheOrderOfTheirRanks() {
    assign(start(), 9, 3);
    assertThat(exchange().claims()).extracting(Claim::index).containsExactly(9L, 3L);
  }

  @Test
  void aFullWorkerStillSendsTheBodyOfACancelledItem() {
    assign(start(), 0, 1);
    answer(exchange(), granted(1, 2));
    step(delivered(7, 1));
    answer(only(TakeItems.class), new Assigned(List.of(), List.of(7L), List.of(), 1));
    answerClaims(new ClaimOutcome.BodyWanted());
    assertThat(exchange().claims()).extracting(Claim::body).containsExactly(Bytes.utf8("item"));
  }

  @Test
  void anItemToIsolateStartsOnceTheOthersHaveEnded() {
    assign(start(), 0, 1);
    answerClaims(new ClaimOutcome.Granted(1, 1), new ClaimOutcome.Isolate());
    assertThat(sent(LedgerRequest.Exchange.class)).isEmpty();
    step(ended(0, 1, 0));
    answer(
        exchange(),
        new LedgerReply.Exchanged(
            List.of(new CommitOutcome.Committed()),
            List.of(new ClaimOutcome.Granted(2, 1)),
            ACTIVE));
    assertThat(starts()).containsExactly(new Grant(1, 2));
    assertThat(only(TakeItems.class).room().freeSlots()).isZero();
  }

  @Test
  void aWorkerOnAPausedHostReturnsItsItemsAndAsksForNone() {
    assign(start(), 0);
    answerClaims(new ClaimOutcome.HostPaused(5_000, false));
    assertThat(only(TakeItems.class).returned()).containsExactly(0L);
    assertThat(only(TakeItems.class).room().freeSlots()).isZero();
  }

  @Test
  void aWorkerParksFewLargeDeliveries() {
    assign(start());
    step(delivered(0, 1, Bytes.wrap(new byte[1 << 20])));
    assertThat(effects()).contains(new WorkerEffect.OpenLane(2, 15));
  }

  @Test
  void oneOfManyWorkersPollsOnlyOnceForEachHeartbeat() {
    Assigned nothing = new Assigned(List.of(), List.of(), List.of(), 1_000);
    answer(start(), nothing);
    now += 1_000;
    step();
    answer(only(TakeItems.class), nothing);

    now += 4_999;
    step();
    assertThat(sent(TakeItems.class)).isEmpty();
    now += 1;
    step();
    assertThat(sent(TakeItems.class)).hasSize(1);
  }

  @Test
  void shortItemsArePrefetchedInABatch() {
    TakeItems request = afterAShortItem();
    assign(request, 1, 2, 3);

    assertThat(request.room().freeSlots()).isGreaterThan(2);
    assertThat(exchange().claims()).hasSize(3).allMatch(Claim::batch);
  }

  @Test
  void shortItemsThatAllHaveASlotAreNoBatchSoThatTheirLossCounts() {
    assign(afterAShortItem(), 1, 2);

    assertThat(exchange().claims()).hasSize(2).noneMatch(Claim::batch);
  }

  private TakeItems afterAShortItem() {
    assign(start(), 0);
    answer(exchange(), granted(1));
    step(ended(0, 1, 1_000));
    answer(
        exchange(),
        new LedgerReply.Exchanged(List.of(new CommitOutcome.Committed()), List.of(), ACTIVE));
    return only(TakeItems.class);
  }

  private void limit(long timeMillis, long idleMillis) {
    step(new WorkerEvent.Limited(new AllocationLimits(timeMillis, idleMillis, false, false)));
  }

  /** Registers the worker, and returns its first request for items. */
  private TakeItems start() {
    step(
        new WorkerEvent.Sized(
            new WorkerSize(Size.NONE, Size.NONE, item -> new Needs(Size.NONE, 10 * MINUTE))),
        new WorkerEvent.OfQueue(new QueueEvent.Up()));
    answer(
        new LedgerRequest.Register(Samples.worker("a")),
        new LedgerReply.Registered("uid", Specs.of("{}"), ACTIVE));
    return only(TakeItems.class);
  }

  private void runOne(AttemptOutcome.Kind kind, CommitOutcome committed) {
    assign(start(), 0);
    answer(exchange(), granted(1));
    AttemptOutcome outcome =
        new AttemptOutcome(
            kind, 0, Bytes.EMPTY, "", "", 0, 10 * MINUTE, List.of(), OutputFile.NONE);
    step(new WorkerEvent.HandlerEnded(new Grant(0, 1), outcome, 10 * MINUTE * 1_000));
    answer(exchange(), new LedgerReply.Exchanged(List.of(committed), List.of(), ACTIVE));
    assign(only(TakeItems.class));
  }

  /** Returns the request that is due now, after answering it with no items. */
  private TakeItems poll() {
    step();
    TakeItems request = only(TakeItems.class);
    assign(request);
    return request;
  }

  private void assign(TakeItems request, long... indexes) {
    List<Assigned.Item> items = new ArrayList<>();
    for (long index : indexes) {
      items.add(
          new Assigned.Item(
              new WorkItem(index, Bytes.EMPTY),
              new Backlog.Reservation(index, items.size(), Size.NONE)));
    }
    answer(request, new Assigned(items, List.of(), List.of(), 1));
  }

  private void answerClaims(ClaimOutcome... outcomes) {
    answer(exchange(), new LedgerReply.Exchanged(List.of(), List.of(outcomes), ACTIVE));
  }
}
