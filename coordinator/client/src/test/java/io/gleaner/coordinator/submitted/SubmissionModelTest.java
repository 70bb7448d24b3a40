package io.gleaner.coordinator.submitted;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.submitted.Scenario.Feature;
import io.gleaner.ledger.LedgerRules;
import org.junit.jupiter.api.Test;

/** The quick case of the model of submitted Jobs. {@link SubmissionModelFaultIT} has the rest. */
class SubmissionModelTest {
  @Test
  void aSubmissionKeepsTheInvariantsThroughACrashOfRedis() {
    holds(Scenario.of(1, 1, Feature.CRASH));
    holds(Scenario.of(1, 1, Feature.SMALL_LIST, Feature.CRASH));
  }

  static void holds(Scenario scenario) {
    SubmissionModel.Report report = SubmissionModel.explore(scenario, LedgerRules.whole(), null);
    assertThat(report.violated()).as("%s: %s", scenario, report).isNull();
  }
}
