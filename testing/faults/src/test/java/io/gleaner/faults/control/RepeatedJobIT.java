package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats a complete named Job after something has changed, which must never go unnoticed. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RepeatedJobIT extends ShellLines {
  private final String job = "repeated-" + UUID.randomUUID().toString().substring(0, 8);

  /** Returns the options that choose the servers. Without any, a run starts its own. */
  String servers() {
    return "";
  }

  @AfterEach
  void deleteTheJob() {
    assertThat(exit(shell("gleaner delete %s %s 2>said".formatted(servers(), job)))).isZero();
  }

  @Test
  @Tag("queue-independent")
  void anotherFolderIsRefusedWithAndWithoutUpdate() {
    String count = "--results table.csv -- cat ::: days";
    run(0, "mkdir april; echo 31 >days; echo 30 >april/days;", count);

    assertThat(run(2, "cd april;", count)).contains("started in the folder", "another --job");
    run(0, "", "--update " + count);
    assertThat(run(2, "cd april;", "--update " + count)).contains("started in the folder");
    assertThat(folder.resolve("april/table.csv")).doesNotExist();
  }

  @Test
  void whenNewerMakesStaleAndMissingOutputsAgainAndNoOthers() {
    String make = "--output '{}.out' --when-newer {} 'echo {} >>ran; cp {} {output}'";
    run(0, "echo old | tee a b >c; touch -d '2 hours ago' a b c; printf 'a\\nb\\nc\\n' |", make);

    String change = "touch -d '1 hour ago' a.out; echo new >a; rm b.out ran;";
    assertThat(run(0, change + " printf 'a\\nb\\nc\\n' |", make))
        .contains("1 item was done before, 2 are redone");
    assertThat(lines("ran")).containsExactlyInAnyOrder("a", "b");
    assertThat(lines("a.out")).containsExactly("new");

    // Without an input, the Job uses the list of its last run.
    run(0, "rm c.out ran;", make);
    assertThat(lines("ran")).containsExactly("c");
    assertThat(lines("c.out")).containsExactly("old");
  }

  @Test
  void itemsThatAreMadeAgainKeepTheirNumbers() {
    String make = "--output '{#}.out' --when-newer {} -- cp {} {output} ::: a b";
    run(0, "echo a >a; echo b >b;", make);
    run(0, "rm 2.out;", make);
    assertThat(lines("1.out")).containsExactly("a");
    assertThat(lines("2.out")).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--update "})
  @Tag("queue-independent")
  void aMissingOutputIsRefusedUntilItIsAcceptedOrMadeAgain(String mode) {
    String make = "-p 1 --output '{}.out' 'echo {} >>ran; touch {output}' ::: a b c";
    run(0, "", make);

    assertThat(run(2, "rm a.out b.out;", mode + make))
        .contains("2 are out of date", "its output a.out is missing", "--refresh", "--new-command");
    run(0, "", mode + "--new-command " + make);
    assertThat(run(0, "", mode + make)).doesNotContain("out of date");
    assertThat(run(2, "rm c.out;", mode + make)).contains("one is out of date", "c.out");
    assertThat(lines("ran")).hasSize(3);

    run(0, "", "--refresh " + make);
    assertThat(lines("ran")).hasSize(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--update "})
  void aChangedInputIsRefusedBeforeAnyResultIsDelivered(String mode) {
    String count = "--results table.csv -- wc -l {} ::: a b";
    run(0, "seq 1 >a; seq 2 >b;", count);

    assertThat(run(2, "rm table.csv; seq 99 >b; touch -t 202001010000 b;", mode + count))
        .contains("item 2 \"b\": its file b has changed", "--refresh", "--new-command");
    assertThat(folder.resolve("table.csv")).doesNotExist();
    run(0, "", mode + "--new-command " + count);
    run(0, "", mode + count);
    run(2, "seq 3 >b;", mode + count);

    run(0, "", "--refresh " + count);
    assertThat(lines("table.csv")).last().asString().endsWith("3 b");
  }

  @Test
  @Tag("queue-independent")
  void aCorrectedScriptNeedsNoChoiceWhileNothingHasSucceeded() {
    String step = "--update --max-attempts 1 sh step.sh ::: a";
    run(3, "echo 'exit 1' >step.sh;", step);

    run(0, "echo 'exit 0' >step.sh;", step);
    assertThat(run(0, "", step)).doesNotContain("changed");
  }

  @Test
  @Tag("queue-independent")
  void aScriptThatIsEditedBetweenTwoItemsEndsTheRunWithAChoice() {
    String step = "-p 1 --chunk 0 --results table.csv sh step.sh ::: a b";
    String scripts =
        "echo 'echo new' >next; echo 'echo old; mv ne$(echo x)t step.s$(echo h)' >step.sh;";

    assertThat(run(2, scripts, step)).contains("step.sh was edited while items ran", "--redo-all");
    assertThat(lines("table.csv")).hasSize(3);
    run(2, "", step);
    run(0, "", "--new-command " + step);
  }

  @Test
  void aDeletedLogOfResultsIsNoticed() {
    run(0, "", "-- echo ::: a b");
    assertThat(run(1, "rm state/gleaner/jobs/*/results-*;", "-- echo ::: a b"))
        .contains("2 results of job", "missing here: items 1-2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--update "})
  @Tag("queue-independent")
  void aChangedScriptVariableOrSentFileIsRefusedUntilTheChangeIsAccepted(String mode) {
    String sim =
        mode + "--env SEED=%1$d --env API_TOKEN=%1$d --send data 'sh sim.sh {} >>log' ::: a";
    run(0, "echo 'echo 1' >sim.sh; mkdir data; echo 1 >data/x; touch log;", sim.formatted(1));
    assertThat(run(0, "touch sim.sh data/x;", sim.formatted(1))).doesNotContain("changed");

    assertThat(run(2, "echo 'echo 2' >sim.sh; echo 2 >data/x;", sim.formatted(2)))
        .contains("but --env SEED, data, sim.sh have changed.", "--refresh --redo-all");
    assertThat(run(0, "", "--new-command " + sim.formatted(2))).doesNotContain("changed");
    assertThat(run(0, "", sim.formatted(2))).doesNotContain("changed");
  }

  /**
   * Runs the shell text {@code before} and then the Job, checks the exit code, and returns the
   * Job's messages.
   */
  private String run(int exitCode, String before, String words) {
    String line = "%s gleaner run --job %s %s %s >/dev/null 2>'%s'";
    int code = exit(shell(line.formatted(before, job, servers(), words, folder.resolve("said"))));
    String said = String.join("\n", lines("said"));
    assertThat(code).as(said).isEqualTo(exitCode);
    return said;
  }
}
