package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerReply.Absent;
import io.gleaner.ledger.LedgerReply.Accepted;
import io.gleaner.ledger.LedgerReply.Leading;
import io.gleaner.ledger.LedgerReply.NotLeader;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerReply.SealRefused;
import io.gleaner.ledger.LedgerReply.Taken;
import io.gleaner.retry.RetryPolicy;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The part of the ledger's contract about opening a Job, taking its lead, advancing its mark and
 * sealing it.
 */
abstract class FillingRules extends LedgerFixture {
  @Test
  void openingCreatesTheJobAndOpeningAgainFindsIt() {
    Ledger first = connected();
    assertThat(reading(first).summary()).isEmpty();
    Opened created = (Opened) ask(first, new LedgerRequest.Open("uid-1", SPEC));
    assertThat(created.created()).isTrue();
    assertThat(created.total()).isEqualTo(-1);
    Opened found = (Opened) ask(connected(), new LedgerRequest.Open("uid-2", SPEC));
    assertThat(found.created()).isFalse();
    assertThat(found.uid()).isEqualTo("uid-1");
    assertThat(summary(first).spec()).isEqualTo(SPEC);
  }

  @Test
  void anEstimateIsShownWhileTheJobHasALeader() {
    Ledger ledger = opened(SPEC);
    long token = ((LedgerReply.Leading) ask(ledger, new LedgerRequest.Lead("a", 600_000))).token();
    assertThat(summary(ledger).estimatedMillis()).isEqualTo(-1);
    ask(ledger, new LedgerRequest.Estimate(token, 90_000));
    assertThat(summary(ledger).estimatedMillis()).isEqualTo(90_000);
    ask(ledger, new LedgerRequest.StepDown(token));
    assertThat(summary(ledger).estimatedMillis()).isEqualTo(-1);
  }

  @Test
  void aNameIsTakenByAJobWithOtherParameters() {
    Ledger ledger = opened(SPEC);
    LedgerSpec other = Specs.of("another");
    assertThat(ask(connected(), new LedgerRequest.Open("uid-2", other))).isEqualTo(new Taken(SPEC));
    assertThat(summary(ledger).uid()).isEqualTo("uid-1");
  }

  @Test
  void whatWasAskedForCanBeChangedButNotWhatWorkersGoBy() {
    Ledger ledger = opened(SPEC);
    long token = ((Leading) ask(ledger, new LedgerRequest.Lead("a", 5_000))).token();
    LedgerSpec other = Specs.of("another");
    LedgerSpec wanted = spec(other, SPEC.leaseMillis());
    assertThat(ask(ledger, new LedgerRequest.Amend(token + 1, wanted)))
        .isInstanceOf(NotLeader.class);
    assertThat(ask(ledger, new LedgerRequest.Amend(token, spec(other, SPEC.leaseMillis() + 1))))
        .isEqualTo(new Taken(SPEC));
    assertThat(
            ask(
                ledger,
                new LedgerRequest.Amend(token, Specs.speculating(wanted, !SPEC.speculate()))))
        .isEqualTo(new Taken(SPEC));
    assertThat(summary(ledger).spec()).isEqualTo(SPEC);
    assertThat(ask(ledger, new LedgerRequest.Amend(token, wanted))).isEqualTo(new Accepted());
    assertThat(summary(ledger).spec()).isEqualTo(wanted);
    assertThat(ask(connected(), new LedgerRequest.Open("uid-2", wanted)))
        .isInstanceOf(Opened.class);
  }

  private static LedgerSpec spec(LedgerSpec like, long leaseMillis) {
    return Specs.of(
        like.parameters(),
        leaseMillis,
        new RetryPolicy(7, 1, 2),
        3,
        1,
        99_999,
        77,
        SPEC.speculate());
  }

  @Test
  void whoDoesNotKnowTheJobFindsItAbsent() {
    opened(SPEC);
    assertThat(ask(connected(), new LedgerRequest.Leave("w"))).isEqualTo(new Absent(null));
  }

  @Test
  void oneLeadsAtATimeAndASupersededLeaderIsRefused() {
    Ledger ledger = opened(SPEC);
    long first = ((Leading) ask(ledger, new LedgerRequest.Lead("a", LEASE))).token();
    assertThat(ask(ledger, new LedgerRequest.Lead("b", LEASE))).isInstanceOf(NotLeader.class);
    pass(LEASE);
    long second = ((Leading) ask(ledger, new LedgerRequest.Lead("b", LEASE))).token();
    assertThat(second).isGreaterThan(first);
    assertThat(ask(ledger, new LedgerRequest.Filled(first, 3, "d"))).isInstanceOf(NotLeader.class);
    assertThat(summary(ledger).mark()).isZero();
    assertThat(ask(ledger, new LedgerRequest.StepDown(second))).isEqualTo(new Accepted());
    assertThat(ask(ledger, new LedgerRequest.Lead("a", LEASE))).isInstanceOf(Leading.class);
  }

  @Test
  void whateverASupersededCoordinatorAsksForIsRefusedAndChangesNothing() {
    Ledger ledger = opened(SPEC);
    long first = ((Leading) ask(ledger, new LedgerRequest.Lead("a", LEASE))).token();
    pass(LEASE);
    ask(ledger, new LedgerRequest.Lead("b", LEASE));
    for (LedgerRequest request :
        List.of(
            new LedgerRequest.StepDown(first),
            new LedgerRequest.Amend(first, SPEC),
            new LedgerRequest.Filled(first, 3, "d"),
            new LedgerRequest.Seal(first, 0),
            new LedgerRequest.Revoke(first, "w"),
            new LedgerRequest.Fail(first, "BackoffLimitExceeded"),
            new LedgerRequest.Told(first),
            new LedgerRequest.RenewEnd(first),
            new LedgerRequest.Suspend(first, true),
            new LedgerRequest.Discard(first, 0),
            new LedgerRequest.Retry(first, List.of()),
            new LedgerRequest.Republished(first, List.of()),
            new LedgerRequest.Delete(first))) {
      assertThat(ask(ledger, request)).as("%s", request).isInstanceOf(NotLeader.class);
    }
    assertThat(summary(ledger).view().phase()).isEqualTo(Phase.ACTIVE);
    assertThat(summary(ledger).view().suspended()).isFalse();
    assertThat(summary(ledger).mark()).isZero();
  }

  @Test
  void keptAndRejectedItemsEndWithoutRunning() {
    Ledger ledger = opened(SPEC);
    BitSet kept = BitSet.valueOf(new long[] {0b11_1111_1001});
    ask(ledger, new LedgerRequest.Keep(0, kept));
    ask(ledger, new LedgerRequest.Keep(0, BitSet.valueOf(new long[] {0b110})));
    granted(ledger, "w", 2);
    for (long index = 0; index < 3; index++) {
      ask(ledger, new LedgerRequest.Reject(0, new WorkItem(index, Bytes.utf8("a")), "no input"));
    }

    assertThat(reading(ledger).settled().stream()).containsExactly(0, 1, 3, 4, 5, 6, 7, 8, 9);
    assertThat(summary(ledger).done()).isEqualTo(8);
    assertThat(reading(ledger).deadLetters(0, 10))
        .extracting(dead -> dead.index() + " " + dead.letter().error())
        .containsExactly("1 no input");
  }

  @Test
  void aRetractedSuccessFailsItsCompleteJobAndCanBeRetried() {
    Ledger ledger = opened(SPEC);
    ask(ledger, new LedgerRequest.Keep(0, BitSet.valueOf(new long[] {0b11})));
    ask(ledger, new LedgerRequest.Filled(0, 2, "d2"));
    ask(ledger, new LedgerRequest.Seal(0, 2));
    assertThat(summary(ledger).view().phase()).isEqualTo(Phase.COMPLETE);

    for (String reason : List.of("wrong", "wrong again")) {
      ask(ledger, new LedgerRequest.Retract(0, new WorkItem(1, Bytes.utf8("b")), 1234, reason));
    }

    assertThat(summary(ledger).view().phase()).isEqualTo(Phase.FAILED);
    assertThat(summary(ledger).done()).isEqualTo(1);
    assertThat(reading(ledger).results(0, 1000).stream())
        .extracting(it -> it.index() + " " + it.startedAt() + " " + it.error())
        .containsExactly("1 1234 wrong");
    assertThat(ask(ledger, new LedgerRequest.Retry(0, List.of())))
        .isEqualTo(new LedgerReply.Retrying(List.of(1L), true));
  }

  @Test
  void nothingIsKeptOnceItemsArePublished() {
    Ledger ledger = opened(SPEC);
    ask(ledger, new LedgerRequest.Filled(0, 1, "d1"));
    ask(ledger, new LedgerRequest.Keep(0, BitSet.valueOf(new long[] {1})));
    assertThat(summary(ledger).done()).isZero();
  }

  @Test
  void aJobIsSealedOnlyAtItsMarkAndOnlyOnce() {
    Ledger ledger = opened(SPEC);
    ask(ledger, new LedgerRequest.Filled(0, 2, "d2"));
    assertThat(ask(ledger, new LedgerRequest.Seal(0, 3))).isEqualTo(new SealRefused(2, -1));
    assertThat(ask(ledger, new LedgerRequest.Seal(0, 2))).isEqualTo(new Accepted());
    assertThat(ask(ledger, new LedgerRequest.Seal(0, 2))).isEqualTo(new Accepted());
    ask(ledger, new LedgerRequest.Filled(0, 3, "d3"));
    assertThat(ask(ledger, new LedgerRequest.Seal(0, 3))).isEqualTo(new SealRefused(2, 2));
  }

  @Test
  void aCompleteJobTakesMoreItemsWhenItIsUnsealedAfterItsWorkersHaveLeft() {
    Ledger ledger = opened(SPEC);
    ask(ledger, new LedgerRequest.Register(worker("w")));
    ask(ledger, new LedgerRequest.Seal(0, 0));
    assertThat(ask(ledger, new LedgerRequest.Unseal(0))).isEqualTo(new LedgerReply.Busy(1));
    ask(ledger, new LedgerRequest.Leave("w"));

    assertThat(ask(ledger, new LedgerRequest.Unseal(0))).isEqualTo(new Accepted());
    assertThat(ask(ledger, new LedgerRequest.Unseal(0))).isEqualTo(new Accepted());
    ask(ledger, new LedgerRequest.Filled(0, 2, "d2"));

    assertThat(ask(ledger, new LedgerRequest.Seal(0, 2))).isEqualTo(new Accepted());
    assertThat(summary(ledger).view().phase()).isEqualTo(Phase.ACTIVE);
    assertThat(summary(ledger).generation()).isEqualTo(2);
  }

  @Test
  void theMarkNeverGoesBack() {
    Ledger ledger = opened(SPEC);
    ask(ledger, new LedgerRequest.Filled(0, 5, "five"));
    ask(ledger, new LedgerRequest.Filled(0, 3, "three"));
    Opened again = (Opened) ask(ledger, new LedgerRequest.Open("uid-2", SPEC));
    assertThat(again.mark()).isEqualTo(5);
    assertThat(again.digest()).isEqualTo("five");
  }

  @Test
  void aJobOfNoItemsEndsAtItsSeal() {
    assertThat(summary(sealedJob(SPEC, 0)).view().phase()).isEqualTo(Phase.COMPLETE);
  }
}
