package io.gleaner.coordinator.cli.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ListUpdateIT {
  @TempDir private Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  @Test
  void aPipeThatBringsNothingIsNoListButAnEmptyFileIs() throws IOException {
    assertThat(update("-", "a\nb\n")).isZero();
    assertThat(update("-", "")).isEqualTo(2);
    assertThat(said.toString(UTF_8)).contains("The input is empty");
    assertThat(Files.readAllLines(home.resolve("out.csv"))).hasSize(3);

    assertThat(update(Files.createFile(home.resolve("none")).toString(), "")).isZero();
    assertThat(said.toString(UTF_8)).contains("2 are gone from the list");
    assertThat(Files.readAllLines(home.resolve("out.csv"))).hasSize(1);
  }

  @Test
  void aJobThatKeepsEveryByteDoesSoInEveryUpdate() throws IOException {
    String list = Files.writeString(home.resolve("list"), "a\r\nb\r\n").toString();
    assertThat(run("", "--raw-items", "-a", list, "echo")).isZero();
    assertThat(printed()).isEqualTo("a\r\nb\r\n");

    assertThat(run("", "-a", list, "echo")).as(said::toString).isZero();
    assertThat(said.toString(UTF_8)).contains("keeps every byte").doesNotContain("cleaning off");
    out.reset();

    assertThat(run("a\r\nb\r\nc\r\n", "--update", "echo")).isZero();
    assertThat(run("a\r\nb\r\nc\r\nd\r\n", "--update", "echo")).isZero();
    assertThat(printed()).isEqualTo("c\r\nd\r\n");
  }

  @Test
  void aJobThatCleansItsListDoesSoInEveryUpdate() {
    assertThat(run("a\r\n", "--update", "echo")).isZero();
    assertThat(run("a\r\nb\r\n", "--update", "--raw-items", "echo")).isZero();
    assertThat(printed()).isEqualTo("a\nb\n");
    assertThat(said.toString(UTF_8)).containsOnlyOnce("--raw-items has no effect");
  }

  @Test
  void anEmptyFirstInputDoesNotUseUpTheName() {
    assertThat(run("", "cat")).isZero();
    assertThat(run("a\n", "echo")).as(said::toString).isZero();
    assertThat(printed()).isEqualTo("a\n");
    assertThat(run("b\n", "echo")).isEqualTo(2);
  }

  @Test
  void anUpdateWithNothingNewKeepsTheName() {
    assertThat(run("a\n", "--update", "echo")).isZero();
    assertThat(run("a\n", "--update", "echo")).isZero();
    assertThat(run("a\nb\n", "--update", "echo")).isZero();
    assertThat(printed()).isEqualTo("a\nb\n");
  }

  @Test
  void theFirstJsonLineFailsIfOnlyLaterOnesHaveAKey() throws IOException {
    String list = Files.writeString(home.resolve("list"), "{\"a\":1}\n{\"b\":2}\n").toString();
    assertThat(run("", "--jsonl", "--columns", "-a", list, "echo", "{b}.txt")).isEqualTo(3);
    assertThat(printed()).isEqualTo("2.txt\n");
    assertThat(said.toString(UTF_8)).contains("no key for {b}").doesNotContain("no column");
  }

  @Test
  void aPipedJsonLineFailsForAKeyOfLaterOnes() {
    assertThat(run("{\"a\":1}\n{\"b\":2}\n", "--jsonl", "--columns", "echo", "{b}")).isEqualTo(3);
    assertThat(printed()).isEqualTo("2\n");
    assertThat(said.toString(UTF_8)).contains("no key for {b}");
  }

  @Test
  void aDryRunNamesTheJsonLinesThatLackAKey() {
    assertThat(run("{}\n{\"b\":2}\n", "--dry-run", "--jsonl", "--columns", "echo", "{b}")).isZero();
    assertThat(said.toString(UTF_8)).containsOnlyOnce("would fail").contains("item 1", "key b");
  }

  @Test
  void aRefreshOfManyItemsRunsTheChangedOneAndPrintsAllInOrder() throws IOException {
    StringBuilder list = new StringBuilder();
    for (int item = 0; item < 2_500; item++) {
      list.append(Files.createFile(home.resolve("in" + item))).append('\n');
    }
    String echoIndex =
        "s/.*\"index\":([0-9]+).*/{\"index\":\\1,\"ok\":true,\"result\":\"\\1\\\\n\"}/";
    String[] refresh = {
      "--refresh", "-k", "--when-newer", "{}", "--handler=stream", "--", "sed", "-uE", echoIndex
    };
    assertThat(run(list.toString(), refresh)).as(said::toString).isZero();
    String first = printed();
    Files.writeString(home.resolve("in2222"), "changed");

    assertThat(run(list.toString(), refresh)).isZero();
    assertThat(said.toString(UTF_8)).contains("1 changed (modified input), 2,499 up to date");
    assertThat(printed()).hasLineCount(2_500).isEqualTo(first);
  }

  private String printed() {
    String text = out.toString(UTF_8);
    out.reset();
    return text;
  }

  private int update(String items, String piped) {
    String table = home.resolve("out.csv").toString();
    return run(piped, "--update", "-a", items, "--results", table, "echo");
  }

  private int run(String piped, String... words) {
    return GleanerMain.run(
        Stream.concat(Stream.of("run", "--job=n", "-p1"), Stream.of(words)).toArray(String[]::new),
        new CliContext(
            Map.of(
                "XDG_STATE_HOME", home.toString(), "PATH", String.valueOf(System.getenv("PATH"))),
            new ByteArrayInputStream(piped.getBytes(UTF_8)),
            out,
            new PrintStream(said, true, UTF_8)));
  }
}
