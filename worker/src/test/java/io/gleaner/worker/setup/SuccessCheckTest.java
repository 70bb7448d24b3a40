package io.gleaner.worker.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.PipeEnd;
import io.gleaner.worker.handler.Stopwatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessCheckTest {

  private static final Assignment ITEM =
      new Assignment("job", 0, 1, 1, 1, Bytes.utf8("a"), List::of);

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '@',
      textBlock =
          """
      zcat {} | sort                        @ true
      sh -c "zcat {} | sort"                @ true
      zcat {} | sort >{}.empty              @ true
      zcat {} | sort >{}.full               @ false
      zcat {} | sort -o {}.full             @ false
      zcat {} | sort >>all.txt              @ false
      set -o pipefail; zcat {} | sort       @ false
      zcat {} || true                       @ false
      grep "a|b" {}                         @ false
      upload $(echo {} | cut -c1)           @ false
      case {} in a|b) upload;; esac         @ false
      """)
  void aMessageWithoutOutputIsReportedOnlyForAPipeThatMayHaveFailed(String line, boolean reported)
      throws IOException {
    Files.writeString(folder.resolve("a.empty"), "");
    Files.writeString(folder.resolve("a.full"), "data");
    List<WorkerReport.Kind> reports = new ArrayList<>();
    SuccessCheck check =
        new SuccessCheck(
            HandlerSettings.DEFAULT,
            List.of(Bytes.utf8(line)),
            ItemNames.WITHOUT_KEY,
            (kind, sentence) -> reports.add(kind));

    check.succeeded(
        new Assignment("job", 0, 1, 1, 1, Bytes.utf8(folder + "/a"), List::of),
        Stopwatch.start().outcome(AttemptOutcome.Kind.DONE, 0, Bytes.EMPTY, "", "a message"),
        null,
        PipeEnd.UNKNOWN);

    assertThat(reports.contains(WorkerReport.Kind.EMPTY_PIPE)).isEqualTo(reported);
  }

  @ParameterizedTest
  @CsvSource({
    "HIDES_FAILURE, output, a message, FAILED_PIPE",
    "HIDES_FAILURE, '', a message, FAILED_PIPE",
    "HIDES_FAILURE, output, '', ''",
    "HIDES_KILL, output, '', FAILED_PIPE",
    "SOUND, '', a message, ''"
  })
  void knownExitCodesReplaceTheGuess(PipeEnd pipe, String output, String message, String report) {
    List<String> reports = new ArrayList<>();

    check(reports)
        .succeeded(
            ITEM,
            Stopwatch.start().outcome(AttemptOutcome.Kind.DONE, 0, Bytes.utf8(output), "", message),
            null,
            pipe);

    assertThat(String.join("", reports).split(" ", 2)[0]).isEqualTo(report);
  }

  @ParameterizedTest
  @CsvSource({"a.sha256, 0, true", "a.log, 0, false", "a, 0, false", "a.large, 20000, false"})
  void aSmallFileBesideTheOutputMustNotHaveItsTemporaryPath(
      String name, int padding, boolean reported) throws IOException {
    Path output = folder.resolve("a");
    Files.writeString(folder.resolve(name), " ".repeat(padding) + output);
    List<String> reports = new ArrayList<>();

    check(reports)
        .succeeded(
            ITEM,
            Stopwatch.start().outcome(AttemptOutcome.Kind.DONE, 0, Bytes.EMPTY, "", ""),
            Bytes.utf8(output.toString()),
            PipeEnd.UNKNOWN);

    assertThat(reports)
        .isEqualTo(
            reported ? List.of("TEMPORARY_PATH_IN_FILE a.sha256 of item 1 \"a\"") : List.of());
  }

  private static SuccessCheck check(List<String> reports) {
    return new SuccessCheck(
        HandlerSettings.DEFAULT,
        List.of(Bytes.utf8("zcat {} | sort")),
        ItemNames.WITHOUT_KEY,
        (kind, sentence) -> reports.add(kind + " " + sentence));
  }
}
