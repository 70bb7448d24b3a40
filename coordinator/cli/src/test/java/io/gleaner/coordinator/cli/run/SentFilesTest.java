package io.gleaner.coordinator.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.transfer.FileSender;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.DistantStreams;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.settings.SendSettings;
import io.gleaner.transfer.FileRequest;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.exec.InputFiles;
import io.gleaner.worker.transfer.FileFetcher;
import io.gleaner.worker.transfer.SentVersions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real sender and the real fetcher, with a folder each and a ledger in memory. */
@NullMarked
@Timeout(60)
class SentFilesTest {
  @TempDir private Path top;
  private Path run;
  private Path scratch;
  private final MemoryLedgerServer server = new MemoryLedgerServer();
  private final LedgerCalls calls =
      new LedgerCalls(server.connect(), true, new StopSignal(), Notices.NONE);
  private final List<FileSender> senders = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  @BeforeEach
  void createFolders() throws IOException {
    run = Files.createDirectories(top.resolve("here/run"));
    scratch = Files.createDirectories(top.resolve("there/scratch"));
  }

  @AfterEach
  void stop() throws InterruptedException {
    senders.forEach(FileSender::close);
    for (Thread thread : threads) {
      thread.join();
    }
    calls.close();
  }

  @Test
  void aFolderArrivesWithItsNamesModesAndTimes() throws IOException {
    Path script = write("tools/bin/go", "#!/bin/sh");
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-x---"));
    Files.setLastModifiedTime(script, FileTime.fromMillis(1_000_000));
    Bytes oddName = Bytes.latin1("tools/new\nline \u00ff");
    Files.writeString(RawPath.of(run, oddName), "odd");
    Files.createDirectory(run.resolve("tools/empty"));
    Files.createSymbolicLink(run.resolve("tools/link"), write("elsewhere", "linked"));
    Files.createSymbolicLink(run.resolve("tools/loop"), Path.of("."));
    Files.createSymbolicLink(run.resolve("tools/broken"), Path.of("nothing"));

    UnaryOperator<Bytes> relocation = common("./tools/").fetchCommonFiles(server.streams());

    assertThat(scratch.resolve("tools/bin/go")).hasContent("#!/bin/sh").isExecutable();
    assertThat(Files.getLastModifiedTime(scratch.resolve("tools/bin/go")).toMillis())
        .isEqualTo(1_000_000);
    assertThat(RawPath.of(scratch, oddName)).hasContent("odd");
    assertThat(scratch.resolve("tools/link")).hasContent("linked");
    assertThat(scratch.resolve("tools").toFile().list()).hasSize(4).contains("empty");
    assertThat(relocation.apply(Bytes.utf8("./tools/bin/go")).text()).isEqualTo("./tools/bin/go");
  }

  @Test
  void aFileOutsideTheRunsFolderIsReplacedByItsCopyInTheCommand() throws IOException {
    write("../lib/app.jar", "jar");

    UnaryOperator<Bytes> relocation = common("../lib").fetchCommonFiles(server.streams());

    Path copy = Path.of(relocation.apply(Bytes.utf8("../lib/app.jar")).text());
    assertThat(copy).startsWith(scratch).hasContent("jar");
    assertThat(relocation.apply(Bytes.utf8("-cp=a:../lib/app.jar x/../lib ../library")).text())
        .isEqualTo("-cp=a:" + copy + " x/../lib ../library");
  }

  @Test
  void aFileThatTheWorkerSeesIsNotCopied() throws IOException {
    String path = write("../seen", "same").toString();

    UnaryOperator<Bytes> relocation = common(path).fetchCommonFiles(server.streams());

    assertThat(relocation.apply(Bytes.utf8(path)).text()).isEqualTo(path);
    assertThat(filesInScratch()).isEmpty();
  }

  @Test
  void aMissingCommonFileIsAConfigurationError() {
    assertThatThrownBy(() -> common("gone").fetchCommonFiles(server.streams()))
        .isInstanceOfSatisfying(
            GleanerException.class,
            error -> assertThat(error.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessage("--send gone cannot be read: no such file or folder.");
  }

  @Test
  @Tag("slow")
  void aLargeInputArrivesWholeThroughBoundedMemoryAlthoughRedisLosesIt() throws IOException {
    byte[] content = new byte[20 << 20];
    new Random(7).nextBytes(content);
    Path original = Files.write(run.resolve("big"), content);
    InputFiles inputs = inputs(List.of("{}"), false, "big");
    AtomicBoolean lost = new AtomicBoolean();

    AttemptOutcome outcome =
        inputs.run(
            assignment(0, "big"),
            Stopwatch.start(),
            () -> {
              if (filesInScratch().stream().anyMatch(part -> part.toFile().length() > 3 << 20)
                  && !lost.getAndSet(true)) {
                server.streams().clear();
              }
              return false;
            },
            here -> {
              assertThat(scratch.resolve("big")).hasSameBinaryContentAs(original);
              return done("");
            });

    assertThat(outcome.kind()).isEqualTo(Kind.DONE);
    assertThat(lost).isTrue();
    assertThat(server.streams().mostWaiting()).isLessThan(14 << 20);
    assertThat(filesInScratch()).isEmpty();
  }

  @Test
  void aFolderArrivesWholeAlthoughReadsInFlightAreLost() throws IOException {
    Random random = new Random(3);
    List<String> names = List.of("0", "2000", "70000", "1500000");
    for (String name : names) {
      byte[] content = new byte[Integer.parseInt(name)];
      random.nextBytes(content);
      Files.write(write("data/" + name, ""), content);
    }
    DistantStreams line = new DistantStreams(server.streams());

    common("data").fetchCommonFiles(line);

    assertThat(line.losses()).isPositive();
    for (String name : names) {
      assertThat(Files.mismatch(scratch.resolve("data/" + name), run.resolve("data/" + name)))
          .isEqualTo(-1);
    }
  }

  @Test
  void anInputStaysUntilTheLastItemThatUsesItHasEnded() throws IOException {
    write("data/a", "A");
    InputFiles inputs = inputs(List.of("{}"), false, "data/a", "data");

    AttemptOutcome outer =
        attempt(
            inputs,
            0,
            "data/a",
            first -> {
              assertThat(attempt(inputs, 1, "data", second -> read("data/a")).output().text())
                  .isEqualTo("A");
              return read("data/a");
            });

    assertThat(outer.output().text()).isEqualTo("A");
    assertThat(filesInScratch()).isEmpty();
  }

  @Test
  void anInputOutsideTheRunsFolderIsNamedByItsCopyAndKeepsItsNeighbour() throws IOException {
    write("../reads.bam", "reads");
    write("../reads.bam.bai", "index");
    String item = "{\"file\":\"../reads.bam\",\"n\":\"1\"}";
    InputFiles inputs = inputs(List.of("{file}", "{file}.bai"), true, item);

    AttemptOutcome outcome =
        attempt(
            inputs,
            0,
            item,
            here -> {
              String copy = Columns.of(here.item()).values().get(0).text();
              return read(copy) + read(copy + ".bai");
            });

    assertThat(outcome.output().text()).isEqualTo("readsindex");
    assertThat(filesInScratch()).isEmpty();
  }

  @Test
  void aWorkerGetsNoFileThatIsNotInTheList() throws IOException {
    write("listed", "fine");
    write("secret", "private");
    InputFiles inputs = inputs(List.of("{}"), false, "listed");

    for (long index : new long[] {0, 1}) {
      AttemptOutcome outcome = attempt(inputs, index, "secret", here -> read("secret"));
      assertThat(outcome.kind()).isEqualTo(Kind.FAILED);
      assertThat(outcome.error()).contains("only for items of the input");
    }
  }

  @Test
  void aWorkerLearnsTheVersionOfAnInputWithoutCopyingIt() throws IOException {
    FileStamp stamp = Objects.requireNonNull(FileStamp.of(write("a", "A")));
    SendSettings settings = new SendSettings(List.of(), List.of("{}"), false, false, false);
    SentVersions versions = new SentVersions(serve(settings, "a").settings(), server::streams);
    WorkItem item = new WorkItem(0, Bytes.utf8("a"));

    assertThat(versions.of(item, item.body(), () -> false)).contains(stamp.version());
    Files.delete(run.resolve("a"));
    assertThat(versions.of(item, item.body(), () -> false)).isEmpty();
  }

  @Test
  void aMissingInputFailsItsItem() {
    AttemptOutcome outcome =
        attempt(inputs(List.of("{}"), false, "gone"), 0, "gone", here -> "ran");

    assertThat(outcome.error())
        .isEqualTo("its --send-input, 'gone', cannot be read: no such file or folder");
  }

  @Test
  void anInputThatASharedFolderShowsLateIsWaitedFor() throws IOException {
    write("late", "original");
    InputFiles inputs =
        new InputFiles(
            serve(new SendSettings(List.of(), List.of("{}"), false, true, false), "late"),
            server::streams);
    AtomicInteger looksAfterTheAnswer = new AtomicInteger();

    AttemptOutcome outcome =
        inputs.run(
            assignment(0, "late"),
            Stopwatch.start(),
            () -> {
              boolean answered =
                  server.streams().mostWaiting() > 0
                      && server
                          .streams()
                          .list(FileRequest.REQUESTS, "", 1)
                          .toCompletableFuture()
                          .join()
                          .isEmpty();
              if (answered && looksAfterTheAnswer.incrementAndGet() == 3) {
                assertThat(run.resolve("late").toFile().renameTo(scratch.resolve("late").toFile()))
                    .isTrue();
              }
              return false;
            },
            here -> done(read("late")));

    assertThat(outcome.output().text()).isEqualTo("original");
    assertThat(scratch.resolve("late")).as("a file in a shared folder is never removed").exists();
  }

  @Test
  void anAttemptThatIsStoppedLeavesNoRequestBehind() {
    SendSettings settings = new SendSettings(List.of(), List.of("{}"), false, false, false);
    InputFiles withoutSender =
        new InputFiles(new FileFetcher(settings, scratch, scratch), server::streams);
    AtomicInteger looks = new AtomicInteger();

    AttemptOutcome outcome =
        withoutSender.run(
            assignment(0, "a"),
            Stopwatch.start(),
            () -> looks.incrementAndGet() > 5,
            here -> done("ran"));

    assertThat(outcome.error()).isEqualTo("stopped before it was started");
    assertThat(server.streams().list(FileRequest.REQUESTS, "", 1).toCompletableFuture().join())
        .isEmpty();
  }

  @Test
  void attemptsThatNeedASharedFileAtOnceGetTheSameCopy() throws Exception {
    write("../x", "x".repeat(3 << 20));
    InputFiles inputs = shared(0, "call\t../x");
    List<Future<String>> identities = new ArrayList<>();
    for (int slot = 0; slot < 8; slot++) {
      identities.add(
          Background.begin(
              "slot", () -> Files.getAttribute(copyFor(inputs, "../x"), "fileKey").toString()));
    }

    assertThat(identities.stream().map(Background::result).distinct()).hasSize(1);
    stop();
    assertThat(copyFor(inputs, "../x"))
        .as("the sender is no longer needed")
        .hasFileName("x")
        .hasSize(3 << 20);
  }

  @Test
  void theLeastRecentlyUsedSharedFilesAreRemovedUnlessTheyAreInUse() throws IOException {
    for (String name : List.of("held", "a", "b", "c")) {
      write("../" + name, "12345");
    }
    InputFiles inputs = shared(5, "call\t../held\t../a\t../b\t../c");

    attempt(
        inputs,
        0,
        "call\t../held",
        here -> {
          Stream.of("../a", "../b", "../a", "../c")
              .forEach(name -> assertThat(copyFor(inputs, name)).exists());
          return "";
        });

    assertThat(filesInScratch())
        .map(file -> file.toFile().getName())
        .containsExactlyInAnyOrder("held", "a", "c");
    assertThat(copyFor(inputs, "../b")).hasContent("12345");
  }

  @Test
  void aSharedFileThatTheWorkerSeesIsNotRequested() throws IOException {
    String path = write("x", "x").toString();
    InputFiles inputs = shared(0);

    for (String item : List.of(path, "call\t" + path)) {
      assertThat(attempt(inputs, 0, item, here -> here.item().text()).output().text())
          .isEqualTo(item);
    }
  }

  @Test
  void aSharedFileThatNoItemNamesIsRefused() throws IOException {
    write("../other", "other");

    assertThat(attempt(shared(0, "call\t../x"), 0, "call\t../other", here -> "ran").error())
        .contains("only for items of the input");
  }

  private InputFiles shared(long budget, String... items) {
    SendSettings settings = new SendSettings(List.of(), List.of("{}"), false, false, true);
    return new InputFiles(serve(settings, items), server::streams, budget);
  }

  /** Runs a pickled item with one file, and returns the path that its handler gets. */
  private static Path copyFor(InputFiles inputs, String file) {
    String item = attempt(inputs, 0, "call\t" + file, here -> here.item().text()).output().text();
    assertThat(item).startsWith("call\t");
    return Path.of(item.substring("call\t".length()));
  }

  private FileFetcher common(String path) {
    return serve(new SendSettings(List.of(path), List.of(), false, false, false));
  }

  private InputFiles inputs(List<String> paths, boolean columns, String... items) {
    return new InputFiles(
        serve(new SendSettings(List.of(), paths, columns, false, false), items), server::streams);
  }

  private FileFetcher serve(SendSettings settings, String... items) {
    FileSender sender = new FileSender(settings, run, calls, ItemSource.of(List.of(items)));
    try (ItemCursor cursor = sender.input().items()) {
      assertThat(Stream.generate(cursor::next).takeWhile(Objects::nonNull)).hasSameSizeAs(items);
    }
    senders.add(sender);
    threads.add(DaemonThreads.start("sender", sender::serve));
    return new FileFetcher(settings, scratch, top.resolve("temporary"));
  }

  private static AttemptOutcome attempt(
      InputFiles inputs, long index, String item, Function<Assignment, String> handler) {
    return inputs.run(
        assignment(index, item), Stopwatch.start(), () -> false, here -> done(handler.apply(here)));
  }

  private static Assignment assignment(long index, String item) {
    return new Assignment("job", index, 1, 1, 1, Bytes.utf8(item), List::of);
  }

  private static AttemptOutcome done(String output) {
    return Stopwatch.start().outcome(Kind.DONE, 0, Bytes.utf8(output), "", "");
  }

  private Path write(String name, String content) throws IOException {
    Path file = run.resolve(name).normalize();
    Files.createDirectories(file.getParent());
    return Files.writeString(file, content);
  }

  private String read(String name) {
    try {
      return Files.readString(scratch.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<Path> filesInScratch() {
    try (Stream<Path> all = Files.walk(scratch)) {
      return all.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
