package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.input.OtherInputException;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComposeAdviceTest {
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final CliContext context =
      new CliContext(
          Map.of("GLEANER_COMPOSE_WORKERS", "4"),
          InputStream.nullInputStream(),
          new ByteArrayOutputStream(),
          new PrintStream(err, true, StandardCharsets.UTF_8));

  @Test
  void anotherListIsAnsweredWithVariables() {
    context.tell(new OtherInputException("it is longer."), /* verbose= */ false);

    assertThat(said())
        .contains("add --update to FILL_OPTIONS", "another JOB")
        .doesNotContain("--refresh");
  }

  @Test
  void theRefusalOfRefreshDoesNotSuggestARun() {
    assertThat(GleanerMain.run(new String[] {"fill", "--job=x", "--refresh"}, context))
        .isEqualTo(2);

    assertThat(said()).contains("add --update to FILL_OPTIONS").doesNotContain("gleaner run");
  }

  @Test
  void aSuggestedCommandRunsInTheCoordinatorsContainer() {
    context.say("Run gleaner status x.");

    assertThat(said()).contains("docker compose run --rm --no-deps coordinator status x");
  }

  @Test
  void aSuggestedCommandNamesTheNamespaceOfTheOverlay() {
    new CliContext(
            Map.of("GLEANER_OVERLAY", "1", "GLEANER_OVERLAY_NAMESPACE", "team"),
            InputStream.nullInputStream(),
            new ByteArrayOutputStream(),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .say("Run gleaner status x.");

    assertThat(said()).contains("k8s-manifests/run-in-cluster -n team gleaner status x");
  }

  @Test
  void aNightlyJobIsAdvisedInTermsOfItsValues() {
    new CliContext(
            Map.of("GLEANER_OVERLAY", "nightly"),
            InputStream.nullInputStream(),
            new ByteArrayOutputStream(),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .tell(new OtherInputException("it is longer."), /* verbose= */ false);

    assertThat(said()).contains("add --refresh to FILL_OPTIONS", "another JOB");
  }

  private String said() {
    return err.toString(StandardCharsets.UTF_8);
  }
}
