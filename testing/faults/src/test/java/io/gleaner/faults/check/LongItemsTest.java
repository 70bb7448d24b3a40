package io.gleaner.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.Workload;
import java.util.List;
import org.junit.jupiter.api.Test;

class LongItemsTest {
  @Test
  void aLongAttemptMustSurviveAnOutageWithinItsLease() {
    assertThat(discards(outage(runningFor(2), 10, "host")))
        .singleElement()
        .asString()
        .startsWith("attempt 1 of item 0 on a was discarded");
    assertThat(discards(outage(runningFor(1), 10, "host"))).isEmpty();
    assertThat(discards(outage(runningFor(2), 17, "host"))).isEmpty();
  }

  @Test
  void anAttemptThatSucceedsDuringAnOutageMustKeepItsResult() {
    assertThat(discards(runningFor(2).fault(0).lateEnd("a", 0, 1, 10).healed(0, "-"))).hasSize(1);
  }

  @Test
  void everyLocalAttemptMustSurviveAPauseOfItsMachine() {
    assertThat(discards(outage(runningFor(0), 17, JournalEvent.MACHINE))).hasSize(1);
    assertThat(discards(outage(runningFor(0), 17, JournalEvent.MACHINE).remote())).isEmpty();
  }

  @Test
  void onlyRemoteAttemptsMustSurviveTheirRun() {
    assertThat(discards(runningFor(2).event(EventKind.KILLED, "run-1").remote())).hasSize(1);
    assertThat(discards(runningFor(2).event(EventKind.KILLED, "run-1"))).isEmpty();
    assertThat(discards(runningFor(2).event(EventKind.KILLED, "a").remote())).isEmpty();
  }

  @Test
  void anItemContinuesFromItsCheckpointAtNoCost() {
    assertThat(new CheckpointsKeepWork().violations(continuedAs(1, "7"))).isEmpty();
    assertThat(new AttemptsCount().violations(continuedAs(1, "7"))).isEmpty();
    assertThat(new OutageKeepsWork().violations(continuedAs(1, "7"))).isEmpty();
    assertThat(new CheckpointsKeepWork().violations(continuedAs(2, "0")))
        .containsExactly(
            "attempt 1 of item 0 on a saved step 7, but the next began at step 0",
            "attempt 1 of item 0 on a saved a checkpoint, but its timeout was counted");
  }

  @Test
  void aBrokenHostMayFailOnlyAFewItems() {
    assertThat(new BadHostIsAvoided().violations(brokenHostFails(6))).isEmpty();
    assertThat(new BadHostIsAvoided().violations(brokenHostFails(16))).hasSize(1);
  }

  @Test
  void onlyTheWorkerOfABrokenHostMayBeStopped() {
    Plot plot = new Plot().event(EventKind.END, "a", 0, 1, 10, "127").gone("a", 75).gone("b", 75);
    assertThat(new DoubtIsNeverSuccess().violations(plot.evidence()))
        .containsExactly("b exited 75 without a reason");
  }

  private static Plot runningFor(int leases) {
    return new Plot()
        .workload(Workload.MIXED)
        .start("a", 0, 1, 10)
        .after(leases * Plot.LEASE)
        .tick("a", 0, 1, 10);
  }

  private static Plot outage(Plot plot, int leases, String target) {
    return plot.fault(0).after(leases * Plot.LEASE).event(EventKind.HEALED, target, 0, 0, 0, "-");
  }

  /** Starts the item again, and returns the violations. */
  private static List<String> discards(Plot plot) {
    return new OutageKeepsWork().violations(plot.start("b", 0, 2, 20).evidence());
  }

  private static Evidence continuedAs(int attempt, String step) {
    return runningFor(Workload.TIMEOUT_LEASES)
        .workload(Workload.CHECKPOINTED)
        .event(EventKind.SAVED, "a", 0, 1, 10, "7")
        .event(EventKind.START, "b", 0, attempt, 20, step)
        .evidence();
  }

  private static Evidence brokenHostFails(int items) {
    Plot plot = new Plot().fault(0);
    for (int index = 0; index < items; index++) {
      plot.event(EventKind.END, "a", index, 1, index + 1, "127");
    }
    return plot.healed(0, "-").evidence();
  }
}
