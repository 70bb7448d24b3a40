package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No item's output replaces the output or the input of another. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OutputClashesIT extends ShellLines {
  private static final String BY_NAME = " --output out/{/} 'echo {} >{output}'";
  private static final String CONVERT = " --output {.}.jpg 'tr a-z A-Z <{} >{output}'";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "gleaner run -a list",
        "gleaner run --dry-run -a list",
        "cat list | gleaner run --job j --refresh"
      })
  void aListThatIsKnownInAdvanceIsRefusedBeforeAnythingRuns(String start) {
    assertThat(run(2, "printf 'x/a\\nb\\ny/a\\n' >list; " + start + BY_NAME))
        .contains("item 1 \"x/a\" and item 3 \"y/a\" have the output out/a");
    run(0, "test ! -e out");

    write("a.bmp", "bitmap");
    write("a.jpg", "original");
    assertThat(run(2, "printf 'a.bmp\\n./a.jpg\\n' >list; " + start + CONVERT)).contains("a.jpg");
    assertThat(lines("a.jpg")).containsExactly("original");
  }

  @Test
  void anOutputThatIsAnotherItemsInputIsRefusedOrFails() {
    String command = " --output {}.gz 'echo {} >{output}'";
    write("a.gz", "original");

    assertThat(run(2, "gleaner run" + command + " ::: a a.gz"))
        .contains("would replace a.gz, which is the input of item 2");
    assertThat(run(3, "printf 'a\\na.gz\\n' | gleaner run" + command))
        .contains("which is the input of another item");

    assertThat(lines("a.gz")).containsExactly("original");
    assertThat(lines("a.gz.gz")).containsExactly("a.gz");
  }

  @Test
  void anInputThatAPipeDeliversAfterItWasReplacedIsPutBack() {
    write("p", "one");
    write("p.bak", "two");
    write("q", "three");
    write("q.bak", "old");
    String late = "(echo q; echo p; until grep -q one p.bak; do sleep 0.1; done; echo p.bak)";

    assertThat(run(3, late + " | gleaner run --output {}.bak cp {} {output}")).contains("2 failed");

    assertThat(lines("p.bak")).containsExactly("two");
    assertThat(lines("q.bak")).containsExactly("three");
    assertThat(folder.toFile().list()).noneMatch(name -> name.contains("replaced"));
  }

  @Test
  void withAPipeTheFirstFileStaysAndTheRunFailsEachTime() {
    for (String before : List.of("", "gleaner retry j; ")) {
      assertThat(run(3, before + "printf 'x/a\\ny/a\\nb\\n' | gleaner run --job j -p 1" + BY_NAME))
          .contains("\"y/a\"", "out/a is also that of");
      run(0, "ls -A out >names");
      assertThat(lines("names")).containsExactly("a", "b");
      assertThat(lines("out/a")).containsExactly("x/a");
    }
  }

  @Test
  void anUpdateIsRefusedIfANewItemHasTheOutputOfAKeptOne() {
    String update = " | gleaner run --job j --update" + BY_NAME;
    run(0, "echo x/a" + update);

    run(2, "printf 'x/a\\ny/a\\n'" + update);
    run(0, "echo y/a" + update);

    assertThat(lines("out/a")).containsExactly("y/a");
  }

  @Test
  void aFileBesideTheOutputIsProtectedInLaterRunsToo() {
    String job =
        "gleaner run --job j %s -p 1 --output {}.txt 'touch {output}; echo {} >$(dirname {output})/sums' ::: a b";
    for (String mode : List.of("", "--refresh")) {
      assertThat(run(3, job.formatted(mode))).contains("sums beside its output");
      assertThat(lines("sums")).containsExactly("a");
    }
  }

  @Test
  void rowsThatDifferOnlyInUnusedCellsMayShareAnOutput() {
    write("rows.csv", "name,note\na,first\na,second\n");
    String job = "gleaner run --output {name}.txt --csv %s 'echo {name} $$ >{output}'";

    run(0, job.formatted("rows.csv"));
    run(0, "cat rows.csv | " + job.formatted("-"));
  }

  private String run(int code, String line) {
    int status = exit(shell("exec >/dev/null 2>said; " + line));
    String said = String.join("\n", lines("said"));
    assertThat(status).as(said).isEqualTo(code);
    return said;
  }
}
