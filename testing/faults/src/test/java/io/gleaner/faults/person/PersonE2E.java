package io.gleaner.faults.person;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.session.QuickAnswer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A few sessions of a soak: what a person does at a terminal has no surprises. */
@Timeout(600)
class PersonE2E {
  private static final long SEED = 1;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void a_session_at_a_terminal_keeps_every_promise(int number) {
    Assumptions.assumeTrue(ProcFs.available(), "skipped: there is no /proc to see processes in");
    Assumptions.assumeTrue(
        Command.quietly(List.of("sh", "-c", "command -v script && command -v bash")),
        "skipped: there is no script or no bash to have a terminal with");
    Path gleaner = Path.of(System.getProperty("gleaner.program", "gleaner")).normalize();
    assertThat(gleaner).as("the assembled program").matches(Files::isExecutable);
    SessionOutcome outcome = new PersonSoak(gleaner.toAbsolutePath(), SEED, folder).run(number);
    // How quickly is for the soak to say, which has the machine to itself; a hang is another
    // promise.
    assertThat(outcome.violations())
        .as("evidence in %s", outcome.folder())
        .allMatch(violation -> violation.invariant().equals(new QuickAnswer().name()));
  }
}
