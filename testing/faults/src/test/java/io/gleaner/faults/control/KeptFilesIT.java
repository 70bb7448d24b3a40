package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which files outlast a failed attempt, a repeated run and the deletion of a Job. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class KeptFilesIT {
  @TempDir private Path folder;
  private Coordination here;

  @BeforeEach
  void enterFolder() {
    here = new Coordination(folder, Map.of());
  }

  @Test
  void whatFailedAttemptsWroteStaysUntilTheItemSucceedsOrTheJobIsDeleted() {
    here.write("program", "echo why >$2.log; test -e $1.go && touch $2");
    String line =
        "--job=kept --update --max-attempts=1 --output=out/{} -- sh program {} {output} ::: ";
    assertThat(run(3, line + "a b")).contains("out/.gleaner-failed.kept/a");
    Path kept = folder.resolve("out/.gleaner-failed.kept");

    here.write("a.go", "");
    run(3, line + "b a");
    assertThat(kept.toFile().list()).containsOnly("b");
    assertThat(kept.resolve("b/first/b.log")).hasContent("why");

    here.gleaner("delete", "kept");
    assertThat(folder.resolve("out").toFile().list()).containsOnly("a", "a.log");
  }

  @Test
  void anItemThatAddsItemsUnderRefreshFailsAndGetsNoOutput() {
    here.write("program", "echo more >$GLEANER_MORE; echo $1 | tee $2 >>started");

    assertThat(run(3, "--job=finds --refresh --output={}.out -- sh program {} {output} ::: a"))
        .contains("it added items");
    assertThat(here.lines("started")).containsExactly("a");
    assertThat(folder.resolve("a.out")).doesNotExist();
    here.gleaner("delete", "finds");
    assertThat(folder.resolve(".gleaner.finds.0")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"r.jsonl, r.jsonl, .r.jsonl.replaced", "r/, r/1/stdout, r/.replaced/1/stdout"})
  void aRefreshKeepsEditedResultsAndNoOthers(String results, String edited, String copy)
      throws IOException {
    String line = "--job=edits --refresh --results=" + results + " -- echo ::: a";
    run(0, line);
    assertThat(run(0, line + " b")).doesNotContain("edited");
    Path file = folder.resolve(edited);
    Files.writeString(
        file, Files.readString(file).replaceFirst("(}?)\n", ",\"note\":\"mine\"$1\n"));
    Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(60)));

    assertThat(run(0, line + " b c")).contains("edited");

    assertThat(folder.resolve(copy)).content().contains("mine");
  }

  @Test
  void twoSlipsDoNotCostAFileOfJsonLines() {
    run(0, "--results=r.jsonl -- echo ::: precious");
    run(3, "--results=r.jsonl --max-attempts=1 -- false ::: precious");
    run(0, "--results=r.jsonl -- echo ::: slip");
    assertThat(run(0, "--results=r.jsonl -- echo ::: slip")).doesNotContain("replaced");

    assertThat(folder.resolve(".r.jsonl.replaced")).content().contains("precious\\n");
    assertThat(folder.resolve(".r.jsonl.replaced.1")).doesNotExist();
  }

  @Test
  void anInputIsKeptUnlessItIsEditedInPlace() {
    here.write("program", "tr a-z A-Z <$1 >$2");
    here.write("a.txt", "one");
    here.write("b.txt", "two");
    here.write("c.txt", "three");
    here.write("sheet.csv", "from,to,unused\nb.txt,b.txt,\na.txt,c.txt,c.txt");

    assertThat(run(0, "--output={} -- sh program {} {output} ::: a.txt"))
        .doesNotContain("replaced");
    assertThat(run(0, "-p 1 --csv=sheet.csv --output={to} -- sh program {from} {output}"))
        .contains("which was its own input");

    assertThat(folder.resolve("a.txt")).hasContent("ONE");
    assertThat(folder.resolve("b.txt.replaced")).hasContent("two");
    assertThat(folder.toFile().list()).filteredOn(name -> name.contains("replaced")).hasSize(1);
  }

  private String run(int exitCode, String line) {
    int code = here.exitOf(("run " + line).split(" ", -1));
    String said = String.join("\n", here.lines("command.log"));
    assertThat(code).as(said).isEqualTo(exitCode);
    return said;
  }
}
