package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FillCommandTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void aJobThatIsNotSealedHasNoEndToFollow() {
    assertThat(gleaner("fill", "--job", "x", "--follow", "--no-seal")).isEqualTo(2);
    assertThat(said()).contains("--follow", "--no-seal", "leave one out");
  }

  @Test
  void withoutFollowingThereAreNoResultsToWrite() {
    assertThat(gleaner("fill", "--job", "x", "--results", "out.jsonl")).isEqualTo(2);
    assertThat(said()).contains("add --follow", "gleaner results");
  }

  private int gleaner(String... arguments) {
    CliContext context =
        new CliContext(
            Map.of(),
            new ByteArrayInputStream(new byte[0]),
            new ByteArrayOutputStream(),
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return GleanerMain.run(arguments, context);
  }

  private String said() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
