package io.gleaner.coordinator.backend.kubernetes.client.pool;

import static io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs.gib;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.kubernetes.client.pool.SizedPod.Stage;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.coordinator.backend.kubernetes.client.spec.PodSize;
import io.gleaner.item.Size;
import io.gleaner.resources.MemorySize;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the planner against a simulated cluster, in steps of ten seconds. */
class PodPlannerTest {
  private static final Size SMALL = gib(1, 0);
  private static final Size LARGE = gib(60, 0);
  private static final Size GPU = gib(1, 1);

  @Test
  void aFewLargeItemsGetTheirOwnPodsWhichThenGiveWay() {
    Run run = new Run(8, 1).add(1000, SMALL).add(2, LARGE).add(1, GPU);

    run.steps(2);
    assertThat(run.capacities())
        .containsExactlyInAnyOrder(GPU, LARGE, LARGE, SMALL, SMALL, SMALL, SMALL, SMALL);
    run.steps(10);
    assertThat(run.capacities()).hasSize(8).containsOnly(SMALL);
  }

  @Test
  void onlyOneSmallPodStaysWhileNothingWaits() {
    Run run = new Run(4, 1).add(2, GPU).add(2, LARGE).steps(30);

    assertThat(run.done).hasSize(4);
    assertThat(run.capacities()).containsExactly(new Size(0, MemorySize.MIB, 0));
    assertThat(run.created).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 5})
  void lateItemsOfOtherSizesDoNotWaitForALongList(int limit) {
    Run run = new Run(limit, 1).add(1000, SMALL).steps(5);

    run.add(1000, GPU).add(1, LARGE).steps(90);

    assertThat(run.done).contains(GPU, LARGE);
    run.done.clear();
    assertThat(run.steps(90).done).contains(SMALL, GPU);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anItemWithoutANodeStopsNoOtherAndRunsWhenOneIsAdded(int limit) {
    Run run = new Run(limit, 4).add(5, LARGE).add(3, gib(20, 0)).add(5, SMALL);
    run.node = gib(32, 0);

    run.steps(200);
    assertThat(run.waiting).hasSize(5).containsOnly(LARGE);
    assertThat(run.capacities()).as("an autoscaler sees the pod").contains(LARGE);
    run.node = LARGE;
    assertThat(run.steps(100).done).hasSize(13);
  }

  @Test
  void scalingDownLetsRunningItemsFinish() {
    Run run = new Run(4, 1).add(20, SMALL).add(20, LARGE).steps(3);

    run.limit = 1;

    assertThat(run.steps(6).pods).hasSize(1);
    assertThat(run.steps(200).done).hasSize(40);
  }

  @Test
  void aListInAscendingOrderNeedsFewPods() {
    Run run = new Run(1, 1);
    for (int i = 0; i < 200; i++) {
      run.add(1, new Size(0, (8192 + i) * MemorySize.MIB, 0));
    }

    assertThat(run.steps(700).done).hasSize(200);
    assertThat(run.created).isLessThan(5);
  }

  @Test
  void everyItemThatFitsOnANodeEnds() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Run run = new Run(1 + random.nextInt(5), 1 + random.nextInt(4));
      run.node = gib(4 + random.nextInt(60), random.nextInt(3));
      run.nodes = 1 + random.nextInt(5);
      for (int i = 0; i < 8; i++) {
        run.add(1 + random.nextInt(4), gib(1 + random.nextInt(1 << i), random.nextInt(3)))
            .steps(random.nextInt(5));
      }
      for (int i = 0; i < 1000 && run.waiting.stream().anyMatch(it -> it.fitsIn(run.node)); i++) {
        run.steps(1);
      }

      assertThat(run.waiting).as("seed %s", seed).noneMatch(it -> it.fitsIn(run.node));
    }
  }

  /** A cluster with one pod on each node, whose workers take three steps for an item. */
  private static final class Run {
    final List<Size> waiting = new ArrayList<>();
    final List<Size> done = new ArrayList<>();
    final Map<String, SizedPod> pods = new LinkedHashMap<>();
    final Map<String, Size> running = new HashMap<>();
    final PodPlanner planner;
    Size node = gib(1000, 8);
    int nodes = 100;
    int limit;
    int created;
    Instant now = Instant.EPOCH;

    Run(int limit, int concurrency) {
      this.limit = limit;
      planner = new PodPlanner(Jobs.sizing(null, Jobs.perItem().withConcurrency(concurrency)));
    }

    Run add(int count, Size size) {
      waiting.addAll(Collections.nCopies(count, size));
      return this;
    }

    List<Size> capacities() {
      return pods.values().stream().map(pod -> pod.size().capacity()).toList();
    }

    Run steps(int count) {
      for (int i = 0; i < count; i++) {
        now = now.plusSeconds(10);
        List.copyOf(pods.values()).forEach(this::advance);
        PodPlanner.Plan plan =
            planner.plan(Jobs.backlog(waiting), List.copyOf(pods.values()), limit, now);
        plan.retire()
            .forEach(pod ->
                pods.compute(
                    pod.job(),
                    (name, old) -> pod.isPending() ? null : pod.seenIn(Stage.LEAVING, now)));
        for (PodSize size : plan.start()) {
          String name = "pod" + created++;
          pods.put(name, new SizedPod(name, size, Stage.BLOCKED, now, now));
          assertThat(pods).hasSizeLessThanOrEqualTo(limit);
        }
      }
      return this;
    }

    private void advance(SizedPod pod) {
      boolean full = pods.values().stream().filter(it -> !it.isPending()).count() >= nodes;
      if (pod.isPending() && (full || !pod.size().capacity().fitsIn(node))) {
        return;
      }
      if (running.containsKey(pod.job())) {
        if (now.getEpochSecond() % 30 != 0) {
          return;
        }
        done.add(running.remove(pod.job()));
      }
      if (pod.stage() == Stage.LEAVING) {
        pods.remove(pod.job());
        return;
      }
      Optional<Size> next = waiting.stream().filter(pod.size()::takes).findFirst();
      next.ifPresent(waiting::remove);
      next.ifPresent(item -> running.put(pod.job(), item));
      pods.put(pod.job(), pod.seenIn(next.isPresent() ? Stage.BUSY : Stage.IDLE, now));
    }
  }
}
