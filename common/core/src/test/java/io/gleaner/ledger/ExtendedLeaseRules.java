package io.gleaner.ledger;

import static io.gleaner.ledger.Samples.claim;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The part of the ledger's contract about extended leases and paused workers. */
abstract class ExtendedLeaseRules extends HostRules {
  private static final long EXTENDED = 10 * LEASE;

  @Test
  void an_extended_lease_outlasts_silence_and_a_restart_and_then_expires() {
    Ledger ledger = sealedJob(SPEC, 2);
    extend(ledger, granted(ledger, "a", 0));
    restart(ledger);

    pass(SPEC.shortLeaseMillis());
    assertThat(claimed(ledger, "b", claim(1))).isInstanceOf(ClaimOutcome.Granted.class);
    pass(EXTENDED - LEASE);
    assertThat(claimed(ledger, "b", claim(0))).isInstanceOf(ClaimOutcome.HeldByAnother.class);
    pass(LEASE);
    assertThat(claimed(ledger, "b", claim(0))).isInstanceOf(ClaimOutcome.Granted.class);
  }

  @Test
  void the_end_and_a_retry_wait_for_the_extended_lease_of_a_silent_worker() {
    Ledger ledger = sealedJob(SPEC, 1);
    extend(ledger, granted(ledger, "a", 0));
    pass(2 * LEASE);
    ask(ledger, new LedgerRequest.Fail(0, JobView.CANCELLED));

    JobSnapshot job = summary(ledger);
    JobSnapshot.RegisteredWorker silent = job.workers().get(0);
    assertThat(job.isLive(silent)).isTrue();
    assertThat(silent.heldItems()).isEqualTo(1);
    assertThat(silent.heldUntil()).isEqualTo(silent.seenAt() + EXTENDED);
    assertThat(job.view().quiescent()).isFalse();
    assertThat(ask(ledger, new LedgerRequest.Retry(0, List.of())))
        .isEqualTo(new LedgerReply.Busy(1));

    pass(EXTENDED);
    assertThat(summary(ledger).view().quiescent()).isTrue();
  }

  @Test
  void an_extended_lease_that_its_worker_no_longer_lists_ends_at_no_cost() {
    Ledger ledger = sealedJob(SPEC, 1);
    extend(ledger, granted(ledger, "a", 0));
    restart(ledger);

    renew(ledger, "a", List.of(), true);
    pass(SPEC.shortLeaseMillis());

    assertThat(claimed(ledger, "b", claim(0)))
        .isInstanceOfSatisfying(
            ClaimOutcome.Granted.class, again -> assertThat(again.attempt()).isEqualTo(1));
  }

  @Test
  void a_paused_worker_keeps_the_expired_leases_that_nobody_has_taken_over() {
    Ledger ledger = sealedJob(SPEC, 2);
    List<LedgerRequest.Held> held =
        List.of(paused(granted(ledger, "a", 0)), paused(granted(ledger, "a", 1)));
    renew(ledger, "a", held, true);
    pass(2 * LEASE);

    assertThat(claimed(ledger, "b", claim(1))).isEqualTo(new ClaimOutcome.HeldByAnother(5_000));
    pass(5_000);
    granted(ledger, "b", 1);

    assertThat(renew(ledger, "a", held, true).held()).containsExactly(true, false);
  }

  private static LedgerRequest.Held paused(Grant grant) {
    return new LedgerRequest.Held(grant, 1, false, /* live= */ false, /* pausable= */ true, 0);
  }

  private static void extend(Ledger ledger, Grant grant) {
    LedgerRequest.Held held = new LedgerRequest.Held(grant, 1, false, true, false, EXTENDED);
    assertThat(renew(ledger, "a", List.of(held), true).held()).containsExactly(true);
  }

  private void restart(Ledger ledger) {
    pretendRestart();
    ask(ledger, new LedgerRequest.Recover(false));
  }
}
