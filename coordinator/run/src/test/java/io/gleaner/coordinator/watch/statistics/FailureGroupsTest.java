package io.gleaner.coordinator.watch.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailureGroupsTest {
  private final List<FailureCause> failures = new ArrayList<>();

  @Test
  void exceptionsAreGroupedByTypeAndMessageWithoutTheItem() {
    add(350, i -> thrown("java.io.IOException: Connection refused", "", "order-" + i));
    add(349, i -> thrown("java.io.IOException: HTTP 503 for order-" + i, "", "order-" + i));
    add(1, _ -> thrown("java.io.IOException: HTTP 404 for order-7", "", "order-7"));

    assertThat(headings())
        .containsExactly(
            "350 java.io.IOException: Connection refused",
            "349 java.io.IOException: HTTP 503 for {}",
            "1 java.io.IOException: HTTP 404 for order-7");
  }

  @Test
  void commandsAreGroupedByExitCodeAndLastLine() {
    add(11, i -> exited(1, "reading\ndisk full\n\n", "" + i));
    add(1, _ -> exited(1, "bad header in file 12", "12"));
    add(2, i -> exited(2, "disk full", "" + i));
    add(3, i -> exited(3, "", "" + i));

    assertThat(headings())
        .containsExactly(
            "11 exited with 1: disk full",
            "3 exited with 3",
            "2 exited with 2: disk full",
            "1 exited with 1: bad header in file 12");
  }

  @Test
  void anItemThatEqualsAStatusOrAnExitCodeStaysInItsGroup() {
    add(700, i -> exited(1, "HTTP 503 for %s after 1.5 s".formatted(i), "" + i));

    assertThat(headings()).containsExactly("700 exited with 1: HTTP 503 for {} after 1.5 s");
  }

  @Test
  void aNumberWithFewValuesStaysButIdsNamesAndPathsGo() {
    add(
        300,
        i ->
            exited(
                1,
                "shard %s: request %s of '%s' for /data/%s.csv"
                    .formatted(i % 2, new UUID(i * 0xabcdefabcdefL, -i), word(i), word(i)),
                "x"));

    assertThat(headings())
        .containsExactly(
            "150 exited with 1: shard 1: request {} of '{}' for {}",
            "150 exited with 1: shard 0: request {} of '{}' for {}");
  }

  @Test
  void theCellsOfARowAreLeftOut() {
    add(9, i -> exited(1, "no user " + word(i), "{\"user\":\"%s\"}".formatted(word(i))));

    assertThat(headings()).containsExactly("9 exited with 1: no user {}");
  }

  @Test
  void aRootCauseTellsWrappedExceptionsApart() {
    add(2, _ -> thrown("x.ExportException: failed", "\nCaused by: x.DiskException: full", "a"));
    add(1, _ -> exited(1, "x.BadException: no\n\tat x.Main.main(Main.java:3)\n", "a"));

    assertThat(headings())
        .containsExactly(
            "2 x.ExportException: failed, caused by x.DiskException: full",
            "1 exited with 1: x.BadException: no");
  }

  @Test
  void theClosingLinesOfARuntimeDoNotHideTheCause() {
    String node =
        """
        throw new Error(message);
        ^

        Error: %s
            at save (/app/main.js:1:7)
            at node:internal/main:71:3 {
          errno: -2
        }

        Node.js v26.1.0
        """;
    add(5, _ -> exited(1, node.formatted("disk full"), "a"));
    add(4, _ -> exited(1, node.formatted("bad header"), "a"));
    add(3, _ -> exited(1, "Error in f() : \n  no lines\nCalls: main\nExecution halted\n", "a"));
    add(2, _ -> exited(101, "panicked:\nno key\nnote: run with `RUST_BACKTRACE=1` to see\n", "a"));
    add(1, _ -> exited(1, "a thrown string\n\nNode.js v26.1.0\n", "a"));

    assertThat(headings())
        .containsExactly(
            "5 exited with 1: Error: disk full",
            "4 exited with 1: Error: bad header",
            "3 exited with 1: Error in f() : no lines",
            "2 exited with 101: no key",
            "1 exited with 1: Node.js v26.1.0");
  }

  @Test
  void aPointerToTheHelpDoesNotHideTheCause() {
    add(3, _ -> exited(1, "sleep: invalid time\nTry 'sleep --help' for more information.\n", "a"));
    add(2, _ -> exited(2, "error: no input\n\nFor more information, try '--help'.\n", "a"));
    add(1, _ -> exited(2, "curl: no URL\ncurl: try 'curl --help' for more information\n", "a"));

    assertThat(headings())
        .containsExactly(
            "3 exited with 1: sleep: invalid time",
            "2 exited with 2: error: no input",
            "1 exited with 2: curl: no URL");
  }

  @Test
  void base64IdsAndSignsDoNotSplitAGroup() {
    Random random = new Random(1);
    add(
        300,
        i -> {
          byte[] id = new byte[i % 2 == 0 ? 16 : 57];
          random.nextBytes(id);
          String encoded = Base64.getEncoder().encodeToString(id);
          return exited(1, "denied (id: %s; balance <%s>)".formatted(encoded, i - 150), "x");
        });

    assertThat(headings()).containsExactly("300 exited with 1: denied (id: {}; balance <{}>)");
  }

  @Test
  void longMessagesWithIdsOfDifferentLengthsAreOneGroup() {
    add(200, i -> exited(1, "row " + i + " is bad".repeat(100), "x"));

    assertThat(headings()).singleElement().asString().startsWith("200 ").endsWith("…");
  }

  @Test
  void theRarestCausesShareOneGroupThatSaysWhatItHolds() {
    add(5, _ -> exited(9, "disk full", "x"));
    add(100, i -> exited(i <= 70 ? 1 : 2, "unknown word " + word(i), "x"));

    assertThat(headings())
        .hasSize(FailureGroups.MAX_GROUPS)
        .startsWith("5 exited with 9: disk full")
        .endsWith("82 82 other causes with one item each: 52 × exited with 1, 30 × exited with 2");
  }

  private void add(int count, IntFunction<FailureCause> failure) {
    IntStream.rangeClosed(1, count).mapToObj(failure).forEach(failures::add);
  }

  private List<String> headings() {
    return FailureGroups.of(failures, it -> it).stream()
        .map(group -> group.members().size() + " " + group.heading())
        .toList();
  }

  private static FailureCause exited(int code, String errorTail, String item) {
    return FailureCause.of("exited with " + code, errorTail, Bytes.utf8(item));
  }

  private static FailureCause thrown(String exception, String causes, String item) {
    String frame = "x.Export.handle(Export.java:8)";
    String trace = exception + "\n\tat " + frame + causes + "\nthrown at " + frame;
    return FailureCause.of("the handler threw " + exception, trace, Bytes.utf8(item));
  }

  /** Returns a different word of letters for each number. */
  private static String word(int number) {
    return "w" + (char) ('a' + number / 26) + (char) ('a' + number % 26);
  }
}
