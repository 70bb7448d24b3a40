package io.gleaner.coordinator.job.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class CommandDifferenceTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "-sH 'X-Mine: %s'",
        "--header=Mine:%s",
        "-u me:%s",
        "https://me:%s@host/a",
        "'Authorization: Bearer %s'"
      })
  void secretsAreMasked(String option) {
    // The command is one string for a shell, or has the value as a word of its own.
    for (String separator : List.of("\n", " (?=['m])")) {
      List<String> before =
          List.of(("a " + option.replace("%s", "secret1") + " | b").split(separator, -1));
      List<String> now =
          List.of(("c " + option.replace("%s", "secret2") + " | d").split(separator, -1));

      assertThat(CommandDifference.describe(before, now)).contains("***").doesNotContain("secret");
    }
  }

  @Test
  void otherTextWithAColonIsShown() {
    assertThat(
            CommandDifference.describe(
                List.of("echo key: http://a:80 | cat"), List.of("echo key: http://a:80 | rev")))
        .isEqualTo("its command was `… http://a:80 | cat` and is now `… http://a:80 | rev`");
  }
}
