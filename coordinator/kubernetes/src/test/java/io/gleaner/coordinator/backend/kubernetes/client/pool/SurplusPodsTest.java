package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.ledger.WorkerInfo;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Three pods with two slots each, of which b runs the fewest items and c the most. */
class SurplusPodsTest {
  private static final WorkerInfo A = worker("a", 1);
  private static final WorkerInfo B = worker("b", 0);
  private static final WorkerInfo C = worker("c", 2);

  private final SurplusPods surplus = new SurplusPods();

  @Test
  void theParallelismFallsOnlyAsTheLeastBusyPodsExit() {
    assertThat(surplus.reconcile(1, running("a", "b", "c"), List.of(A, B, C))).isEqualTo(3);
    assertThat(surplus.slots()).isEqualTo(Map.of("a", 0, "b", 0));

    assertThat(surplus.reconcile(1, running("a", "c"), List.of(A, C))).isEqualTo(2);
    assertThat(surplus.reconcile(1, running("c"), List.of(C))).isEqualTo(1);
    assertThat(surplus.slots()).isEmpty();
  }

  @Test
  void noOtherPodLeavesForOneThatHasLeftTheLedgerButNotEndedYet() {
    surplus.reconcile(2, running("a", "b", "c"), List.of(A, B, C));

    assertThat(surplus.reconcile(2, running("a", "b", "c"), List.of(A, C))).isEqualTo(3);
    assertThat(surplus.slots()).isEqualTo(Map.of("b", 0));
  }

  @Test
  void aSurplusPodGetsItsSlotsBackIfItIsNeededAgain() {
    surplus.reconcile(2, running("a", "b", "c"), List.of(A, B, C));

    assertThat(surplus.reconcile(5, running("a", "b", "c"), List.of(A, B, C))).isEqualTo(5);
    assertThat(surplus.slots()).isEqualTo(Map.of("b", 2));
  }

  private static WorkerInfo worker(String id, int running) {
    return new WorkerInfo(id, "node", 1, "working", 0, running, 2, new TreeMap<>());
  }

  private static List<PodState> running(String... names) {
    String pod =
        """
        {"metadata": {"name": "%s"}, "spec": {"containers": [{"name": "worker"}]},
         "status": {"containerStatuses": [{"name": "worker", "state": {"running": {}}}]}}
        """;
    return Stream.of(names)
        .map(name -> new PodState(Serialization.unmarshal(pod.replace("%s", name), Pod.class)))
        .toList();
  }
}
