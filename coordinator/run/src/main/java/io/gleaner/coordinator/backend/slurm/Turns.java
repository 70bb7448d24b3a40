package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.slurm.Planner.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the allocation that gives way when a group of items cannot get one, because others hold
 * all slot numbers or all places in Slurm's queue.
 */
final class Turns {
  /** How long an allocation may keep out items that have no other. */
  static final Duration FIRST_TURN = Duration.ofMinutes(2);

  private final int maxPending;
  private Duration turn = FIRST_TURN;
  private @Nullable Instant blockedSince;

  Turns(int maxPending) {
    this.maxPending = maxPending;
  }

  /** Returns the allocation that must give way now, if any. It is called in every tick. */
  Optional<Allocation> nextToGiveWay(List<GroupDemand> groups, Situation run) {
    boolean queueIsFull = run.staying().filter(Allocation::isPending).count() >= maxPending;
    if ((!queueIsFull && run.freeSlots() > 0)
        || groups.stream().allMatch(it -> it.shortage() <= 0)) {
      blockedSince = null;
      return Optional.empty();
    }
    blockedSince = Objects.requireNonNullElse(blockedSince, run.now());
    Duration blocked = Duration.between(blockedSince, run.now());
    if (blocked.compareTo(GroupDemand.TIME_TO_TAKE) < 0) {
      return Optional.empty();
    }
    List<Allocation> blocking = run.staying().filter(it -> it.isPending() || !queueIsFull).toList();
    boolean isTurnOver =
        blocked.compareTo(turn) >= 0
            && groups.stream().anyMatch(it -> it.slots() == 0)
            && (queueIsFull || !run.isAnyLeaving());
    return blocking.stream()
        .filter(it -> it.idleSlots() > 0 && groups.stream().noneMatch(group -> group.hasUseFor(it)))
        .findFirst()
        .or(() -> isTurnOver ? endTurn(blocking, run) : Optional.empty());
  }

  /** Takes the newest allocation from the group with the most slots, preferring a pending one. */
  private Optional<Allocation> endTurn(List<Allocation> blocking, Situation run) {
    Optional<Allocation> chosen =
        blocking.stream()
            .filter(it -> it.isPending() || it.hasWorkedFor(turn, run.now()))
            .max(
                Comparator.comparingInt((Allocation it) -> slotsOfGroup(it, run))
                    .thenComparing(Allocation::isPending)
                    .thenComparing(it -> it.submittedAt));
    if (chosen.isPresent()) {
      blockedSince = null;
      if (slotsOfGroup(chosen.get(), run) == chosen.get().usableSlots()) {
        // Turns must come to outlast the wait in Slurm's queue, or no group would ever run.
        turn = turn.multipliedBy(2);
      }
    }
    return chosen;
  }

  private static int slotsOfGroup(Allocation member, Situation run) {
    return run.staying()
        .filter(it -> it.least().equals(member.least()))
        .mapToInt(Allocation::usableSlots)
        .sum();
  }
}
