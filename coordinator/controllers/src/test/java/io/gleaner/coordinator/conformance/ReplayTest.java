package io.gleaner.coordinator.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplayTest {
  private static final String REFUSED =
      "{\"spec\": {\"backoffLimit\": -1}, \"restartPolicy\": \"Never\", \"rejected\":"
          + " \"Job.batch \\\"x\\\" is invalid: spec.backoffLimit: Invalid value: -1: must be\"}";

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  @TempDir private Path folder;

  @Test
  void printsALineForEachRecordingInTheOrderOfTheirNames() throws IOException {
    Files.writeString(folder.resolve("b.json"), REFUSED);
    Files.writeString(folder.resolve("a.json"), REFUSED);
    Files.writeString(folder.resolve("README.md"), "not a recording");
    assertThat(replay()).isTrue();
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("pass a\npass b\n");
  }

  @Test
  void aDifferenceIsALine() throws IOException {
    Files.writeString(folder.resolve("a.json"), REFUSED.replace("-1}", "1}"));
    assertThat(replay()).isFalse();
    assertThat(out.toString(StandardCharsets.UTF_8))
        .startsWith("FAIL a: the spec is accepted, recorded was a refusal:");
  }

  @Test
  void whatIsNoRecordingFailsAndTheOthersAreReplayed() throws IOException {
    Files.writeString(folder.resolve("a.json"), "{\"shopping\": []}");
    Files.writeString(folder.resolve("b.json"), "{");
    Files.writeString(folder.resolve("c.json"), REFUSED);
    assertThat(replay()).isFalse();
    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .startsWith("FAIL a.json: ")
                    .contains("is no recording: it has none of the shapes"),
            line ->
                assertThat(line)
                    .startsWith("FAIL b.json: ")
                    .contains("is no recording: it is no JSON."),
            line -> assertThat(line).isEqualTo("pass c"));
  }

  @Test
  void withoutARecordingThereIsNothingToSay() {
    assertThatThrownBy(this::replay).hasMessageContaining("There is no recording in");
    Path none = folder.resolve("none");
    assertThatThrownBy(() -> RecordingFolder.files(none))
        .hasMessageContaining("There is no folder");
  }

  private boolean replay() {
    return Replay.replay(folder, new PrintStream(out, true, StandardCharsets.UTF_8));
  }
}
