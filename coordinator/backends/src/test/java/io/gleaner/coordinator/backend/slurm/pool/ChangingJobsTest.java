package io.gleaner.coordinator.backend.slurm.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.UniformPlanner;
import io.gleaner.coordinator.backend.slurm.pool.FakeScheduler.Job;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a pool whose jobs Slurm suspends, holds, prolongs or loses. */
class ChangingJobsTest extends PoolFixture {
  @Override
  AllocationPlanner planner() {
    return new UniformPlanner(slurm, Notices.to(said::add));
  }

  @Test
  void aSuspendedAllocationIsKeptAndMustAnswerOnlyOnceItIsResumed() {
    Job job = runFourItems();
    job.state = "SUSPENDED";
    fallSilent(0);
    pass(600);
    job.state = "RUNNING";
    pass(120);
    assertThat(slurm.live()).containsExactly(job);
    assertThat(said).filteredOn(line -> line.contains("is suspended")).hasSize(1);

    pass(120);
    assertThat(job.state).isEqualTo("CANCELLED");
  }

  @Test
  void theEndOfTheJobCancelsASuspendedAllocation() {
    runFourItems().state = "SUSPENDED";
    fallSilent(0);
    pass(60);
    done = items;
    pass(10);
    assertThat(slurm.live()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "launch failed requeued held",
        "job requeued in held state",
        "user_env_retrieval_failed_requeued_held",
        "JobHoldMaxRequeue"
      })
  void heldAllocationsAreReplacedEverMoreSlowlyAndAreNoFailures(String reason) {
    open(4);
    slurm.reasons = job -> reason;
    pass(200);
    assertThat(slurm.jobs).hasSizeBetween(5, 8);

    slurm.reasons = job -> "None";
    pass(200);
    assertThat(slurm.live()).hasSize(1);
    assertThat(pool.status().failure()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nothingIsSubmittedForTheItemsOfAFailedNodeUntilTheyAreFree(boolean reboots) {
    Job job = runFourItems();
    job.state = "NODE_FAIL";
    fallSilent(4);
    pass(300);
    assertThat(slurm.jobs).hasSize(1);
    assertThat(gone).isEmpty();

    if (reboots) {
      slurm.bootTime = job.times.start() + 1;
      pass(31);
      assertThat(gone).containsExactly(job.worker);
      assertThat(setup.folder().workers()).isEmpty();
    }
    fallSilent(0);
    pass(1);
    assertThat(slurm.live()).extracting(it -> it.slots).containsExactly(4);
  }

  @Test
  void aWorkerIsToldThatTheEndOfItsJobHasMoved() {
    Job job = runFourItems();
    pass(31);
    job.times = new SlurmJob.Times(100, 150);
    pass(31);
    assertThat(setup.folder().files().file(job.worker + ".times")).hasContent("100 150");
  }

  @Test
  void aHandoverIsAnnouncedAheadOfThePresentEndAndLastsUntilTheNextRun() throws IOException {
    requeue = Requeue.ofOwnJob(ownJobEndingIn(60), JOB, now);
    open(4);
    Path handover = setup.folder().files().file("handover");
    pass(45);
    assertThat(handover).content().startsWith("7 ");

    ownJobEndingIn(3_600);
    pass(60);
    assertThat(handover).isEmptyFile();

    ownJobEndingIn(60);
    assertPaused(60, "is up");
    pool.close();
    assertThat(handover).isNotEmptyFile();

    open(4);
    assertThat(handover).isEmptyFile();
  }

  private Job runFourItems() {
    items = 4;
    open(4);
    startAll();
    return slurm.jobs.get(0);
  }

  private void fallSilent(int heldItems) {
    registered.replaceAll((id, it) ->
        new JobSnapshot.RegisteredWorker(it.info(), 0, -600_000)
            .holding(heldItems, heldItems > 0 ? 600_000 : 0));
  }
}
