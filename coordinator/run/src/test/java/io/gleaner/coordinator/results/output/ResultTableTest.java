package io.gleaner.coordinator.results.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ItemResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ResultTableTest {
  private static final String EMPTY = "number,status,exitCode,seconds,error,item,output\n";

  @TempDir private Path folder;
  @TempDir private Path notes;
  private final List<String> notices = new ArrayList<>();
  private String uid = "u-1";
  private boolean rawCells;

  @ParameterizedTest
  @ValueSource(
      strings = {"=1+1", "@SUM(1)", "+cmd", "-2+3", "--help", " =1", "\t=1", "＝1", "-1|x", "+A1"})
  void aFormulaBecomesText(String cell) throws IOException {
    assertThat(table(done(0, cell, cell + "\n")))
        .isEqualTo(EMPTY + "1,done,0,0.012,,'%1$s,'%1$s\n".formatted(cell));
    assertThat(notices).singleElement().asString().contains("2 cells", "--raw-cells");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-1.5", "-5", "+3", "-.5", "-1e-3", "-12%", "-inf", "-", " -7", "a=b", "'x", ""})
  void numbersAndPlainTextAreUnchanged(String cell) throws IOException {
    assertThat(table(done(0, cell, cell)))
        .isEqualTo(EMPTY + "1,done,0,0.012,,%1$s,%1$s\n".formatted(cell));
    assertThat(notices).isEmpty();
  }

  @Test
  void headersAndSplitColumnsAreEscapedToo() throws IOException {
    Path file = folder.resolve("out.tsv");
    write(file, done(0, "{\"=a\":\"@b\"}", "{\"+c\":-2,\"d\":\"=e\"}"));
    assertThat(file).content().endsWith("\t'=a\t'+c\td\n1\tdone\t0\t0.012\t\t'@b\t-2\t'=e\n");
  }

  @Test
  void rawCellsAreUnchanged() throws IOException {
    rawCells = true;
    assertThat(table(done(0, "=1+1", "@x"))).isEqualTo(EMPTY + "1,done,0,0.012,,=1+1,@x\n");
    assertThat(notices).isEmpty();
  }

  @Test
  void aFileWithTheNameOfTheDraftStaysUnlessItIsATable() throws IOException {
    Path mine = Files.writeString(folder.resolve(".out.csv.gleaner"), "mine");
    Files.writeString(folder.resolve(".out.csv.gleaner.1"), EMPTY + "1,done,0,0.012,,left by a ki");

    assertThat(table(done(0, "a", "1"))).isEqualTo(EMPTY + "1,done,0,0.012,,a,1\n");

    assertThat(mine).hasContent("mine");
    assertThat(folder.resolve(".out.csv.gleaner.1")).doesNotExist();
  }

  @Test
  void onlyTheTableOfAnotherJobIsReplacedWithANotice() throws IOException {
    table(done(0, "a", "1"));
    table(done(0, "a", "1"), done(1, "b", "2"));
    assertThat(notices).isEmpty();
    assertThat(folder.resolve(".out.csv.replaced")).doesNotExist();
    uid = "u-2";
    assertThat(table(done(0, "c", "3"))).isEqualTo(EMPTY + "1,done,0,0.012,,c,3\n");
    assertThat(notices).singleElement().asString().contains("out.csv", "another Job", "replaces");
    assertThat(folder.resolve(".out.csv.replaced"))
        .hasContent(EMPTY + "1,done,0,0.012,,a,1\n2,done,0,0.012,,b,2\n");
  }

  @Test
  void theLastFiveTablesWithASuccessfulRowAreKeptBesideThoseOfEarlierReleases() throws IOException {
    Files.writeString(folder.resolve(".out.csv.replaced"), "of an earlier release");
    for (int job = 1; job <= 8; job++) {
      uid = "u-" + job;
      table(done(0, "a", "of job " + job));
    }
    uid = "u-9";
    Files.writeString(folder.resolve("out.csv"), EMPTY + "1,failed,1,0.012,typo,a,\n");
    table(done(0, "a", "of job 9"));

    List<String> copies = new ArrayList<>();
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(folder, ".out.csv.replaced{,.[0-9]}")) {
      for (Path copy : files) {
        copies.add(Files.readString(copy).replaceFirst("(?s).*,", "").strip());
      }
    }
    assertThat(copies)
        .containsExactlyInAnyOrder(
            "of an earlier release", "of job 3", "of job 4", "of job 5", "of job 6", "of job 7");
    assertThat(folder.resolve(".out.csv.replaced")).content().contains("of job 7");
    assertThat(notices).anyMatch(notice -> notice.contains("To free that space, run: rm -r "));
  }

  @Test
  void aTableThatAnEarlierReleaseWroteForThisJobNeedsNoNotice() throws IOException {
    Files.writeString(folder.resolve("out.csv"), EMPTY + "1,done,0,0.012,,a,1\n");
    table(done(0, "a", "1"));
    assertThat(notices).isEmpty();
  }

  @Test
  void anItemWithFortyThousandColumnsIsWrittenAsOneCell() throws IOException {
    String item =
        IntStream.range(0, 40_000)
            .mapToObj(i -> "\"c" + i + "\":\"v\"")
            .collect(Collectors.joining(",", "{", "}"));
    assertThat(table(done(0, item, "x")))
        .isEqualTo(EMPTY + "1,done,0,0.012,,\"" + item.replace("\"", "\"\"") + "\",x\n");
  }

  @Test
  void itHasARowAnItemInTheOrderOfTheInput() throws IOException {
    assertThat(
            table(
                done(2, "c", "3\n"),
                ItemResults.failed(1, 7, "partly"),
                done(0, "a, \"b\"", "two\nlines\n")))
        .isEqualTo(
            EMPTY
                + """
                1,done,0,0.012,,"a, ""b\""","two
                lines"
                2,failed,7,1.500,exited with 7,item 1,partly
                3,done,0,0.012,,c,3
                """);
  }

  @Test
  void aRetriedItemHasItsLastOutcome() throws IOException {
    assertThat(table(ItemResults.failed(0, 7, "first"), done(0, "a", "second")))
        .isEqualTo(EMPTY + "1,done,0,0.012,,a,second\n");
  }

  @Test
  void withoutItemsItHasItsHeader() throws IOException {
    assertThat(table()).isEqualTo(EMPTY);
  }

  @Test
  void combinationsHaveNumberedColumns() throws IOException {
    assertThat(table(done(0, "[\"a\",\"1\"]", "x"), done(1, "[\"b\"]", "y")))
        .isEqualTo(
            """
            number,status,exitCode,seconds,error,1,2,output
            1,done,0,0.012,,a,1,x
            2,done,0,0.012,,b,,y
            """);
  }

  @Test
  void rowsAndObjectsHaveTheColumnsThatTheyName() throws IOException {
    assertThat(
            table(
                done(0, "{\"rate\":\"0.10\"}", "{\"loss\": NaN, \"steps\": 1e3}\n"),
                done(1, "{\"rate\":\"0.2\"}", ""),
                done(
                    2,
                    "{\"rate\":\"0.3\"}",
                    "{\"loss\": 0.50, \"best\": [1, true], \"at\": null}")))
        .isEqualTo(
            """
            number,status,exitCode,seconds,error,rate,loss,steps,best,at
            1,done,0,0.012,,0.10,NaN,1e3,,
            2,done,0,0.012,,0.2,,,,
            3,done,0,0.012,,0.3,0.50,,"[1,true]",
            """);
  }

  @Test
  void aNameThatIsTakenSaysWhatItIsAbout() throws IOException {
    assertThat(
            table(
                done(
                    0,
                    "{\"x\":\"1\",\"status\":\"2\"}",
                    "{\"x\":3,\"item.status\":4,\"error\":5}")))
        .isEqualTo(
            """
            number,status,exitCode,seconds,error,x,item.status,output.x,output.item.status,output.error
            1,done,0,0.012,,1,2,3,4,5
            """);
    assertThat(table(done(0, "{\"output\":\"a file\"}", "text")))
        .startsWith("number,status,exitCode,seconds,error,item.output,output\n");
  }

  @Test
  void oneOutputThatIsNoObjectLeavesAllOfThemTexts() throws IOException {
    assertThat(table(done(0, "a", "{\"x\":1}"), done(1, "b", "{\"x\":1}\n{\"x\":2}\n")))
        .isEqualTo(
            EMPTY
                + "1,done,0,0.012,,a,\"{\"\"x\"\":1}\"\n2,done,0,0.012,,b,\"{\"\"x\"\":1}\n{\"\"x\"\":2}\"\n");
  }

  @Test
  void whatAFailedItemHasPrintedIsBesideTheColumnsOfTheOthers() throws IOException {
    assertThat(table(done(0, "a", "{\"x\":1}"), ItemResults.failed(1, 7, "starting\n")))
        .isEqualTo(
            """
            number,status,exitCode,seconds,error,item,x,output
            1,done,0,0.012,,a,1,
            2,failed,7,1.500,exited with 7,item 1,,starting
            """);
  }

  @Test
  void namesThatAreDataAreNoColumns() throws IOException {
    ItemResult[] outcomes =
        IntStream.range(0, 2_000)
            .mapToObj(i -> done(i, "a", "{\"id %d\":1}".formatted(i)))
            .toArray(ItemResult[]::new);
    assertThat(table(outcomes)).startsWith(EMPTY + "1,done,0,0.012,,a,\"{\"\"id 0\"\":1}\"\n");
  }

  @Test
  void outputsThatAreAlteredAreCounted() throws IOException {
    write(
        folder.resolve("out.csv"),
        ItemResults.done(0, "café\n"),
        ItemResults.done(1, "a\0b"),
        ItemResults.done(2, Bytes.EMPTY, Bytes.latin1("café")));
    assertThat(notices).singleElement().asString().contains("altered in the table: 2 outputs");
  }

  @Test
  void aSpreadsheetsUmlautsSurviveInTheTable() throws IOException {
    Bytes row = new Columns(List.of("name"), List.of(Bytes.latin1("Müller"))).item();

    assertThat(table(ItemResults.done(0, row, Bytes.EMPTY))).contains("Müller");
  }

  @Test
  void anyBytesBecomeText() throws IOException {
    Bytes some = Bytes.wrap(new byte[] {'a', 0, -1, '\r'});
    assertThat(table(ItemResults.done(0, some, some)))
        .isEqualTo(EMPTY + "1,done,0,0.012,,\"a\uFFFDÿ\r\",\"a\uFFFDÿ\r\"\n");
  }

  @Test
  void tabsAreForFilesThatAreNamedSo() throws IOException {
    Path file = folder.resolve("OUT.TSV");
    write(file, done(0, "a,b\tc", ""));
    write(file, done(0, "a,b\tc", ""));
    assertThat(file).hasContent(EMPTY.replace(',', '\t') + "1\tdone\t0\t0.012\t\t\"a,b\tc\"\t");
    assertThat(
            Stream.of("a.csv", "a.b.CSV", "a.tsv", "a.jsonl", "csv.txt", "a")
                .filter(name -> ResultTable.isMeantBy(Path.of(name))))
        .containsExactly("a.csv", "a.b.CSV", "a.tsv");
  }

  @Test
  void aTableOfAnEarlierRunIsReplacedAndALinkStaysOne() throws IOException {
    Path file = folder.resolve("there.csv");
    Path link = Files.createSymbolicLink(folder.resolve("link.csv"), file);
    write(file, done(0, "a", "1"), done(1, "b", "2"));
    Set<PosixFilePermission> mine = PosixFilePermissions.fromString("rw-------");
    Files.setPosixFilePermissions(file, mine);
    write(link, done(0, "c", "3"));
    assertThat(link).isSymbolicLink();
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(mine);
    assertThat(file).hasContent(EMPTY + "1,done,0,0.012,,c,3");
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files)
          .as("nothing is left beside it")
          .containsExactlyInAnyOrder(file, link, log());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"number,status\n1,good\n", "x", "\n", "number;status;exitCode\n"})
  void aFileOfSomethingElseIsRefusedAndLeftAlone(String content) throws IOException {
    Path file = Files.writeString(folder.resolve("mine.csv"), content);
    assertThatThrownBy(() -> ResultTable.check(file))
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION))
        .hasMessageContaining("is not a table of results")
        .hasMessageContaining("--results");
    // It may have come while the Job ran.
    assertThatThrownBy(() -> write(file, done(0, "a", "")))
        .hasMessageContaining("results are kept: gleaner results pi --results");
    assertThat(file).hasContent(content);
  }

  @Test
  void aPlaceWhereNoTableCanBeIsRefused() {
    assertThatThrownBy(() -> ResultTable.check(folder.resolve("none/out.csv")))
        .hasMessageContaining("there is no folder " + folder.resolve("none"));
    assertThatThrownBy(() -> ResultTable.check(folder)).hasMessageContaining("not a regular file");
  }

  private static ItemResult done(long index, String item, String output) {
    return ItemResults.done(index, Bytes.utf8(item), Bytes.utf8(output));
  }

  private String table(ItemResult... outcomes) throws IOException {
    Path file = folder.resolve("out.csv");
    write(file, outcomes);
    return Files.readString(file);
  }

  private void write(Path file, ItemResult... outcomes) throws IOException {
    Files.deleteIfExists(log());
    try (ResultLog log = ResultLog.open(log(), "pi", EarlierResults.none(uid))) {
      ItemResults.add(log, outcomes);
      ResultTable table =
          new ResultTable(
              file, rawCells, name -> notes.resolve(name + uid), Notices.to(notices::add));
      table.announceReplacement(log);
      table.write(log, /* whole= */ true);
    }
  }

  private Path log() {
    return folder.resolve("results");
  }
}
