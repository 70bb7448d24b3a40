package io.gleaner.worker.choice;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.exec.WrittenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SuccessCheckTest {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({
    "grep x {}, 1, true",
    "grep x {}, 0, false",
    "grep x {} >{}.empty, 1, true",
    "grep x {} >{}.full, 1, false"
  })
  void aMessageWithoutOutputIsReportedOnlyIfARuleHasAcceptedTheExitCode(
      String line, int exitCode, boolean reported) throws IOException {
    Files.writeString(folder.resolve("a.empty"), "");
    Files.writeString(folder.resolve("a.full"), "data");
    List<WorkerReport.Kind> reports = new ArrayList<>();
    SuccessCheck check =
        new SuccessCheck(
            new WrittenFiles(HandlerSettings.DEFAULT, List.of(Bytes.utf8(line))),
            ItemNames.WITHOUT_KEY,
            (kind, sentence) -> reports.add(kind));

    check.succeeded(
        new Assignment("job", 0, 1, 1, 1, Bytes.utf8(folder + "/a"), List::of),
        Stopwatch.start().outcome(AttemptOutcome.Kind.DONE, exitCode, Bytes.EMPTY, "", "a message"),
        null);

    assertThat(reports.contains(WorkerReport.Kind.ACCEPTED_WITH_MESSAGE)).isEqualTo(reported);
  }
}
