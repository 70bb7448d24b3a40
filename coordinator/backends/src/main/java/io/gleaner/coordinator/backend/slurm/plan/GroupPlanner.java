package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.sharing.GroupRequest;
import io.gleaner.coordinator.backend.sharing.SharePlanner;
import io.gleaner.coordinator.backend.sharing.SharedWorker;
import io.gleaner.coordinator.backend.sharing.SharingRules;
import io.gleaner.coordinator.backend.sharing.SizeGroup;
import io.gleaner.coordinator.backend.slurm.request.AllocationSize;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.batch.SizeLimit;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.Notices;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.JobSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Plans batch jobs for items that differ in their needs. Each {@link SizeGroup} gets allocations of
 * its own, in sizes that the site admits. A {@link SharePlanner} decides which group is next.
 */
public final class GroupPlanner implements AllocationPlanner {
  /** How long items wait for nodes that Slurm lists but does not offer. */
  public static final Duration OUTAGE_PATIENCE = Duration.ofMinutes(30);

  private static final Duration OUTAGE_RETRY = Duration.ofMinutes(1);

  /** The first item of a group for which Slurm had no node, and when the waiting ends. */
  private record Outage(Size item, Instant deadline) {}

  private final AllocationSize sizes;
  private final Size common;

  private final Notices notices;
  private final SizeBounds bounds;

  private final WaitingTimes waiting = new WaitingTimes();

  // These collections identify a group by its least size.
  private final Map<Size, SizeCap> caps = new HashMap<>();

  private final Map<Size, Outage> outages = new HashMap<>();
  private final Set<Size> partlyRefused = new HashSet<>();

  /** The groups that Slurm has rejected since it last accepted one. The others are tried first. */
  private final List<Size> rejected = new ArrayList<>();

  private SharePlanner sharing;
  private Backlog backlog = Backlog.EMPTY;
  private List<SizeGroup> groups = List.of();

  /** The value of {@link #queueChanges} when the latest worker began. */
  private long changesSeen;

  /** Creates a planner for items that all need at least the size {@code common}. */
  public GroupPlanner(AllocationSize sizes, Size common, int maxPending, Notices notices) {
    this.sizes = sizes;
    this.common = common;

    this.notices = notices;
    this.bounds = new SizeBounds(sizes.largestCapacities(), common);
    this.sharing = new SharePlanner(SharingRules.forBatchQueue(FIRST_TURN, maxPending));
  }

  @Override
  public void observe(Situation run) {
    for (AllocationView each : run.allocations()) {
      if (!each.isPending()) {
        bounds.noteStarted(each.plan().requireShape());
      }
      if (each.registeredAt().isPresent()
          && !each.hasWorkedFor(SharePlanner.TIME_TO_TAKE, run.now())) {
        changesSeen = queueChanges(run.job());
      }
      Outage outage = outages.get(each.least());
      if (outage != null && bounds.isProven(outage.item())) {
        outages.remove(each.least());
        caps.remove(each.least());
      }
    }
    caps.forEach((least, cap) ->
        cap.observe(run.allocations().stream().filter(it -> it.least().equals(least)).toList()));
    if (bounds.resume(run.now()) || !backlog.equals(run.backlog())) {
      backlog = run.backlog();
      waiting.observe(backlog, run.now());
      regroup();
    }
  }

  /** Once a limit is known to run through a group, halving the group finds it in a few requests. */
  private void regroup() {
    groups =
        SizeGroup.of(backlog, bounds::allows).stream()
            .map(it ->
                partlyRefused.contains(it.least()) && !bounds.isProven(it.largest())
                    ? it.smallerHalf()
                    : it)
            .toList();
  }

  private SharePlanner.Plan share(Situation run) {
    List<GroupRequest> requests =
        groups.stream()
            .map(it ->
                new GroupRequest(
                    it.least(),
                    it.largest(),
                    it.count(),
                    /* itemsPerPlace= */ 1,
                    rejected.indexOf(it.least())))
            .toList();
    List<SharedWorker> workers = new AllocationUse(groups, waiting, run).workers();
    return sharing.plan(requests, workers, run.demand().slots(), run.now());
  }

  @Override
  public Optional<AllocationView> surplus(Situation run) {
    SharePlanner.Plan shares = share(run);
    sharing = shares.next();
    Optional<AllocationView> givingWay =
        run.staying().filter(it -> shares.retire().contains(it.worker())).findFirst();
    if (givingWay.isPresent() || !knowsAllItems(run) || needsTrial()) {
      return givingWay;
    }
    return new AllocationUse(groups, waiting, run).needlessPending();
  }

  @Override
  public Optional<WorkerPlan> next(Situation run) {
    if ((needsTrial() || mayBeClogged(run.job())) && run.allocations().isEmpty()) {
      Shape smallest = new Shape(1, Size.NONE, common, sizes.capacityFor(common, 1));
      return run.demand().freeRange(List.of(), 1).map(it -> new WorkerPlan(it, smallest));
    }
    // Slurm may have answered a request since this tick's call of surplus, so the plan is made
    // anew.
    for (SharePlanner.Start start : share(run).start()) {
      for (SizeGroup group : groups) {
        if (group.least().equals(start.group())) {
          return plan(group, start.places(), run);
        }
      }
    }
    return Optional.empty();
  }

  /** Returns true if only the smallest allocation can still show that the user's options work. */
  private boolean needsTrial() {
    return groups.isEmpty() && bounds.isInDoubt();
  }

  /**
   * Returns true if the messages of dead letters may keep the rest of the input out of the queue.
   * Only a worker removes them.
   */
  private boolean mayBeClogged(JobSnapshot job) {
    return groups.isEmpty()
        && job.total() < 0
        && job.failed() > 0
        && queueChanges(job) != changesSeen;
  }

  /** Returns a number that grows whenever an item is published or fails. */
  private static long queueChanges(JobSnapshot job) {
    return job.filled() + job.failed();
  }

  private Optional<WorkerPlan> plan(SizeGroup group, long share, Situation run) {
    int items = mostItems(group, share, run.demand());
    return run.demand()
        .freeRange(run.allocations(), items)
        .map(range -> new WorkerPlan(range, shape(group, Math.min(items, range.size()))));
  }

  private int mostItems(SizeGroup group, long share, SlotSupply demand) {
    long wanted =
        demand.workerSlots() == SlotSupply.ANY_SIZE
            ? Math.min(share, sizes.forItem(group.average()).maxSlots(demand.parallelism()))
            : Math.min(group.count(), demand.workerSlots());
    int items =
        (int) Math.min(wanted, Math.min(capOf(group.least()).slots(), JobSettings.MAX_CONCURRENCY));
    while (items > 1 && !bounds.allows(group.capacityFor(items))) {
      items--;
    }
    return items;
  }

  private Shape shape(SizeGroup group, int items) {
    return new Shape(
        items, group.least(), group.largest(), sizes.capacityFor(group.capacityFor(items), items));
  }

  @Override
  public boolean isPremature(WorkerPlan plan, Situation run) {
    return !knowsAllItems(run);
  }

  private static boolean knowsAllItems(Situation run) {
    JobSnapshot job = run.job();
    return job.total() >= 0 && run.backlog().items() >= job.total() - job.done() - job.failed();
  }

  @Override
  public boolean adaptToRejection(WorkerPlan plan, String message, Instant now) {
    Shape shape = plan.requireShape();
    if (capOf(shape.least()).lowerAfterRejection(plan, message) || refuse(shape, message, now)) {
      return true;
    }
    rejected.remove(shape.least());
    rejected.add(shape.least());
    return false;
  }

  @Override
  public void accepted() {
    rejected.clear();
  }

  @Override
  public boolean adaptToPending(AllocationView allocation, SlurmJob job, Instant now) {
    return capOf(allocation.least()).lowerForPending(allocation, job, now)
        || (allocation.canNeverStart()
            && refuse(allocation.plan().requireShape(), job.reason(), now));
  }

  /**
   * Postpones or gives up the largest item of an allocation and returns true, if Slurm objects to
   * its size.
   */
  private boolean refuse(Shape shape, String reason, Instant now) {
    SizeLimit limit = SizeLimit.namedIn(reason).orElse(null);
    Size item = shape.largest();
    if (limit == null || !bounds.mayBlame(item)) {
      return false;
    }
    String refusal =
        "Slurm does not admit an allocation for an item that needs %s (%s)."
            .formatted(ItemResources.describe(item), limit.clauseIn(reason));
    if (limit == SizeLimit.NODE && awaitsNodes(shape, refusal, now)) {
      bounds.postpone(item, now.plus(OUTAGE_RETRY));
    } else {
      notices.say(refusal);
      bounds.refuse(item);
      // Without that item, the group's allocations may have room for several again.
      caps.remove(shape.least());
    }
    partlyRefused.add(shape.least());
    regroup();
    return true;
  }

  /** Returns true while a node that is large enough may come back into service. */
  private boolean awaitsNodes(Shape shape, String refusal, Instant now) {
    if (sizes.partitions().nodes().stream()
        .noneMatch(it -> shape.largest().fitsIn(it.capacity()))) {
      return false;
    }
    Outage outage =
        outages.putIfAbsent(shape.least(), new Outage(shape.largest(), now.plus(OUTAGE_PATIENCE)));
    if (outage == null) {
      notices.say(
          "%s The nodes that are large enough may be out of service, so the run keeps trying for %s minutes."
              .formatted(refusal, OUTAGE_PATIENCE.toMinutes()));
    }
    return outage == null || now.isBefore(outage.deadline());
  }

  private SizeCap capOf(Size least) {
    return caps.computeIfAbsent(
        least,
        key ->
            new SizeCap((limit, plan) -> sizes.halvingEases(limit, plan.requireShape()), notices));
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return bounds.largest();
  }

  /** Slurm refuses the sizes that it can never start, so the wait needs no limit. */
  @Override
  public Optional<Backlog.Growth> growth() {
    return bounds.largest().map(largest -> new Backlog.Growth(largest, Long.MAX_VALUE));
  }
}
