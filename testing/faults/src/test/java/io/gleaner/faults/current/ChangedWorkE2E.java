package io.gleaner.faults.current;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.current.Declaration.Effect;
import io.gleaner.faults.current.Declaration.Trial;
import io.gleaner.faults.ssh.StandInSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each trial of declarations.txt before and after its change. What counts gives the fresh
 * result, a refusal or a notice, and never silence. What is excused gives nothing but silence.
 *
 * <p>{@code -Dgleaner.trials=REGEX} selects trials.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangedWorkE2E {
  /** A regular expression that selects some trials by their titles. */
  private static final String WANTED = System.getProperty("gleaner.trials", ".*");

  @TempDir Path folder;

  private record Run(int exitCode, String out, String err) {
    /** Returns the lines that are neither the plan, nor progress, nor the summary. */
    List<String> notices() {
      return err.lines()
          .filter(line ->
              !line.matches(
                  "(gleaner: )?(complete: .*|.* is complete: .*|.* done \\(.*|.*\\d up to date\\b.*)"))
          .toList();
    }
  }

  Stream<Trial> trials() {
    return Declaration.all().stream()
        .flatMap(declaration -> declaration.trials().stream())
        .filter(trial -> trial.toString().matches(WANTED));
  }

  @ParameterizedTest
  @MethodSource("trials")
  void aRefreshDoesWhatIsDeclared(Trial trial) throws IOException {
    String[] parts = trial.script().split("\n", 2);
    boolean hasCondition = parts[0].startsWith("needs ");
    assumeTrue(
        !hasCondition || run(parts[0].substring("needs ".length()), "any", 1).exitCode() == 0,
        "skipped: this trial " + parts[0]);
    String script = hasCondition ? parts[1] : trial.script();
    Run first = run(script, "job", 1);
    assertThat(first.exitCode()).as(first.err()).isZero();

    Run second = run(script, "job", 2);

    assertThat(second.exitCode())
        .as(second.err())
        .isEqualTo(trial.effect() == Effect.REFUSED ? 2 : 0);
    switch (trial.effect()) {
      case EXCUSED -> {
        assertThat(second.notices()).isEmpty();
        assertThat(second.err()).containsPattern("\\b1 up to date").doesNotContain(" running");
        assertThat(second.out()).isEqualTo(first.out());
      }
      case RUNS -> assertThat(second.out()).isEqualTo(freshOutput(script, first));
      case REFUSED -> {
        assertThat(second.err())
            .contains(trial.text())
            .containsPattern("redo.?[aA]ll.*new.?[cC]ommand")
            .doesNotContain("secret");
        assertThat(freshOutput(script, first)).isNotEmpty();
      }
      case NOTICE -> {
        assertThat(second.notices()).singleElement().asString().contains(trial.text());
        assertThat(run(script, "job", 2).notices()).isEqualTo(second.notices());
        assertThat(freshOutput(script, first)).isNotEmpty();
      }
    }
  }

  /** Proves that the trial's change matters. */
  private String freshOutput(String script, Run first) throws IOException {
    Run fresh = run(script, "fresh", 2);
    assertThat(fresh.exitCode()).as(fresh.err()).isZero();
    assertThat(fresh.out()).as(fresh.err()).isNotEqualTo(first.out());
    return fresh.out();
  }

  private Run run(String script, String job, int version) throws IOException {
    Path out = folder.resolve(".out");
    Path err = folder.resolve(".err");
    ProcessBuilder bash =
        new ProcessBuilder("bash", "-c", Declaration.resource("functions.sh") + script)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile());
    bash.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
    bash.environment().putAll(StandInSsh.variablesIn(folder));
    bash.environment().put("JOB", job);
    bash.environment().put("V", Integer.toString(version));
    Process process = bash.start();
    try {
      int exitCode = process.onExit().orTimeout(3, TimeUnit.MINUTES).join().exitValue();
      return new Run(exitCode, Files.readString(out), Files.readString(err));
    } finally {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
    }
  }
}
