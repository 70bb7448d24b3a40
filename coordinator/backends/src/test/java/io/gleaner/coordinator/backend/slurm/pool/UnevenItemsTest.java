package io.gleaner.coordinator.backend.slurm.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.slurm.plan.AllocationPlanner;
import io.gleaner.coordinator.backend.slurm.plan.GroupPlanner;
import io.gleaner.coordinator.backend.slurm.plan.NodePlanner;
import io.gleaner.coordinator.backend.slurm.plan.UniformPlanner;
import io.gleaner.coordinator.backend.slurm.pool.FakeScheduler.Job;
import io.gleaner.coordinator.backend.slurm.request.AllocationSize;
import io.gleaner.coordinator.backend.slurm.request.Partitions;
import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler.Submission;
import io.gleaner.coordinator.backend.slurm.scheduler.UsableNodes;
import io.gleaner.failure.Notices;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a pool whose items differ in their needs. */
class UnevenItemsTest extends PoolFixture {
  private static final long GIB = 1L << 30;
  private static final Size SMALL = new Size(1000, GIB, 0);
  private static final Size LARGE = new Size(1000, 60 * GIB, 0);
  private static final Size GPU = new Size(1000, GIB, 1000);
  private static final List<Resources> NODES =
      List.of(new Resources(16, 131_072, 0), new Resources(8, 16_384, 2));
  private static final int TURN = (int) AllocationPlanner.FIRST_TURN.toSeconds() + 10;

  private final Map<Long, Size> waiting = new TreeMap<>();
  private final UsableNodes nodes = new UsableNodes();
  private final Map<String, Size> reported = new TreeMap<>();
  private boolean insideJob;
  private boolean onlyDurations;

  UnevenItemsTest() {
    items = 0;
    nodes.add("node1", NODES.get(0));
    nodes.add("node2", NODES.get(1));
  }

  @Override
  AllocationPlanner planner() {
    if (onlyDurations) {
      return new UniformPlanner(slurm, Notices.to(said::add));
    }
    Resources item = Resources.of(Size.NONE);
    slurm.elastic = !insideJob;
    return insideJob
        ? new NodePlanner(nodes, this::freeNodes, item)
        : new GroupPlanner(
            new AllocationSize(item, settings.options(), new Partitions(NODES, false)),
            Size.NONE,
            3,
            Notices.to(said::add));
  }

  @Test
  void aFewLargeItemsGetAllocationsOfTheirOwn() {
    open(10);
    add(100, SMALL);
    add(1, LARGE);
    add(1, GPU);

    pass(10);

    assertThat(slurm.jobs)
        .extracting(Job::capacity)
        .containsExactly(GPU, LARGE, new Size(8000, 8 * GIB, 0));
    assertThat(setup.folder().files().file(slurm.jobs.get(1).worker + ".command"))
        .content()
        .contains("--worker-memory=", "--least-size=");
    assertThat(pool.largestWorkers()).contains(NODES.stream().map(Resources::capacity).toList());
  }

  @Test
  void allocationsThatStayPendingLeaveSlotsAndPlacesInTheQueueToOthers() {
    open(26);
    add(100, GPU);
    add(100, SMALL);

    for (int i = 0; i < 5; i++) {
      pass(2);
      slurm.live().stream().filter(it -> it.capacity().milliGpus() == 0).forEach(this::start);
    }

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(2, 8, 8, 8);
  }

  @Test
  void groupsTakeEverLongerTurnsWithASingleSlot() {
    open(1);
    add(100, GPU);
    add(100, SMALL);

    pass(TURN);
    assertThat(slurm.live()).extracting(Job::capacity).containsExactly(SMALL);
    Job small = slurm.live().get(0);
    start(small);
    pass(TURN);
    assertThat(pool.slots()).isEmpty();
    pass(TURN);
    assertThat(pool.slots()).containsEntry(small.worker, 0);
    leave(small, 75);
    pass(2);

    assertThat(slurm.live()).extracting(Job::capacity).containsExactly(GPU);
    assertThat(slurm.stopped).doesNotContain(small.id);
  }

  @Test
  void anAllocationWhoseItemsHaveRunOutGivesUpItsSlots() {
    open(1);
    add(1, GPU);
    add(1, SMALL);
    startAll();

    finish(GPU::equals);
    heartbeat(slurm.jobs.get(0), 0);
    pass(6);

    assertThat(pool.slots()).containsEntry(slurm.jobs.get(0).worker, 0);
  }

  @Test
  void aPendingAllocationIsCancelledWhenItsItemsAreGone() {
    open(4);
    add(1, LARGE);
    add(1, SMALL);
    pass(2);

    finish(LARGE::equals);
    pass(2);

    assertThat(slurm.live()).extracting(Job::capacity).containsExactly(SMALL);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anItemThatABusyWorkerPassesOverGetsOneFreshAllocation(boolean equalSizes) {
    onlyDurations = equalSizes;
    open(20);
    add(4, SMALL);
    startAll();
    finish(SMALL::equals);
    heartbeat(slurm.jobs.get(0), 1);

    add(1, SMALL);
    done--; // One item still runs.
    pass(4);
    assertThat(slurm.jobs).hasSize(1);
    pass(60);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(4, 1);
  }

  @Test
  void aResumedRunKnowsTheSizesOfTheAllocationsThatItAdopts() {
    open(10);
    add(1, LARGE);
    add(2, GPU);
    pass(2);

    open(10);
    pass(10);
    add(1, SMALL);
    pass(10);

    assertThat(slurm.jobs).extracting(Job::capacity).containsExactly(GPU.plus(GPU), LARGE, SMALL);
    assertThat(slurm.stopped).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheItemsBeyondALimitOfTheSiteAreGivenUp(boolean atSubmission) {
    open(2);
    String limit = "QOSMaxMemoryPerJob";
    Size allowed = new Size(16_000, 30 * GIB, 0);
    slurm.reasons = job -> job.capacity().fitsIn(allowed) ? null : limit;
    slurm.refusal =
        () ->
            atSubmission && !slurm.requestedCapacity.fitsIn(allowed)
                ? new Submission.Rejected(limit)
                : null;
    IntStream.rangeClosed(17, 64).forEach(size -> add(1, new Size(1000, size * GIB, 0)));

    assertThat(runToTheEnd(2, job -> job.capacity().fitsIn(allowed)))
        .hasSize(34)
        .noneMatch(size -> size.fitsIn(allowed));
    assertThat(slurm.submissions).isLessThan(20);
  }

  @Test
  void theSmallestAllocationProvesThatARejectionWasDueToTheSize() {
    open(1);
    slurm.refusal =
        () ->
            LARGE.fitsIn(slurm.requestedCapacity)
                ? new Submission.Rejected("QOSMaxMemoryPerJob")
                : null;
    add(1, LARGE);

    assertThat(runToTheEnd(1, job -> true)).containsExactly(LARGE);
    assertThat(said)
        .contains(
            "Slurm does not admit an allocation for an item that needs 1 CPU and 60G of memory (QOSMaxMemoryPerJob).");
  }

  @Test
  void itemsOutlastAnOutageOfTheirNodes() {
    beginGpuOutage();

    slurm.refusal = () -> null;

    assertThat(runToTheEnd(4, job -> true)).isEmpty();
    assertThat(said).filteredOn(it -> it.contains("out of service")).hasSize(1);
  }

  @Test
  void itemsAreGivenUpIfTheirNodesStayAway() {
    beginGpuOutage();

    now = now.plus(GroupPlanner.OUTAGE_PATIENCE);

    assertThat(runToTheEnd(4, job -> true)).containsExactly(GPU, GPU);
  }

  private void beginGpuOutage() {
    open(4);
    slurm.refusal =
        () ->
            slurm.requestedCapacity.milliGpus() > 0
                ? new Submission.Rejected("Requested node configuration is not available")
                : null;
    add(2, GPU);
    startAll();
    leave(slurm.jobs.get(0), 75);
    pass(600);
    assertThat(pool.largestWorkers().orElseThrow()).anyMatch(GPU::fitsIn);
    assertThat(slurm.submissions).isBetween(10, 15);
  }

  @Test
  void oneWorkerClearsTheQueueOfDeadLettersWhileTheInputIsOpen() {
    sealed = false;
    items = 10;
    open(4);
    pass(10);
    assertThat(slurm.jobs).isEmpty();

    failed = 10;
    pass(10);
    startAll();
    leave(slurm.jobs.get(0), 75);
    pass(60);

    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(1);
  }

  @Test
  void noItemWaitsForANodeThatIsLeftOut() {
    insideJob = true;
    open(4);
    add(1, GPU);
    add(1, SMALL);

    nodes.leaveOut("node2");

    assertThat(runToTheEnd(4, job -> true)).containsExactly(GPU);
  }

  @Test
  void anItemThatExceedsTheMeasuredMemoryOfOneNodeGetsAnother() {
    insideJob = true;
    Resources second = new Resources(8, Double.POSITIVE_INFINITY, 0);
    nodes.add("node1", new Resources(1, Double.POSITIVE_INFINITY, 0));
    nodes.add("node2", second);
    open(1);
    add(1, LARGE);
    startAll();
    Job first = slurm.jobs.get(0);

    reported.put(first.worker, SMALL);
    showBacklog();
    pass(1);
    assertThat(pool.slots()).containsEntry(first.worker, 0);
    leave(first, 75);
    pass(2);

    assertThat(pool.largestWorkers()).contains(List.of(SMALL, second.capacity()));
    assertThat(slurm.live()).extracting(Job::capacity).containsExactly(second.capacity());
  }

  @Test
  void optionsThatSlurmRejectsAtAnySizeCostNoItem() {
    open(4);
    slurm.refusal = () -> new Submission.Rejected("Requested node configuration is not available");
    add(5, LARGE);
    add(5, SMALL);

    assertRefused(10, "node configuration");
    assertThat(pool.largestWorkers()).isEmpty();
  }

  @Test
  void aGroupThatSlurmKeepsRejectingDoesNotHoldUpTheOthers() {
    open(4);
    add(1, SMALL);
    startAll();
    slurm.refusal =
        () ->
            slurm.requestedCapacity.milliGpus() > 0
                ? new Submission.Rejected("No GPUs today")
                : null;

    add(1, GPU);
    add(1, LARGE);
    finish(SMALL::equals);
    pass(10);

    assertThat(slurm.live()).extracting(Job::capacity).containsExactly(SMALL, LARGE);
  }

  @Test
  void insideAJobTheNodesShareTheSlotsAndWorkersAreReplacedToGetMore() {
    insideJob = true;
    open(6);
    add(100, SMALL);

    startAll();
    assertThat(slurm.jobs).extracting(job -> job.slots).containsExactly(4, 2);
    assertThat(pool.scale(24)).isEqualTo("24 items at once");
    pass(1);
    assertThat(pool.slots().values()).containsExactly(0, 0);
    slurm.live().forEach(job -> leave(job, 75));
    pass(2);

    assertThat(slurm.live()).extracting(job -> job.slots).containsExactly(16, 8);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
  void everyItemThatFitsOnANodeRuns(int seed) {
    Random random = new Random(seed);
    insideJob = seed % 2 == 1;
    int parallelism = 1 << (seed / 2);
    open(parallelism);
    for (int i = 0; i < 12; i++) {
      add(
          1 + random.nextInt(5),
          new Size(500L << random.nextInt(6), GIB << random.nextInt(8), 500L * random.nextInt(3)));
    }
    List<Size> unfit =
        waiting.values().stream()
            .filter(size -> NODES.stream().noneMatch(node -> size.fitsIn(node.capacity())))
            .toList();

    assertThat(runToTheEnd(parallelism, job -> random.nextInt(4) == 0)).isEqualTo(unfit);
  }

  /** Plays Slurm and workers that never leave unasked, and returns the items that fit nowhere. */
  private List<Size> runToTheEnd(int parallelism, Predicate<Job> starts) {
    List<Size> unfit = new ArrayList<>();
    for (int second = 0; second < 1_000 && !waiting.isEmpty(); second++) {
      pass(1);
      assertThat(slurm.live().stream().mapToInt(job -> job.slots).sum())
          .isLessThanOrEqualTo(parallelism);
      for (Job job : slurm.live()) {
        if (job.state.equals("PENDING")) {
          if (starts.test(job)) {
            job.start();
            heartbeat(job, 0);
          }
        } else if (pool.slots().getOrDefault(job.worker, 1) == 0) {
          leave(job, 75);
        } else {
          finish(
              size -> job.plan.requireShape().least().fitsIn(size) && size.fitsIn(job.capacity()));
        }
      }
      Predicate<Size> fitsNowhere =
          size ->
              pool.largestWorkers().filter(all -> all.stream().noneMatch(size::fitsIn)).isPresent();
      waiting.values().stream().filter(fitsNowhere).forEach(unfit::add);
      finish(fitsNowhere);
    }
    assertThat(waiting).isEmpty();
    return unfit;
  }

  private List<Resources> freeNodes() {
    return nodes.names().stream()
        .map(nodes::resources)
        .filter(
            node -> slurm.live().stream().noneMatch(it -> it.capacity().equals(node.capacity())))
        .toList();
  }

  private void add(int count, Size size) {
    for (int i = 0; i < count; i++) {
      waiting.put(items++, size);
    }
    showBacklog();
  }

  private void finish(Predicate<Size> which) {
    waiting.values().removeIf(which);
    done = items - waiting.size();
    showBacklog();
  }

  private void showBacklog() {
    List<Backlog.SizeClass> classes =
        waiting.entrySet().stream()
            .map(it -> new Backlog.Waiting(it.getKey(), new Needs(it.getValue(), 0)))
            .collect(Collectors.groupingBy(it -> it.needs().sizeClass()))
            .values()
            .stream()
            .map(all ->
                new Backlog.SizeClass(all.size(), all.stream().limit(Backlog.SAMPLE).toList()))
            .toList();
    pool.observe(new Backlog(waiting.size(), classes, Map.copyOf(reported)));
  }
}
