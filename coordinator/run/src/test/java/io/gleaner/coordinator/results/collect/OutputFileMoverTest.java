package io.gleaner.coordinator.results.collect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Claim;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.transfer.FileArchive;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files of items on their way from a worker to their names, and collectors that are killed. */
@NullMarked
class OutputFileMoverTest {
  private final MemoryServers stage = new MemoryServers();
  private final JobSession session = stage.open("collector");
  private final LedgerCalls worker = stage.connect();
  private final List<ItemResult> collected = new ArrayList<>();

  @TempDir private Path folder;
  @TempDir private Path state;

  @BeforeEach
  void fill() {
    stage.filler(session, MemoryServers.input(3)).fill(true);
    worker.send(
        new LedgerRequest.Register(
            new WorkerInfo("w", "host", 1, "running", 0, 1, 1, Collections.emptySortedMap())));
  }

  @AfterEach
  void close() {
    worker.close();
    session.close();
  }

  @Test
  void onlyTheAttemptThatCountsGetsTheName() throws IOException {
    Path target = Files.writeString(folder.resolve("a.txt"), "of an earlier run");
    PrivateFile superseded = written(target, 0, 1, "half a fi");
    done(0, 2, OutputFile.at(RawPath.name(written(target, 0, 2, "whole").path())));

    collect();

    assertThat(target).hasContent("whole");
    assertThat(superseded.path()).doesNotExist();
    assertThat(names()).containsExactly("a.txt");
    assertThat(collected).extracting(ItemResult::file).containsExactly(OutputFile.at(name(target)));
  }

  @Test
  void collectingADeadLetterSparesTheAttemptThatFollowedItsRetry() throws IOException {
    Path target = folder.resolve("a.txt");
    PrivateFile killed = written(target, 0, 9, "half");
    PrivateFile failed = written(target, 0, 10, "wrong");
    commit(0, 2, AttemptOutcome.Kind.FAILED_FOR_GOOD, OutputFile.at(name(failed.path())));
    PrivateFile retried = written(target, 0, 11, "whole");
    retried.noteInputs(List.of(target));

    collect();

    assertThat(collected).extracting(ItemResult::done).containsExactly(false);
    assertThat(retried.path()).hasContent("whole");
    assertThat(retried.notedInputs()).containsExactly(target);
    assertThat(killed.attemptFolder()).doesNotExist();
    assertThat(failed.attemptFolder()).doesNotExist();
  }

  @Test
  void theFinalSweepCollectsFirstAndSparesAnAttemptThatStartsMeanwhile() throws IOException {
    OutputFileMover mover = moverThatHasPlacedAFile();
    PrivateFile late = written(folder.resolve("late"), 1, 1, "late");
    done(1, 1, OutputFile.at(name(late.path())));
    PrivateFile killed = written(folder.resolve("retried"), 2, 1, "half");
    PrivateFile retried = PrivateFile.of(killed.target(), "primes", session.uid(), 2, 2);
    session.cancel();

    mover.sweep(() -> {
      collect();
      assertThatCode(retried::makeFolders).doesNotThrowAnyException();
    });

    assertThat(late.target()).hasContent("late");
    assertThat(killed.attemptFolder()).doesNotExist();
    assertThat(retried.attemptFolder()).exists();
  }

  @Test
  void theFinalSweepRemovesNothingIfTheJobIsRunningAgain() throws IOException {
    OutputFileMover mover = moverThatHasPlacedAFile();
    PrivateFile running = written(folder.resolve("running"), 1, 1, "half");

    mover.sweep(this::collect);

    assertThat(running.path()).hasContent("half");
  }

  @Test
  void theFileOfASilentWorkerIsStillThereWhenItCommitsAfterARetry() throws IOException {
    done(0, 1, OutputFile.at(name(written(folder.resolve("first"), 0, 1, "first").path())));
    Grant grant = claim(1);
    PrivateFile file = written(folder.resolve("late"), 1, grant.token(), "whole");
    stage.server.advance(MemoryServers.SPEC.leaseMillis() + 1);
    session.cancel();
    assertThat(session.summary().view().isOver()).isTrue();
    try (Results results = results()) {
      assertThat(new Collector(session, results, error -> {}).finish(new StopSignal())).isTrue();
    }

    session.retry();
    commit(grant, 1, AttemptOutcome.Kind.DONE, OutputFile.at(name(file.path())));
    collect();

    assertThat(file.target()).hasContent("whole");
  }

  @Test
  void theFileOfACommitThatCameAfterTheEndIsRemoved() throws IOException {
    done(0, 1, OutputFile.at(name(written(folder.resolve("first"), 0, 1, "first").path())));
    Grant grant = claim(1);
    PrivateFile file = written(folder.resolve("refused"), 1, grant.token(), "whole");
    session.cancel();
    commit(grant, 1, AttemptOutcome.Kind.DONE, OutputFile.at(name(file.path())));

    try (Results results = results()) {
      assertThat(new Collector(session, results, error -> {}).finish(new StopSignal())).isTrue();
    }

    assertThat(names()).containsExactly("first");
  }

  private OutputFileMover moverThatHasPlacedAFile() throws IOException {
    done(0, 1, OutputFile.at(name(written(folder.resolve("first"), 0, 1, "first").path())));
    try (Results results = results()) {
      OutputFileMover mover = new OutputFileMover(session, results.itemNames(), results.outputs());
      assertThat(mover.place(Collector.read(session, 0).stream().toList())).hasSize(1);
      return mover;
    }
  }

  @Test
  void whatAKilledCollectorHasLeftIsDoneByTheNext() throws IOException {
    PrivateFile moved = written(folder.resolve("moved"), 0, 1, "moved");
    done(0, 1, OutputFile.at(name(moved.path())));
    // Killed before the result was kept.
    Files.move(moved.path(), moved.target());
    collect();
    assertThat(moved.target()).hasContent("moved");

    PrivateFile kept = written(folder.resolve("kept"), 1, 1, "kept");
    done(1, 1, OutputFile.at(name(kept.path())));
    List<ItemResult> waiting = session.read(ledger -> ledger.results(1, 1)).stream().toList();
    Files.move(kept.path(), kept.target());
    // Killed when it was kept, but not discarded.
    try (Results results = results()) {
      waiting.forEach(results::add);
      results.sync();
    }
    collect();

    assertThat(names()).containsExactly("kept", "moved");
    assertThat(collected).extracting(ItemResult::index).containsExactly(0L);
    assertThat(session.summary().waitingResults()).isZero();
  }

  @Test
  void anotherJobOfTheSameNameKeepsItsRunningOutput() throws IOException {
    PrivateFile theirs = PrivateFile.of(folder.resolve("b.txt"), "primes", "other-uid", 0, 1);
    theirs.makeFolders();
    Files.writeString(theirs.path(), "half");
    Path planted = Files.createDirectories(folder.resolve(".gleaner.primes.0/17"));
    done(0, 1, OutputFile.at(name(written(folder.resolve("a.txt"), 0, 1, "whole").path())));

    collect();

    assertThat(theirs.path()).hasContent("half");
    assertThat(planted).exists();
  }

  @Test
  void theFilesOfAWorkerOfAnEarlierReleaseArePlacedAndRemoved() throws IOException {
    Files.createFile(Files.createDirectories(folder.resolve(".gleaner.primes.0/1")).resolve("a"));
    Path committed = Files.createDirectories(folder.resolve(".gleaner.primes.0/2")).resolve("a");
    done(0, 2, OutputFile.at(name(Files.writeString(committed, "whole"))));

    collect();

    assertThat(names()).containsExactly("a");
    assertThat(folder.resolve("a")).hasContent("whole");
  }

  @Test
  void aTemporaryFileOfAnUnknownFormIsNotTakenAsUpToDate() {
    done(0, 1, OutputFile.at(name(folder.resolve(".gleaner.primes.0/deeper/1/a"))));

    assertThatThrownBy(this::collect).hasMessageContaining("cannot put in place");
    assertThat(session.summary().waitingResults()).isEqualTo(1);
  }

  @Test
  void aFileThatIsNotHereIsNotForgotten() {
    Path elsewhere = PrivateFile.of(folder.resolve("a.txt"), "primes", session.uid(), 0, 7).path();
    done(0, 1, OutputFile.at(name(elsewhere)));
    assertThatThrownBy(this::collect)
        .hasMessageContaining(elsewhere + " that worker w wrote for item 1")
        .hasMessageContaining("--send-output");
    assertThat(session.summary().waitingResults()).isEqualTo(1);
  }

  @Test
  void aFileThatWasSentLandsBelowTheCurrentFolder() throws IOException {
    Path here = Path.of("target", "sent-" + folder.getFileName());
    done(0, 1, new OutputFile(Bytes.utf8(here + "/a.txt"), Bytes.utf8("sent")));
    collect();
    assertThat(here.resolve("a.txt")).hasContent("sent");
    try (Stream<Path> inside = Files.list(here)) {
      assertThat(inside).hasSize(1);
    }
    done(1, 1, new OutputFile(Bytes.utf8("target/../../a.txt"), Bytes.utf8("sent")));
    assertThatThrownBy(this::collect).hasMessageContaining("which is not below this folder");
  }

  @Test
  void ofItemsWithOneOutputTheFirstStaysAndTheOthersFail() throws IOException {
    Path target = folder.resolve("a.txt");
    done(0, 1, OutputFile.at(name(written(target, 0, 1, "of 0").path())));
    done(1, 1, OutputFile.at(name(written(target, 1, 1, "of 1").path())));
    collect();
    // Another collector knows the owner only from the log.
    done(2, 1, OutputFile.at(name(written(target, 2, 1, "of 2").path())));
    collect();

    assertThat(target).hasContent("of 0");
    assertThat(names()).containsExactly("a.txt");
    assertThat(collected).extracting(ItemResult::done).containsExactly(true, false, false);
    assertThat(collected.get(1).error()).contains(target + " is also that of item 1");
    assertThat(session.summary().failed()).isEqualTo(2);
  }

  @Test
  void anItemThatIsSkippedForTheOutputOfAnotherFails() throws IOException {
    Path target = folder.resolve("a.txt");
    done(0, 1, OutputFile.at(name(written(target, 0, 1, "of 0").path())));
    done(1, 1, OutputFile.at(name(target)));

    collect();

    assertThat(collected).extracting(ItemResult::done).containsExactly(true, false);
  }

  @Test
  void filesBesideTheOutputArePlacedAndFoldersBesideItAreMerged() throws IOException {
    for (int i = 0; i < 2; i++) {
      PrivateFile file = written(folder.resolve(i + ".bam"), i, 1, "reads");
      Files.writeString(file.path().resolveSibling(i + ".bam.bai"), "index");
      Files.createFile(Files.createDirectory(file.path().resolveSibling("plots")).resolve("p" + i));
      done(i, 1, OutputFile.at(name(file.path())));
    }
    collect();
    assertThat(names()).containsExactly("0.bam", "0.bam.bai", "1.bam", "1.bam.bai", "plots");
    assertThat(folder.resolve("plots").toFile().list()).containsExactlyInAnyOrder("p0", "p1");
    assertThat(stage.notices).isEmpty();
  }

  @Test
  void itemsMayWriteOneNameBesideTheirOutputsOnlyWithEqualContent() throws IOException {
    for (int i = 0; i < 3; i++) {
      PrivateFile file = written(folder.resolve(i + ".out"), i, 1, "");
      Path plots = Files.createDirectory(file.path().resolveSibling("plots"));
      Files.writeString(plots.resolve("summary"), i < 2 ? "first" : "other");
      done(i, 1, OutputFile.at(name(file.path())));
    }

    collect();

    assertThat(collected).extracting(ItemResult::done).containsExactly(true, true, false);
    assertThat(folder.resolve("plots/summary")).hasContent("first");
    assertThat(names()).containsExactly("0.out", "1.out", "plots");
  }

  @Test
  void aFolderInTheWayIsKeptUnderAnotherName() throws IOException {
    Path target = Files.createDirectory(folder.resolve("a.asm"));
    Files.writeString(target.resolve("notes"), "precious");
    PrivateFile made = PrivateFile.of(target, "primes", session.uid(), 0, 1);
    Files.writeString(Files.createDirectories(made.path()).resolve("contigs"), "new");
    done(0, 1, OutputFile.at(name(made.path())));

    collect();

    assertThat(folder.resolve("a.asm.replaced/notes")).hasContent("precious");
    assertThat(target.toFile().list()).containsExactly("contigs");
    assertThat(stage.notices).anyMatch(notice -> notice.contains("kept as a.asm.replaced "));
  }

  @ParameterizedTest
  @CsvSource({
    "rw-------, rw-r--r--, rw-------",
    "rwxrwxr-x, rw-r--r--, rwxrwxr-x",
    "rw-r-----, rwxr-xr-x, rwxr-x---"
  })
  void aReplacedFileKeepsItsPermissions(String old, String own, String expected)
      throws IOException {
    Path target = Files.createFile(folder.resolve("a"));
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(old));
    Path file = written(target, 0, 1, "new").path();
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(own));
    done(0, 1, OutputFile.at(name(file)));
    collect();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
        .isEqualTo(expected);
  }

  @Test
  void anArchiveThatWasSentIsUnpackedIntoPlace() throws IOException {
    Files.writeString(Files.createDirectory(folder.resolve("a.asm")).resolve("contigs"), "acgt");
    Files.writeString(folder.resolve("a.asm.log"), "log");
    ByteArrayOutputStream archive = new ByteArrayOutputStream();
    FileArchive.pack(folder, archive);
    Path here = Path.of("target", "sent-" + folder.getFileName());
    Bytes name = OutputFile.archiveName(Bytes.utf8(here + "/a.asm"));
    done(0, 1, new OutputFile(name, Bytes.wrap(archive.toByteArray())));

    collect();

    assertThat(here.toFile().list()).containsExactlyInAnyOrder("a.asm", "a.asm.log");
    assertThat(here.resolve("a.asm/contigs")).hasContent("acgt");
    assertThat(collected.get(0).file()).isEqualTo(OutputFile.at(name(here.resolve("a.asm"))));
  }

  private PrivateFile written(Path target, long index, long token, String content)
      throws IOException {
    PrivateFile file = PrivateFile.of(target, "primes", session.uid(), index, token);
    file.makeFolders();
    Files.writeString(file.path(), content);
    return file;
  }

  private static Bytes name(Path file) {
    return RawPath.name(file);
  }

  private void done(long index, int attempt, OutputFile file) {
    commit(index, attempt, AttemptOutcome.Kind.DONE, file);
  }

  private void commit(long index, int attempt, AttemptOutcome.Kind kind, OutputFile file) {
    commit(claim(index), attempt, kind, file);
  }

  private Grant claim(long index) {
    Exchanged reply =
        (Exchanged)
            worker.send(
                new LedgerRequest.Exchange(
                    "w", List.of(), List.of(new Claim(index, 0, null, false))));
    return new Grant(index, ((Granted) reply.claims().get(0)).token());
  }

  private void commit(Grant grant, int attempt, AttemptOutcome.Kind kind, OutputFile file) {
    AttemptOutcome outcome =
        new AttemptOutcome(kind, 0, Bytes.EMPTY, "", "", 0, 5, List.of(), OutputFile.NONE)
            .with(file);
    Commit commit = new Commit(grant, attempt, Bytes.utf8("item" + grant.index()), outcome, 0);
    worker.send(new LedgerRequest.Exchange("w", List.of(commit), List.of()));
  }

  private Results results() {
    return new Results(
        ResultLog.open(state.resolve("log"), "primes", EarlierResults.none(session.uid())));
  }

  private void collect() {
    try (Results results = results()) {
      results.tell(collected::add);
      Collector.showNow(session, results);
    }
  }

  private List<String> names() throws IOException {
    try (Stream<Path> inside = Files.list(folder)) {
      return inside.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
