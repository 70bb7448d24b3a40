package io.gleaner.faults.judge;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.process.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each line of {@code correct-runs.txt} twice. No check of Gleaner's may refuse or fail one.
 *
 * <pre>
 * === name
 * before: a line of Bash that prepares the folder
 * between: a line of Bash that runs between the two runs
 * line: the line of Bash that is tested
 * prints: its sorted lines of output, separated by a comma and a space
 * </pre>
 *
 * <p>{@code -Dgleaner.lines=REGEX} selects lines by a part of their name.
 */
class CorrectRunsIT {
  private static final List<String> OPTIONAL_PROGRAMS =
      List.of("curl", "jq", "perl", "python3", "sqlite3");

  static Stream<Named<Map<String, String>>> lines() {
    Pattern selection = Pattern.compile(System.getProperty("gleaner.lines", ""));
    return Pattern.compile("(?m)^=== ")
        .splitAsStream(Project.resource("correct-runs.txt"))
        .skip(1)
        .map(CorrectRunsIT::parse)
        .filter(line -> selection.matcher(line.getName()).find());
  }

  private static Named<Map<String, String>> parse(String text) {
    return Named.of(
        text.lines().findFirst().orElseThrow(),
        text.strip()
            .lines()
            .skip(1)
            .map(line -> line.split(": ", 2))
            .collect(toMap(parts -> parts[0], parts -> parts[1])));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("lines")
  @Execution(ExecutionMode.CONCURRENT)
  void aCorrectLineSucceedsTwice(Map<String, String> steps, @TempDir Path folder)
      throws IOException {
    for (String program : OPTIONAL_PROGRAMS) {
      assumeTrue(
          !steps.toString().contains(program)
              || Command.quietly(List.of("sh", "-c", "command -v " + program)),
          "skipped: " + program + " is not installed");
    }
    Workspace workspace = new Workspace(new Project("", false, "", "", List.of()), folder);
    String line = Objects.requireNonNull(steps.get("line"));

    for (String preparation : List.of("before", "between")) {
      assertThat(workspace.run(steps.getOrDefault(preparation, "")).exitCode()).isZero();
      Outcome outcome = workspace.run(line);

      assertThat(outcome.exitCode()).as("%s%n%s", line, outcome).isZero();
      assertThat(String.join(", ", outcome.sortedOutput()))
          .as("%s%n%s", line, outcome)
          .isEqualTo(steps.get("prints"));
    }
  }
}
