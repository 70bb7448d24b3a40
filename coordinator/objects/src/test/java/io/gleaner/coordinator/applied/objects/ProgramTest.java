package io.gleaner.coordinator.applied.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.failure.GleanerException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ProgramTest {
  @Test
  void aContainerIsAProgram() {
    Program program =
        program(
            "\"name\": \"c\", \"command\": [\"a\"], \"args\": [\"$(X)\", \"$(Y) $$(X)\"],"
                + " \"env\": [{\"name\": \"X\", \"value\": \"1\"}], \"workingDir\": \"/w\"");

    assertThat(program)
        .isEqualTo(
            new Program(
                "c",
                List.of("a", "1", "$(Y) $(X)"),
                Map.of("X", "1"),
                "/w",
                List.of(),
                Program.DEFAULT_GRACE_SECONDS,
                false));
  }

  @Test
  void argsAloneAreTheCommand() {
    assertThat(program("\"args\": [\"a\", \"b\"]").command()).containsExactly("a", "b");
  }

  @Test
  void withoutEitherThereIsNothingToRun() {
    assertThatThrownBy(() -> program("\"name\": \"c\""))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("no command");
  }

  private static Program program(String container) {
    return Program.of(
        StoredObject.created(
            new ObjectKey(Kind.JOB, "pi"),
            "u",
            Instant.EPOCH,
            Json.of(
                "{\"spec\": {\"template\": {\"spec\": {\"containers\": [{%s}]}}}}"
                    .formatted(container)),
            null));
  }
}
