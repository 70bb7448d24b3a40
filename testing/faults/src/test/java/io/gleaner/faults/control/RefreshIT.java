package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a refresh writes to each destination, and what it refuses. Generated histories test which
 * items run.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RefreshIT extends ShellLines {
  private static final String REFRESH = "gleaner run --job again --refresh -p 1 ";

  @Test
  void aFileThatIsAppendedToGetsOnlyWhatItLacksAndAnEmptiedOneGetsAll() {
    run(0, REFRESH + "-k echo ::: a b >>out");
    run(0, REFRESH + "-k echo ::: c b a >>out");
    run(0, REFRESH + "echo ::: a d c >>out");
    assertThat(lines("out")).containsExactly("a", "b", "c", "d");

    assertThat(run(0, "gleaner run --job again --update echo ::: a d c >out"))
        .contains("only the new results");
    assertThat(lines("out")).isEmpty();
    run(0, REFRESH + "-k echo ::: b a d >out");
    assertThat(lines("out")).containsExactly("b", "a", "d");
  }

  @Test
  void foldersJobLogsLogsAndLargeOutputsFollowTheList() {
    String line = REFRESH + "--results each/ --joblog log 'echo note {} >&2; seq {}' ::: ";
    run(0, line + "1 2 3 400000");

    run(0, line + "1 400000 4");

    assertThat(lines("each/2/stdout")).hasSize(400_000);
    assertThat(lines("each/2/stderr")).containsExactly("note 400000");
    assertThat(folder.resolve("each/4")).doesNotExist();
    assertThat(lines("log"))
        .map(row -> row.replaceAll("\t.* ", " "))
        .endsWith("1 1", "2 400000", "3 4")
        .hasSize(4);
    run(0, "gleaner logs again --item 2 >shown");
    assertThat(lines("shown")).contains("400000");
  }

  @Test
  void aFailedRunAdvisesARefreshUnlessItsCommandAddsItems() {
    write("crawl.sh", "test -e up && { [ $1 != root ] || echo page >$GLEANER_MORE; } && echo $1");
    assertThat(run(3, "gleaner run --job plain --max-attempts 1 false ::: a"))
        .contains("repeat the run with --refresh");

    assertThat(run(3, "gleaner run --job crawl --max-attempts 1 sh crawl.sh ::: root"))
        .contains("gleaner retry crawl --run")
        .doesNotContain("--refresh");
    run(0, "touch up; gleaner retry crawl --run >out");

    assertThat(lines("out")).contains("page");
  }

  @Test
  void aChangedScriptNeedsAChoiceAndARepeatedRedoContinues() {
    String command = "--max-attempts 1 -k sh step.sh ::: a b >out";
    write("step.sh", "echo old $1");
    run(0, REFRESH + command);
    write("step.sh", "echo $1 >>ran; test $1 = a -o -e fixed && echo new $1");

    assertThat(run(2, REFRESH + command))
        .contains("step.sh has changed", "--redo-all", "--new-command");
    assertThat(run(3, REFRESH + "--redo-all " + command))
        .contains("2 to redo", "The same command tries again");
    run(0, "touch fixed; " + REFRESH + "--redo-all " + command);

    assertThat(lines("ran")).containsExactly("a", "b", "b");
    assertThat(lines("out")).containsExactly("new a", "new b");
  }

  @Test
  void anInputThatIsForgottenOrMistypedIsNotTakenAsUnchanged() {
    run(0, "touch a; " + REFRESH + "--when-newer {} cat ::: a");

    assertThat(run(2, REFRESH + "--when-newer {}.typo cat ::: a"))
        .contains("its input {} is no longer declared");
  }

  @Test
  void itemsRunAgainIfTheirUndeclaredFilesHaveChanged() {
    String command = "-k 'echo {} >>ran; cat {}' ::: a b c >out";
    run(0, "echo 1 | tee a b >c; " + REFRESH + command);

    assertThat(
            run(
                0,
                "echo 2 | tee a >c; touch -t 202001010000 c; " + REFRESH + "--dry-run " + command))
        .contains("item 3 \"c\" would run: its file c has changed.");
    assertThat(run(0, REFRESH + command))
        .contains("Job again: 2 changed (modified input), 1 up to date.");
    assertThat(run(0, REFRESH + "--when-newer {} " + command)).contains("Job again: 3 up to date.");

    assertThat(lines("ran")).containsExactly("a", "b", "c", "a", "c");
    assertThat(lines("out")).containsExactly("2", "1", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"cat in/{}/data.txt", "cat in/{}/*.txt", "cd in/{} && cat *"})
  void aPathWithAPlaceholderIsWatchedBesideADeclaredInput(String reading) {
    String line = REFRESH + "--when-newer conf -k 'echo {} >>ran; " + reading + "' ::: a b >out";
    run(0, "mkdir -p in/a in/b; touch conf; echo 1 | tee in/a/data.txt >in/b/data.txt");
    run(0, line);
    run(0, "echo 2 >in/b/data.txt; touch -t 202001010000 in/b/data.txt");

    assertThat(run(0, line)).contains("1 changed (modified input), 1 up to date.");

    assertThat(lines("ran")).containsExactly("a", "b", "b");
    assertThat(lines("out")).containsExactly("1", "2");
  }

  @Test
  void onlyTheFilesThatWereThereCountInAFolderToWhichAnItemWrites() {
    String line = REFRESH + "'cd {} && cat $(echo i)n >out' ::: a b";
    run(0, "mkdir a b; touch -t 202001010000 a/in b/in; " + line);

    assertThat(run(0, "touch b/in a/plot.png; " + line)).contains("1 changed", "1 up to date");
    assertThat(run(0, line)).contains("Job again: 2 up to date.");
  }

  @Test
  void aFileThatAScriptNamesIsReportedWhenItGoesOrComes() {
    write("step.awk", "BEGIN { getline <\"conf/a.txt\"; getline <\"b.txt\" }");
    String line = REFRESH + "awk -f step.awk ::: /dev/null";
    run(0, "mkdir conf; echo 1 >conf/a.txt; " + line);

    assertThat(run(2, "rm -r conf; echo 1 >b.txt; " + line))
        .contains("the file conf/a.txt", "the file b.txt");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'echo {} >{}.idx'",
        "sort -o {}.idx /dev/null",
        "--output {} 'echo | tee {output} >{output}.idx'"
      })
  void aFileThatAnItemMadeIsMadeAgain(String command) {
    String rest = command + " ::: a b c";
    run(0, "gleaner run --job again " + rest);

    assertThat(run(2, "rm a.idx c.idx; gleaner run --job again " + rest))
        .contains(".idx is missing", "add --refresh");
    assertThat(run(0, REFRESH + rest)).contains("2 changed (missing output), 1 up to date.");

    assertThat(folder.resolve("a.idx")).exists();
    assertThat(run(0, REFRESH + rest)).contains("Job again: 3 up to date.");
  }

  @Test
  void aDataFileThatHasGrownDuringARunIsStillCompared() {
    String line = REFRESH + "'f=pat; wc -l patterns.txt; echo {} >>${f%x}terns.txt' ::: a";
    run(0, "echo x >patterns.txt; " + line);

    assertThat(run(0, line + " b")).doesNotContain("patterns.txt");
    assertThat(run(2, "echo z >patterns.txt; " + line + " b")).contains("patterns.txt has changed");
  }

  @Test
  void aChangedSourceEndsAnUnfinishedRedo() {
    write("step.sh", ". ./lib.sh; cat data.txt; echo $1 >>ran; [ $1 = a ] || [ ! -e broken ]");
    String line = REFRESH + "--max-attempts 1 %s sh step.sh ::: a b";
    String redo = line.formatted("--redo-all");
    run(0, "touch lib.sh data.txt; " + line.formatted(""));
    run(3, "touch broken; " + redo);

    assertThat(run(3, redo)).contains("continues the redo");
    assertThat(run(0, "rm broken; echo 1 >data.txt; " + redo))
        .doesNotContain("continues", "has changed");

    assertThat(lines("ran")).containsExactly("a", "b", "a", "b", "b", "a", "b");
  }

  @Test
  void filesThatItemsWriteAndUnusedCellsAreNoChange() {
    write("list.csv", "file,log,note\na,all.log,n\nb,all.log,n");
    String line = REFRESH + "--csv list.csv 'echo x >>{file}; echo {file} >>{log}'";
    run(0, "touch a b n; " + line);

    assertThat(run(0, "echo y >n; " + line)).contains("Job again: 2 up to date.");
    assertThat(run(0, "echo y >b; " + line)).contains("1 changed", "1 up to date");
  }

  @Test
  void aRefreshComparesTheFilesOfARunWithoutIt() {
    String command = "--workdir in 'echo {} >>../ran; echo x >>{}' ::: a b";
    run(0, "mkdir in; gleaner run --job again -p 1 " + command);

    assertThat(run(0, "echo y >in/b; " + REFRESH + command)).contains("1 changed", "1 up to date");

    assertThat(lines("ran")).containsExactly("a", "b", "b");
  }

  @Test
  void anInputThatIsEditedInPlaceIsNamedAndRunsAgain() {
    String line = REFRESH + "--when-newer {} 'echo x >>{}' ::: a b";

    assertThat(run(0, "touch a b; " + line))
        .containsOnlyOnce("has changed during the run")
        .contains("the input a of item 1");
    run(0, line);
    assertThat(lines("a")).hasSize(2);
  }

  @Test
  void anOutputThatReplacesItsInputIsUpToDateUntilItIsEdited() {
    String line = REFRESH + "--when-newer {} --output ./{} 'sed s/^/chr/ {} >{output}' ::: a";
    assertThat(run(0, "echo 1 >a; " + line)).doesNotContain("during the run");

    assertThat(run(0, line)).contains("Job again: 1 up to date.");
    assertThat(lines("a")).containsExactly("chr1");
    run(0, "echo 2 >a; " + line);
    assertThat(lines("a")).containsExactly("chr2");
  }

  @Test
  void thePlanNamesTheMostCommonReason() {
    String line = REFRESH + "--when-newer {} --output {}.out cp {} {output} ::: a b c";
    run(0, "touch a b c; " + line);

    assertThat(run(0, "echo 1 >a; rm b.out c.out; " + line))
        .contains("Job again: 3 changed (most often: missing output), 0 up to date.");
  }

  @Test
  void aMistakeInTheOptionsCostsNoCheckpointWhileNothingHasFinished() {
    String command = "--checkpoints --max-attempts 1 sh step.sh ::: a";
    write(
        "step.sh",
        "test -e $GLEANER_CHECKPOINT/half || { touch $GLEANER_CHECKPOINT/half; exit 1; }");
    run(3, REFRESH + command);

    assertThat(run(2, REFRESH + "--largest-first {}.typo " + command)).contains("a.typo");

    run(0, REFRESH + command);
  }

  @Test
  void aFileThatChangesWhileAnItemOnlyReadsItRunsTheItemAgain() {
    write(
        "other-program",
        "#!/bin/sh\n[ -e $0.ran ] || { touch $0.ran; n=a; seq 50 >>$n; touch -d '1 second' $n; }");
    String line = REFRESH + "'wc -l {}; sh other-program' ::: a >out";
    run(0, "seq 3 >a; " + line);

    assertThat(run(0, line)).contains("1 changed");
    assertThat(lines("out")).containsExactly("53 a");
  }

  @Test
  void anEmptyValueThatWouldEndAPathIsRefused() {
    assertThat(run(2, "mkdir -p data/y; gleaner run rm -rf data/{} ::: x ''"))
        .contains("A value after ::: is empty");
    assertThat(folder.resolve("data/y")).exists();
  }

  @Test
  void equalItemsShareTheirOutput() {
    String command = "-p 1 --output {}.out 'echo {} | tee -a ran >{output}' ::: a a";
    run(0, "gleaner run --job again " + command);

    run(0, "gleaner run --job again " + command);
    run(0, "gleaner run --job again --update " + command);

    assertThat(lines("ran")).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"table.csv", "lines.jsonl", "each/"})
  void skippedItemsReplaceNoResultsThatHaveOutput(String place) {
    String line =
        "echo a | gleaner run --results "
            + place
            + " --when-newer {} --output {}.out 'cp {} {output}; cat {}'";
    run(0, "echo first >a; " + line);

    assertThat(run(2, line)).contains("with empty ones", "add --job NAME --refresh");
    run(0, "grep -rq first " + place);

    run(0, "rm a.out; echo second >a; " + line);
    run(0, "grep -rq second " + place);
  }

  @Test
  void whatCannotBeRightIsRefused() {
    assertThat(run(2, REFRESH + "echo {#} ::: a")).contains("cannot be used with {#}");
    assertThat(run(2, REFRESH + "--output {.}.out touch {output} ::: a.x ./a.y"))
        .contains("item 1", "item 2", "a.out");
    assertThat(run(2, REFRESH + "--redo 2 echo ::: a")).contains("the list has 1 item");
    assertThat(run(2, REFRESH + "touch {output} ::: a ::: b")).contains("no --output");
    assertThat(run(2, "gleaner fill --job again --refresh ::: a"))
        .contains("must know the command");
  }

  /** Runs a shell line, checks its exit code, and returns its messages. */
  private String run(int exitCode, String line) {
    int code = exit(shell(line + " 2>said"));
    String said = String.join("\n", lines("said"));
    assertThat(code).as(said).isEqualTo(exitCode);
    return said;
  }
}
