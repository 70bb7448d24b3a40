package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.ledger.WorkerInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Chooses the pods that leave when a run is scaled down.
 *
 * <p>Lowering a Kubernetes Job's parallelism makes its controller delete running pods, with their
 * items. So the surplus workers are first left without slots, and the parallelism follows as they
 * finish their items and exit. Not thread-safe.
 */
final class SurplusPods {
  /** For each running pod that was ever chosen: 0 while it is surplus, or else its usual slots. */
  private final Map<String, Integer> slots = new HashMap<>();

  /** The number of slots that each of those pods had before it was first chosen. */
  private final Map<String, Integer> usualSlots = new HashMap<>();

  /** Chooses the surplus pods, and returns the parallelism that the Kubernetes Job needs now. */
  int reconcile(int wanted, List<PodState> pods, List<WorkerInfo> workers) {
    Set<String> running =
        pods.stream()
            .filter(pod -> pod.running() && !pod.deleted())
            .map(PodState::name)
            .collect(Collectors.toSet());
    slots.keySet().retainAll(running);
    usualSlots.keySet().retainAll(running);
    List<WorkerInfo> leavingFirst =
        workers.stream()
            .filter(worker -> running.contains(worker.id()))
            .sorted(
                Comparator.comparing((WorkerInfo worker) -> !isSurplus(worker.id()))
                    .thenComparingInt(WorkerInfo::running))
            .toList();
    // A surplus worker that has left the ledger is about to end, and no other must leave for it.
    Set<String> registered = leavingFirst.stream().map(WorkerInfo::id).collect(Collectors.toSet());
    long exiting =
        running.stream().filter(pod -> isSurplus(pod) && !registered.contains(pod)).count();
    long missing = running.size() - exiting - wanted;
    for (WorkerInfo worker : leavingFirst) {
      if (missing-- > 0) {
        usualSlots.putIfAbsent(worker.id(), worker.slots());
        slots.put(worker.id(), 0);
      } else if (usualSlots.containsKey(worker.id())) {
        slots.put(worker.id(), usualSlots.get(worker.id()));
      }
    }
    return Math.max(wanted, running.size());
  }

  /** Returns how many slots the workers that were ever chosen should have now. */
  Map<String, Integer> slots() {
    return Map.copyOf(slots);
  }

  private boolean isSurplus(String pod) {
    return slots.getOrDefault(pod, -1) == 0;
  }
}
