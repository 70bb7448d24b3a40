package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.failed;
import static io.gleaner.ledger.Samples.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.ClaimOutcome.HeldByAnother;
import io.gleaner.ledger.ClaimOutcome.Loose;
import io.gleaner.ledger.ClaimOutcome.Suspect;
import io.gleaner.ledger.ClaimOutcome.Terminal;
import io.gleaner.ledger.CommitOutcome.Committed;
import io.gleaner.ledger.CommitOutcome.Refused;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about chunks, in which many items share one lease. */
abstract class ChunkRules extends BatchingRules {
  private static final int SIZE = 8;
  private static final LedgerSpec CHUNKED = Specs.chunksOf(SPEC, SIZE);

  /** The chunk that contains the items 8 to 15. */
  private static final long CHUNK = Chunk.of(8, SIZE);

  private static LedgerRequest done(Grant chunk, List<Long> done, List<Long> kept) {
    return LedgerRequest.CommitChunk.last("a", chunk, SIZE, commits(chunk, done), kept, 0);
  }

  private static LedgerRequest part(Grant chunk, long from, long to) {
    return LedgerRequest.CommitChunk.part("a", chunk, SIZE, commits(chunk, indexes(from, to)));
  }

  private static LedgerRequest lastAfterParts(Grant chunk, long from) {
    List<Commit> done = commits(chunk, indexes(from, 16));
    return LedgerRequest.CommitChunk.last("a", chunk, SIZE, done, List.of(), (int) from - 8);
  }

  private static List<Commit> commits(Grant chunk, List<Long> indexes) {
    return indexes.stream().map(index -> commit(new Grant(index, chunk.token()))).toList();
  }

  private static CommitOutcome outcome(LedgerReply reply) {
    return ((LedgerReply.Exchanged) reply).commits().get(0);
  }

  private static List<Long> indexes(long from, long to) {
    return LongStream.range(from, to).boxed().toList();
  }

  @Test
  void aChunkIsGrantedWholeAndItsItemsAreDoneTogether() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    Grant chunk = granted(ledger, "a", CHUNK);
    assertThat(claimed(ledger, "b", claim(CHUNK))).isInstanceOf(HeldByAnother.class);
    assertThat(claimed(ledger, "b", claim(9))).isInstanceOf(HeldByAnother.class);
    LedgerRequest all = done(chunk, indexes(8, 16), List.of());
    assertThat(outcome(ask(ledger, all))).isEqualTo(new Committed());
    assertThat(outcome(ask(ledger, all))).isEqualTo(new Refused());
    assertThat(summary(ledger).done()).isEqualTo(SIZE);
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Terminal());
    assertThat(claimed(ledger, "b", claim(9))).isEqualTo(new Terminal());
  }

  @Test
  void aChunkCountsAsTheItemsThatItsWorkerRunsAtOnce() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    for (String id : List.of("a", "b")) {
      WorkerInfo worker =
          new WorkerInfo(id, "host", 1, "working", 0, 0, 5, Collections.emptySortedMap());
      ask(ledger, new LedgerRequest.Register(worker));
    }

    Grant chunk = granted(ledger, "a", CHUNK);
    granted(ledger, "b", 0);

    assertThat(summary(ledger).running()).isEqualTo(5 + 1);
    assertThat(summary(ledger).waiting()).isEqualTo(10);

    // A heartbeat that was composed before the last commit lists the chunk again.
    ask(ledger, done(chunk, List.of(), List.of()));
    List<LedgerRequest.Held> stale = List.of(new LedgerRequest.Held(chunk, 1, true, true));
    ask(ledger, new LedgerRequest.Renew(Samples.worker("a"), stale, false, epoch(ledger)));
    assertThat(summary(ledger).running()).isOne();
  }

  @Test
  void aPartIsRecordedOnceAndKeepsTheLease() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    Grant chunk = granted(ledger, "a", CHUNK);
    assertThat(outcome(ask(ledger, part(chunk, 8, 11)))).isEqualTo(new Committed());
    assertThat(outcome(ask(ledger, part(chunk, 8, 11)))).isEqualTo(new Committed());
    assertThat(summary(ledger).done()).isEqualTo(3);
    assertThat(claimed(ledger, "b", claim(9))).isEqualTo(new Terminal());
    assertThat(claimed(ledger, "b", claim(12))).isInstanceOf(HeldByAnother.class);

    assertThat(outcome(ask(ledger, lastAfterParts(chunk, 11)))).isEqualTo(new Committed());
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Terminal());
    assertThat(reading(ledger).results(0, 1_000_000).stream())
        .extracting(ItemResult::index)
        .isEqualTo(indexes(8, 16));
  }

  @Test
  void theLastCommitShowsThatAPartIsMissing() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    Grant chunk = granted(ledger, "a", CHUNK);
    assertThat(outcome(ask(ledger, lastAfterParts(chunk, 11))))
        .isEqualTo(new CommitOutcome.PartMissing());
    assertThat(outcome(ask(ledger, part(chunk, 8, 11)))).isEqualTo(new Refused());
    assertThat(claimed(ledger, "a", claim(CHUNK))).isEqualTo(new Loose());
    assertThat(summary(ledger).done()).isEqualTo(5);
  }

  @Test
  void aChunkIsHandedOverIfItsRestExceedsAWorkersShare() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    ask(ledger, new LedgerRequest.Register(worker("a")));
    ask(ledger, new LedgerRequest.Register(worker("b")));
    Grant chunk = granted(ledger, "a", CHUNK);
    assertThat(outcome(ask(ledger, part(chunk, 8, 9)))).isEqualTo(new Committed());
    for (long index = 0; index < 4; index++) {
      committed(ledger, "b", commit(granted(ledger, "b", index)));
    }
    assertThat(outcome(ask(ledger, part(chunk, 9, 10)))).isEqualTo(new CommitOutcome.HandOver());
  }

  @Test
  void aLostChunkKeepsItsParts() {
    Ledger ledger = sealedJob(CHUNKED, 16);
    ask(ledger, part(granted(ledger, "a", CHUNK), 8, 11));
    pass(LEASE + 1);
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Loose());
    assertThat(claimed(ledger, "b", claim(10))).isEqualTo(new Terminal());
    assertThat(claimed(ledger, "b", new Claim(11, 0, null, true))).isEqualTo(new Suspect());
  }

  @Test
  void resultsOfAChunkAreNumberedReadAndDiscardedLikeOthers() {
    Ledger ledger = opened(CHUNKED);
    committed(ledger, "a", commit(granted(ledger, "a", 3)));
    ask(ledger, done(granted(ledger, "a", CHUNK), indexes(8, 16), List.of()));
    committed(ledger, "a", commit(granted(ledger, "a", 4)));
    assertThat(reading(ledger).results(0, 1_000_000).stream())
        .extracting(ItemResult::index)
        .containsExactly(3L, 8L, 9L, 10L, 11L, 12L, 13L, 14L, 15L, 4L);
    assertThat(reading(ledger).results(4, 1_000_000).stream())
        .extracting(ItemResult::number)
        .containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
    assertThat(reading(ledger).results(9, 1).stream())
        .extracting(ItemResult::index)
        .containsExactly(4L);
    ResultPage page = reading(ledger).results(4, 1);
    assertThat(page.rest()).hasValue(4 + page.stream().count());
    ask(ledger, new LedgerRequest.Discard(0, 5));
    assertThat(summary(ledger).resultsFrom()).isEqualTo(1);
    ask(ledger, new LedgerRequest.Discard(0, 9));
    assertThat(summary(ledger).resultsFrom()).isEqualTo(9);
    assertThat(summary(ledger).waitingResults()).isOne();
  }

  @Test
  void whatIsLeftOfAChunkGoesOnAlone() {
    Ledger ledger = opened(CHUNKED);
    Grant chunk = granted(ledger, "a", CHUNK);
    ask(ledger, done(chunk, indexes(8, 12), List.of(12L, 13L)));
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Loose());
    assertThat(claimed(ledger, "b", claim(12))).isInstanceOf(HeldByAnother.class);
    assertThat(((Granted) claimed(ledger, "b", claim(14))).attempt()).isOne();
    Grant failing = new Grant(12, chunk.token());
    assertThat(committed(ledger, "a", failed(failing, 1)))
        .isInstanceOf(CommitOutcome.RetryAfter.class);
    pass(DELAY);
    assertThat(((Granted) claimed(ledger, "b", claim(12))).attempt()).isEqualTo(2);
    assertThat(committed(ledger, "a", commit(new Grant(13, chunk.token()))))
        .isEqualTo(new Committed());
  }

  @Test
  void aLostChunkCountsNoAttemptAndItsItemsAreGrantedAlone() {
    Ledger ledger = opened(CHUNKED);
    Grant chunk = granted(ledger, "a", CHUNK);
    pass(LEASE + 1);
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Loose());
    assertThat(claimed(ledger, "b", new Claim(9, 0, null, true))).isEqualTo(new Suspect());
    assertThat(((Granted) claimed(ledger, "b", claim(9))).attempt()).isOne();
    assertThat(outcome(ask(ledger, done(chunk, indexes(8, 16), List.of()))))
        .isEqualTo(new Refused());
  }

  @Test
  void aHolderThatRepeatsItsClaimLateKeepsItsChunk() {
    Ledger ledger = opened(CHUNKED);
    Grant chunk = granted(ledger, "a", CHUNK);
    pass(LEASE + 1);

    assertThat(granted(ledger, "a", CHUNK)).isEqualTo(chunk);
    assertThat(claimed(ledger, "b", claim(9))).isInstanceOf(HeldByAnother.class);
  }

  @Test
  void aChunkOfWhichAnItemWasGrantedAloneIsGrantedNoMore() {
    Ledger ledger = opened(CHUNKED);
    granted(ledger, "a", 9);
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Loose());
  }

  @Test
  void itemsOfAChunkThatDiedWithTheWholeRunAreSuspectOnlyAfterTheSecondTime() {
    Ledger ledger = opened(CHUNKED);
    granted(ledger, "a", CHUNK);
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(true));
    assertThat(claimed(ledger, "b", claim(CHUNK))).isEqualTo(new Loose());
    assertThat(claimed(ledger, "b", new Claim(9, 0, null, true))).isInstanceOf(Granted.class);
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(true));
    assertThat(claimed(ledger, "c", new Claim(9, 0, null, true))).isEqualTo(new Suspect());
  }

  @Test
  void afterARestartAChunkIsTakenUpByItsHolderOrItsItemsGoAlone() {
    Ledger ledger = opened(CHUNKED);
    Grant kept = granted(ledger, "a", CHUNK);
    granted(ledger, "b", Chunk.of(0, SIZE));
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(false));
    LedgerRequest.Held held = new LedgerRequest.Held(kept, 1, false, true);
    assertThat(renew(ledger, "a", List.of(held), true).held()).containsExactly(true);
    pass(LEASE - 1_000);
    assertThat(renew(ledger, "a", List.of(held), true).held()).containsExactly(true);
    pass(2_000);
    assertThat(claimed(ledger, "c", claim(Chunk.of(0, SIZE)))).isEqualTo(new Loose());
    assertThat(outcome(ask(ledger, done(kept, indexes(8, 16), List.of()))))
        .isEqualTo(new Committed());
  }
}
