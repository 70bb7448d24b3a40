package io.gleaner.coordinator.submitted;

import static io.gleaner.coordinator.submitted.Invariant.ALL_CAN_SETTLE;
import static io.gleaner.coordinator.submitted.Invariant.DELETION_IS_FINAL;
import static io.gleaner.coordinator.submitted.Invariant.ENDED_ITEMS_LEAVE_THE_LIST;
import static io.gleaner.coordinator.submitted.Invariant.EXPIRY_FOLLOWS_ON_END;
import static io.gleaner.coordinator.submitted.Invariant.LEADERS_ARE_UNDISTURBED;
import static io.gleaner.coordinator.submitted.Invariant.MARKED_ENDS_WERE_HANDLED;
import static io.gleaner.coordinator.submitted.Invariant.NO_FOREIGN_ITEM;
import static io.gleaner.coordinator.submitted.Invariant.NO_LOST_ITEM;
import static io.gleaner.coordinator.submitted.Invariant.ONLY_SEALED_LISTS_RUN;
import static io.gleaner.coordinator.submitted.Invariant.ON_END_FOLLOWS_THE_END;
import static io.gleaner.coordinator.submitted.Invariant.ON_END_RUNS_ALONE;
import static io.gleaner.coordinator.submitted.Invariant.OPEN_JOBS_ARE_DUE;
import static io.gleaner.coordinator.submitted.Invariant.SEALED_OR_ABANDONED;
import static io.gleaner.coordinator.submitted.Scenario.Feature.CALLBACK;
import static io.gleaner.coordinator.submitted.Scenario.Feature.CANCEL;
import static io.gleaner.coordinator.submitted.Scenario.Feature.CRASH;
import static io.gleaner.coordinator.submitted.Scenario.Feature.DELETE;
import static io.gleaner.coordinator.submitted.Scenario.Feature.EXPIRY;
import static io.gleaner.coordinator.submitted.Scenario.Feature.INDEX_CRASH;
import static io.gleaner.coordinator.submitted.Scenario.Feature.RETRY;
import static io.gleaner.coordinator.submitted.Scenario.Feature.SMALL_LIST;
import static io.gleaner.coordinator.submitted.Scenario.Feature.SMALL_QUERY;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.LedgerRule;
import io.gleaner.ledger.LedgerRules;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the protocol of submitted Jobs, and shows that each rule is needed by removing it. */
class SubmissionModelFaultIT {
  /** A rule, a case that needs it, and the invariant that breaks without it. */
  record Removal(Enum<?> rule, Scenario scenario, Invariant invariant) {}

  static Stream<Scenario> scenarios() {
    return Stream.of(
        Scenario.of(2, 1),
        Scenario.of(1, 2),
        Scenario.of(1, 1, DELETE, CRASH),
        Scenario.of(1, 1, EXPIRY, CRASH),
        Scenario.of(1, 1, INDEX_CRASH),
        Scenario.of(0, 2, DELETE, CRASH),
        Scenario.of(0, 1, RETRY, DELETE),
        Scenario.of(0, 1, RETRY, CANCEL),
        Scenario.of(0, 1, RETRY, EXPIRY),
        Scenario.of(0, 1, RETRY, INDEX_CRASH),
        Scenario.of(0, 1, RETRY, CRASH),
        Scenario.of(0, 2, RETRY, EXPIRY),
        Scenario.of(0, 2, CALLBACK),
        Scenario.of(2, 1, SMALL_QUERY),
        Scenario.of(1, 1, SMALL_QUERY, DELETE, CRASH),
        Scenario.of(1, 1, SMALL_LIST, EXPIRY, CRASH),
        Scenario.of(1, 1, SMALL_LIST, INDEX_CRASH),
        Scenario.of(0, 1, SMALL_LIST, RETRY, CRASH),
        Scenario.of(0, 1, SMALL_LIST, RETRY, CANCEL),
        Scenario.of(0, 1, SMALL_LIST, RETRY, DELETE));
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void theInvariantsHold(Scenario scenario) {
    SubmissionModelTest.holds(scenario);
  }

  static Stream<Removal> removals() {
    Scenario submit = Scenario.of(1, 1);
    Scenario crash = Scenario.of(1, 1, CRASH);
    Scenario retry = Scenario.of(0, 1, RETRY);
    Scenario expiry = Scenario.of(0, 2, RETRY, EXPIRY);
    Scenario small = Scenario.of(1, 1, SMALL_LIST, CRASH);
    return Stream.of(
        new Removal(LedgerRule.LISTS_ARE_STORED_ONCE, small, ENDED_ITEMS_LEAVE_THE_LIST),
        new Removal(
            LedgerRule.DELETION_PREVENTS_THE_LIST,
            Scenario.of(1, 1, SMALL_QUERY),
            SEALED_OR_ABANDONED),
        new Removal(
            LedgerRule.ENDS_WAIT_FOR_A_CALLBACK,
            Scenario.of(0, 2, CALLBACK),
            MARKED_ENDS_WERE_HANDLED),
        new Removal(ClientRule.LISTS_ARE_STORED_DURABLY, small, NO_LOST_ITEM),
        new Removal(LedgerRule.UNSEALED_JOBS_ARE_HIDDEN, submit, ONLY_SEALED_LISTS_RUN),
        new Removal(LedgerRule.DELETED_JOBS_STAY_DELETED, crash, OPEN_JOBS_ARE_DUE),
        new Removal(LedgerRule.DELETION_PREVENTS_THE_SEAL, submit, SEALED_OR_ABANDONED),
        new Removal(LedgerRule.SEALED_JOBS_ARE_NOT_ABANDONED, submit, SEALED_OR_ABANDONED),
        new Removal(LedgerRule.ABANDONMENT_RESPECTS_THE_LEAD, crash, LEADERS_ARE_UNDISTURBED),
        new Removal(LedgerRule.EXPIRY_NAMES_THE_GENERATION, expiry, EXPIRY_FOLLOWS_ON_END),
        new Removal(LedgerRule.EXPIRY_RESPECTS_THE_LEAD, expiry, LEADERS_ARE_UNDISTURBED),
        new Removal(LedgerRule.QUEUES_ARE_DELETED_FIRST, crash, ALL_CAN_SETTLE),
        new Removal(
            LedgerRule.UNFINISHED_ITEMS_KEEP_THE_QUEUES,
            Scenario.of(0, 1, RETRY, CANCEL),
            NO_LOST_ITEM),
        new Removal(LedgerRule.LEADERS_KEEP_THE_QUEUES, retry, LEADERS_ARE_UNDISTURBED),
        new Removal(LedgerRule.NEW_QUEUES_NEED_THE_LEAD, retry, ALL_CAN_SETTLE),
        new Removal(
            LedgerRule.RETRIES_NEED_THE_LEAD, Scenario.of(0, 1, RETRY, CANCEL), OPEN_JOBS_ARE_DUE),
        new Removal(
            LedgerRule.DELETION_PREVENTS_RETRIES,
            Scenario.of(0, 1, RETRY, DELETE),
            DELETION_IS_FINAL),
        new Removal(LedgerRule.ONLY_QUIET_ENDS_ARE_CLAIMED, crash, ON_END_FOLLOWS_THE_END),
        new Removal(LedgerRule.ENDS_HAVE_ONE_CLAIM, Scenario.of(0, 2), ON_END_RUNS_ALONE),
        new Removal(LedgerRule.HANDLED_ENDS_NAME_THE_GENERATION, retry, MARKED_ENDS_WERE_HANDLED),
        new Removal(ClientRule.QUEUES_HAVE_THEIR_OWN_NAMES, Scenario.of(2, 1), NO_FOREIGN_ITEM),
        new Removal(ClientRule.CONSUME_BEHIND_A_BARRIER, crash, ONLY_SEALED_LISTS_RUN),
        new Removal(ClientRule.DELETE_QUEUES_BEHIND_A_BARRIER, crash, NO_LOST_ITEM),
        new Removal(ClientRule.LATE_QUEUES_ARE_DELETED, submit, ALL_CAN_SETTLE),
        new Removal(ClientRule.ON_END_BEHIND_A_BARRIER, crash, ON_END_FOLLOWS_THE_END),
        new Removal(ClientRule.SETTLE_BEHIND_A_BARRIER, crash, OPEN_JOBS_ARE_DUE),
        new Removal(ClientRule.REMOVERS_NEED_THE_TOMBSTONE, crash, OPEN_JOBS_ARE_DUE),
        new Removal(ClientRule.STAMPS_ARE_COMPARED, retry, OPEN_JOBS_ARE_DUE),
        new Removal(
            ClientRule.ENTRIES_ARE_DURABLE, Scenario.of(1, 1, INDEX_CRASH), OPEN_JOBS_ARE_DUE),
        new Removal(ClientRule.SUBMITTERS_REPEAT_THE_ENTRY, submit, OPEN_JOBS_ARE_DUE),
        new Removal(ClientRule.RETRIES_WRITE_THE_ENTRY, retry, OPEN_JOBS_ARE_DUE),
        new Removal(
            ClientRule.DELETIONS_WRITE_THE_ENTRY, Scenario.of(0, 1, DELETE), ALL_CAN_SETTLE));
  }

  @ParameterizedTest
  @MethodSource("removals")
  void withoutARuleAnInvariantBreaks(Removal removal) {
    SubmissionModel.Report report =
        removal.rule() instanceof LedgerRule rule
            ? SubmissionModel.explore(removal.scenario(), LedgerRules.without(rule), null)
            : SubmissionModel.explore(
                removal.scenario(), LedgerRules.whole(), (ClientRule) removal.rule());
    assertThat(report.violated()).as("%s: %s", removal, report).isEqualTo(removal.invariant());
    assertThat(report.trace()).hasSizeGreaterThan(1);
  }

  @Test
  void everyRuleIsRemovedByATest() {
    assertThat(removals().map(removal -> removal.rule().name()))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(LedgerRule.ofSubmittedJobs().stream(), Stream.of(ClientRule.values()))
                .map(Enum::name)
                .toList());
  }
}
