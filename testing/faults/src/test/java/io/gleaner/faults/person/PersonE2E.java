package io.gleaner.faults.person;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.session.QuickAnswer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a few of the soak's simulated user sessions, and checks their promises. */
@Timeout(600)
class PersonE2E {
  private static final long SEED = 1;
  private static final int INTERRUPTED_WHILE_WORKING = 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void a_session_at_a_terminal_keeps_every_promise_that_is_not_about_speed(int number) {
    SessionOutcome outcome = session(number);
    assertThat(outcome.violations())
        .as("evidence in %s", outcome.folder())
        .filteredOn(violation -> !violation.invariant().equals(new QuickAnswer().name()))
        .isEmpty();
  }

  /** This test measures elapsed time, so it needs a quiet machine. */
  @Test
  @Tag("soak")
  void ctrl_c_during_the_work_is_answered_in_time() {
    SessionOutcome outcome = session(INTERRUPTED_WHILE_WORKING);
    assertThat(outcome.acts())
        .as("Ctrl-C was pressed")
        .anyMatch(act -> !act.interrupts().isEmpty());
    assertThat(outcome.violations()).as("evidence in %s", outcome.folder()).isEmpty();
  }

  private SessionOutcome session(int number) {
    Assumptions.assumeTrue(ProcFs.available(), "skipped: there is no /proc to see processes in");
    Assumptions.assumeTrue(
        Command.quietly(List.of("sh", "-c", "command -v script && command -v bash")),
        "skipped: there is no script or no bash to have a terminal with");
    Path gleaner = Path.of(System.getProperty("gleaner.program", "gleaner")).normalize();
    assertThat(gleaner).as("the assembled program").matches(Files::isExecutable);
    return new PersonSoak(gleaner.toAbsolutePath(), SEED, folder).run(number);
  }
}
