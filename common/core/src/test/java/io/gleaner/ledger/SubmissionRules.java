package io.gleaner.ledger;

import static io.gleaner.ledger.LedgerRequest.BeginDeletion.Cause.ABANDONED;
import static io.gleaner.ledger.LedgerRequest.BeginDeletion.Cause.EXPIRED;
import static io.gleaner.ledger.LedgerRequest.BeginDeletion.Cause.REQUESTED;
import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.failed;
import static io.gleaner.ledger.Samples.worker;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerReply.Absent;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.LedgerRequest.ClaimEnd;
import io.gleaner.ledger.LedgerRequest.EndHandled;
import io.gleaner.ledger.LedgerRequest.OpenQueues;
import io.gleaner.ledger.LedgerRequest.PostponeEnd;
import io.gleaner.ledger.LedgerRequest.RetireQueues;
import io.gleaner.ledger.LedgerRequest.Retry;
import io.gleaner.retry.RetryPolicy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about submitted Jobs. */
abstract class SubmissionRules extends BacklogRules {
  private static final LedgerSpec SUBMITTED = SubmissionTraffic.specWithLease(LEASE);

  @Test
  void aSubmissionCreatesItsJobOnceWithTheLead() {
    Ledger ledger = connected();
    assertThat(ask(ledger, new LedgerRequest.Open("uid-1", SUBMITTED))).isEqualTo(new Absent(null));
    assertThat(((Opened) ask(ledger, submit("uid-1"))).created()).isTrue();
    Submission first = submission(ledger);
    assertThat(first.hasQueues()).isFalse();
    assertThat(first.keepMillis()).isEqualTo(DELAY);
    assertThat(summary(ledger).leader()).isEqualTo("leader");

    assertThat(((Opened) ask(ledger, submit("uid-1"))).created()).isFalse();
    assertThat(ask(connected(), submit("uid-2"))).isEqualTo(new LedgerReply.Taken(SUBMITTED));
    assertThat(submission(ledger)).isEqualTo(first);
  }

  @Test
  void anotherKindOfJobDeclinesTheRequestsOfSubmittedOnes() {
    Ledger ledger = sealedJob(SPEC, 0);
    assertThat(summary(ledger).submission()).isEmpty();
    declines(ledger, new EndHandled(1), new BeginDeletion(REQUESTED, 1), new RetireQueues());
  }

  @Test
  void workersSeeASubmittedJobOnlyFromItsSealToItsDeletion() {
    Ledger ledger = submitted();
    LedgerRequest register = new LedgerRequest.Register(worker("a"));
    assertThat(ask(ledger, register)).isEqualTo(new Absent(null));
    seal(ledger);
    assertThat(ask(ledger, register)).isInstanceOf(LedgerReply.Registered.class);
    accepts(ledger, new BeginDeletion(REQUESTED, 0));
    assertThat(ask(ledger, register)).isEqualTo(new Absent(null));
    assertThat(summary(ledger).view().reason()).isEqualTo(JobView.CANCELLED);
    declines(ledger, claim(1, "a"));
  }

  @Test
  void aSubmissionIsAbandonedOnlyWithoutALeaderAndCannotBeSealedAfterwards() {
    Ledger ledger = submitted();
    declines(ledger, new BeginDeletion(ABANDONED, 1));
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(false));
    declines(ledger, new BeginDeletion(ABANDONED, 1));
    pass(LEASE + 1);
    accepts(ledger, new BeginDeletion(ABANDONED, 1));
    declines(ledger, new BeginDeletion(ABANDONED, 1));
    assertThat(ask(ledger, new LedgerRequest.Seal(0, 0))).isEqualTo(new Absent(null));
  }

  @Test
  void aSealedJobIsNeverAbandoned() {
    declines(sealed(), new BeginDeletion(ABANDONED, 1));
  }

  @Test
  void aSubmittedJobIsDeletedAfterItsQueuesAndIsNotCreatedAgain() {
    Ledger ledger = submitted();
    long queues = submission(ledger).queues();
    LedgerRequest delete = new LedgerRequest.Delete(0);
    declines(ledger, delete);
    accepts(ledger, new BeginDeletion(REQUESTED, 1));
    long token = lead(ledger);
    declines(ledger, delete, new OpenQueues(token), new Retry(token, List.of()));
    accepts(ledger, new RetireQueues(), new LedgerRequest.QueuesDeleted(queues + 1));
    assertThat(submission(ledger).retiredQueues()).containsExactly(queues);
    declines(ledger, delete, new RetireQueues());
    accepts(ledger, new LedgerRequest.QueuesDeleted(queues), delete);

    declines(ledger, submit("uid-1"));
    assertThat(ask(connected(), submit("uid-2"))).isInstanceOf(Opened.class);
  }

  @Test
  void aJobKeepsItsQueuesWhileItHasAnUnfinishedItem() {
    Ledger ledger = sealed();
    accepts(ledger, new LedgerRequest.Fail(0, JobView.CANCELLED));
    declines(ledger, new RetireQueues(), new LedgerRequest.Delete(0));
  }

  @Test
  void aFinishedJobKeepsItsQueuesWhileItHasALiveWorkerOrALeader() {
    Ledger ledger = sealed();
    ask(ledger, new LedgerRequest.Register(worker("a")));
    committed(ledger, "a", commit(granted(ledger, "a", 0)));
    declines(ledger, new RetireQueues());
    ask(ledger, new LedgerRequest.Leave("a"));
    long token = lead(ledger);
    declines(ledger, new RetireQueues());
    accepts(ledger, new LedgerRequest.StepDown(token), new RetireQueues());
    assertThat(summary(ledger).queueSuffix()).isEmpty();
  }

  @Test
  void aJobKeepsItsQueuesUntilItsRetryIsPublished() {
    Ledger ledger = ended();
    reopenAndEnd(ledger);
    assertThat(submission(ledger).toRepublish()).isEqualTo(1);
    declines(ledger, new RetireQueues());
    accepts(ledger, new LedgerRequest.Republished(0, List.of(0L)), new RetireQueues());
  }

  @Test
  void aRetryNeedsQueuesAndAnUnexpiredLead() {
    Ledger ledger = ended();
    long first = submission(ledger).queues();
    accepts(ledger, new RetireQueues());
    long late = lead(ledger);
    declines(ledger, new Retry(late, List.of()));
    pass(LEASE + 1);
    declines(ledger, new OpenQueues(late));
    assertThat(ask(ledger, new Retry(late, List.of()))).isInstanceOf(LedgerReply.NotLeader.class);

    long token = lead(ledger);
    assertThat(ask(ledger, new OpenQueues(late))).isInstanceOf(LedgerReply.NotLeader.class);
    accepts(ledger, new OpenQueues(token));
    long second = submission(ledger).queues();
    accepts(ledger, new OpenQueues(token));
    assertThat(submission(ledger).queues()).isEqualTo(second).isGreaterThan(first);
    declines(ledger, new Retry(0, List.of()));
    assertThat(ask(ledger, new Retry(token, List.of())))
        .isEqualTo(new LedgerReply.Retrying(List.of(0L), true));
  }

  @Test
  void anActiveJobHasNoEndToClaimOrToMark() {
    declines(sealed(), claim(1, "a"), new EndHandled(1));
  }

  @Test
  void oneWorkerAtATimeHasTheClaimOfAnEndUntilItIsHandled() {
    Ledger ledger = ended();
    accepts(ledger, claim(1, "a"), claim(1, "a"));
    declines(ledger, claim(1, "b"), new PostponeEnd(1, "b", DELAY, "failed"));
    pass(LEASE + 1);
    accepts(ledger, claim(1, "b"), new PostponeEnd(1, "b", DELAY, "failed"));
    declines(ledger, claim(1, "a"), claim(1, "b"));
    pass(DELAY + 1);
    accepts(ledger, claim(1, "a"), new EndHandled(1));
    assertThat(submission(ledger).end().failures()).isEqualTo(1);
    assertThat(summary(ledger).told()).isTrue();
    declines(ledger, claim(1, "a"));
  }

  @Test
  void aReopenedJobHasANewEnd() {
    Ledger ledger = ended();
    JobSnapshot first = summary(ledger);
    accepts(ledger, claim(1, "a"), new PostponeEnd(1, "a", 100 * LEASE, "failed"));
    pass(DELAY);
    reopenAndEnd(ledger);
    assertThat(summary(ledger).createdAt()).isEqualTo(first.openedAt());
    assertThat(summary(ledger).endedAt()).isGreaterThanOrEqualTo(first.endedAt() + DELAY);
    assertThat(submission(ledger).end().failures()).isZero();
    declines(ledger, claim(1, "a"), new EndHandled(1));
    accepts(ledger, claim(2, "b"));
    declines(ledger, new PostponeEnd(1, "b", DELAY, "failed"));
  }

  @Test
  void aJobExpiresOnlyAfterTheEndOfItsGenerationIsHandledAndWithoutALeader() {
    Ledger ledger = ended();
    declines(ledger, new BeginDeletion(EXPIRED, 1));
    accepts(ledger, new EndHandled(1));
    reopenAndEnd(ledger);
    declines(ledger, new BeginDeletion(EXPIRED, 1), new BeginDeletion(EXPIRED, 2));
    accepts(ledger, new EndHandled(2));
    declines(ledger, new BeginDeletion(EXPIRED, 1));
    lead(ledger);
    declines(ledger, new BeginDeletion(EXPIRED, 2));
    pass(LEASE + 1);
    accepts(ledger, new BeginDeletion(EXPIRED, 2));
  }

  @Test
  void anEndThatNeedsACallbackIsClaimedOnlyWithOne() {
    Ledger ledger = ended();
    accepts(ledger, new LedgerRequest.OfferCallback(0));

    declines(ledger, claim(1, "a"));
    accepts(ledger, new ClaimEnd(1, "b", LEASE, /* hasCallback= */ true));
    assertThat(submission(ledger).end().claimedAt()).isPositive();

    accepts(ledger, new PostponeEnd(1, "b", DELAY, "no bucket"));
    assertThat(submission(ledger).end().claimedAt()).isZero();
    assertThat(submission(ledger).end().error()).isEqualTo("no bucket");
  }

  @Test
  void aSmallListSealsItsJobOnceAndNeverHasQueues() {
    Ledger ledger = listed("a", "b");
    assertThat(summary(ledger).total()).isEqualTo(2);
    assertThat(summary(ledger).leader()).isEmpty();

    committed(ledger, "w", commit(granted(ledger, "w", 0)));
    ask(ledger, submit("uid-1").storing(list("a", "b")));
    accepts(ledger, new OpenQueues(lead(ledger)));

    assertThat(take(ledger, 5)).containsExactly("b");
    assertThat(summary(ledger).queueSuffix()).isEmpty();
  }

  @Test
  void aListedItemIsHandedOutAgainOnlyIfItIsGivenBackOrNobodyRunsIt() {
    Ledger ledger = listed("a", "b", "c");
    assertThat(take(ledger, 2)).containsExactly("a", "b");
    assertThat(take(ledger, 5, 1L)).containsExactly("b", "c");
    assertThat(submission(ledger).delayed()).isEqualTo(3);

    granted(ledger, "w", 0);
    assertThat(take(ledger, 5, 0L)).isEmpty();

    pass(SUBMITTED.shortLeaseMillis() + 1);
    assertThat(take(ledger, 5)).containsExactly("b", "c");
    pass(LEASE);
    assertThat(take(ledger, 5)).containsExactlyInAnyOrder("a", "b", "c");
  }

  @Test
  void aRetryPutsFailedItemsBackIntoTheList() {
    Ledger ledger = listed("a");
    Commit failure = failed(granted(ledger, "w", 0), 1);
    committed(ledger, "w", failure);
    assertThat(take(ledger, 5)).isEmpty();

    ask(ledger, new Retry(lead(ledger), List.of()));

    assertThat(submission(ledger).toRepublish()).isZero();
    assertThat(take(ledger, 5)).containsExactly(failure.item().text());
  }

  @Test
  void aRetryRunsEarlyOnlyWhileSuccessesMakeUpForTheFirstFailures() {
    Ledger ledger = connected();
    RetryPolicy slow = new RetryPolicy(3, 60_000, 60_000);
    LedgerSpec spec =
        Specs.of(SUBMITTED.parameters(), LEASE, slow, -1, -1, -1, -1, false).withChunk(0);
    ask(
        ledger,
        new LedgerRequest.Submit("uid-1", spec, "leader", LEASE, DELAY)
            .storing(list("a", "b", "c")));
    committed(ledger, "a", Samples.failed(granted(ledger, "a", 0), 1));
    committed(ledger, "a", Samples.failed(granted(ledger, "a", 1), 1));
    Claim early = new Claim(0, 0, null, false, false, false, 2);
    assertThat(claimed(ledger, "a", early)).isInstanceOf(ClaimOutcome.NotYet.class);

    committed(ledger, "a", Samples.commit(granted(ledger, "a", 2)));

    assertThat(claimed(ledger, "a", Samples.claim(0))).isInstanceOf(ClaimOutcome.NotYet.class);
    assertThat(claimed(ledger, "a", early)).isInstanceOf(ClaimOutcome.Granted.class);
  }

  private static LedgerRequest.Submit submit(String uid) {
    return new LedgerRequest.Submit(uid, SUBMITTED, "leader", LEASE, DELAY);
  }

  private Ledger submitted() {
    Ledger ledger = connected();
    assertThat(ask(ledger, submit("uid-1"))).isInstanceOf(Opened.class);
    accepts(ledger, new OpenQueues(0));
    return ledger;
  }

  private Ledger listed(String... items) {
    Ledger ledger = connected();
    assertThat(ask(ledger, submit("uid-1").storing(list(items)))).isInstanceOf(Opened.class);
    return ledger;
  }

  private static SmallList list(String... items) {
    return new SmallList(Stream.of(items).map(Bytes::utf8).toList(), "print", ColumnRecord.NONE);
  }

  private static List<String> take(Ledger ledger, int most, Long... returned) {
    LedgerReply reply = ask(ledger, new LedgerRequest.TakeListed(List.of(returned), most));
    return ((LedgerReply.Listed) reply).items().stream().map(it -> it.body().text()).toList();
  }

  private static ClaimEnd claim(long generation, String holder) {
    return new ClaimEnd(generation, holder, LEASE, /* hasCallback= */ false);
  }

  /** Returns a sealed Job of one item, without a leader. */
  private Ledger sealed() {
    Ledger ledger = submitted();
    seal(ledger);
    return ledger;
  }

  /** Returns a Job whose only item has failed. */
  private Ledger ended() {
    Ledger ledger = sealed();
    committed(ledger, "a", failed(granted(ledger, "a", 0), 1));
    return ledger;
  }

  private static void seal(Ledger ledger) {
    long token = lead(ledger);
    accepts(
        ledger,
        new LedgerRequest.Filled(token, 1, "digest"),
        new LedgerRequest.Seal(token, 1),
        new LedgerRequest.StepDown(token));
  }

  private static void reopenAndEnd(Ledger ledger) {
    long token = lead(ledger);
    assertThat(ask(ledger, new Retry(token, List.of()))).isInstanceOf(LedgerReply.Retrying.class);
    assertThat(summary(ledger).endedAt()).isZero();
    accepts(ledger, new LedgerRequest.StepDown(token));
    committed(ledger, "a", commit(granted(ledger, "a", 0)));
  }

  private static long lead(Ledger ledger) {
    return ((LedgerReply.Leading) ask(ledger, new LedgerRequest.Lead("leader", LEASE))).token();
  }

  private static Submission submission(Ledger ledger) {
    return summary(ledger).submission().orElseThrow();
  }

  private static void accepts(Ledger ledger, LedgerRequest... requests) {
    for (LedgerRequest request : requests) {
      assertThat(ask(ledger, request)).as("%s", request).isEqualTo(new LedgerReply.Accepted());
    }
  }

  private static void declines(Ledger ledger, LedgerRequest... requests) {
    for (LedgerRequest request : requests) {
      assertThat(ask(ledger, request)).as("%s", request).isEqualTo(new LedgerReply.Declined());
    }
  }
}
