package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.results.output.PrintedResults;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Samples;
import io.gleaner.statefolder.FolderFence;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
@Timeout(60)
class CollectorTest {
  @TempDir private Path folder;
  private final MemoryServers stage = new MemoryServers();

  @Test
  void aRunThatIsStoppedWhileTheLedgerIsInTroubleStillPrintsWhatItGetsInTheEnd() {
    run(List.of(Bytes.utf8("one")));
    StopSignal stop = new StopSignal();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LedgerCalls calls =
        new LedgerCalls(stage.server.connect(), false, stop, Notices.to(stage.notices::add));
    try (JobSession session = JobSession.attach(calls, MemoryServers.JOB, "run");
        Results results = Results.open(stage.files, folder.resolve("results"))) {
      results.deliverTo(
          new PrintedResults(
              results,
              new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN),
              PrintedResults.Style.plain(false),
              false));
      Collector collector =
          new Collector(session, results, error -> stage.notices.add(error.toString()));
      stage.server.breakBarriers(true);
      stop.request();
      collector.start(new CollectorPace(() -> 0, () -> false));
      collector.stop();
      stage.server.breakBarriers(false);
      assertThat(collector.finish(stop)).isTrue();
    }
    assertThat(out.toByteArray()).isNotEmpty();
  }

  @Test
  void aPreviewShowsWaitingResultsAndChangesNeitherTheLogNorTheLedger() throws IOException {
    Path log = folder.resolve("results");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JobSession session = stage.open("run");
        LedgerCalls worker = stage.connect()) {
      worker.send(new LedgerRequest.Register(Samples.worker("w")));
      commit(worker, 0, Bytes.utf8("logged "));
      try (Results results = Results.open(stage.files, log)) {
        Collector.showNow(session, results);
      }
      commit(worker, 1, Bytes.utf8("waiting"));
      byte[] before = Files.readAllBytes(log);
      try (Results results = Results.follow(stage.files, log)) {
        results.deliverTo(
            new PrintedResults(
                results,
                new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN),
                PrintedResults.Style.plain(false),
                false));
        results.followOnly(true);
        assertThat(new Preview(session, results).addWaiting()).isTrue();
        Collector.showNow(session, results);
      }
      assertThat(log).hasBinaryContent(before);
      assertThat(session.summary().waitingResults()).isEqualTo(1);
    }
    assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("logged waiting");
  }

  @Test
  void resultsThatGetThePositionsOfOthersInARollbackAreNotDiscardedUnread() {
    try (JobSession session = stage.open("run");
        LedgerCalls worker = stage.connect();
        Results results = Results.open(stage.files, folder.resolve("results"))) {
      worker.send(new LedgerRequest.Register(Samples.worker("w")));
      LedgerState empty = stage.server.state();
      commit(worker, 1, Bytes.utf8("after the rollback"));
      LedgerState other = stage.server.state();
      stage.server.replace(empty);
      commit(worker, 0, Bytes.utf8("before it"));
      results.tell(result -> {
        if (result.index() == 0) {
          stage.server.replace(other);
          stage.server.restart();
        }
      });

      Collector.collectNow(session, results);

      assertThat(results.log().doneCount()).isEqualTo(2);
      assertThat(session.summary().waitingResults()).isZero();
    }
  }

  @Test
  void aReplacedProcessCollectsNothing() {
    run(List.of(Bytes.utf8("one")));
    try (JobSession session = stage.attach("run");
        Results results = Results.open(stage.files, folder.resolve("results"));
        FolderFence fence = new FolderFence(stage.files.folder(), () -> true)) {
      fence.install();
      assertThatThrownBy(() -> Collector.showAll(session, results))
          .hasMessageContaining("taken over");
      assertThat(session.summary().waitingResults()).isEqualTo(1);
    }
    assertThat(folder.resolve("results")).isEmptyFile();
  }

  @Test
  void aFollowerContinuesInTheCopyThatATakeoverHasMade() throws IOException {
    run(List.of(Bytes.utf8("one")));
    Path log = Files.createFile(folder.resolve("results"));
    try (JobSession session = stage.attach("run");
        Results follower = Results.follow(stage.files, log)) {
      Files.move(Files.copy(log, folder.resolve("copy")), log, StandardCopyOption.ATOMIC_MOVE);
      try (Results successor = Results.open(stage.files, log)) {
        Collector.showNow(session, successor);
      }
      follower.refresh();
      assertThat(follower.log().doneCount()).isEqualTo(1);
    }
  }

  @Test
  void eachResultIsPrintedWithoutPollingAndSurvivesACrashOfTheLedger() throws InterruptedException {
    BlockingQueue<Integer> printed = new LinkedBlockingQueue<>();
    OutputStream out =
        new OutputStream() {
          @Override
          public void write(int b) {
            printed.add(b);
          }
        };
    try (JobSession session = stage.open("run");
        LedgerCalls worker = stage.connect();
        Results results = Results.open(stage.files, folder.resolve("results"))) {
      worker.send(new LedgerRequest.Register(Samples.worker("w")));
      results.deliverTo(
          new PrintedResults(
              results,
              new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN),
              PrintedResults.Style.plain(false),
              false));
      Collector collector =
          new Collector(session, results, error -> stage.notices.add(error.toString()));
      collector.start(new CollectorPace(() -> 0, () -> false, Duration.ofDays(1)));

      for (int index = 0; index < 100; index++) {
        commit(worker, index, Bytes.wrap(new byte[] {(byte) index}));
        assertThat(printed.take()).isEqualTo(index);
      }

      collector.stop();
      stage.server.crash();
      assertThat(session.summary().done()).isEqualTo(100);
      assertThat(collector.finish(new StopSignal())).isTrue();
    }
    assertThat(printed).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 29})
  @Tag("slow")
  void ofABacklogOfManyPagesAllIsShownOnceWhereverTheCollectorBeforeHasDied(int diesAt)
      throws IOException {
    List<Bytes> outputs =
        IntStream.range(10, 40)
            .mapToObj(n -> Bytes.utf8((n + " ").repeat(300_000) + "\n"))
            .toList();
    run(outputs);
    Path log = folder.resolve("results");
    Path copy = folder.resolve("copy");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (JobSession session = stage.attach("run")) {
      try (Results results = Results.open(stage.files, log)) {
        results.deliverTo(new LinesDestination(results.log(), copy));
        results.tell(result -> checkThat(result.index() != diesAt));
        assertThatThrownBy(() -> Collector.showAll(session, results)).hasMessage("died");
        assertThat(session.summary().resultsFrom())
            .as("what the ledger has forgotten is on the disk")
            .isLessThanOrEqualTo(results.bytes() / outputs.get(0).size());
      }
      try (Results results = Results.open(stage.files, log)) {
        results.deliverTo(new LinesDestination(results.log(), copy));
        results.deliverTo(
            new PrintedResults(
                results,
                new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN),
                PrintedResults.Style.plain(false),
                false));
        assertThat(Collector.showAll(session, results)).isTrue();
      }
      assertThat(session.summary().waitingResults()).isZero();
    }
    assertThat(out.toString(StandardCharsets.UTF_8).lines().map(line -> line.substring(0, 2)))
        .containsExactlyElementsOf(IntStream.range(10, 40).mapToObj(String::valueOf).toList());
    assertThat(Files.mismatch(log, copy)).isEqualTo(-1);
  }

  private static void checkThat(boolean alive) {
    if (!alive) {
      throw new IllegalStateException("died");
    }
  }

  private static void commit(LedgerCalls worker, int index, Bytes output) {
    Exchanged claimed =
        (Exchanged)
            worker.send(new LedgerRequest.Exchange("w", List.of(), List.of(Samples.claim(index))));
    Grant grant = new Grant(index, ((Granted) claimed.claims().get(0)).token());
    AttemptOutcome outcome =
        new AttemptOutcome(
            AttemptOutcome.Kind.DONE, 0, output, "", "", 1, 1, List.of(), OutputFile.NONE);
    Commit commit = new Commit(grant, 1, Bytes.utf8("item " + index), outcome, 0);
    worker.send(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
  }

  private void run(List<Bytes> outputs) {
    try (JobSession session = stage.open("filler");
        LedgerCalls worker = stage.connect()) {
      stage.filler(session, MemoryServers.input(outputs.size())).fill(true);
      worker.send(new LedgerRequest.Register(Samples.worker("w")));
      for (int index = 0; index < outputs.size(); index++) {
        commit(worker, index, outputs.get(index));
      }
    }
  }
}
