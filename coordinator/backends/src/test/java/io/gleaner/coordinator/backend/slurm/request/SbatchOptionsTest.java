package io.gleaner.coordinator.backend.slurm.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SbatchOptionsTest {
  static SbatchOptions options(String line) {
    return SbatchOptions.of(SbatchOptions.split(line));
  }

  @Test
  void quotesGroupWordsAndNothingIsExpanded() {
    assertThat(SbatchOptions.split(" --comment='a  b' -C \"x&y \\\"z\\\"\" a\\ b $(id) '' "))
        .containsExactly("--comment=a  b", "-C", "x&y \"z\"", "a b", "$(id)", "");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--partition=long",
        "--partition long",
        "-p long",
        "-plong",
        "-p a --exclusive -t 5 -p long"
      })
  void anOptionIsFoundInEachOfItsForms(String line) {
    assertThat(options(line).value("partition")).contains("long");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "long | 'long' is not an option of sbatch",
        "--exclusive job.sh | 'job.sh' is not an option of sbatch",
        "--comment='a | never closed",
        "--wrap=true | --wrap cannot be used",
        "-a 1-10 | --array cannot be used",
        "-N 4 | one task on one node",
        "--ntasks=8 | one task on one node",
        "-o out.txt | gleaner logs",
        "--wait | --wait cannot be used"
      })
  void whatWouldBreakTheSubmissionIsRefused(String line, String message) {
    assertThatThrownBy(() -> options(line)).hasMessageContaining(message);
  }

  @Test
  void variablesAreDefaultsThatSbatchReadsItself() {
    SbatchOptions options =
        options("-p long")
            .withDefaultsFrom(Map.of("SBATCH_PARTITION", "short", "SBATCH_EXCLUSIVE", "user"));

    assertThat(options.value("partition")).contains("long");
    assertThat(options.value("exclusive")).contains("user");
    assertThat(options.words()).containsExactly("-p", "long");
  }

  @Test
  void oneNodeAndOneTaskAreAccepted() {
    assertThat(options("-N1 --ntasks 1").words()).containsExactly("-N1", "--ntasks", "1");
  }
}
