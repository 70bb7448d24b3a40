package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.submitted.JobRemoval;
import io.gleaner.coordinator.submitted.SubmittedRetry;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.redis.JobIndex;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A deletion or a retry of a submitted Job that does not get to its end. */
class InterruptedChangesIT extends ClientFixture {
  @Test
  void aDeletionThatItsCallerLeavesIsDueForTheWorkers() {
    var job = cancelledWithALiveWorker();
    JobIndex index = client.servers().index();
    index.dueSince(0).entries().forEach(index::settle);

    try (LedgerCalls ledger = ledgerOf(job)) {
      JobRemoval removal = new JobRemoval(client.servers(), ledger, job);
      Runnable dying =
          () -> {
            throw new IllegalStateException("died");
          };
      assertThatThrownBy(() -> removal.delete(/* waits= */ true, dying)).hasMessage("died");
    }

    assertThat(index.dueSince(0).entries())
        .extracting(JobIndex.Stamped::entry)
        .containsExactly(new JobIndex.Entry(name, job.uid()));
  }

  @Test
  void aRemoverKeepsTheEntryOfAJobThatRedisHasLostBecauseItMayBeCreatedAgain() {
    client.job(name).items(ids(1)).submit();
    var job = stored(name);
    assertThat(redis.tell("DEL gleaner:{" + name + "}:job")).isEqualTo(":1");

    try (LedgerCalls ledger = ledgerOf(job)) {
      new JobRemoval(client.servers(), ledger, job).delete(/* waits= */ true, () -> {});
    }

    assertThat(client.servers().index().dueSince(0).entries()).hasSize(1);
  }

  @Test
  void aRetryThatLosesToADeletionLeavesNoQueues() {
    var job = cancelledWithALiveWorker();
    Runnable deleteAndDeclareLate =
        () -> {
          try (LedgerCalls ledger = ledgerOf(job);
              QueueAccess queues = queuesOf(job)) {
            new JobRemoval(client.servers(), ledger, job).delete(/* waits= */ false, () -> {});
            assertThat(queues.admin().create()).isTrue();
          }
        };

    try (JobSession session =
        client.servers().session(job, new RetryLoop(new StopSignal(), Notices.NONE))) {
      SubmittedRetry retry = new SubmittedRetry(client.servers(), session, deleteAndDeclareLate);
      assertThatThrownBy(() -> retry.retry(List.of())).isInstanceOf(GleanerException.class);
    }

    assertThat(isStored(name)).isFalse();
    assertThat(queuesExist(job)).isFalse();
  }

  /** Both a deletion and a retry wait for the worker to leave. */
  private JobSnapshot cancelledWithALiveWorker() {
    Job job = client.job(name).items(ids(LARGE)).submit();
    try (LedgerCalls ledger = ledgerOf(stored(name))) {
      ledger.send(new LedgerRequest.Register(Samples.worker("slow")));
    }
    job.cancel();
    return stored(name);
  }
}
