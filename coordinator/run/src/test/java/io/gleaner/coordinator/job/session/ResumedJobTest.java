package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import io.gleaner.retry.RetryPolicy;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What a Job that is there lets another run ask for. */
@NullMarked
class ResumedJobTest {
  private static final String ITEMS = "{\"items\":\"lines\",\"command\":[\"cat\"]}";

  private final MemoryServers stage = new MemoryServers();

  @Test
  void limitsAndDelaysMayChange() {
    String uid = open(Specs.of(ITEMS), false);
    LedgerSpec other =
        Specs.of(
            ITEMS, LedgerSpec.DEFAULT_LEASE_MILLIS, new RetryPolicy(9, 1, 2), 3, 2, 1, 99, false);
    assertThat(open(other, false)).isEqualTo(uid);
    try (JobSession session = stage.attach("reader")) {
      assertThat(session.summary().spec()).isEqualTo(other);
    }
  }

  @Test
  void aChangedRateHoldsUntilTheNextRun() {
    LedgerSpec spec = Specs.of(ITEMS).withStepMicros(1_000);
    try (JobSession run = stage.open("runner", spec, false);
        JobSession user = stage.attach("user")) {
      run.lead();
      user.setRate(5_000);

      run.lead();
      run.refreshed().lead();

      assertThat(user.summary().spec()).isEqualTo(spec.withStepMicros(5_000));
    }
    open(spec, false);
    try (JobSession session = stage.attach("reader")) {
      assertThat(session.summary().spec()).isEqualTo(spec);
    }
  }

  @Test
  void anotherCommandNeedsAWord() {
    String uid = open(Specs.of(ITEMS), false);
    LedgerSpec other = Specs.of(ITEMS.replace("cat", "tac"));
    assertThatThrownBy(() -> open(other, false))
        .hasMessageContaining("command was `cat` and is now `tac`")
        .hasMessageContaining("--new-command");
    assertThat(open(other, true)).isEqualTo(uid);
    assertThat(open(other, false)).isEqualTo(uid);
  }

  @Test
  void otherItemsAndWhatWorkersGoByAreRefused() {
    open(Specs.of(ITEMS), false);
    assertThatThrownBy(() -> open(Specs.of(ITEMS.replace("lines", "nul")), true))
        .hasMessageContaining("items was \"lines\" and is now \"nul\"")
        .hasMessageNotContaining("--new-command");
    assertThatThrownBy(() -> open(Specs.speculating(Specs.of(ITEMS), true), true))
        .hasMessageContaining("speculate was false and is now true");
    // The ledger would take a chunk's message for other items than it carries.
    assertThatThrownBy(() -> open(Specs.chunksOf(Specs.of(ITEMS), 32), true))
        .hasMessageContaining("chunk was 512 and is now 32");
  }

  @Test
  void aJobKeepsItsChunksIfANewOneWouldHaveNone() {
    String uid = open(Specs.of(ITEMS), false);

    assertThat(open(Specs.chunksOf(Specs.of(ITEMS), 0), false)).isEqualTo(uid);
    try (JobSession session = stage.attach("reader")) {
      assertThat(session.summary().spec().chunk()).isEqualTo(512);
    }
  }

  private String open(LedgerSpec spec, boolean newCommand) {
    try (JobSession session = stage.open("runner", spec, newCommand)) {
      return session.uid();
    }
  }
}
