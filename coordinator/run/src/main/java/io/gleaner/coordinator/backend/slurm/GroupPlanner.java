package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.SizeGroup;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSummary;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.JobSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Plans batch jobs for items that differ in their needs. Each {@link SizeGroup} gets allocations of
 * its own, and the groups share the run's slots and its places in Slurm's queue.
 */
final class GroupPlanner implements Planner {
  private final AllocationSize sizes;
  private final Size common;
  private final int maxPending;
  private final Consumer<String> notices;
  private final SizeBounds bounds;
  private final Turns turns;

  // These collections identify a group by its least size.
  private final Map<Size, SizeCap> caps = new HashMap<>();
  private final Map<Size, Instant> servedAt = new HashMap<>();
  private final Set<Size> partlyRefused = new HashSet<>();

  /** The groups that Slurm has rejected since it last accepted one. The others are tried first. */
  private final List<Size> rejected = new ArrayList<>();

  private Backlog backlog = Backlog.EMPTY;
  private List<SizeGroup> groups = List.of();
  private Map<Long, Instant> waitingSince = Map.of();

  /** Creates a planner for items that all need at least the size {@code common}. */
  GroupPlanner(AllocationSize sizes, Size common, int maxPending, Consumer<String> notices) {
    this.sizes = sizes;
    this.common = common;
    this.maxPending = maxPending;
    this.notices = notices;
    this.bounds = new SizeBounds(sizes.largestCapacities(), common);
    this.turns = new Turns(maxPending);
  }

  @Override
  public void observe(Situation run) {
    for (Allocation each : run.allocations()) {
      servedAt.put(each.least(), run.now());
      if (!each.isPending()) {
        bounds.noteStarted(each.plan.requireShape());
      }
    }
    caps.forEach(
        (least, cap) ->
            cap.observe(
                run.allocations().stream().filter(it -> it.least().equals(least)).toList()));
    if (!backlog.equals(run.backlog())) {
      backlog = run.backlog();
      waitingSince =
          backlog.next().stream()
              .collect(
                  Collectors.toMap(
                      Backlog.Waiting::index,
                      it -> waitingSince.getOrDefault(it.index(), run.now())));
      regroup();
    }
  }

  /** Once a limit is known to run through a group, halving the group finds it in a few requests. */
  private void regroup() {
    groups =
        SizeGroup.of(backlog, bounds::allows).stream()
            .map(
                it ->
                    partlyRefused.contains(it.least()) && !bounds.isProven(it.largest())
                        ? it.smallerHalf()
                        : it)
            .toList();
  }

  private List<GroupDemand> demands(Situation run) {
    Instant earlier = run.now().minus(GroupDemand.TIME_TO_TAKE);
    Predicate<SizeGroup.Sample> passedOver =
        item -> waitingSince.getOrDefault(item.index(), run.now()).isBefore(earlier);
    return groups.stream()
        .map(it -> GroupDemand.of(it, it.samples().stream().anyMatch(passedOver), run))
        .toList();
  }

  @Override
  public Optional<Allocation> surplus(Situation run) {
    List<GroupDemand> demands = demands(run);
    Optional<Allocation> givingWay = turns.nextToGiveWay(demands, run);
    if (givingWay.isPresent() || !knowsAllItems(run) || needsTrial()) {
      return givingWay;
    }
    return run.staying()
        .filter(it -> it.isPending() && demands.stream().noneMatch(group -> group.needs(it)))
        .reduce((older, newer) -> newer);
  }

  @Override
  public Optional<WorkerPlan> next(Situation run) {
    if (needsTrial() && run.allocations().isEmpty()) {
      Shape smallest = new Shape(1, Size.NONE, common, sizes.capacityFor(common, 1));
      return run.demand().freeRange(List.of(), 1).map(it -> new WorkerPlan(it, smallest));
    }
    List<GroupDemand> lacking = demands(run).stream().filter(it -> it.shortage() > 0).toList();
    List<GroupDemand> eligible =
        lacking.stream()
            .filter(it -> it.pending().count() < Math.max(1, maxPending / lacking.size()))
            .toList();
    return eligible.stream()
        .min(
            Comparator.comparingInt((GroupDemand it) -> rejected.indexOf(it.least()))
                .thenComparingInt(GroupDemand::slots)
                .thenComparing(it -> servedAt.getOrDefault(it.least(), Instant.MIN)))
        .flatMap(it -> plan(it.group(), shareOf(it, eligible, run.freeSlots()), run));
  }

  /** Returns true if only the smallest allocation can still show that the user's options work. */
  private boolean needsTrial() {
    return groups.isEmpty() && bounds.isInDoubt();
  }

  /**
   * Returns the free slots that a group can use, less those that bring the others level with it.
   */
  private static long shareOf(GroupDemand chosen, List<GroupDemand> all, int free) {
    int level = (free + all.stream().mapToInt(GroupDemand::slots).sum()) / all.size();
    long forOthers =
        all.stream()
            .filter(it -> !it.equals(chosen))
            .mapToLong(it -> Math.min(it.shortage(), Math.max(0, level - it.slots())))
            .sum();
    return Math.max(1, Math.min(chosen.shortage(), free - forOthers));
  }

  private Optional<WorkerPlan> plan(SizeGroup group, long share, Situation run) {
    int items = mostItems(group, share, run.demand());
    return run.demand()
        .freeRange(run.allocations(), items)
        .map(range -> new WorkerPlan(range, shape(group, Math.min(items, range.size()))));
  }

  private int mostItems(SizeGroup group, long share, Demand demand) {
    long wanted =
        demand.workerSlots() == Demand.ANY_SIZE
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
    JobSummary job = run.job();
    return job.total() >= 0 && run.backlog().items() >= job.total() - job.done() - job.failed();
  }

  @Override
  public boolean adaptToRejection(WorkerPlan plan, String message) {
    Shape shape = plan.requireShape();
    if (capOf(shape.least()).lowerAfterRejection(plan, message) || refuse(shape, message)) {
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
  public boolean adaptToPending(Allocation allocation, SlurmJob job, Instant now) {
    return capOf(allocation.least()).lowerForPending(allocation, job, now)
        || (allocation.canNeverStart && refuse(allocation.plan.requireShape(), job.reason()));
  }

  /** Gives up the largest item of an allocation and returns true, if Slurm objects to its size. */
  private boolean refuse(Shape shape, String reason) {
    Optional<SizeLimit> limit = SizeLimit.namedIn(reason);
    if (limit.isEmpty() || !bounds.refuse(shape.largest())) {
      return false;
    }
    notices.accept(
        "Slurm does not admit an allocation for an item that needs %s (%s)."
            .formatted(ItemResources.describe(shape.largest()), limit.get().clauseIn(reason)));
    partlyRefused.add(shape.least());
    // Without that item, the group's allocations may have room for several again.
    caps.remove(shape.least());
    regroup();
    return true;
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
}
