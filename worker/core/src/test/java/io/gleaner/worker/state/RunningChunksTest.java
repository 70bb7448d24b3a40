package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.DeliveryId;
import io.gleaner.queue.QueueEvent;
import io.gleaner.worker.state.WorkerEvent.ItemOutcome;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how a worker with 100 slots takes chunks, and commits them in parts. */
class RunningChunksTest extends MachineCase {
  private static final Grant CHUNK = new Grant(-1, 1);

  RunningChunksTest() {
    super(settings(100), MachineState.START);
  }

  @Test
  void onlyTheEarliestOfManyChunksIsKeptAndTheCreditShrinks() {
    register();

    step(IntStream.range(0, 20).mapToObj(RunningChunksTest::chunk).toArray(WorkerEvent[]::new));

    assertThat(exchange().claims()).map(Claim::index).containsExactly(-1L);
    assertThat(all(WorkerEffect.GiveBack.class)).hasSize(19);
    assertThat(all(WorkerEffect.CancelLane.class)).hasSize(1);
    assertThat(all(WorkerEffect.OpenLane.class)).isEmpty();
  }

  @Test
  void aParkedChunkDoesNotKeepSingleItemsFromTheSlots() {
    register();
    step(chunk(0));
    answer(
        exchange(),
        new LedgerReply.Exchanged(
            List.of(), List.of(new ClaimOutcome.HeldByAnother(10_000)), ACTIVE));
    int lane = all(WorkerEffect.OpenLane.class).toList().get(0).lane();

    WorkItem single = new WorkItem(9_000, Bytes.EMPTY);
    step(
        new WorkerEvent.OfQueue(
            new QueueEvent.Delivered(new Delivery(new DeliveryId(lane, 1), "uid", single))));

    assertThat(all(WorkerEffect.OpenLane.class)).map(it -> it.credit()).containsExactly(99);
  }

  @Test
  void theItemsOfAPartAreNotUnpacked() {
    answerChunk(commitPart(), new CommitOutcome.Committed());

    step(new WorkerEvent.ChunkEnded(CHUNK, done(1), List.of(), 10_000));
    LedgerRequest.CommitChunk last = only(LedgerRequest.CommitChunk.class);
    answerChunk(last, new CommitOutcome.Committed());
    step(new WorkerEvent.BarrierPassed(all(WorkerEffect.Barrier.class).toList().get(0).number()));

    assertThat(last.doneInParts()).isOne();
    assertThat(all(WorkerEffect.Unpack.class).flatMap(it -> it.items().stream()))
        .isEqualTo(items(0).subList(2, Chunk.SIZE));
  }

  @Test
  void aChunkThatLingersLeavesRoomForTheNext() {
    answerChunk(commitPart(), new CommitOutcome.Committed());
    assertThat(all(WorkerEffect.OpenLane.class)).isEmpty();

    step(new WorkerEvent.ChunkLingers(CHUNK));

    assertThat(all(WorkerEffect.OpenLane.class)).hasSize(1);
  }

  @Test
  void aChunkIsSplitWhenOtherWorkersNeedItsRest() {
    answerChunk(commitPart(), new CommitOutcome.HandOver());

    assertThat(effects()).contains(new WorkerEffect.SplitChunk(CHUNK));
  }

  @Test
  void aChunkIsSplitIfItsPreviousPartHasNoAnswer() {
    commitPart();

    step(new WorkerEvent.ChunkAdvanced(CHUNK, done(1), 10_000));

    assertThat(effects()).contains(new WorkerEffect.SplitChunk(CHUNK));
  }

  private LedgerRequest commitPart() {
    register();
    step(chunk(0));
    answer(exchange(), granted(1));
    step(new WorkerEvent.ChunkAdvanced(CHUNK, done(0), 10_000));
    assertThat(all(WorkerEffect.SplitChunk.class)).isEmpty();
    return only(LedgerRequest.CommitChunk.class);
  }

  private void answerChunk(LedgerRequest commit, CommitOutcome outcome) {
    answer(commit, new LedgerReply.Exchanged(List.of(outcome), List.of(), ACTIVE));
  }

  private <T extends WorkerEffect> Stream<T> all(Class<T> kind) {
    return effects().stream().filter(kind::isInstance).map(kind::cast);
  }

  private static List<ItemOutcome> done(int index) {
    return List.of(new ItemOutcome(items(0).get(index), DONE));
  }

  private static WorkerEvent chunk(int number) {
    WorkItem chunk = Chunk.pack(items(number));
    return delivered(chunk.index(), 100L + number, chunk.body());
  }

  private static List<WorkItem> items(int chunk) {
    return WorkItem.from((long) chunk * Chunk.SIZE, Collections.nCopies(Chunk.SIZE, Bytes.EMPTY));
  }
}
