package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.results.output.FolderDestination;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.results.output.PrintedResults;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.coordinator.results.output.ResultTable;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.output.TableDestination;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ItemResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.Notices;
import io.gleaner.item.AttemptId;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the collector does with outputs that attempts have left in files. */
@NullMarked
@Timeout(60)
class LargeResultsTest {
  @TempDir private Path folder;
  private final MemoryServers servers = new MemoryServers();
  private final JobSession session = servers.open("run");
  private final LedgerCalls worker = servers.connect();
  private JobFiles files;

  @BeforeEach
  void fillTwoItems() {
    files =
        new JobFiles(new StateFolder(MemoryServers.JOB, folder.resolve("state")), "u").prepare();
    servers.filler(session, MemoryServers.input(2)).fill(true);
    worker.send(new LedgerRequest.Register(Samples.worker("w")));
  }

  @AfterEach
  void disconnect() {
    worker.close();
    session.close();
  }

  @Test
  void onlyTheCommittedAttemptShowsAndTheOthersFilesGo() throws IOException {
    Grant lost = claim(0);
    write(lost, "of the lost attempt\n");
    worker.send(new LedgerRequest.Release("w", List.of(lost), true));
    commit(claim(0), "first\nsecond");
    commit(claim(1), "third\n");

    assertThat(printed(true)).isEqualTo("item 0\tfirst\nitem 0\tseconditem 1\tthird\n");
    assertThat(files.attempts().path()).doesNotExist();
    assertThat(printed(false)).as("printed again").isEqualTo("first\nsecondthird\n");
  }

  @Test
  void whileTheJobRunsOnlyFilesThatCannotBeCommittedAreRemoved() throws IOException {
    Grant lost = claim(0);
    LargeOutput superseded = write(lost, "superseded");
    worker.send(new LedgerRequest.Release("w", List.of(lost), true));
    servers.server.advance(5);
    LargeOutput running = write(claim(0), "running");
    Grant dropped = claim(1);
    LargeOutput withoutLease = write(dropped, "its worker may regain the lease");
    worker.send(new LedgerRequest.Release("w", List.of(dropped), true));

    try (Results results = Results.open(files, files.results())) {
      assertThat(new Collector(session, results, error -> {}).finish(new StopSignal())).isTrue();
    }

    assertThat(files.attempts().file(superseded.name())).doesNotExist();
    assertThat(files.attempts().file(running.name())).exists();
    assertThat(files.attempts().file(withoutLease.name())).exists();
  }

  @Test
  void aCollectorThatDiesBeforeTheLogIsSyncedLosesNothing() throws IOException {
    commit(claim(0), "a\n");
    commit(claim(1), "b\n");
    try (Results results = Results.open(files, files.results())) {
      results.tell(result -> {
        throw new IllegalStateException("died");
      });
      assertThatThrownBy(() -> Collector.showAll(session, results)).hasMessage("died");
    }

    assertThat(printed(false)).isEqualTo("a\nb\n");
  }

  @Test
  void anOutputThatIsNotHereIsAnErrorAndStaysInTheLedger() throws IOException {
    Grant grant = claim(0);
    Files.delete(files.attempts().file(commit(grant, "a\n").name()));

    assertThatThrownBy(() -> printed(false)).hasMessageContaining("is missing from");
    assertThat(session.summary().waitingResults()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyTheLargeOutputsThatReplacedLinesNameLeaveTheirFolder(boolean keepsCopy)
      throws IOException {
    Path lines = folder.resolve("out.jsonl");
    Path large = Files.writeString(folder.resolve("0.1700000000000000.stdout"), "large");
    try (ResultLog other =
        ResultLog.open(lines, JobName.generate().value(), EarlierResults.none("other"))) {
      ItemResults.add(
          other,
          ItemResults.done(0, Bytes.utf8("a"), Bytes.EMPTY)
              .with(new LargeOutput(large.toString(), 5)));
    }
    Path outputs = folder.resolve("out.jsonl.files");
    assertThat(outputs.resolve(large.getFileName())).exists();
    Path mine = Files.writeString(outputs.resolve("2024.01.csv"), "mine");

    if (keepsCopy) {
      new ResultBackups(Notices.NONE).keepReplacedLines(lines, "next");
      assertThat(folder.resolve(".out.jsonl.replaced.files").resolve(large.getFileName())).exists();
    }
    try (Results results = Results.open(files, files.results())) {
      results.deliverTo(new LinesDestination(results.log(), lines));
    }

    assertThat(outputs.toFile().list()).containsExactly("2024.01.csv");
    assertThat(mine).hasContent("mine");
  }

  @ParameterizedTest
  @ValueSource(strings = {".gleaner", ".gleaner-draft", ".gleaner-stderr/notes"})
  void aFolderPerItemIsRefusedWhereTheUserHasOneOfItsHiddenNames(String name) throws IOException {
    Path mine = folder.resolve("out").resolve(name);
    Files.createDirectories(mine.getParent());
    Files.writeString(mine, "mine");

    try (Results results = Results.open(files, files.results())) {
      assertThatThrownBy(() ->
              results.deliverTo(
                  new FolderDestination(results, files, folder.resolve("out"), /* again= */ false)))
          .hasMessageContaining("Name another folder for --results");
    }

    assertThat(mine).hasContent("mine");
  }

  @Test
  void jsonLinesAndTablesGetPathsThatOutliveTheJob() throws IOException {
    commit(claim(0), "large\n");
    Grant small = claim(1);
    commit(
        small,
        Samples.commit(small).outcome().withOutput(Bytes.utf8("{\"a\":1}"), LargeOutput.NONE));

    try (Results results = Results.open(files, files.results())) {
      results.deliverTo(new LinesDestination(results.log(), folder.resolve("out.jsonl")));
      results.deliverTo(
          new TableDestination(
              results,
              new ResultTable(
                  folder.resolve("out.csv"),
                  false,
                  files::shown,
                  Notices.to(servers.notices::add))));
      assertThat(Collector.showAll(session, results)).isTrue();
    }
    files.folder().remove();

    String line = Files.readAllLines(folder.resolve("out.jsonl")).get(0);
    JsonNode output = new JsonMapper().readTree(line).path("output");
    assertThat(output.path("bytes").asLong()).isEqualTo(6);
    assertThat(Path.of(output.path("path").asText()))
        .hasParent(folder.resolve("out.jsonl.files"))
        .hasContent("large\n");
    List<String> rows = Files.readAllLines(folder.resolve("out.csv"));
    assertThat(rows.get(0)).endsWith(",item,a,output");
    assertThat(Path.of(rows.get(1).substring(rows.get(1).lastIndexOf(',') + 1)))
        .hasParent(folder.resolve("out.csv.files"))
        .hasContent("large\n");
    assertThat(servers.notices).anyMatch(notice -> notice.contains("too large for a cell: 1"));
  }

  @Test
  void theNextJobOfAnUpdatedListInheritsTheFiles() throws IOException {
    commit(claim(0), "kept\n");
    try (Results results = Results.open(files, files.results())) {
      Collector.showNow(session, results);
      files.leave(results.log().toNext(0, BitSet.valueOf(new long[] {1})));
    }

    JobFiles next = new JobFiles(files.folder(), "next").prepare();

    try (Results results = Results.open(next, next.results());
        InputStream output = ResultOutput.open(results.log().at(0))) {
      assertThat(output).hasContent("kept\n");
    }
  }

  private String printed(boolean tag) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (Results results = Results.open(files, files.results())) {
      results.deliverTo(
          new PrintedResults(
              results,
              new OutputPrinter(out, tag, Screen.NONE, OutputPlace.UNKNOWN),
              PrintedResults.Style.plain(true),
              true));
      assertThat(Collector.showAll(session, results)).isTrue();
    }
    return out.toString(StandardCharsets.UTF_8);
  }

  private Grant claim(long index) {
    Exchanged reply =
        (Exchanged)
            worker.send(new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(index))));
    return new Grant(index, ((Granted) reply.claims().get(0)).token());
  }

  private LargeOutput write(Grant grant, String output) throws IOException {
    String name = new AttemptId(grant.index(), grant.token()).name(LargeOutput.KIND, "stdout");
    files.attempts().create(LargeOutput.KIND);
    Files.writeString(files.attempts().file(name), output);
    return new LargeOutput(name, output.length());
  }

  private LargeOutput commit(Grant grant, String output) throws IOException {
    LargeOutput large = write(grant, output);
    commit(grant, Samples.commit(grant).outcome().withOutput(Bytes.EMPTY, large));
    return large;
  }

  private void commit(Grant grant, AttemptOutcome outcome) {
    Commit commit = new Commit(grant, 1, Bytes.utf8("item " + grant.index()), outcome, 0);
    worker.send(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
  }
}
