package io.gleaner.coordinator.cli.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ResultOptionsTest {
  @TempDir private Path folder;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private Path file = Path.of("");
  private JobFiles files = new JobFiles(new StateFolder(new JobName("x"), file), "");

  @BeforeEach
  void prepare() {
    file = folder.resolve("out.jsonl");
    StateFolder state = new StateFolder(new JobName("x"), folder.resolve("state"));
    files = new JobFiles(state, "u-1").prepare();
  }

  /** A coordinator's pod has a volume for the results, and little room besides. */
  @Test
  void theFileIsTheOnlyCopyOfTheResultsOfAJobThatRunsElsewhere() throws IOException {
    ResultOptions options = options("--results", file.toString());
    for (int i = 0; i < 2; i++) {
      try (Results results = open(options)) {
        add(results);
      }
    }
    assertThat(Files.readAllLines(file)).hasSize(2);
    assertThat(files.results()).doesNotExist();
  }

  @Test
  void whatWasShownOnStandardOutputBeforeComesIntoTheFileToo() throws IOException {
    try (Results results = open(options())) {
      add(results);
      results.print(false);
    }
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("0\n");
    try (Results results = open(options("--results", file.toString()))) {
      add(results);
    }
    assertThat(Files.readAllLines(file)).hasSize(2);
  }

  @Test
  void aTableHasAllThatWasCollectedBefore() throws IOException {
    Path table = folder.resolve("out.csv");
    for (int i = 1; i <= 2; i++) {
      try (Results results = open(options("--results", table.toString()))) {
        add(results);
      }
      assertThat(table).content().hasLineCount(1 + i);
    }
    try (Results results = open(options("--results", table.toString()))) {
      // Refused before anything was done: what is there stays.
      Files.delete(table);
    }
    assertThat(table).doesNotExist();
  }

  @Test
  void aFileThatIsDeletedWhileResultsAreWrittenIsNoSuccess() throws IOException {
    Results results = open(options("--results", file.toString()));
    add(results);
    Files.delete(file);

    assertThatThrownBy(results::close).hasMessageContaining("Results are missing from " + file);
  }

  @Test
  void resultsDoNotReplaceTheItems() throws IOException {
    Files.writeString(file, "a\n");
    ItemOptions items =
        CommandLine.populateCommand(
            new ItemOptions(), "-a", folder.resolve("./out.jsonl").toString());
    items.combine(List.of());
    assertThatThrownBy(() -> options("--results", file.toString()).check(items))
        .hasMessageContaining("would replace the items");
    options("--results", folder.resolve("other.csv").toString()).check(items);
    ItemOptions combined = CommandLine.populateCommand(new ItemOptions());
    combined.combine(List.of("::::", file.toString(), ":::", "1", "2"));
    assertThatThrownBy(() -> options("--results", file.toString()).check(combined))
        .hasMessageContaining("would replace the items");
  }

  @Test
  void standardOutputIsNoFile() {
    assertThatThrownBy(() -> options("--results", "-").check())
        .hasMessageContaining("without it, results go to standard output");
  }

  private Results open(ResultOptions options) {
    ResultDelivery delivery = new ResultDelivery(options.plan(), job());
    Results results = delivery.openForFill();
    delivery.addDestinations(results, /* again= */ false);
    return results;
  }

  private static void add(Results results) {
    long next = results.next();
    Bytes output = Bytes.utf8(next + "\n");
    results.add(
        new ItemResult(
            next,
            next,
            Bytes.EMPTY,
            1,
            "w",
            true,
            0,
            0,
            0,
            output,
            "",
            OutputFile.NONE,
            List.of()));
    results.sync();
  }

  private static ResultOptions options(String... arguments) {
    return CommandLine.populateCommand(new ResultOptions(), arguments);
  }

  private ShownJob job() {
    PrintStream err = new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8);
    return new ShownJob(
        files.prepare(),
        new CliContext(Map.of(), new ByteArrayInputStream(new byte[0]), out, err),
        OutputPrinter.Screen.NONE,
        ItemResult::item);
  }
}
