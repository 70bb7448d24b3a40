package io.gleaner.coordinator.backend.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.backend.sharing.SharePlanner.Plan;
import io.gleaner.coordinator.backend.sharing.SharePlanner.Start;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Stage;
import io.gleaner.coordinator.backend.sharing.SharedWorker.Use;
import io.gleaner.item.Size;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class SharePlannerTest {
  private static final Duration TURN = Duration.ofSeconds(100);
  private static final SharingRules BATCH = SharingRules.forBatchQueue(TURN, 4);
  private static final SharingRules PODS = SharingRules.forPods(TURN, 50);
  private static final Size SMALL = Size.NONE;
  private static final Size LARGE = new Size(8000, 0, 0);
  private static final Size GPU = new Size(0, 0, 1000);
  private static final List<GroupRequest> BOTH = List.of(group(LARGE, 100), group(SMALL, 100));

  static Stream<SharingRules> platforms() {
    return Stream.of(BATCH, PODS);
  }

  @Test
  void podsAreSharedEquallyAsFarAsGroupsCanUseThem() {
    List<GroupRequest> groups = List.of(group(GPU, 1), group(LARGE, 100), group(SMALL, 100));

    assertThat(after(0, PODS, groups, 5).start())
        .extracting(Start::group)
        .containsExactly(GPU, LARGE, SMALL, LARGE, SMALL);
  }

  @Test
  void anAllocationLeavesTheOtherGroupsWhatTheyCanUse() {
    assertThat(after(0, BATCH, BOTH, 10).start()).containsExactly(new Start(LARGE, 5));
    assertThat(after(0, BATCH, List.of(group(LARGE, 100), group(SMALL, 2)), 10).start())
        .containsExactly(new Start(LARGE, 8));
  }

  @ParameterizedTest
  @MethodSource("platforms")
  void aLowerRankGoesFirst(SharingRules rules) {
    List<GroupRequest> groups = List.of(new GroupRequest(LARGE, LARGE, 1, 1, 1), group(SMALL, 1));

    assertThat(after(0, rules, groups, 1).start()).containsExactly(new Start(SMALL, 1));
  }

  @ParameterizedTest
  @MethodSource("platforms")
  void itemsWithASlotInProspectGetNoFurtherWorker(SharingRules rules) {
    assertThat(after(0, rules, List.of(group(LARGE, 1)), 9, large("a", Stage.PENDING)).start())
        .isEmpty();
  }

  @ParameterizedTest
  @MethodSource("platforms")
  void aWorkerGivesWayAfterItsTurnToTheGroupThatHadNone(SharingRules rules) {
    SharedWorker worker = large("a", Stage.WORKING);
    assertThat(after(99, rules, BOTH, 1, worker).retire()).isEmpty();

    Plan plan = after(100, rules, BOTH, 1, worker);

    assertThat(plan.retire()).containsExactly("a");
    assertThat(plan.next().plan(BOTH, List.of(), 1, at(101)).start())
        .containsExactly(new Start(SMALL, 1));
  }

  @ParameterizedTest
  @MethodSource("platforms")
  void turnsGrowOnlyWhereWorkersQueue(SharingRules rules) {
    List<SharedWorker> second =
        List.of(new SharedWorker("b", SMALL, SMALL, 1, 0, Stage.WORKING, at(200), Use.NEEDED));
    SharePlanner planner =
        after(100, rules, BOTH, 1, large("a", Stage.WORKING))
            .next()
            .plan(BOTH, second, 1, at(200))
            .next();

    assertThat(planner.plan(BOTH, second, 1, at(300)).retire()).hasSize(rules.queued() ? 0 : 1);
    assertThat(planner.plan(BOTH, second, 1, at(400)).retire()).containsExactly("b");
  }

  @ParameterizedTest
  @MethodSource("platforms")
  void aWorkerWithoutUseGivesWayBeforeItsTurnEnds(SharingRules rules) {
    assertThat(after(5, rules, BOTH, 1, worker("a", GPU, Stage.WORKING, Use.NONE)).retire())
        .containsExactly("a");
  }

  @Test
  void onlyPodsAreReplacedToEvenOutTheShares() {
    SharedWorker[] workers = {large("a", Stage.WORKING), large("b", Stage.WORKING)};

    assertThat(after(5, PODS, BOTH, 2, workers).retire()).containsExactly("a");
    assertThat(after(5, BATCH, BOTH, 2, workers).retire()).isEmpty();
  }

  @Test
  void aLeavingPodIsAwaitedForOneTurnAndAnAllocationUntilItEnds() {
    SharedWorker[] workers = {large("a", Stage.LEAVING), large("b", Stage.WORKING)};

    assertThat(after(99, PODS, BOTH, 2, workers).retire()).isEmpty();
    assertThat(after(100, PODS, BOTH, 2, workers).retire()).containsExactly("b");
    assertThat(after(9999, BATCH, BOTH, 2, workers).retire()).isEmpty();
  }

  @Test
  void onlyAPendingAllocationMakesRoomInAFullQueue() {
    SharingRules rules = SharingRules.forBatchQueue(TURN, 1);
    SharedWorker[] workers = {large("a", Stage.WORKING), large("b", Stage.PENDING)};

    assertThat(after(99, rules, BOTH, 9, workers).start()).isEmpty();
    assertThat(after(100, rules, BOTH, 9, workers).retire()).containsExactly("b");
  }

  @Test
  void oneStuckPodStaysForTheAutoscaler() {
    SharedWorker[] workers = {large("a", Stage.STUCK), large("b", Stage.STUCK)};

    assertThat(after(5, PODS, List.of(group(SMALL, 100)), 2, workers).retire())
        .containsExactly("a");
  }

  @Test
  void anOutgrownPodIsReplacedAfterItsTurn() {
    List<GroupRequest> groups = List.of(group(LARGE, 100));
    SharedWorker worker = worker("a", LARGE, Stage.WORKING, Use.OUTGROWN);

    assertThat(after(99, PODS, groups, 1, worker).retire()).isEmpty();
    assertThat(after(100, PODS, groups, 1, worker).retire()).containsExactly("a");
  }

  /** Returns the plan for a situation that has not changed for so many seconds. */
  private static Plan after(
      int seconds,
      SharingRules rules,
      List<GroupRequest> groups,
      int limit,
      SharedWorker... workers) {
    return new SharePlanner(rules)
        .plan(groups, List.of(workers), limit, at(0))
        .next()
        .plan(groups, List.of(workers), limit, at(seconds));
  }

  private static GroupRequest group(Size size, int count) {
    return new GroupRequest(size, size, count, 1, 0);
  }

  private static SharedWorker large(String id, Stage stage) {
    return worker(id, LARGE, stage, Use.NEEDED);
  }

  private static SharedWorker worker(String id, Size size, Stage stage, Use use) {
    return new SharedWorker(id, size, size, 1, 1, stage, at(0), use);
  }

  private static Instant at(int seconds) {
    return Instant.ofEpochSecond(seconds);
  }
}
