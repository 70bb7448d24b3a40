package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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

  @Test
  @Tag("queue-independent")
  void missingOutputsAndResultsAreCountedButNotMadeAgain() {
    String make = "--results all/ --output '{}.out' 'echo {} >>ran; touch {output}' ::: a b c";
    run(0, "", make);

    assertThat(run(0, "rm -r a.out b.out all/3;", "--update " + make))
        .contains("2 --output files of finished items are missing", "all/ is missing 1 result ");
    assertThat(lines("ran")).hasSize(3);
  }

  @Test
  void aDeletedLogOfResultsIsNoticed() {
    run(0, "", "-- echo ::: a b");
    assertThat(run(1, "rm state/gleaner/jobs/*/results-*;", "-- echo ::: a b"))
        .contains("2 results of job", "missing here: items 1-2");
  }

  @Test
  @Tag("queue-independent")
  void aChangedScriptVariableOrSentFileIsNamedUntilTheChangeIsAccepted() {
    String sim = "--env SEED=%d --env SAME=1 --send data 'sh sim.sh {} >>log' ::: a";
    run(0, "echo 'echo 1' >sim.sh; mkdir data; echo 1 >data/x; touch log;", sim.formatted(1));
    assertThat(run(0, "touch sim.sh data/x;", sim.formatted(1))).doesNotContain("changed");

    String edit = "echo 'echo 2' >sim.sh; echo 2 >data/x;";
    String notice = "--env SEED, data, sim.sh have changed since job " + job;
    assertThat(run(0, edit, "--update " + sim.formatted(2))).contains(notice, "gleaner delete");
    assertThat(run(0, "", "--update --new-command " + sim.formatted(2))).contains(notice);
    assertThat(run(0, "", "--update " + sim.formatted(2))).doesNotContain("changed");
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
