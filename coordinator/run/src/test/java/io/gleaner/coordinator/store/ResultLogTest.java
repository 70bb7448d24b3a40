package io.gleaner.coordinator.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ResultLogTest {
  private static final ItemResult[] OUTCOMES = {
    ItemResults.done(3, Bytes.wrap(new byte[] {0, -1, '\n'}), Bytes.wrap(new byte[] {-2, 0})),
    ItemResults.failed(1, 7, "partly"),
    ItemResults.done(0, "")
  };

  @TempDir private Path folder;

  @Test
  void anOutcomeIsALineWithTheDocumentedFields() throws IOException {
    write(ItemResults.done(0, "3.14\n"), ItemResults.failed(1, 7, ""));
    assertThat(Files.readString(file()))
        .isEqualTo(
            """
            {"index":0,"status":"done","uid":"u-1","number":0,"job":"pi","item":"item 0","attempt":1,\
            "worker":"w1","exitCode":0,"startedAtMillis":1795303437742,"durationMillis":12,"output":"3.14\\n"}
            {"index":1,"status":"failed" ,"uid":"u-1","number":1,"job":"pi","item":"item 1",\
            "attempt":3,"worker":"w2","exitCode":7,"startedAtMillis":1795303437743,"durationMillis":1500,\
            "output":"","error":"exited with 7","earlier":[{"attempt":2,"worker":"w1","host":"","exitCode":-1,\
            "endedAtMillis":1795303437000,"durationMillis":15000,"error":"lost with its worker"}]}
            """);
  }

  @Test
  void aRetractionReplacesOnlyTheSuccessThatItNames() throws IOException {
    ItemResult success = ItemResults.done(0, "half\n");
    write(success);
    try (ResultLog log = open()) {
      assertThat(log.lacks(retraction(success.startedAt() + 1))).isFalse();
      log.accept(retraction(success.startedAt()));
      log.sync();

      assertThat(log.doneCount()).isZero();
      assertThat(outcomes(log)).noneMatch(ItemResult::done);
    }
    assertThat(Files.readAllLines(file()))
        .satisfiesExactly(
            old -> assertThat(old).contains("\"status\":\"retried\"", "half"),
            current -> assertThat(current).contains("\"status\":\"failed\"", "wrong"));
  }

  private static ItemResult retraction(long startedAt) {
    return new ItemResult(
        1,
        0,
        Bytes.utf8("item 0"),
        1,
        "",
        false,
        -1,
        startedAt,
        0,
        Bytes.EMPTY,
        "wrong",
        OutputFile.NONE,
        List.of());
  }

  @Test
  void hostsAreReadBackAndMayBeMissing() throws IOException {
    write(ItemResults.failed(1, 7, ""));
    String old = Files.readString(file()).replace("\"host\":\"\",", "");
    String current = old.replaceAll("\"worker\":\"w(.)\"", "$0,\"host\":\"lab$1\"");
    assertThat(ResultLine.decode(Bytes.utf8(old).array()).hosts()).isEmpty();
    assertThat(ResultLine.decode(Bytes.utf8(current).array()).hosts())
        .containsExactly("lab1", "lab2");
  }

  @Test
  void anyBytesComeBack() throws IOException {
    long seed = System.nanoTime();
    System.out.println("ResultLogTest.anyBytesComeBack seed " + seed);
    Random random = new Random(seed);
    List<ItemResult> outcomes = new ArrayList<>();
    outcomes.add(ItemResults.done(0, Bytes.utf8("\0\"\\\n\u2028äöü😀"), Bytes.EMPTY));
    // Overlong and surrogate forms: no UTF-8, though lenient decoders take them.
    outcomes.add(
        ItemResults.done(1, Bytes.wrap(new byte[] {(byte) 0xC0, (byte) 0x80}), Bytes.EMPTY));
    byte[] surrogate = {(byte) 0xED, (byte) 0xA0, (byte) 0x80};
    outcomes.add(ItemResults.done(2, Bytes.wrap(surrogate), Bytes.EMPTY));
    for (int i = 3; i < 200; i++) {
      byte[] output = new byte[random.nextInt(20)];
      random.nextBytes(output);
      outcomes.add(ItemResults.done(i, Bytes.wrap(output), Bytes.wrap(output)));
    }
    try (ResultLog log = open()) {
      outcomes.forEach(log::accept);
      log.sync();
      assertThat(outcomes(log)).isEqualTo(outcomes);
    }
  }

  @Test
  void aLargeBinaryOutputTakesAboutItsSize() throws IOException {
    int size = 300_000;
    ItemResult zeros = ItemResults.done(0, Bytes.EMPTY, Bytes.wrap(new byte[size]));
    try (ResultLog log = open()) {
      ItemResults.add(log, zeros);
      assertThat(outcomes(log)).containsExactly(zeros);
    }
    assertThat(Files.size(file())).isLessThan(size * 3 / 2);
  }

  @Test
  void whatIsAtHandAndWhatIsOnlyInTheFileIsReadOnceAndInItsTurn() {
    String large = "x".repeat(6 << 20);
    try (ResultLog log = open()) {
      ItemResults.add(log, ItemResults.done(0, "before anybody reads"));
      long afterFirst = log.read(0, entry -> {});
      ItemResults.add(log, ItemResults.done(1, "small"));
      for (int index = 2; index <= 5; index++) {
        log.accept(ItemResults.done(index, index < 5 ? large : "too much"));
      }
      log.sync();
      ItemResults.add(log, ItemResults.done(6, "small"));
      ItemResults.add(log, ItemResults.done(7, "small"));

      assertThat(outcomes(log))
          .map(ItemResult::index)
          .containsExactly(0L, 1L, 2L, 3L, 4L, 5L, 6L, 7L);
      List<ResultLog.Entry> all = new ArrayList<>();
      assertThat(log.read(afterFirst, all::add)).isEqualTo(log.end());
      assertThat(all).map(it -> it.outcome().index()).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L);
      for (ResultLog.Entry from : all) {
        List<Long> rest = new ArrayList<>();
        assertThat(log.read(from.end(), it -> rest.add(it.outcome().index()))).isEqualTo(log.end());
        assertThat(rest)
            .isEqualTo(LongStream.rangeClosed(from.outcome().index() + 1, 7).boxed().toList());
      }
    }
  }

  @Test
  void aColoredTextStaysAText() throws IOException {
    try (ResultLog log = open()) {
      ItemResults.add(log, ItemResults.done(0, "\033[32mok\033[0m\n".repeat(100)));
    }
    assertThat(file()).content().contains("\"output\":\"\\u001B[32mok");
  }

  @Test
  void allOfAnOutcomeComesBack() {
    try (ResultLog log = open()) {
      ItemResults.add(log, OUTCOMES);
      assertThat(outcomes(log))
          .containsExactly(
              ItemResults.numbered(0, OUTCOMES[0]),
              ItemResults.numbered(1, OUTCOMES[1]),
              ItemResults.numbered(2, OUTCOMES[2]));
    }
  }

  @Test
  void anItemThatIsDoneHasOneResultAlsoWhereItRanAgain() {
    ItemResult first = ItemResults.done(0, "first");
    try (ResultLog log = open()) {
      ItemResults.add(log, first, ItemResults.done(0, "again"), ItemResults.done(1, "next"));
      assertThat(outcomes(log))
          .containsExactly(first, ItemResults.numbered(1, ItemResults.done(1, "next")));
    }
  }

  @Test
  void aLogCutAtAnyByteGoesOnBehindItsLastWholeOutcome() throws IOException {
    try (ResultLog log = open()) {
      ItemResults.add(log, OUTCOMES);
    }
    byte[] whole = Files.readAllBytes(file());
    for (int cut = 0; cut <= whole.length; cut++) {
      Files.write(file(), Arrays.copyOf(whole, cut));
      try (ResultLog log = open()) {
        int next = Math.toIntExact(log.next());
        ItemResults.add(log, Arrays.copyOfRange(OUTCOMES, next, OUTCOMES.length));
      }
      assertThat(Files.readAllBytes(file())).as("cut at %d", cut).isEqualTo(whole);
    }
  }

  @Test
  void anotherProcessReadsAlongAndTakesOverWhenTheWriterIsGone() {
    try (ResultLog reader =
        ResultLog.follow(file(), "pi", EarlierResults.none("u-1"), /* own= */ false)) {
      assertThat(outcomes(reader)).isEmpty();
      try (ResultLog writer = open()) {
        ItemResults.add(writer, OUTCOMES[0]);
        reader.refresh();
        assertThat(outcomes(reader)).hasSize(1);
        assertThat(reader.claim()).isFalse();
        ItemResults.add(writer, OUTCOMES[1]);
        reader.refresh();
        assertThat(outcomes(reader)).hasSize(2);
      }
      assertThat(reader.claim()).isTrue();
      ItemResults.add(reader, OUTCOMES[2]);
      assertThat(outcomes(reader)).hasSize(3);
      assertThatThrownBy(() -> open())
          .isInstanceOf(GleanerException.class)
          .hasMessageContaining("in use");
    }
  }

  @Test
  void onlyTheNewestOutcomeOfAnItemCounts() {
    try (ResultLog log = open()) {
      ItemResults.add(
          log,
          ItemResults.failed(1, 1, "first"),
          ItemResults.failed(2, 1, "stays"),
          ItemResults.failed(1, 1, "second"),
          ItemResults.failed(4, 1, "put back"));
      log.putBack(index -> index == 4);
    }
    try (ResultLog log = open()) {
      List<String> newest = new ArrayList<>();
      log.putBack(index -> index == 4);
      log.read(
          0,
          entry -> {
            if (log.isNewest(entry)) {
              newest.add(entry.outcome().output().text());
            }
          });
      assertThat(newest).containsExactly("stays", "second");
    }
  }

  @Test
  void ofARetriedItemOnlyTheNewestLineSaysFailedOrDone() throws IOException {
    write(ItemResults.failed(1, 1, "first"), ItemResults.failed(20, 1, ""));
    write(ItemResults.failed(1, 1, "second"));
    assertThat(statuses()).containsExactly("1 retried", "20 failed", "1 failed");
    assertThat(Files.readString(file()).split("\"status\":\"failed\"", -1)).hasSize(3);
    write(ItemResults.done(1, "third"));
    assertThat(statuses()).containsExactly("1 retried", "20 failed", "1 retried", "1 done");
  }

  @Test
  void aKillBeforeTheOldLineWasChangedIsMendedAtTheNextOpening() throws IOException {
    write(ItemResults.failed(1, 1, ""));
    String failed = Files.readString(file());
    write(ItemResults.done(1, ""));
    String whole = Files.readString(file());
    Files.writeString(file(), failed + whole.substring(failed.length()));
    write();
    assertThat(Files.readString(file())).isEqualTo(whole);
    assertThat(statuses()).containsExactly("1 retried", "1 done");
  }

  /** File systems leave zeros where a power cut kept the data from the disk, before others too. */
  @Test
  void whatZerosHaveDestroyedComesAgainAndTheFileIsJsonLinesAgain() throws IOException {
    write(OUTCOMES);
    byte[] whole = Files.readAllBytes(file());
    int second = new String(whole, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;

    for (int from : new int[] {second, second + 5, second + 100, whole.length}) {
      byte[] spoilt = Arrays.copyOf(whole, whole.length + 4096);
      Arrays.fill(spoilt, from, Math.min(from + 40, spoilt.length), (byte) 0);
      Files.write(file(), spoilt);
      try (ResultLog log = open()) {
        for (int number = 0; number < OUTCOMES.length; number++) {
          log.accept(ItemResults.numbered(number, OUTCOMES[number]));
        }
      }
      assertThat(statuses())
          .as("zeros from %d", from)
          .containsExactlyInAnyOrder("3 done", "1 failed", "0 done");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\0\0\0", "garbage"})
  void theSoundLinesAfterADamagedOneStayAndCount(String damage) throws IOException {
    write(ItemResults.done(0, "a"), ItemResults.done(1, "b"), ItemResults.done(2, "c"));
    String spoilt = Files.readString(file()).replace("{\"index\":1", damage);
    Files.writeString(file(), spoilt);
    BitSet all = BitSet.valueOf(new long[] {0b111});

    try (ResultLog log =
        ResultLog.open(file(), "pi", EarlierResults.none("u-1"), /* own= */ true)) {
      assertThat(outcomes(log)).map(it -> it.output().text()).containsExactly("a", "c");
      assertThat(log.lacking(all, new BitSet()).stream()).containsExactly(1);
    }
    assertThat(file()).hasContent(spoilt);
  }

  @Test
  void aNumberThatIsHandedOutTwiceLosesNoResult() {
    try (ResultLog log = open()) {
      log.accept(ItemResults.numbered(0, ItemResults.done(7, "before the rollback")));
      log.accept(ItemResults.numbered(0, ItemResults.done(3, "after it")));
      log.accept(ItemResults.numbered(1, ItemResults.done(7, "again")));
      log.sync();

      assertThat(outcomes(log))
          .map(it -> it.number() + " " + it.output().text())
          .containsExactly("0 before the rollback", "1 after it");
    }
  }

  @Test
  void whatAFollowerAddsPrivatelyReachesTheFileOnlyWhenItBecomesTheWriter() throws IOException {
    write(ItemResults.done(0, "a"));
    try (ResultLog log =
        ResultLog.follow(file(), "pi", EarlierResults.none("u-1"), /* own= */ true)) {
      log.continueInCopy();
      ItemResults.add(log, ItemResults.done(1, "b"));
      assertThat(outcomes(log)).map(it -> it.output().text()).containsExactly("a", "b");
      assertThat(statuses()).containsExactly("0 done");

      assertThat(log.claim()).isTrue();
      ItemResults.add(log, ItemResults.done(2, "c"));
      assertThat(outcomes(log)).map(it -> it.output().text()).containsExactly("a", "b", "c");
    }
    assertThat(statuses()).containsExactly("0 done", "1 done", "2 done");
  }

  @Test
  void aCopyReplacesThatOfARunThatNobodyHasNamed() throws IOException {
    Path copy = folder.resolve("copy");
    for (String job : List.of("unnamed-0123abcd", "named", "unnamed-4567cdef")) {
      try (Results results =
          new Results(ResultLog.open(folder.resolve(job), job, EarlierResults.none("of " + job)))) {
        results.add(ItemResults.numbered(0, ItemResults.done(0, job)));
        if (job.equals("unnamed-4567cdef")) {
          assertThatThrownBy(() -> results.deliverTo(new LinesDestination(results.log(), copy)))
              .hasMessageContaining("another job");
        } else {
          results.deliverTo(new LinesDestination(results.log(), copy));
          results.sync();
        }
      }
    }
    assertThat(Files.readString(copy)).isEqualTo(Files.readString(folder.resolve("named")));
  }

  @Test
  void anotherFileGetsWhatItHasNot() throws IOException {
    Path copy = folder.resolve("copy");
    for (ItemResult outcome :
        List.of(ItemResults.failed(1, 1, ""), ItemResults.done(1, ""), ItemResults.done(0, ""))) {
      write(outcome);
      try (Results results = new Results(open())) {
        results.deliverTo(new LinesDestination(results.log(), copy));
        results.sync();
      }
      assertThat(Files.readString(copy)).isEqualTo(Files.readString(file()));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "my notes",
        "my notes\n",
        "\n",
        "{}\n",
        "[1]",
        "{\"index\":1}\n",
        "{\"index\":-1,\"status\":\"done\",\"uid\":\"u-1\",\"number\":1}\n",
        "{\"index\":1,\"status\":\"odd\",\"uid\":\"u-1\",\"number\":1}\n",
        "{\"index\":99999999999999999999,\"status\":\"done\",\"uid\":\"u-1\",\"number\":1}\n",
        "{\"index\":1,\"status\":\"done\",\"uid\":\"another\",\"number\":1}\n",
        "{\"index\":1,\"status\":\"done\",\"uid\":\"another\",\"number\":1}",
      })
  void aFileOfSomethingElseIsRefusedAndLeftAlone(String content) throws IOException {
    Files.writeString(file(), content);
    assertThatThrownBy(this::open)
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageContaining("line 1")
        .hasMessageContaining("--results");
    assertThat(Files.readString(file())).isEqualTo(content);
  }

  @Test
  void whatIsNoRegularFileIsRefused() {
    assertThatThrownBy(() -> ResultLog.open(folder, "pi", EarlierResults.none("u-1")))
        .hasMessageContaining("it is a folder");
    assertThatThrownBy(() -> ResultLog.open(Path.of("/dev/null"), "pi", EarlierResults.none("u-1")))
        .hasMessageContaining("a pipe or a device");
    assertThatThrownBy(
            () -> ResultLog.open(folder.resolve("none/file"), "pi", EarlierResults.none("u-1")))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("no such file or folder");
  }

  private List<String> statuses() throws IOException {
    List<String> statuses = new ArrayList<>();
    for (String line : Files.readAllLines(file())) {
      JsonNode json = new ObjectMapper().readTree(line);
      statuses.add(json.get("index").longValue() + " " + json.get("status").textValue());
    }
    return statuses;
  }

  private void write(ItemResult... outcomes) {
    try (ResultLog log = open()) {
      ItemResults.add(log, outcomes);
    }
  }

  private ResultLog open() {
    return ResultLog.open(file(), "pi", EarlierResults.none("u-1"));
  }

  private static List<ItemResult> outcomes(ResultLog log) {
    List<ResultLog.Entry> entries = new ArrayList<>();
    log.read(0, entries::add);
    // The newest ones have not come from the file.
    entries.forEach(entry -> assertThat(log.at(entry.offset())).isEqualTo(entry.outcome()));
    return entries.stream().map(ResultLog.Entry::outcome).toList();
  }

  private Path file() {
    return folder.resolve("results");
  }
}
