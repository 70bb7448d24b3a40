package io.gleaner.coordinator.backend.slurm.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.slurm.TestJobs;
import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.UniformPlanner;
import io.gleaner.coordinator.backend.slurm.pool.FakeScheduler.Job;
import io.gleaner.coordinator.backend.slurm.request.SbatchOptions;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler.Submission;
import io.gleaner.coordinator.batch.SlurmCommands;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.launch.NoWorkersLeftException;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.report.WorkerLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a pool whose items are all alike, with allocations of up to four slots. */
class SlurmPoolTest extends PoolFixture {
  private static final String DRAINED = "Required partition not available (inactive or drain)";

  @Override
  AllocationPlanner planner() {
    return new UniformPlanner(slurm, Notices.to(said::add));
  }

  @Test
  void aFewAllocationsArePendingUntilTheParallelismIsReached() {
    open(18);

    pass(10);
    assertThat(slurm.jobs).hasSize(3);
    startAll();
    startAll();

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(4, 4, 4, 4, 2);
    assertThat(excused)
        .containsExactlyElementsOf(slurm.jobs.stream().map(job -> job.worker).toList());
  }

  @Test
  void noMoreSlotsAreAskedForThanThereAreItems() {
    items = 5;
    open(200);

    pass(10);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(4, 1);
  }

  @Test
  void aShortListIsReadToItsEndBeforeAnythingIsAskedFor() {
    items = 1;
    sealed = false;
    open(200);

    pass(2);
    sealed = true;
    pass(1);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(1);
  }

  @Test
  void anInputThatStaysOpenGetsAnAllocationWithRoomForMore() {
    items = 1;
    sealed = false;
    open(200);

    pass(6);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(4);
  }

  @Test
  void pendingAllocationsAreCancelledWhenTheOthersCanRunWhatIsLeft() {
    open(12);
    pass(2);
    start(slurm.jobs.get(0));

    done = items - 4;
    pass(10);

    assertThat(slurm.live()).containsExactly(slurm.jobs.get(0));
    assertThat(pool.status().atWork()).isOne();
    assertThat(ends).isEmpty();
  }

  @Test
  void anIdleWorkerIsReplacedOnlyWhenThereAreItemsAgain() {
    open(8);
    startAll();
    done = items - 1;

    leave(slurm.jobs.get(1), 75);
    pass(60);
    assertThat(slurm.jobs).hasSize(2);
    items += 100;
    pass(1);

    assertThat(slurm.live()).hasSize(2);
  }

  @Test
  void aRunThatWasReplacedLeavesTheAllocationsToItsSuccessor() {
    open(8);
    startAll();

    pool.disown();
    pool.killAll();
    pool.close();

    assertThat(slurm.live()).hasSize(2);
  }

  @Test
  void aWorkerThatExitsWith0DoesNotEndTheRun() {
    open(4);
    startAll();

    leave(slurm.jobs.get(0), 0);
    pass(2);

    assertThat(pool.status().finished()).isFalse();
    assertThat(slurm.live()).hasSize(1);
  }

  @Test
  void slurmIsAskedSeldomHoweverManyAllocationsThereAre() {
    open(12);

    pass(600);

    assertThat(slurm.listings).isBetween(20, 25);
  }

  @Test
  void theReasonForWaitingIsShownOnce() {
    open(12);
    pass(1);
    slurm.jobs.forEach(job -> job.reason = "Priority");

    pass(120);

    assertThat(said).containsExactly("Slurm job 1 is pending: Priority.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"PartitionTimeLimit", "QOSMaxWallDurationPerJobLimit", "AssocMaxCpuPerJobLimit"})
  void aReasonThatNeverClearsEndsTheRunAndLeavesNothingPending(String reason) {
    open(12);
    slurm.reasons = job -> reason;

    assertRefused(60, reason);
    assertThat(slurm.live()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Resources",
        "QOSMaxJobsPerUserLimit",
        "AssocGrpCpuLimit",
        "QOSGrpNodeLimit",
        "JobHeldUser",
        "JobHeldAdmin",
        "ReqNodeNotAvail"
      })
  void otherReasonsAreWaitedOut(String reason) {
    open(1);
    slurm.reasons = job -> reason;

    pass(600);

    assertThat(slurm.live()).hasSize(1);
  }

  @Test
  void aRejectedSubmissionEndsTheRunInSlurmsWords() {
    open(4);
    slurm.refusal = () -> new Submission.Rejected("sbatch: error: invalid partition specified: x");

    assertRefused(1, "invalid partition specified: x");
  }

  @ParameterizedTest
  @ValueSource(strings = {DRAINED, "Requested node configuration is not available"})
  void aRejectionInMidRunStopsNothingAndIsTriedAgain(String message) {
    open(8);
    startAll();
    slurm.refusal = () -> new Submission.Rejected(message);
    leave(slurm.jobs.get(0), 75);

    pass(3_600);
    assertThat(slurm.stopped).isEmpty();
    assertThat(slurm.submissions).isLessThan(70);
    assertThat(said).filteredOn(line -> line.contains(message)).hasSize(1);
    slurm.refusal = () -> null;
    pass(61);

    assertThat(slurm.live()).extracting(job -> job.slots).containsExactly(4, 4);
  }

  @Test
  void theRunPausesOnceNothingRunsAndNothingCanBeSubmitted() {
    open(4);
    startAll();
    slurm.refusal = () -> new Submission.Rejected(DRAINED);
    leave(slurm.jobs.get(0), 75);

    pass(20);

    assertPaused(60, DRAINED);
  }

  @Test
  void anAllocationThatCanNeverStartEndsTheRunOnlyAfterTheOthers() {
    open(8);
    startAll();
    slurm.reasons = job -> "PartitionTimeLimit";
    leave(slurm.jobs.get(0), 75);

    pass(600);
    assertThat(slurm.stopped).isEmpty();
    leave(slurm.jobs.get(1), 75);

    assertPaused(60, "PartitionTimeLimit");
    assertThat(slurm.live()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"QOSMaxCpuPerJobLimit", "Requested node configuration is not available"})
  void aSizeThatIsRejectedIsHalved(String message) {
    open(6);
    slurm.refusal = () -> slurm.requestedSlots > 3 ? new Submission.Rejected(message) : null;

    startAll();
    leave(slurm.jobs.get(0), 75);
    pass(2);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(2, 2, 2, 2);
    assertThat(said).filteredOn(line -> line.contains(message)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "QOSMaxCpuPerJobLimit",
        "QOSMaxCpuPerUserLimit",
        "QOSMaxGRESPerUser",
        "AssocGrpMemLimit",
        "MaxCpuPerAccount"
      })
  void aSizeThatALimitHoldsBackIsHalvedUntilItFits(String reason) {
    open(4);
    slurm.reasons = job -> job.slots > 1 ? reason : "Priority";

    pass(60);

    assertThat(slurm.live()).extracting(job -> job.slots).containsExactly(1, 1, 1);
    assertThat(pool.status().failure()).isEmpty();
  }

  @Test
  void anAllocationThatWaitsOnlyForTheRunsOthersKeepsItsSizeAndPlace() {
    open(8);
    pass(1);
    start(slurm.jobs.get(0));
    slurm.reasons = job -> "QOSMaxCpuPerUserLimit";

    pass(3_600);

    assertThat(slurm.jobs).hasSize(2).allMatch(Job::isLive);
  }

  @Test
  void allocationsGrowAgainOnceOtherJobsNoLongerUseUpASharedLimit() {
    open(4);
    slurm.reasons = job -> "AssocGrpCpuLimit";
    pass(60);
    slurm.reasons = job -> "None";
    startAll();
    startAll();

    slurm.live().forEach(job -> leave(job, 75));
    pass(2);

    assertThat(slurm.live()).extracting(job -> job.slots).containsExactly(4);
  }

  @Test
  void anItemThatAloneExceedsTheUsersLimitEndsTheRun() {
    open(1);
    slurm.reasons = job -> "QOSMaxCpuPerUserLimit";
    slurm.others.add(
        new SlurmJob(
            "901", "RUNNING", "None", "main", "/home/me/other.sh", SlurmJob.Times.UNKNOWN));
    pass(600);

    slurm.others.clear();
    pass(120);

    assertRefused(180, "QOSMaxCpuPerUserLimit");
  }

  @Test
  void aJobThatAnotherClusterOfTheFederationRunsHasNotEnded() {
    open(4);
    startAll();

    slurm.jobs.get(0).state = "REVOKED";
    pass(600);
    assertThat(ends).isEmpty();
    leave(slurm.jobs.get(0), 75);
    pass(1);

    assertThat(ends).containsExactly(new WorkerEnd.Exited(75));
  }

  @Test
  void atTheLimitOnSubmittedJobsTheNextFollowsWhenOneEnds() {
    open(12);
    slurm.refusal = () -> slurm.live().size() < 2 ? null : new Submission.OverLimit("limit", true);
    startAll();
    pass(600);
    assertThat(slurm.submissions).isLessThan(20);

    leave(slurm.jobs.get(0), 75);
    pass(3);

    assertThat(slurm.live()).hasSize(2);
    assertThat(said).filteredOn(line -> line.contains("limit on submitted jobs")).hasSize(1);
  }

  @Test
  void aLimitThatAllowsNoJobAtAllEndsTheRun() {
    open(4);
    slurm.refusal = () -> new Submission.OverLimit("AssocMaxSubmitJobLimit", true);

    assertRefused(30, "AssocMaxSubmitJobLimit");
  }

  @Test
  void aControllerThatDoesNotAnswerEndsNothing() {
    open(8);
    startAll();
    slurm.answering = false;
    slurm.refusal = () -> new Submission.Failed("Socket timed out");
    leave(slurm.jobs.get(0), 75);

    pass(300);
    slurm.answering = true;
    slurm.refusal = () -> null;
    pass(61);

    assertThat(slurm.live()).hasSize(2).contains(slurm.jobs.get(1));
    assertThat(ends).containsExactly(new WorkerEnd.Exited(75));
  }

  @ParameterizedTest
  @ValueSource(strings = {"NODE_FAIL", "PREEMPTED", "TIMEOUT", "CANCELLED"})
  void allocationsThatSlurmEndsCostNoneOfTheBackoffLimit(String end) {
    open(4);

    for (int i = 0; i < 3; i++) {
      startAll();
      slurm.live().get(0).state = end;
      pass(31);
    }

    assertThat(gone).hasSize(end.equals("NODE_FAIL") ? 0 : 3);
    assertThat(ends).isEqualTo(Collections.nCopies(3 - gone.size(), new WorkerEnd.ContactLost()));
    assertThat(pool.status().failure()).isEmpty();
    assertThat(slurm.live()).hasSize(1);
  }

  @Test
  void workersThatCrashUseItUp() {
    open(4);

    for (int i = 0; i < 2; i++) {
      startAll();
      leave(slurm.live().get(0), 134);
      pass(15);
    }

    assertThat(pool.status().failure()).contains("BackoffLimitExceeded");
    assertThat(slurm.live()).isEmpty();
  }

  @Test
  void aKilledWorkerHasExitedOnlyOnceSlurmHasRemovedItsCommands() {
    open(4);
    startAll();
    Job job = slurm.jobs.get(0);

    job.report("exit 137");
    job.state = "COMPLETING";
    pass(20);
    assertThat(ends).isEmpty();
    job.state = "FAILED";
    pass(30);

    assertThat(ends).containsExactly(new WorkerEnd.Exited(137));
  }

  @Test
  void nodesThatCannotReachTheServersEndTheRun() {
    open(8);
    pass(1);

    slurm.jobs.get(0).start();
    slurm.jobs.get(0).exit(1);

    assertRefused(10, "Check that the nodes can reach the servers");
    assertThat(slurm.live()).isEmpty();
  }

  @Test
  void oneSuchNodeAmongGoodOnesIsAvoided() {
    open(8);
    pass(1);
    start(slurm.jobs.get(0));

    slurm.jobs.get(1).start();
    slurm.jobs.get(1).report("unreachable");
    slurm.jobs.get(1).exit(1);
    pass(12);

    assertThat(slurm.avoided).containsExactly("node2");
    assertThat(slurm.live()).hasSize(2);
  }

  @Test
  void aFolderThatTheNodesDoNotShareIsNamed() {
    open(4);
    pass(1);

    slurm.jobs.get(0).state = "FAILED";

    assertRefused(10, "--slurm-dir");
  }

  @Test
  void anEndOnANodeThatIsDownProvesNothing() {
    open(4);
    startAll();
    slurm.nodesDown.add("node1");
    slurm.jobs.get(0).state = "CANCELLED";
    pass(31);

    assertThat(gone).isEmpty();
    assertThat(ends).containsExactly(new WorkerEnd.ContactLost());
    assertThat(setup.folder().workers()).contains(slurm.jobs.get(0).worker);
  }

  @Test
  void aSilentWorkerWithLeasesKeepsItsAllocationUntilItIsDeclaredDead() {
    open(4);
    startAll();
    Job job = slurm.jobs.get(0);
    registered.replaceAll(
        (id, it) -> new JobSnapshot.RegisteredWorker(it.info(), 0, -600_000).holding(4, 600_000));
    pass(600);
    assertThat(slurm.live()).containsExactly(job);

    registered.clear();
    pass(2);
    assertThat(slurm.live()).hasSize(1).doesNotContain(job);
  }

  @Test
  void aResumedRunAdoptsRunningAndPendingAllocations() {
    Job running = runOneOfTwo();
    running.append(".log", "before");
    pass(1);
    running.append(".log", "after");

    open(8);
    pass(60);

    assertThat(slurm.jobs).hasSize(2).allMatch(Job::isLive);
    assertThat(slurm.stopped).isEmpty();
    assertThat(said)
        .containsOnlyOnce(
            "before",
            "after",
            "adopted Slurm job 1 on node1 from the earlier run.",
            "adopted Slurm job 2 from the earlier run.");
    assertThat(said).containsSequence("Slurm job 1 wrote this while it had no run:", "after");
  }

  @Test
  void aSmallerParallelismShrinksAdoptedAllocationsWithoutStoppingTheirItems() {
    Job running = runOneOfTwo();

    open(3);
    pass(10);

    assertThat(pool.slots()).isEqualTo(Map.of(running.worker, 3));
    assertThat(slurm.stopped).containsExactly("2");
  }

  @Test
  void otherOptionsForSbatchReplaceOnlyPendingAllocations() {
    Job running = runOneOfTwo();
    settings = settings.toBuilder().options(SbatchOptions.of(List.of("--time=9"))).build();

    open(8);
    pass(10);

    assertThat(slurm.stopped).containsExactly("2");
    assertThat(slurm.live()).hasSize(2).contains(running);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void allocationsThatEndWhileTheRunIsAwayFreeTheirItemsAndAreNoFailures(boolean killed) {
    Job running = runOneOfTwo();
    running.state = "TIMEOUT";
    slurm.jobs.get(1).start();
    slurm.jobs.get(1).report("unreachable");
    slurm.jobs.get(1).exit(1);

    now = now.plusSeconds(600);
    if (killed) {
      open(8);
    }
    pass(2);

    assertThat(gone).contains(running.worker);
    assertThat(slurm.avoided).isEmpty();
    assertThat(slurm.live()).hasSize(2);
  }

  @Test
  void theFirstNodeThatKeepsFailingToReachTheRunEndsIt() {
    open(4);
    pass(1);
    slurm.jobs.get(0).start();
    slurm.jobs.get(0).report("unreachable");

    assertRefused(40, "Check that the nodes can reach");
  }

  @Test
  void aNodeThatIsLeftOutFinishesItsItemsAndGetsNoMoreAllocations() {
    Job running = runOneOfTwo();
    assertThat(pool.expectsHosts(summary())).isTrue();

    pool.leaveOut("laptop", "its items fail");
    pool.leaveOut("node1", "its items fail");
    startAll();

    assertThat(pool.slots()).isEqualTo(Map.of(running.worker, 0));
    assertThat(slurm.avoided).containsExactly("node1");
    assertThat(slurm.redirected).containsExactly("2");
    assertThat(slurm.stopped).isEmpty();
    assertThat(pool.expectsHosts(summary())).isFalse();
  }

  @Test
  void aNodeThatIsTriedAgainIsOpenToNewAllocationsOnly() {
    Job running = runOneOfTwo();
    pool.leaveOut("node1", "its items fail");

    pool.readmit("node1");
    pool.scale(8);

    assertThat(slurm.avoided).isEmpty();
    assertThat(pool.slots()).containsEntry(running.worker, 0);
  }

  @Test
  void aRunThatIsRequeuedLeavesItsAllocationsForTheNextUntilNothingAdvances() throws IOException {
    for (int round = 0; round <= Requeue.MAX_IDLE_ROUNDS; round++) {
      done = 5;
      requeue = Requeue.ofOwnJob(ownJobEndingIn(60), JOB, now);
      open(4);
      pass(50);
      if (round < Requeue.MAX_IDLE_ROUNDS) {
        assertPaused(10, "The time of Slurm job 7 is up");
        pool.close();
        assertThat(slurm.jobs).hasSize(1).allMatch(Job::isLive);
      }
    }

    assertPaused(10, "is not requeued again");
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING Reason=None,true",
    "COMPLETING Reason=TimeLimit,true",
    "COMPLETING Reason=None,false",
    "CANCELLED Reason=None,false"
  })
  void onlyABatchJobThatNobodyHasCancelledIsRequeued(String jobState, boolean requeued)
      throws IOException {
    Map<String, String> env =
        TestJobs.standIns(
            state,
            Map.of(
                "scontrol",
                "echo \"$*\" >>\"$cluster/calls\"; echo ' JobState=%s EndTime=1'"
                    .formatted(jobState)));
    env.putAll(Map.of("SLURM_JOB_ID", "7", "SLURM_ARRAY_JOB_ID", "7", "SLURM_ARRAY_TASK_ID", "2"));
    requeue = Requeue.ofOwnJob(new SlurmCommands(env), JOB, now);
    open(4);
    assertPaused(1, "is up");

    requeue.carryOut(Notices.to(said::add));

    assertThat(Files.readAllLines(state.resolve("calls")).contains("requeue 7_2"))
        .isEqualTo(requeued);
  }

  @Test
  void aResumedRunStopsTheJobsOfWhichItHasNoRecordAndNothingElse() {
    open(4);
    String script = setup.folder().scriptCall("old").get(0);
    open(4);
    slurm.others.add(
        new SlurmJob("901", "RUNNING", "None", "main", script, SlurmJob.Times.UNKNOWN));
    slurm.others.add(
        new SlurmJob(
            "902", "PENDING", "None", "main", "/home/me/other.sh", SlurmJob.Times.UNKNOWN));

    pass(60);

    assertThat(slurm.stopped).containsExactly("901");
    assertThat(Path.of(script)).doesNotExist();
  }

  @Test
  void theEndOfTheJobDoesNotWaitForADeadNode() {
    open(8);
    pass(1);
    start(slurm.jobs.get(0));

    done = items;
    pass(10);

    assertThat(pool.status().atWork()).isZero();
    assertThat(pool.status().finished()).isTrue();
    assertThat(slurm.live()).isEmpty();
  }

  @Test
  void scalingDownShrinksRunningWorkersAndCancelsPendingOnes() {
    open(12);
    pass(1);
    start(slurm.jobs.get(0));
    start(slurm.jobs.get(1));

    assertThat(pool.scale(3)).isEqualTo("3 items at once");
    pass(10);

    assertThat(pool.slots())
        .isEqualTo(Map.of(slurm.jobs.get(0).worker, 3, slurm.jobs.get(1).worker, 0));
    assertThat(slurm.stopped).containsExactly("3");

    assertThat(pool.scale(10)).isEqualTo("10 items at once");
    pass(2);

    assertThat(pool.slots().values()).containsExactly(4, 4);
    assertThat(slurm.live()).extracting(job -> job.slots).containsExactly(4, 4, 2);
  }

  @Test
  void insideAnAllocationTheRunPausesWhenTheTimeIsUp() {
    open(4);
    slurm.elastic = false;
    startAll();

    slurm.jobs.get(0).append(".message", new WorkerLine.Exit(ExitCause.TIME_LIMIT).line());
    leave(slurm.jobs.get(0), 75);

    assertThatThrownBy(() -> pass(2)).isInstanceOf(NoWorkersLeftException.class);
  }

  @Test
  void aWorkersOutputIsPassedOnAndKept() {
    open(4);
    startAll();
    Job job = slurm.jobs.get(0);

    job.append(".log", "one\ntwo");
    leave(job, 75);
    pass(1);

    assertThat(said).containsSubsequence("one", "two");
    assertThat(state.resolve("logs/" + job.worker + ".log")).hasContent("one\ntwo\n");
  }

  /** Starts a run with a running and a pending allocation, and returns the running one. */
  private Job runOneOfTwo() {
    open(8);
    pass(1);
    start(slurm.jobs.get(0));
    return slurm.jobs.get(0);
  }
}
