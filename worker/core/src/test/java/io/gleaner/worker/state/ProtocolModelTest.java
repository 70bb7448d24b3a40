package io.gleaner.worker.state;

import static io.gleaner.worker.state.ModelFault.BAD_HOST;
import static io.gleaner.worker.state.ModelFault.BURY;
import static io.gleaner.worker.state.ModelFault.CANCEL;
import static io.gleaner.worker.state.ModelFault.CHECKPOINT;
import static io.gleaner.worker.state.ModelFault.CRASH;
import static io.gleaner.worker.state.ModelFault.CUT;
import static io.gleaner.worker.state.ModelFault.DRAIN;
import static io.gleaner.worker.state.ModelFault.EARLY_EXPIRY;
import static io.gleaner.worker.state.ModelFault.EXCUSE;
import static io.gleaner.worker.state.ModelFault.FAILOVER;
import static io.gleaner.worker.state.ModelFault.FAILURE;
import static io.gleaner.worker.state.ModelFault.FEED;
import static io.gleaner.worker.state.ModelFault.FEED_FOUND;
import static io.gleaner.worker.state.ModelFault.FILLER_CRASH;
import static io.gleaner.worker.state.ModelFault.FREEZE;
import static io.gleaner.worker.state.ModelFault.HASTY_FEED;
import static io.gleaner.worker.state.ModelFault.HASTY_SEAL;
import static io.gleaner.worker.state.ModelFault.HOST_FAILURE;
import static io.gleaner.worker.state.ModelFault.LEAD_LOST;
import static io.gleaner.worker.state.ModelFault.MISJUDGE;
import static io.gleaner.worker.state.ModelFault.OLD_COPY;
import static io.gleaner.worker.state.ModelFault.OTHER_INPUT;
import static io.gleaner.worker.state.ModelFault.PART;
import static io.gleaner.worker.state.ModelFault.PARTITION;
import static io.gleaner.worker.state.ModelFault.PAUSE;
import static io.gleaner.worker.state.ModelFault.REDELIVERY;
import static io.gleaner.worker.state.ModelFault.REFUND;
import static io.gleaner.worker.state.ModelFault.RESTART;
import static io.gleaner.worker.state.ModelFault.RESUME;
import static io.gleaner.worker.state.ModelFault.RETRY;
import static io.gleaner.worker.state.ModelFault.REVOKE;
import static io.gleaner.worker.state.ModelFault.ROLLBACK;
import static io.gleaner.worker.state.ModelFault.RUN_KILLED;
import static io.gleaner.worker.state.ModelFault.SCALE;
import static io.gleaner.worker.state.ModelFault.STALE_MARK;
import static io.gleaner.worker.state.ModelFault.STOP;
import static io.gleaner.worker.state.ModelFault.SUSPEND;
import static io.gleaner.worker.state.ModelFault.UNNOTICED_FAILOVER;
import static io.gleaner.worker.state.ModelFault.WRONGLY_ALONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Explores every interleaving of the real pure functions, for small cases, with faults, and checks
 * every invariant of the design in every state.
 */
class ProtocolModelTest {
  /**
   * Returns the cases with up to about 2,500 states. {@link ProtocolModelFaultIT} has the others.
   */
  static Stream<Setup> cases() {
    return Stream.of(
        // Filling and draining overlap.
        Setup.of(2).overlapping(),
        Setup.of(1, HASTY_SEAL).overlapping(),
        // Several faults hit the same item.
        Setup.of(1, EARLY_EXPIRY, REDELIVERY),
        Setup.of(1, STOP, FAILURE, CRASH),
        Setup.of(1, FREEZE).workers(1),
        // Attempts are refunded, also more often than the limit allows.
        Setup.of(1, REFUND, REFUND, REFUND, REFUND, REFUND, REFUND).workers(1).attempts(1),
        Setup.of(2, REFUND).workers(1).inChunksOf(2).attempts(1),
        Setup.of(1, EXCUSE, RUN_KILLED).workers(1).attempts(1),
        // An item continues from checkpoints without using an attempt.
        Setup.of(1, CHECKPOINT, CHECKPOINT, STOP).attempts(1),
        Setup.of(1, CHECKPOINT, ROLLBACK, CUT).workers(1).attempts(1),
        Setup.of(2, CHECKPOINT).workers(1).inChunksOf(2).attempts(1),
        // Dead letters are retried, which reopens the Job.
        Setup.of(1, FAILURE, RETRY, FILLER_CRASH, LEAD_LOST).workers(1).attempts(1).relaunching(),
        // Redis restarts with all its data, which must cost no work.
        Setup.of(1, RESTART).attempts(1),
        Setup.of(1, RESTART, CUT).workers(1).attempts(1),
        Setup.of(1, RESTART, RESTART).workers(1).attempts(1),
        Setup.of(2, RESTART).workers(1).slots(2).attempts(1),
        Setup.of(2, RESTART).workers(1).ahead(1).attempts(1),
        Setup.of(2, RESTART).workers(1).inChunksOf(2).attempts(1),
        Setup.of(2, RESTART).workers(1).inChunksOf(2).finding(1).attempts(1),
        // Leases grow, and local handlers are paused instead of stopped.
        Setup.of(1, RESTART).growing().workers(1).attempts(1),
        Setup.of(1, PARTITION).pausing(),
        Setup.of(1, PAUSE).pausing().growing().attempts(1),
        // Redis comes back with a copy from before its last sync.
        Setup.of(1, OLD_COPY).workers(1),
        // A whole run dies with its Redis.
        Setup.of(2, RUN_KILLED).workers(1).inChunksOf(2).attempts(1),
        Setup.of(1, RUN_KILLED, FAILURE).attempts(2),
        // The Job's deadline passes, possibly while the Job is suspended.
        Setup.of(1, SUSPEND, RESUME).workers(1).deadline(12).relaunching(),
        // An item is cancelled while it waits, runs, is retried, is in a batch or chunk, or was
        // found.
        Setup.of(1, CANCEL, FAILURE, CRASH).attempts(2),
        Setup.of(1, CANCEL, BURY, ROLLBACK).workers(1),
        Setup.of(1, CANCEL, BURY, RETRY, CUT).workers(1).relaunching(),
        Setup.of(2, CANCEL).workers(1).ahead(1),
        Setup.of(2, CANCEL, BURY, REDELIVERY).workers(1).inChunksOf(2),
        Setup.of(1, CANCEL).finding(1),
        // Running items finish before the Job is suspended.
        Setup.of(2, DRAIN, RESUME).workers(1).ahead(1).relaunching(),
        Setup.of(2, DRAIN, RESUME).workers(1).inChunksOf(2).relaunching(),
        Setup.of(1, DRAIN, RESUME, CRASH).relaunching(),
        Setup.of(1, DRAIN, RESUME, ROLLBACK).workers(1).relaunching(),
        // A worker crashes or stops before it has started all items of a batch.
        Setup.of(2, CRASH).ahead(1).attempts(1),
        Setup.of(2, STOP, REDELIVERY).workers(1).ahead(1),
        // Items that were lost together run in isolation.
        Setup.of(2, CRASH, REVOKE).workers(1).slots(2).attempts(1).relaunching(),
        Setup.of(1, CRASH, STOP).slots(2).attempts(1).relaunching(),
        // The run is scaled: workers grow, shrink, or finish their items and leave.
        Setup.of(2, SCALE, CRASH).workers(1).ahead(1).attempts(1).relaunching(),
        Setup.of(1, SCALE).workers(1).overlapping().finding(1).relaunching(),
        // Redis restarts in the middle of a batch.
        Setup.of(2, ROLLBACK).workers(1).ahead(1),
        // A chunk is run, split and unpacked, and faults interrupt each of these steps.
        Setup.of(2, FAILURE, REDELIVERY).workers(1).inChunksOf(2),
        // A chunk runs in two slots, and is committed in parts.
        Setup.of(2, FAILURE).workers(1).slots(2).inChunksOf(2),
        Setup.of(2, PART, ROLLBACK).workers(1).inChunksOf(2),
        Setup.of(2, PART, CUT, STOP).workers(1).inChunksOf(2),
        Setup.of(2, PART, CRASH).inChunksOf(2).attempts(1),
        // The Job has a rate limit, and a worker dies between two starts.
        Setup.of(2, CRASH).oneIn(4),
        // Under a rate, the items of a chunk run without deliveries of their own.
        Setup.of(2, FAILURE, ROLLBACK).workers(1).oneIn(4).inChunksOf(2),
        Setup.of(2, CRASH).oneIn(4).inChunksOf(2),
        // An item finds another, alone, in a chunk, and before the Job is sealed.
        Setup.of(1, CRASH, REDELIVERY).finding(1),
        Setup.of(1, ROLLBACK).workers(1).finding(1),
        Setup.of(1, EARLY_EXPIRY).finding(2),
        Setup.of(1, CRASH).overlapping().finding(1),
        Setup.of(2, REDELIVERY).workers(1).inChunksOf(2).finding(1),
        // A slot takes its next item while the last one waits for the disk.
        Setup.of(2, ROLLBACK, REDELIVERY).workers(1).onSlowDisk(),
        Setup.of(2, CRASH).onSlowDisk(),
        // A distant worker holds spares, and has several exchanges in flight.
        Setup.of(2, CRASH).farAway(),
        Setup.of(2, STOP, REDELIVERY).workers(1).farAway(),
        Setup.of(2, RESTART).workers(1).slots(2).attempts(1).farAway(),
        // Items go to another host, with or without their deliveries.
        Setup.of(1, BAD_HOST).attempts(2),
        Setup.of(2, BAD_HOST).attempts(1),
        Setup.of(1, HOST_FAILURE, CRASH).attempts(1),
        Setup.of(1, BAD_HOST, FAILURE).attempts(3),
        // An idle worker starts a backup attempt of a slow item.
        Setup.of(1, CRASH, FAILURE).attempts(2).speculating().relaunching(),
        Setup.of(1, EARLY_EXPIRY).speculating());
  }

  @ParameterizedTest
  @MethodSource("cases")
  void everyInvariantHolds(Setup setup) {
    explore(setup);
  }

  static Stream<Setup> backlogCases() {
    return Stream.of(
            // There is no coordinator, so the backlog has only delivered items.
            Setup.of(1, CRASH).needing(1),
            Setup.of(1, HOST_FAILURE).attempts(2).needing(2),
            Setup.of(1, BAD_HOST).attempts(2).needing(1),
            Setup.of(1).finding(1).needing(2, 1),
            Setup.of(2).needing(2, 1),
            Setup.of(1, ROLLBACK, FAILURE).workers(1).needing(1),
            Setup.of(1, CANCEL, DRAIN, RESUME).workers(1).relaunching().needing(1),
            Setup.of(2, REDELIVERY).workers(1).inChunksOf(2).needing(2, 1),
            Setup.of(2).workers(1).slots(2).oneIn(8).needing(1, 1),
            // A coordinator feeds the backlog, and buries what fits nowhere.
            Setup.of(1, FEED, CRASH).needing(2),
            Setup.of(1, FEED, RESTART).workers(1).attempts(1).needing(1),
            Setup.of(2, FEED, STOP).workers(1).relaunching().needing(3, 1),
            Setup.of(2, FEED).workers(1).ahead(1).needing(1, 1),
            Setup.of(3, FEED).workers(1).slots(2).needing(1, 2, 1),
            Setup.of(1, FEED).workers(1).overlapping().finding(1).needing(2, 1),
            Setup.of(1, MISJUDGE, RETRY).workers(1).relaunching().needing(1))
        .flatMap(Setup::onBothQueues);
  }

  @ParameterizedTest
  @MethodSource("backlogCases")
  void theBacklogKeepsEveryInvariant(Setup setup) {
    explore(setup);
  }

  @Test
  void skippingTheSettlingPeriodWhileWorkersLiveRunsAnItemTwice() {
    Explorer.Report report = Explorer.explore(Model.whole(Setup.of(1, WRONGLY_ALONE, REDELIVERY)));
    assertThat(report.violation()).as("%s", report).startsWith(ProtocolInvariants.LEASE);
  }

  @Test
  void aFillerMustReadTheJobAgainAfterTakingTheLead() {
    Setup stale = Setup.of(2, OTHER_INPUT, STALE_MARK).workers(1).fillers(2).overlapping();
    Explorer.Report report = Explorer.explore(Model.whole(stale));

    assertThat(report.violation()).as("%s", report).startsWith(ProtocolInvariants.ONE_INPUT);
    explore(Setup.of(2, OTHER_INPUT).workers(1).fillers(2).overlapping());
  }

  @Test
  void foundItemsMayEnterTheBacklogOnlyAfterABarrier() {
    Setup hasty = Setup.of(1, FEED, HASTY_FEED, ROLLBACK).workers(1).finding(1).needing(1, 1);
    Explorer.Report report = Explorer.explore(Model.whole(hasty));

    // The found item is counted in place of its lost finder, so the Job ends without the finder.
    assertThat(report.violation()).as("%s", report).startsWith(ProtocolInvariants.ORDER);
    explore(Setup.of(1, FEED, FEED_FOUND, ROLLBACK).workers(1).finding(1).needing(1, 1));
  }

  @Test
  void noBarrierMayPassOnAPrimaryWhoseReplicaWasPromoted() {
    Explorer.Report report =
        Explorer.explore(Model.whole(Setup.of(1, UNNOTICED_FAILOVER).workers(1)));

    assertThat(report.violation()).as("%s", report).startsWith(ProtocolInvariants.ORDER);
    explore(Setup.of(1, FAILOVER).workers(1));
  }

  static void explore(Setup setup) {
    Explorer.Report report = Explorer.explore(Model.whole(setup));
    ModelReport.whole(setup, report);
    assertThat(report.violation()).as("%s: %s", setup, report).isNull();
  }
}
