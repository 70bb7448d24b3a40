package io.gleaner.worker.state;

import static io.gleaner.worker.state.ModelFault.BAD_HOST;
import static io.gleaner.worker.state.ModelFault.CANCEL;
import static io.gleaner.worker.state.ModelFault.CRASH;
import static io.gleaner.worker.state.ModelFault.CUT;
import static io.gleaner.worker.state.ModelFault.DELETE;
import static io.gleaner.worker.state.ModelFault.DRAIN;
import static io.gleaner.worker.state.ModelFault.EARLY_EXPIRY;
import static io.gleaner.worker.state.ModelFault.EXCUSE;
import static io.gleaner.worker.state.ModelFault.FAIL;
import static io.gleaner.worker.state.ModelFault.FAILOVER;
import static io.gleaner.worker.state.ModelFault.FAILURE;
import static io.gleaner.worker.state.ModelFault.FEED;
import static io.gleaner.worker.state.ModelFault.FILLER_CRASH;
import static io.gleaner.worker.state.ModelFault.FREEZE;
import static io.gleaner.worker.state.ModelFault.GROW;
import static io.gleaner.worker.state.ModelFault.LEAD_LOST;
import static io.gleaner.worker.state.ModelFault.MISJUDGE;
import static io.gleaner.worker.state.ModelFault.OLD_COPY;
import static io.gleaner.worker.state.ModelFault.PART;
import static io.gleaner.worker.state.ModelFault.PARTITION;
import static io.gleaner.worker.state.ModelFault.PAUSE;
import static io.gleaner.worker.state.ModelFault.REDELIVERY;
import static io.gleaner.worker.state.ModelFault.RESTART;
import static io.gleaner.worker.state.ModelFault.RESUME;
import static io.gleaner.worker.state.ModelFault.RETRY;
import static io.gleaner.worker.state.ModelFault.REVOKE;
import static io.gleaner.worker.state.ModelFault.ROLLBACK;
import static io.gleaner.worker.state.ModelFault.RUN_KILLED;
import static io.gleaner.worker.state.ModelFault.SCALE;
import static io.gleaner.worker.state.ModelFault.SLOW_INPUT;
import static io.gleaner.worker.state.ModelFault.STOP;
import static io.gleaner.worker.state.ModelFault.SUSPEND;
import static io.gleaner.worker.state.ModelFault.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Explores what {@link ProtocolModelTest} leaves out, because it takes longer. */
class ProtocolModelFaultIT {
  static Stream<Setup> distantCases() {
    Setup[] twoSlots = {
      Setup.of(2, ROLLBACK),
      Setup.of(2, CUT, FAILURE),
      Setup.of(3, STOP),
      Setup.of(2, CRASH, REVOKE).attempts(1).relaunching()
    };
    return Stream.concat(
            Stream.of(twoSlots).map(setup -> setup.workers(1).slots(2)),
            Stream.of(
                Setup.of(2, BAD_HOST).attempts(1),
                Setup.of(3, DRAIN, RESUME).workers(1).relaunching(),
                Setup.of(3, CUT).workers(1).inChunksOf(2)))
        .map(Setup::farAway);
  }

  @ParameterizedTest
  @MethodSource("distantCases")
  void everyInvariantHoldsForDistantWorkers(Setup setup) {
    ProtocolModelTest.explore(setup);
  }

  /** Returns the larger versions of the cases in {@link ProtocolModelTest}. */
  static Stream<Setup> mediumCases() {
    return Stream.of(
        // Several faults hit the same item.
        Setup.of(1, EARLY_EXPIRY, REDELIVERY, CUT),
        Setup.of(1, ROLLBACK, REDELIVERY, FAILURE),
        Setup.of(1, FAILOVER, REDELIVERY),
        Setup.of(1, FAILOVER).workers(1).overlapping(),
        Setup.of(1, CRASH, REDELIVERY, CUT).attempts(1),
        // Attempts are refunded.
        Setup.of(1, EXCUSE, CRASH, STOP).attempts(1).relaunching(),
        // Dead letters are retried, which reopens the Job.
        Setup.of(1, FAILURE, RETRY, EARLY_EXPIRY, REDELIVERY).attempts(1).relaunching(),
        Setup.of(1, FAILURE, RETRY, FILLER_CRASH, LEAD_LOST).attempts(1).relaunching(),
        Setup.of(2, FAILURE, RETRY, REDELIVERY).workers(1).slots(3).attempts(1).relaunching(),
        // Redis restarts with all its data, which must cost no work.
        Setup.of(1, RESTART).workers(1).overlapping().finding(1).attempts(1),
        // Leases grow, and local handlers are paused instead of stopped.
        Setup.of(1, PARTITION).growing(),
        Setup.of(2, PAUSE).pausing().inChunksOf(2).attempts(1),
        // Redis comes back with a copy from before its last sync.
        Setup.of(1, OLD_COPY, CRASH, REDELIVERY),
        // A whole run dies with its Redis.
        Setup.of(2, RUN_KILLED).workers(1).ahead(1),
        // The Job's deadline passes, possibly while the Job is suspended.
        Setup.of(1, FREEZE, FAILURE).deadline(12),
        Setup.of(1, ROLLBACK, CRASH).deadline(12),
        Setup.of(1, SUSPEND, RESUME, CRASH).deadline(12).relaunching(),
        // A worker crashes or stops before it has started all items of a batch.
        Setup.of(2, CRASH, FAILURE).ahead(1).attempts(2),
        // Items that were lost together run in isolation.
        Setup.of(2, RUN_KILLED, REDELIVERY).workers(1).slots(2).attempts(1),
        Setup.of(3, CRASH).workers(1).slots(2).ahead(2).attempts(1).relaunching().itemsAlike(),
        // The run is scaled: workers grow, shrink, or finish their items and leave.
        Setup.of(2, SCALE, SCALE).workers(1).slots(2).attempts(1).relaunching(),
        Setup.of(2, SCALE, FAILURE).workers(1).inChunksOf(2).relaunching(),
        // A chunk is run, split and unpacked, and faults interrupt each of these steps.
        Setup.of(2, CRASH, FAILURE).inChunksOf(2),
        Setup.of(2, STOP, FAILURE).inChunksOf(2).relaunching(),
        Setup.of(2, REDELIVERY).inChunksOf(2),
        Setup.of(2, PART, REDELIVERY).inChunksOf(2),
        Setup.of(2, PART, ROLLBACK).inChunksOf(2),
        Setup.of(3, PART, ROLLBACK).workers(1).slots(2).inChunksOf(2),
        Setup.of(2, PART, CANCEL, FAILURE).workers(1).inChunksOf(2),
        Setup.of(2, PART, RUN_KILLED).workers(1).inChunksOf(2),
        Setup.of(2, ROLLBACK, STOP).workers(1).slots(2).inChunksOf(2),
        Setup.of(2, EARLY_EXPIRY, CUT).inChunksOf(2),
        Setup.of(2, CRASH).inChunksOf(2).ahead(1).attempts(1),
        // The Job has a rate limit, and Redis restarts between two starts.
        Setup.of(2, ROLLBACK).workers(1).slots(2).oneIn(20),
        // An item finds another, alone, in a chunk, and before the Job is sealed.
        Setup.of(1, CUT, STOP).finding(1).relaunching(),
        // Items go to another host, with or without their deliveries.
        Setup.of(2, BAD_HOST).attempts(2),
        Setup.of(1, BAD_HOST, REDELIVERY, CUT).attempts(2),
        Setup.of(1, BAD_HOST, ROLLBACK).attempts(2),
        Setup.of(1, BAD_HOST, CRASH).attempts(2).finding(1),
        Setup.of(2, BAD_HOST).attempts(2).inChunksOf(2),
        // An idle worker starts a backup attempt of a slow item.
        Setup.of(1, REDELIVERY, CUT).speculating(),
        Setup.of(1, STOP, FAILURE).speculating(),
        Setup.of(1, ROLLBACK).speculating(),
        Setup.of(1, SUSPEND, RESUME).speculating().relaunching());
  }

  /** Returns the cases that take seconds each. */
  static Stream<Setup> cases() {
    return Stream.of(
        // Filling and draining overlap.
        Setup.of(1, ROLLBACK, FILLER_CRASH).workers(1).overlapping(),
        // Two fillers: both may publish at once, one leads at a time.
        Setup.of(1, LEAD_LOST, FILLER_CRASH).fillers(2).overlapping(),
        Setup.of(1, ROLLBACK).workers(1).fillers(2).overlapping(),
        // Several faults hit the same item.
        Setup.of(1, ROLLBACK, FREEZE),
        Setup.of(1, ROLLBACK, EARLY_EXPIRY, REDELIVERY),
        Setup.of(1, FAIL, ROLLBACK, REDELIVERY),
        Setup.of(1, FAILURE, RETRY, FREEZE).attempts(1).relaunching(),
        Setup.of(1, FAILURE, RETRY, ROLLBACK).attempts(1).relaunching(),
        // Extended leases and paused handlers.
        Setup.of(1, PARTITION, ROLLBACK).growing(),
        Setup.of(1, PARTITION, ROLLBACK).pausing(),
        Setup.of(1, ROLLBACK, FAILURE, STOP).growing(),
        Setup.of(1, CRASH, REVOKE, RUN_KILLED).growing(),
        Setup.of(1, PARTITION, DRAIN, RESUME).growing().pausing().relaunching(),

        // The Job is suspended and resumed.
        Setup.of(1, SUSPEND, RESUME, ROLLBACK).relaunching(),
        Setup.of(1, SUSPEND, RESUME, FREEZE).relaunching(),
        Setup.of(1, FREEZE).speculating(),
        // A worker with a batch freezes, or Redis loses the grant of a batch.
        Setup.of(2, FREEZE).ahead(1),
        Setup.of(3, ROLLBACK, REDELIVERY).workers(1).ahead(2).itemsAlike(),
        Setup.of(2, ROLLBACK, REDELIVERY, CUT).workers(1).ahead(1),
        Setup.of(2, ROLLBACK, CRASH).ahead(1).itemsAlike(),
        // Chunks, and single copies of their items.
        Setup.of(2, SLOW_INPUT, FILLER_CRASH).inChunksOf(2).overlapping(),
        Setup.of(2, FREEZE).inChunksOf(2),
        Setup.of(2, ROLLBACK).inChunksOf(2),
        Setup.of(2, FAILURE, RETRY).inChunksOf(2).attempts(1).relaunching(),
        Setup.of(2, CRASH, REVOKE, REDELIVERY).inChunksOf(2),
        Setup.of(2, SUSPEND, RESUME).inChunksOf(2).relaunching(),
        Setup.of(4, CRASH, REDELIVERY).inChunksOf(2).deep(22),
        // A whole run dies with its Redis.
        Setup.of(2, RUN_KILLED).inChunksOf(2),
        Setup.of(2, RUN_KILLED, RUN_KILLED).workers(1).inChunksOf(2).overlapping(),
        Setup.of(2, RUN_KILLED, FAILURE).workers(1).inChunksOf(2).finding(1),
        Setup.of(1, RUN_KILLED).speculating(),
        // Items that find others.
        Setup.of(1, ROLLBACK, REDELIVERY).finding(1),
        Setup.of(1, FREEZE, CRASH).finding(1),
        Setup.of(1, FAILURE, RETRY).attempts(1).relaunching().finding(1),
        Setup.of(1, STOP, CRASH).overlapping().relaunching().finding(1),
        Setup.of(1, ROLLBACK).workers(1).overlapping().finding(1),
        Setup.of(1, SUSPEND, RESUME).relaunching().finding(1),
        Setup.of(1, CRASH, FAILURE).speculating().finding(1),
        Setup.of(2, CRASH).inChunksOf(2).finding(1),
        // Several items.
        Setup.of(2, CRASH, FREEZE, REDELIVERY),
        Setup.of(3, ROLLBACK, FREEZE, REDELIVERY).itemsAlike().deep(17));
  }

  @ParameterizedTest
  @MethodSource({"mediumCases", "cases"})
  void everyInvariantHolds(Setup setup) {
    ProtocolModelTest.explore(setup);
  }

  @Test
  @Tag("soak")
  void everyInvariantHoldsWithTwoWorkersWhileFillingIsInterrupted() {
    ProtocolModelTest.explore(Setup.of(1, ROLLBACK, FILLER_CRASH).overlapping());
  }

  static Stream<Setup> backlogCases() {
    return Stream.of(
            Setup.of(2, REDELIVERY).needing(2, 1),
            Setup.of(1, REDELIVERY, CUT).needing(2),
            Setup.of(2, SCALE).workers(1).slots(2).relaunching().needing(1, 1),
            Setup.of(2, RUN_KILLED).workers(1).ahead(1).attempts(1).needing(1, 1),
            Setup.of(1, FEED, ROLLBACK).needing(2),
            Setup.of(1, MISJUDGE, EARLY_EXPIRY).needing(1),
            Setup.of(1, CRASH, GROW).needing(1),
            Setup.of(2, MISJUDGE, RETRY).workers(1).slots(2).relaunching().needing(1, 2),
            Setup.of(1, RUN_KILLED, RUN_KILLED).workers(1).slots(2).needing(1))
        .flatMap(Setup::onBothQueues);
  }

  @ParameterizedTest
  @MethodSource("backlogCases")
  void theBacklogKeepsEveryInvariant(Setup setup) {
    ProtocolModelTest.explore(setup);
  }

  /** Workers that leave after one item, and are replaced as long as the Job is open. */
  static Stream<Setup> shares() {
    return Stream.of(
        Setup.of(2, CRASH).relaunching(),
        Setup.of(2, FEED).workers(1).slots(2).relaunching().needing(1, 1),
        Setup.of(2, REDELIVERY, CUT).relaunching(),
        Setup.of(2, FAILURE).attempts(1).relaunching(),
        Setup.of(1, ROLLBACK, FREEZE).relaunching());
  }

  @ParameterizedTest
  @MethodSource("shares")
  void everyInvariantHoldsWithWorkersThatLeaveAfterOneItem(Setup setup) {
    Explorer.Report report = Explorer.explore(Model.sharing(setup, 1));
    assertThat(report.violation()).as("one item a worker, %s: %s", setup, report).isNull();
  }

  /** Returns the cases that take minutes each. */
  static Stream<Setup> deepCases() {
    return Stream.of(
        // A failed Job reopens, an ended one is deleted.
        Setup.of(1, FAIL, RETRY, FREEZE).relaunching(),
        Setup.of(1, DELETE, FREEZE, CUT),
        Setup.of(1, DELETE, ROLLBACK),
        // A launcher revokes the leases of a dead worker.
        Setup.of(2, CRASH, REVOKE, REDELIVERY),
        Setup.of(1, CRASH, REVOKE, ROLLBACK),
        Setup.of(1, ROLLBACK, FREEZE, SYNC),
        Setup.of(1, FREEZE).needing(1),
        Setup.of(1, ROLLBACK, ROLLBACK, REDELIVERY, FAILURE),
        Setup.of(1, FAILURE, RETRY, ROLLBACK, FREEZE).attempts(1).relaunching().deep(24),
        Setup.of(2, FAILURE, RETRY, ROLLBACK).workers(1).slots(3).attempts(1).relaunching(),
        Setup.of(2, ROLLBACK, EARLY_EXPIRY, CRASH),
        Setup.of(2, ROLLBACK, REDELIVERY, FREEZE).ahead(1).itemsAlike().deep(17),
        Setup.of(3, ROLLBACK, FREEZE, REDELIVERY).itemsAlike().deep(20),
        Setup.of(2, PART, FREEZE).inChunksOf(2),
        Setup.of(2, ROLLBACK, CRASH).inChunksOf(2),
        Setup.of(2, ROLLBACK, REDELIVERY).inChunksOf(2),
        Setup.of(2, ROLLBACK, FAILURE).inChunksOf(2),
        Setup.of(2, SLOW_INPUT, FILLER_CRASH, ROLLBACK).inChunksOf(2).overlapping().deep(26),
        Setup.of(1, ROLLBACK, FREEZE).speculating(),
        Setup.of(1, ROLLBACK, CRASH, FAILURE).attempts(2).speculating().relaunching(),
        Setup.of(1, EARLY_EXPIRY, REDELIVERY, FAILURE).speculating(),
        Setup.of(1, CRASH, REVOKE, STOP).speculating(),
        Setup.of(1, FREEZE, FAILURE).workers(3).speculating(),
        Setup.of(2, CRASH, FREEZE).speculating());
  }

  @ParameterizedTest
  @MethodSource("deepCases")
  @EnabledIfSystemProperty(named = "gleaner.model", matches = "deep")
  void everyInvariantHoldsDeeper(Setup setup) {
    ProtocolModelTest.explore(setup);
  }
}
