package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.coordinator.lifecycle.PollingLoop;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.MemoryLedger;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.queue.QueueAdmin;
import java.time.Duration;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Items that the queue has lost. */
@NullMarked
class AuditTest {
  private static final long LEASE = LedgerSpec.DEFAULT_LEASE_MILLIS;

  private final MemoryServers stage = new MemoryServers();
  private final MemoryLedger worker = stage.server.connect();

  @Test
  void what_a_purged_queue_has_lost_is_published_again_after_two_lease_times() {
    JobSession session = stage.open("a");
    Filler filler = filled(session, 5);
    done(3);
    purge();
    audit(filler, Duration.ofMillis(2 * LEASE - 1_000));
    assertThat(stage.queue.size()).isZero();
    audit(filler, Duration.ofMillis(2 * LEASE + 2_000));
    assertThat(stage.queue.size()).isEqualTo(4);
    assertThat(stage.notices)
        .containsExactly(
            "Some items were neither in the queue nor with a worker: 4 items were published again.");
  }

  @Test
  void a_worker_that_holds_something_may_hold_what_is_missing() {
    Filler filler = filled(stage.open("a"), 5);
    purge();
    stage.onPause = () -> heartbeat("working");
    audit(filler, Duration.ofMillis(4 * LEASE));
    assertThat(stage.queue.size()).isZero();
    stage.onPause = () -> heartbeat(WorkerInfo.IDLE);
    audit(filler, Duration.ofMillis(2 * LEASE + 2_000));
    assertThat(stage.queue.size()).isEqualTo(5);
  }

  @Test
  void a_worker_that_is_not_heard_of_holds_nothing_for_longer_than_its_lease() {
    Filler filler = filled(stage.open("a"), 5);
    claim(2);
    heartbeat("working");
    purge();
    audit(filler, Duration.ofMillis(3 * LEASE + 2_000));
    assertThat(stage.queue.size()).isEqualTo(5);
  }

  @Test
  void a_filler_that_begins_again_publishes_nothing_that_is_done() {
    stage.queue.room(3);
    try (JobSession session = stage.open("a")) {
      Filler killed = stage.filler(session, MemoryServers.input(5), until(Duration.ofSeconds(1)));
      assertThatThrownBy(() -> killed.fill(true)).isInstanceOf(StoppedException.class);
    }
    assertThat(stage.server.state().mark).isZero();
    stage.queue.takeReady().forEach(message -> done(message.index()));
    filled(stage.open("b"), 5);
    assertThat(stage.queue.takeReady())
        .extracting(MemoryQueue.Message::index)
        .containsExactly(3L, 4L);
  }

  @Test
  void a_queue_that_is_gone_is_made_again_at_once() {
    Filler filler = filled(stage.open("a"), 5);
    stage.queue.admin().delete();
    audit(filler, Duration.ofSeconds(2));
    assertThat(stage.queue.size()).isEqualTo(5);
    assertThat(stage.notices)
        .containsExactly(
            "The queue no longer existed. It was recreated, and 5 items were published again.");
  }

  @Test
  void so_is_one_that_is_stuck() {
    Filler filler = filled(stage.open("a"), 5);
    done(3);
    stage.queue.stick();
    audit(filler, Duration.ofSeconds(2));
    assertThat(stage.queue.size()).isEqualTo(4);
    assertThat(stage.files.mayMissItems()).isFalse();
  }

  @Test
  @Tag("slow")
  void and_one_that_gets_stuck_during_the_fill_with_all_that_it_had_confirmed() {
    AtomicBoolean restarted = new AtomicBoolean();
    StopToken restarting =
        duration -> {
          if (stage.queue.items() >= 2_048 && !restarted.getAndSet(true)) {
            stage.queue.stick();
          }
          return true;
        };
    stage.filler(stage.open("a"), MemoryServers.input(5_000), restarting).fill(true);
    assertThat(restarted).isTrue();
    assertThat(stage.queue.items()).isEqualTo(5_000);
  }

  @Test
  void and_one_that_is_stuck_before_a_run_begins_or_goes_on() {
    stage.queue.admin().create();
    stage.queue.stick();
    try (JobSession session = stage.open("a")) {
      filled(session, 5);
    }
    stage.queue.stick();
    filled(stage.open("b"), 5);
    assertThat(stage.queue.size()).isEqualTo(5);
  }

  @Test
  void as_long_as_the_queue_has_messages_nothing_is_missing() {
    Filler filler = filled(stage.open("a"), 5);
    audit(filler, Duration.ofMillis(5 * LEASE));
    assertThat(stage.queue.size()).isEqualTo(5);
    assertThat(stage.notices).isEmpty();
  }

  @Test
  void who_only_waits_fails_a_job_whose_items_are_lost() {
    try (JobSession session = stage.open("a")) {
      filled(session, 5);
    }
    purge();
    assertThat(awaitEnd(stage.stopToken()).view().reason()).isEqualTo("ItemsLost");
    assertThat(stage.server.state().phase).isEqualTo(Phase.FAILED);
  }

  @Test
  void who_only_waits_fails_nothing_while_the_queue_does_not_answer() {
    try (JobSession session = stage.open("a")) {
      filled(session, 5);
    }
    stage.queue.reachable(false);
    StopToken patience = until(Duration.ofMinutes(10));
    assertThat(awaitEnd(patience).ended()).isFalse();
    assertThat(stage.server.state().phase).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void who_only_waits_fails_nothing_for_a_missing_queue_that_the_majority_does_not_confirm() {
    try (JobSession session = stage.open("a")) {
      filled(session, 5);
    }
    QueueAdmin real = stage.queue.admin();
    real.delete();
    QueueAdmin minority =
        new ForwardingAdmin(real) {
          @Override
          public boolean confirmAbsence() {
            throw GleanerException.unreachable("The majority does not answer.", null);
          }
        };

    assertThat(awaitEnd(minority, until(Duration.ofMinutes(10))).ended()).isFalse();
    assertThat(awaitEnd(real, stage.stopToken()).view().reason()).isEqualTo("ItemsLost");
  }

  @Test
  void a_clock_that_is_set_ahead_makes_nothing_missing() {
    try (JobSession session = stage.open("a")) {
      filled(session, 5);
    }
    purge();
    stage.onPause = () -> stage.server.advance(Duration.ofHours(1).toMillis());
    StopToken patience = until(Duration.ofHours(10));
    assertThat(awaitEnd(patience).ended()).isFalse();
    assertThat(stage.server.state().phase).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void who_only_waits_leaves_it_to_a_coordinator_that_leads() {
    JobSession leading = stage.open("a");
    filled(leading, 5);
    leading.lead();
    purge();
    stage.onPause = () -> lead("a");
    StopToken patience = until(Duration.ofMinutes(10));
    assertThat(awaitEnd(patience).ended()).isFalse();
    assertThat(stage.server.state().phase).isEqualTo(Phase.ACTIVE);
  }

  @Test
  void lost_indexes_are_listed_as_ranges() {
    BitSet lost = new BitSet();
    lost.set(3);
    lost.set(7, 10);
    assertThat(LostItemsCheck.ranges(lost)).isEqualTo("4, 8-10");
    for (int i = 100; i < 300; i += 2) {
      lost.set(i);
    }
    assertThat(LostItemsCheck.ranges(lost))
        .startsWith("4, 8-10, 101, 103, ")
        .endsWith(" and 52 more");
  }

  /** As {@code gleaner wait} does it. */
  private JobSnapshot awaitEnd(StopToken stopToken) {
    return awaitEnd(stage.queue.admin(), stopToken);
  }

  private JobSnapshot awaitEnd(QueueAdmin queue, StopToken stopToken) {
    LostItemsCheck lost = new LostItemsCheck(queue);
    return new PollingLoop(stage.attach("wait"), new StopSignal(), (job, total) -> {}, Notices.NONE)
        .pacedBy(stopToken)
        .watch(new WorkersElsewhere(lost, () -> {}));
  }

  private Filler filled(JobSession session, int items) {
    Filler filler = stage.filler(session, MemoryServers.input(items));
    filler.fill(true);
    return filler;
  }

  private void purge() {
    stage.queue.admin().delete();
    stage.queue.admin().create();
  }

  private void audit(Filler filler, Duration time) {
    filler.audit(until(time));
  }

  /** Says to stop after so long on the ledger's clock. */
  private StopToken until(Duration time) {
    long end = stage.server.nowMillis() + time.toMillis();
    return duration -> stage.stopToken().pause(duration) && stage.server.nowMillis() < end;
  }

  private void heartbeat(String state) {
    WorkerInfo info = new WorkerInfo("w", "host", 1, state, 0, 0, 1, Collections.emptySortedMap());
    ask(new LedgerRequest.Renew(info, List.of(), true, 1));
  }

  private void lead(String holder) {
    ask(new LedgerRequest.Lead(holder, 10_000));
  }

  private Grant claim(long index) {
    Claim claim = Samples.claim(index);
    Exchanged answer = (Exchanged) ask(new LedgerRequest.Exchange("w", List.of(), List.of(claim)));
    return new Grant(index, ((Granted) answer.claims().get(0)).token());
  }

  private void done(long index) {
    Commit commit = Samples.commit(claim(index));
    ask(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
  }

  private LedgerReply ask(LedgerRequest request) {
    ask(worker, new LedgerRequest.Open("unused", MemoryServers.SPEC));
    return ask(worker, request);
  }

  private static LedgerReply ask(MemoryLedger ledger, LedgerRequest request) {
    return ledger.send(request).toCompletableFuture().join();
  }
}
