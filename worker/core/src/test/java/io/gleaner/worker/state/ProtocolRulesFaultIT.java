package io.gleaner.worker.state;

import static io.gleaner.worker.state.ModelFault.BAD_HOST;
import static io.gleaner.worker.state.ModelFault.CRASH;
import static io.gleaner.worker.state.ModelFault.CUT;
import static io.gleaner.worker.state.ModelFault.DRAIN;
import static io.gleaner.worker.state.ModelFault.EARLY_EXPIRY;
import static io.gleaner.worker.state.ModelFault.FAILURE;
import static io.gleaner.worker.state.ModelFault.FEED;
import static io.gleaner.worker.state.ModelFault.FILLER_CRASH;
import static io.gleaner.worker.state.ModelFault.FREEZE;
import static io.gleaner.worker.state.ModelFault.GROW;
import static io.gleaner.worker.state.ModelFault.HASTY_SEAL;
import static io.gleaner.worker.state.ModelFault.HOST_FAILURE;
import static io.gleaner.worker.state.ModelFault.MISJUDGE;
import static io.gleaner.worker.state.ModelFault.PART;
import static io.gleaner.worker.state.ModelFault.PARTITION;
import static io.gleaner.worker.state.ModelFault.PAUSE;
import static io.gleaner.worker.state.ModelFault.REDELIVERY;
import static io.gleaner.worker.state.ModelFault.RESTART;
import static io.gleaner.worker.state.ModelFault.RESUME;
import static io.gleaner.worker.state.ModelFault.RETRY;
import static io.gleaner.worker.state.ModelFault.ROLLBACK;
import static io.gleaner.worker.state.ModelFault.SLOW_INPUT;
import static io.gleaner.worker.state.ModelFault.STOP;
import static io.gleaner.worker.state.ModelFault.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRule;
import io.gleaner.ledger.LedgerRules;
import java.util.EnumSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Shows that each rule of the protocol is needed, by removing it and finding a violation. */
class ProtocolRulesFaultIT {
  /** Returns each ledger rule, a case that needs it, and the invariant that breaks without it. */
  static Stream<Arguments> ledgerRules() {
    return Stream.of(
        Arguments.of(
            LedgerRule.TOKENS_OUTGROW_A_ROLLBACK,
            Setup.of(1, ROLLBACK, FREEZE),
            ProtocolInvariants.ONE_COMMIT),
        Arguments.of(
            LedgerRule.RECOVERY_KEEPS_EXTENDED_LEASES,
            Setup.of(1, PARTITION, ROLLBACK).growing(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.EXTENDED_LEASES_KEEP_WORKERS_LIVE,
            Setup.of(1, PARTITION, DRAIN, RESUME).growing().relaunching(),
            ProtocolInvariants.CONTROL),
        Arguments.of(
            LedgerRule.PAUSED_REGAIN_NOTHING,
            Setup.of(1, PARTITION, ROLLBACK).pausing(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.PAUSED_GET_A_REPRIEVE, Setup.of(1, PAUSE).pausing(), Restarts.KEEP_WORK),
        Arguments.of(
            LedgerRule.SUPERSEDED_TAKE_UP_NOTHING,
            Setup.of(1, ROLLBACK, EARLY_EXPIRY, REDELIVERY),
            ProtocolInvariants.ONE_COMMIT),
        Arguments.of(
            LedgerRule.EVERY_HOLDER_HEARS_OF_A_RESTART, Setup.of(1, RESTART), Restarts.KEEP_WORK),
        Arguments.of(
            LedgerRule.SETTLING_GRANTS_NOTHING,
            Setup.of(1, ROLLBACK, REDELIVERY),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.SETTLING_IS_NOT_QUIESCENT,
            Setup.of(1, ROLLBACK, EARLY_EXPIRY, REDELIVERY),
            ProtocolInvariants.QUIET_END),
        Arguments.of(
            LedgerRule.FAILING_HOSTS_PAUSE, Setup.of(2, BAD_HOST).attempts(2), ModelHosts.HARMLESS),
        Arguments.of(
            LedgerRule.THE_LAST_HOST_WORKS,
            Setup.of(1, BAD_HOST, CRASH).attempts(2).finding(1),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            LedgerRule.SEAL_NEEDS_THE_MARK,
            Setup.of(1, HASTY_SEAL).overlapping(),
            ProtocolInvariants.NO_LOSS),
        Arguments.of(
            LedgerRule.COMMITS_ARE_FENCED,
            Setup.of(1, EARLY_EXPIRY, REDELIVERY),
            ProtocolInvariants.ONE_COMMIT),
        Arguments.of(
            LedgerRule.BATCHES_COUNT_NO_ATTEMPT,
            Setup.of(2, CRASH).ahead(1).attempts(1),
            ProtocolInvariants.ATTEMPTS),
        Arguments.of(
            LedgerRule.SUSPECTS_ARE_GRANTED_ALONE,
            Setup.of(2, CRASH).ahead(1),
            ProtocolInvariants.ATTEMPTS),
        // An item that crashes workers must not cause the loss of its whole chunk twice.
        Arguments.of(
            LedgerRule.LOST_CHUNKS_ARE_NOT_GRANTED_AGAIN,
            Setup.of(2, CRASH).inChunksOf(2),
            ProtocolInvariants.ATTEMPTS),
        Arguments.of(
            LedgerRule.LOST_CHUNKS_ARE_SUSPECT,
            Setup.of(2, CRASH).inChunksOf(2).ahead(1),
            ProtocolInvariants.ATTEMPTS),
        Arguments.of(
            LedgerRule.REPEATED_PARTS_CHANGE_NOTHING,
            Setup.of(2, PART, CUT).workers(1).inChunksOf(2),
            ProtocolInvariants.ONE_COMMIT),
        // The third item uses up the void barrier that follows the restart.
        Arguments.of(
            LedgerRule.LAST_COMMITS_COUNT_THE_PARTS,
            Setup.of(3, PART, ROLLBACK).workers(1).slots(2).inChunksOf(2),
            ProtocolInvariants.ORDER),
        Arguments.of(
            LedgerRule.LEASED_CHUNKS_KEEP_THEIR_ITEMS,
            Setup.of(2, SLOW_INPUT, FILLER_CRASH).inChunksOf(2).overlapping(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.CHUNKS_ARE_LEFT_LOOSE,
            Setup.of(2, SLOW_INPUT, FILLER_CRASH).inChunksOf(2).overlapping(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.TAKING_UP_AN_ITEM_LOOSENS_ITS_CHUNK,
            Setup.of(2, ROLLBACK).inChunksOf(2),
            ProtocolInvariants.LEASE),
        // The finder's worker dies before it has published the found item.
        Arguments.of(
            LedgerRule.FINDERS_ARE_REMEMBERED,
            Setup.of(1, CRASH).finding(1),
            ProtocolInvariants.NO_LOSS),
        // A running item is redelivered although no worker has sought a backup attempt.
        Arguments.of(
            LedgerRule.BACKUPS_ARE_SOUGHT,
            Setup.of(1, REDELIVERY).speculating(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.NEVER_A_THIRD,
            Setup.of(1, REDELIVERY).workers(3).speculating(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.THE_OTHER_DECIDES,
            Setup.of(1, FAILURE).speculating(),
            ProtocolInvariants.LEASE),
        // A worker that was frozen gets its grant long after its last heartbeat.
        Arguments.of(
            LedgerRule.HOLDERS_ARE_HEARD_OF,
            Setup.of(1, FREEZE).speculating(),
            ProtocolInvariants.QUIET_END),
        Arguments.of(
            LedgerRule.LOSERS_ARE_AWAITED, Setup.of(1).speculating(), ProtocolInvariants.QUIET_END),
        Arguments.of(
            LedgerRule.TAKEN_ITEMS_COME_BACK,
            Setup.of(1, CUT).workers(1).needing(1),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            LedgerRule.GROWTH_LAPSES,
            Setup.of(1, CRASH, GROW).needing(1),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            LedgerRule.BURYING_ENDS_EXPIRED_LEASES,
            Setup.of(1, FEED, CRASH).needing(2),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            LedgerRule.ONLY_IDLE_ITEMS_ARE_BURIED,
            Setup.of(1, MISJUDGE, RETRY).overlapping().needing(1),
            ProtocolInvariants.LEASE),
        Arguments.of(
            LedgerRule.THE_ONLY_LARGE_HOST_WORKS,
            Setup.of(1, HOST_FAILURE).attempts(2).needing(2),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            LedgerRule.QUIESCENCE,
            Setup.of(1, EARLY_EXPIRY, REDELIVERY),
            ProtocolInvariants.QUIET_END));
  }

  @ParameterizedTest
  @MethodSource("ledgerRules")
  void withoutARuleOfTheLedgerAnInvariantBreaks(LedgerRule rule, Setup setup, String invariant) {
    breaks(rule.name(), new Model(setup, LedgerRules.without(rule), null, true), invariant);
  }

  /** The rules of the ledger whose violation takes more than a minute to find. */
  static Stream<Arguments> slowLedgerRules() {
    return Stream.of(
        Arguments.of(
            LedgerRule.RECOVERY_DROPS_LEASES,
            Setup.of(1, ROLLBACK, FREEZE, SYNC),
            ProtocolInvariants.ONE_COMMIT));
  }

  @ParameterizedTest
  @MethodSource("slowLedgerRules")
  @Tag("soak")
  void withoutARuleOfTheLedgerALongSearchFindsAViolation(
      LedgerRule rule, Setup setup, String invariant) {
    withoutARuleOfTheLedgerAnInvariantBreaks(rule, setup, invariant);
  }

  /** Returns each worker rule, a case that needs it, and the invariant that breaks without it. */
  static Stream<Arguments> workerRules() {
    return Stream.of(
        Arguments.of(
            WorkerRule.ACKNOWLEDGE_BEHIND_A_BARRIER, Setup.of(1), ProtocolInvariants.ORDER),
        Arguments.of(
            WorkerRule.FACTS_COVER_WHAT_WAS_IN_HAND,
            Setup.of(2, FAILURE, RETRY).workers(1).slots(3).attempts(1).relaunching(),
            ProtocolInvariants.NO_LOSS),
        Arguments.of(
            WorkerRule.A_BROKEN_BARRIER_IS_VOID, Setup.of(1, ROLLBACK), ProtocolInvariants.ORDER),
        Arguments.of(
            WorkerRule.EXIT_BEHIND_A_BARRIER,
            Setup.of(1),
            ProtocolInvariants.DOUBT_IS_NEVER_SUCCESS),
        Arguments.of(
            WorkerRule.AN_END_IS_OF_ITS_EPOCH,
            Setup.of(1, FAILURE, RETRY, FREEZE).attempts(1).relaunching(),
            ProtocolInvariants.DOUBT_IS_NEVER_SUCCESS),
        Arguments.of(
            WorkerRule.PARK_WHAT_ANOTHER_HOLDS, Setup.of(1, REDELIVERY), ProtocolInvariants.ORDER),
        Arguments.of(
            WorkerRule.COPIES_BEFORE_THE_CHUNK_GOES,
            Setup.of(2, FAILURE).inChunksOf(2),
            ProtocolInvariants.ORDER),
        // A parked delivery can block only an item that is published later.
        Arguments.of(
            WorkerRule.PARKING_TAKES_NO_SLOT,
            Setup.of(2, REDELIVERY).overlapping(),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            WorkerRule.LEASES_ARE_NOT_OUTLIVED, Setup.of(1, FREEZE), ProtocolInvariants.LEASE),
        Arguments.of(
            WorkerRule.EXTEND_BEHIND_A_BARRIER,
            Setup.of(1, PARTITION, ROLLBACK).growing(),
            ProtocolInvariants.LEASE),
        Arguments.of(
            WorkerRule.DELIVERIES_FILL_THE_BACKLOG,
            Setup.of(1).needing(1),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            WorkerRule.ENDED_ITEMS_FREE_THEIR_DELIVERIES,
            Setup.of(1).finding(1).needing(2, 1),
            ProtocolInvariants.LIVE_END),
        Arguments.of(
            WorkerRule.A_TOKEN_IS_FOR_ONE_START,
            Setup.of(1, ROLLBACK, FAILURE, CUT).workers(1),
            ProtocolInvariants.ONE_COMMIT),
        Arguments.of(
            WorkerRule.STOPPED_WORK_IS_NOT_DONE,
            Setup.of(1, STOP),
            ProtocolInvariants.FINISHED_WORK));
  }

  @ParameterizedTest
  @MethodSource("workerRules")
  void withoutARuleOfTheWorkerAnInvariantBreaks(WorkerRule rule, Setup setup, String invariant) {
    breaks(rule.name(), new Model(setup, LedgerRules.whole(), rule, true), invariant);
  }

  @Test
  void aHandlerThatOutlivesItsWorkerBreaksAnInvariant() {
    Model model = new Model(Setup.of(1, CRASH), LedgerRules.whole(), null, false);
    breaks("A handler dies with its worker", model, ProtocolInvariants.QUIET_END);
  }

  private static void breaks(String rule, Model model, String invariant) {
    Explorer.Report report = Explorer.explore(model);
    ModelReport.without(rule, model.setup, report);
    assertThat(report.violation()).as("without %s: %s", rule, report).startsWith(invariant);
    // The trace is empty if no end can be reached even from the first state.
    if (!invariant.equals(ProtocolInvariants.LIVE_END)) {
      assertThat(report.trace()).isNotEmpty();
    }
  }

  @Test
  void everyRuleIsRemovedByATest() {
    assertThat(Stream.concat(ledgerRules(), slowLedgerRules()).map(row -> row.get()[0]))
        .containsExactlyInAnyOrder(
            EnumSet.complementOf(EnumSet.copyOf(LedgerRule.ofSubmittedJobs())).toArray());
    assertThat(workerRules().map(row -> row.get()[0]))
        .containsExactlyInAnyOrder((Object[]) WorkerRule.values());
  }
}
