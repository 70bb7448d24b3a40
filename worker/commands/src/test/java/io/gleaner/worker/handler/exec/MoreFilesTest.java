package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.worker.handler.posix.HandlerGuard;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands write to GLEANER_MORE. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Isolated("looks at the folder of the tests' worker")
class MoreFilesTest {
  private static Commands writing(String command) {
    return Commands.of("sh", "-c", command, "sh");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a\\nb c\\n        | a, b c",
        "a\\n\\nb           | a, , b",
        "a\\nb\\0c\\0        | a\\nb, c",
        "''                | ''"
      })
  void linesAreItemsOrWhatNulBytesEnd(String written, String items) throws Exception {
    try (Commands commands = writing("printf \"$1\" >\"$GLEANER_MORE\"")) {
      AttemptOutcome outcome = commands.run(written);
      assertThat(outcome.kind()).isEqualTo(Kind.DONE);
      assertThat(String.join(", ", outcome.found().stream().map(Bytes::text).toList()))
          .isEqualTo(items.replace("\\n", "\n"));
    }
  }

  @Test
  void anAttemptThatFailsFindsNothingNorDoesTheNextFindItsFile() throws Exception {
    try (Commands commands =
        writing("test ! -e \"$GLEANER_MORE\" && echo x >\"$GLEANER_MORE\"; exit \"$1\"")) {
      assertThat(commands.run("1").found()).isEmpty();
      assertThat(commands.run("0").found()).containsExactly(Bytes.utf8("x"));
      assertThat(HandlerGuard.folder(Commands.WORKER)).isEmptyDirectory();
    }
    assertThat(HandlerGuard.folder(Commands.WORKER)).doesNotExist();
  }

  @Test
  void tooManyAtOnceFailForGood() throws Exception {
    try (Commands commands = writing("seq \"$1\" >\"$GLEANER_MORE\"")) {
      assertThat(commands.run("65536").found()).hasSize(65_536);
      AttemptOutcome outcome = commands.run("65537");
      assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
      assertThat(outcome.error()).contains("added more than 65,536 items");
    }
  }

  @Test
  void soDoThoseThatAreTooLargeTogether() throws Exception {
    try (Commands commands = writing("head -c \"$1\" /dev/zero | tr '\\0' x >\"$GLEANER_MORE\"")) {
      assertThat(commands.run("8388608").found()).hasSize(1);
      assertThat(commands.run("8388609").kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    }
  }
}
