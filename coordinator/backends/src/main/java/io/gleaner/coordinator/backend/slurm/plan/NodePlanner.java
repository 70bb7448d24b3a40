package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.slurm.request.Resources;
import io.gleaner.coordinator.backend.slurm.request.Shape;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.backend.slurm.scheduler.UsableNodes;
import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import io.gleaner.settings.JobSettings;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans the steps of a surrounding job for items that differ in their needs. Each node gets one
 * worker, which has all its resources and a share of the slots. If the slots are too few for that,
 * a worker gives way when an item fits only on a node without one.
 */
public final class NodePlanner implements AllocationPlanner {
  private final UsableNodes nodes;
  private final Supplier<List<Resources>> freeNodes;
  private final Resources item;

  /** The workers that were given their share before the run was scaled up. */
  private final List<AllocationView> outgrown = new ArrayList<>();

  private int slots;

  /**
   * Creates a planner for these nodes.
   *
   * @param freeNodes returns the usable nodes that have no worker
   * @param item what every item needs
   */
  public NodePlanner(UsableNodes nodes, Supplier<List<Resources>> freeNodes, Resources item) {
    this.nodes = nodes;
    this.freeNodes = freeNodes;
    this.item = item;
  }

  @Override
  public void observe(Situation run) {
    if (run.demand().slots() > slots && run.demand().workerSlots() == SlotSupply.ANY_SIZE) {
      int share = run.demand().slots() / Math.max(1, nodes.names().size());
      run.staying()
          .filter(it -> it.range().size() < Math.min(share, it.plan().items()))
          .forEach(outgrown::add);
    }
    slots = run.demand().slots();
    for (AllocationView each : run.allocations()) {
      Size reported = run.backlog().workers().get(each.worker());
      if (reported != null) {
        nodes.noteMemory(each.node(), reported.memoryBytes());
      }
    }
  }

  @Override
  public Optional<AllocationView> surplus(Situation run) {
    if (!outgrown.isEmpty()) {
      return Optional.of(outgrown.remove(0));
    }
    if (run.freeSlots() > 0 || run.isAnyLeaving() || neededNode(usableNodes(), run).isEmpty()) {
      return Optional.empty();
    }
    return run.staying()
        .filter(it ->
            it.hasWorkedFor(FIRST_TURN, run.now())
                || run.backlog().next().stream()
                    .noneMatch(next -> canHold(it, next.needs().size(), run)))
        .min(Comparator.comparing(AllocationView::runsItems));
  }

  @Override
  public Optional<WorkerPlan> next(Situation run) {
    List<Resources> free = usableNodes();
    if (free.isEmpty()) {
      return Optional.empty();
    }
    Resources node = neededNode(free, run).orElse(free.get(0));
    int most = mostSlots(node);
    long share = (long) run.freeSlots() * most / free.stream().mapToInt(this::mostSlots).sum();
    Shape shape = new Shape(most, Size.NONE, node.capacity(), node.capacity());
    return run.demand()
        .freeRange(run.allocations(), Math.max(1, Math.min(most, share)))
        .map(range -> new WorkerPlan(range, shape));
  }

  private int mostSlots(Resources node) {
    return Math.min(node.slotsFor(item), JobSettings.MAX_CONCURRENCY);
  }

  private List<Resources> usableNodes() {
    return freeNodes.get().stream().filter(it -> mostSlots(it) > 0).toList();
  }

  /** Returns a free node for the first of the items that fit into no worker. */
  private static Optional<Resources> neededNode(List<Resources> free, Situation run) {
    return run.backlog().next().stream()
        .sorted(Comparator.comparingLong(Backlog.Waiting::index))
        .map(it -> it.needs().size())
        .distinct()
        .filter(size -> run.staying().noneMatch(it -> canHold(it, size, run)))
        .flatMap(size -> free.stream().filter(node -> size.fitsIn(node.capacity())))
        .findFirst();
  }

  /** Prefers the worker's report, because it may have less memory than Slurm allows. */
  private static boolean canHold(AllocationView allocation, Size size, Situation run) {
    Size reported = run.backlog().workers().get(allocation.worker());
    return reported == null ? allocation.canHold(size) : size.fitsIn(reported);
  }

  @Override
  public Optional<List<Size>> largestWorkers() {
    return Optional.of(nodes.capacities()).filter(all -> !all.isEmpty());
  }
}
