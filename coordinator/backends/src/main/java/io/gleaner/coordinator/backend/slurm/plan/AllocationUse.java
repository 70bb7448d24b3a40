package io.gleaner.coordinator.backend.slurm.plan;

import io.gleaner.coordinator.backend.sharing.SharePlanner;
import io.gleaner.coordinator.backend.sharing.SharedWorker;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Stage;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Use;
import io.gleaner.coordinator.backend.sharing.SizeGroup;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Judges what each allocation can do for the groups of waiting items, at one tick. */
record AllocationUse(
    List<SizeGroup> groups, WaitingTimes waiting, AllocationPlanner.Situation run) {
  private static final Comparator<AllocationView> CHEAPEST_LOSS =
      Comparator.comparing(AllocationView::isPending)
          .thenComparing(AllocationView::submittedAt)
          .reversed();

  /** Describes the allocations to the {@link SharePlanner}: pending ones first, then the newest. */
  List<SharedWorker> workers() {
    return run.allocations().stream().sorted(CHEAPEST_LOSS).map(this::describe).toList();
  }

  /** Returns the newest pending allocation without which its group still has enough pending. */
  Optional<AllocationView> needlessPending() {
    return run.staying()
        .filter(it -> it.isPending() && groupUsing(it).filter(group -> needs(group, it)).isEmpty())
        .reduce((older, newer) -> newer);
  }

  private boolean needs(SizeGroup group, AllocationView allocation) {
    long otherSlots =
        run.staying()
            .filter(it -> it.isPending() && !it.equals(allocation))
            .filter(it -> it.least().equals(group.least()) && it.canHold(group.largest()))
            .mapToLong(it -> it.plan().items())
            .sum();
    return otherSlots < group.count();
  }

  private SharedWorker describe(AllocationView allocation) {
    Optional<SizeGroup> group = groupUsing(allocation);
    Stage stage = allocation.isPending() ? Stage.PENDING : Stage.WORKING;
    return new SharedWorker(
        allocation.worker(),
        allocation.least(),
        allocation.plan().requireShape().capacity(),
        run.demand().allowedOf(allocation.range()),
        group.map(it -> openSlots(allocation, it)).orElse(allocation.idleSlots()),
        allocation.usableSlots() == 0 ? Stage.LEAVING : stage,
        allocation.isPending()
            ? allocation.submittedAt()
            : allocation.registeredAt().orElse(run.now()),
        group.isPresent() ? Use.NEEDED : Use.NONE);
  }

  private int openSlots(AllocationView allocation, SizeGroup group) {
    if (!allocation.hasWorkedFor(SharePlanner.TIME_TO_TAKE, run.now()) || !allocation.runsItems()) {
      return Math.min(allocation.usableSlots(), allocation.plan().items());
    }
    // A busy worker that passes over an item lacks the room or the time for it.
    return group.samples().stream().anyMatch(it -> waiting.isPassedOver(it.index(), run.now()))
        ? 0
        : allocation.idleSlots();
  }

  /** Returns the allocation's group, if the allocation can hold one of its items. */
  private Optional<SizeGroup> groupUsing(AllocationView allocation) {
    return groups.stream()
        .filter(group -> group.least().equals(allocation.least()))
        .filter(group -> group.samples().stream().anyMatch(it -> allocation.canHold(it.size())))
        .findFirst();
  }
}
