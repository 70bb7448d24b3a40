package io.gleaner.worker.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.state.LeaseTerms.Expiry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how long a running item survives without the ledger. Times are in seconds. */
class LeaseExtensionTest {
  @ParameterizedTest
  @CsvSource({
    // lease, max lease, backup attempts, has run for, survives at least, and at most
    "15, 3600, false, 20, 7, 15",
    "15, 3600, false, 30, 180, 195",
    "15, 3600, false, 1004, 1004, 1019",
    "15, 3600, false, 5000, 3590, 3600",
    "15, 60, false, 30, 50, 60",
    "15, 0, false, 1000, 7, 15",
    "15, 3600, true, 1000, 7, 15",
    "43200, 0, false, 1, 43190, 43200"
  })
  void an_item_survives_a_loss_of_contact(
      long lease, long max, boolean speculate, long ran, long least, long most) {
    OneItem worker = new OneItem(lease, speculate, new LeaseTerms(max * 1000, Expiry.STOP));

    worker.runInContact(ran, /* barriersPass= */ true);

    assertThat(worker.secondsUntilStopped()).isBetween(least, most);
  }

  @ParameterizedTest
  @CsvSource({"15, 170, 180", "6, 2, 6"})
  void the_default_of_a_separate_worker_yields_to_the_lease_of_its_job(
      long lease, long least, long most) {
    OneItem worker = new OneItem(lease, false, new LeaseTerms(180_000, Expiry.STOP, true));

    worker.runInContact(100, /* barriersPass= */ true);

    assertThat(worker.secondsUntilStopped()).isBetween(least, most);
  }

  @Test
  void an_extension_that_is_not_durable_is_not_relied_on() {
    OneItem worker = new OneItem(600, false, LeaseTerms.FIXED);

    worker.runInContact(100, /* barriersPass= */ false);

    assertThat(worker.secondsUntilStopped()).isBetween(7L, 15L);
  }

  @Test
  void a_java_handler_goes_on_after_a_pause_but_not_after_a_cut() {
    OneItem worker = new OneItem(15, false, new LeaseTerms(0, Expiry.ASK_AFTER_PAUSE));

    worker.pause(3600);
    worker.runInContact(10, /* barriersPass= */ true);

    assertThat(worker.secondsUntilStopped()).isBetween(7L, 15L);
  }

  @Test
  void a_java_handler_is_stopped_if_the_ledger_does_not_answer_after_a_pause() {
    OneItem worker = new OneItem(15, false, new LeaseTerms(0, Expiry.ASK_AFTER_PAUSE));

    worker.pause(3600);

    assertThat(worker.secondsUntilStopped()).isEqualTo(3);
  }

  @Test
  void a_command_goes_on_after_a_suspension_but_not_after_a_cut() {
    OneItem worker = new OneItem(15, false, new LeaseTerms(0, Expiry.PAUSE_AFTER_SUSPENSION));

    worker.pause(3600);
    worker.runInContact(10, /* barriersPass= */ true);

    assertThat(worker.secondsUntilStopped()).isBetween(7L, 15L);
  }

  @Test
  void a_suspended_worker_gets_two_more_leases_to_reconnect() {
    OneItem worker = new OneItem(15, false, new LeaseTerms(0, Expiry.PAUSE_AFTER_SUSPENSION));

    worker.pause(3600);

    assertThat(worker.secondsUntilStopped()).isEqualTo(33);
  }

  @Test
  void a_handover_gives_even_a_new_item_the_longest_lease() {
    OneItem worker = new OneItem(15, false, new LeaseTerms(3_600_000, Expiry.STOP));

    worker.step(
        new WorkerEvent.Limited(new AllocationLimits(AllocationLimits.NONE, 30_000, true, false)),
        new WorkerEvent.Handover(true));
    worker.runInContact(1, /* barriersPass= */ true);

    assertThat(worker.secondsUntilStopped()).isBetween(3590L, 3600L);
  }

  /** A worker that has just started its only item. */
  private static final class OneItem extends MachineCase {
    OneItem(long lease, boolean speculate, LeaseTerms terms) {
      super(
          new WorkerSettings(
              "a",
              "host",
              1,
              "",
              1,
              2_000,
              10,
              WorkerSettings.UNLIMITED,
              500,
              0,
              0,
              terms,
              /* keepsItems= */ false),
          MachineState.START);
      register(Specs.of("{}", lease * 1000, RetryPolicy.DEFAULT, -1, -1, -1, -1, speculate));
      step(delivered(0, 1));
      answer(exchange(), granted(7));
    }

    void pause(long seconds) {
      now += seconds * 1000;
      step(new WorkerEvent.Tick());
    }

    void runInContact(long seconds, boolean barriersPass) {
      long end = now + seconds * 1000;
      while (now < end) {
        assertThat(isStopped()).isFalse();
        List<WorkerEvent> replies = new ArrayList<>();
        sent(LedgerRequest.Renew.class).forEach(renew -> replies.add(renewed(renew)));
        for (WorkerEffect effect : effects()) {
          if (barriersPass && effect instanceof WorkerEffect.Barrier barrier) {
            replies.add(new WorkerEvent.BarrierPassed(barrier.number()));
          }
        }
        now = replies.isEmpty() ? Math.min(end, wakeAt()) : now;
        step(replies.toArray(WorkerEvent[]::new));
      }
    }

    private WorkerEvent renewed(LedgerRequest.Renew renew) {
      List<Boolean> held = Collections.nCopies(renew.held().size(), true);
      return new WorkerEvent.Answered(renew, renewed(held, List.of(), ACTIVE), now);
    }

    long secondsUntilStopped() {
      long began = now;
      while (!isStopped()) {
        assertThat(wakeAt()).isLessThan(MachineState.NEVER);
        now = wakeAt();
        step(new WorkerEvent.Tick());
      }
      return (now - began) / 1000;
    }

    private boolean isStopped() {
      return effects().stream().anyMatch(WorkerEffect.StopHandler.class::isInstance);
    }
  }
}
