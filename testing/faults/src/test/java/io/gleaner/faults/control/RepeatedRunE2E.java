package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the same shell line repeatedly, as users do, and checks the files that it writes. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RepeatedRunE2E extends ShellLines {
  private static final int ITEMS = 40;

  @Test
  void everyResultIsThereOnceAfterACtrlCAKillAndTheEnd() {
    write("items", String.join("\n", numbers()));
    String run =
        "exec gleaner run --job part -a items -p 2 -- sh -c 'echo \"$1\"; sleep 0.1' sh {}";
    for (String signal : List.of("INT", "KILL")) {
      Process appending = shell(run + " >>appended 2>said");
      int before = lines("appended").size();
      Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> lines("appended").size() > before);
      signal(signal, String.valueOf(appending.pid()));
      assertThat(exit(appending)).isEqualTo(signal.equals("INT") ? 130 : 137);
      if (signal.equals("INT")) {
        assertThat(lines("said")).last().asString().endsWith(" {} >>appended");
      }
    }
    assertThat(exit(shell(run + " >emptied 2>said"))).as("%s", lines("said")).isZero();
    assertThat(lines("emptied")).containsExactlyInAnyOrderElementsOf(numbers());
    // The Job is complete by now.
    assertThat(exit(shell(run + " >>appended 2>said"))).isZero();
    assertThat(lines("appended")).containsExactlyInAnyOrderElementsOf(numbers());
    assertThat(exit(shell(run + " >emptied 2>said"))).isZero();
    assertThat(lines("emptied")).containsExactlyInAnyOrderElementsOf(numbers());
    String ordered = run.replace("exec", "").replace("-p 2", "-p 2 --keep-order");
    assertThat(exit(shell(ordered + " 2>said | head -2 >few"))).isZero();
    assertThat(lines("few")).containsExactly("1", "2");
    assertThat(exit(shell("gleaner results part --keep-order >again 2>said"))).isZero();
    assertThat(lines("again")).isEqualTo(numbers());
  }

  @Test
  void theCommandThatResumedAnUnnamedRunDoesNotBeginItAnew() {
    write("items", "1\n2\n");
    String script = "'test $1 = 1 || test -e quick || sleep 1000; echo $1'";
    Process first =
        shell(
            "exec gleaner run -a items --drain 0 -p 1 -- sh -c " + script + " sh {} >>out 2>said");
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !lines("out").isEmpty());
    signal("INT", String.valueOf(first.pid()));
    assertThat(exit(first)).isEqualTo(130);
    List<String> said = lines("said");
    String resume = said.getLast().replaceFirst(".*Resume with: \\S+", "gleaner") + " 2>said";
    assertThat(said).last().asString().contains("without --job would run all items again");
    write("quick", "");
    assertThat(exit(shell(resume))).as("%s", lines("said")).isZero();
    assertThat(exit(shell(resume))).isEqualTo(2);
    assertThat(lines("said")).singleElement().asString().contains("leave --job out");
    assertThat(lines("out")).containsExactly("1", "2");
    assertThat(exit(shell("gleaner status | grep unnamed-"))).isOne();
  }

  @Test
  void anUnnamedRunTellsOfAnUnfinishedOneOfTheSameCommandOnly() {
    String script = "'echo $1 >>begun; test -e quick || sleep 1000'";
    String run = "exec gleaner run --drain 0 -- sh -c " + script + " sh {} ::: 1 2>said";
    Process first = shell(run);
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !lines("begun").isEmpty());
    signal("INT", String.valueOf(first.pid()));
    assertThat(exit(first)).isEqualTo(130);
    String name = String.join(" ", lines("said")).replaceFirst(".*--job (unnamed-\\w+).*", "$1");
    write("quick", "");
    assertThat(exit(shell(run))).isZero();
    assertThat(lines("said").get(0)).contains("all items again", "add --job " + name + ";");
    assertThat(exit(shell(run.replace("::: 1", "::: 2")))).isZero();
    assertThat(lines("said")).noneMatch(line -> line.contains(name));
    assertThat(exit(shell("gleaner delete " + name))).isZero();
    assertThat(exit(shell(run))).isZero();
    assertThat(lines("said")).noneMatch(line -> line.contains("all items again"));
  }

  @Test
  void aJobGoesOnInAnotherFolderOnlyWhenThatIsMeant() {
    String run =
        "gleaner run --job here --max-attempts 1 -p 1 -- sh -c 'cat $1' sh {} ::: a b 2>>said";
    assertThat(exit(shell("mkdir other; echo 1 >a; echo 2 >other/b; " + run + " >out")))
        .isEqualTo(3);
    assertThat(exit(shell("gleaner retry here"))).isZero();

    assertThat(exit(shell("cd other; " + run))).isEqualTo(2);
    assertThat(lines("other/said")).singleElement().asString().contains("started in the folder");

    String meant = run.replace("--job", "--new-command --job");
    assertThat(exit(shell("cd other; " + meant + " >>../out"))).isZero();
    assertThat(lines("out")).containsExactly("1", "2");
    assertThat(lines("other/said")).noneMatch(line -> line.contains("it gets all results"));
    assertThat(exit(shell("gleaner retry here 2>said"))).isZero();
    assertThat(lines("said")).singleElement().asString().endsWith("no item has failed.");
  }

  @Test
  void aFileThatWasEditedGetsAllResultsAgainWithANotice() {
    String run = "gleaner run --job edited -- echo ::: a >>out 2>said";
    assertThat(exit(shell("echo title >out; " + run))).isZero();
    assertThat(lines("said")).noneMatch(line -> line.contains("it gets all results"));

    assertThat(exit(shell("sed -i s/title/head/ out; " + run))).isZero();
    assertThat(lines("out")).containsExactly("head", "a", "a");
    assertThat(lines("said")).anyMatch(line -> line.contains("it gets all results"));
  }

  @Test
  void aJobThatIsNamedByItsDateIsKeptLikeAnyOther() {
    String run = "gleaner run --job run-20260131 -- sh -c 'echo $1 >>ran' sh {} ::: 1 2>said";
    assertThat(exit(shell(run))).isZero();
    assertThat(exit(shell(run))).isZero();
    assertThat(lines("ran")).containsExactly("1");
  }

  @Test
  void aPipelineThatDiesOfCtrlCIsNotAtItsEndAndTheSameOneDoesTheRest() {
    String input =
        "for i in $(seq 40); do printf \"half $i\"; test $i -lt 5 || test -e quick || sleep 1;"
            + " echo \" item\"; done";
    String run = input + " | gleaner run --job pipe -p 1 -- echo >>piped 2>said";
    // Like a terminal, give the pipeline its own process group and signal the whole group.
    write("pipeline", program(run));
    Process pipeline = shell("exec setsid sh -c 'trap : INT; . ./pipeline'");
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> lines("piped").size() > 2);
    signal("INT", "-" + pipeline.pid());
    assertThat(exit(pipeline)).isEqualTo(130);
    assertThat(lines("said")).last().asString().contains("pipe the same input");
    assertThat(exit(shell("gleaner run --job pipe -p 1 -- echo 2>said")))
        .as("without its input")
        .isEqualTo(2);
    write("quick", "");
    assertThat(exit(shell(run))).as("%s", lines("said")).isZero();
    assertThat(lines("piped"))
        .containsExactlyInAnyOrderElementsOf(
            numbers().stream().map(number -> "half " + number + " item").toList());
  }

  /** The output is larger than a pipe's buffer, so the Job ends before all of it is read. */
  @Test
  void aReaderThatDiesOfCtrlCAfterTheLastItemLeavesNoSuccess() {
    String run = "seq 8 | gleaner run --job unread -p 2 -- sh -c 'yes $1 | head -n 50000' sh {}";
    write("pipeline", program(run + " 2>said | sh -c 'sleep 1000; cat' >out; echo $? >code"));
    Process pipeline = shell("exec setsid bash -c 'set -o pipefail; trap : INT; . ./pipeline'");
    Awaitility.await()
        .atMost(2, TimeUnit.MINUTES)
        .until(() -> exit(shell("gleaner status unread | grep Complete")) == 0);
    signal("INT", "-" + pipeline.pid());
    assertThat(exit(pipeline)).isZero();
    assertThat(lines("code")).containsExactly("130");
    assertThat(exit(shell(run + " 2>said | cat >out"))).isZero();
    assertThat(lines("out")).hasSize(400_000);
  }

  @Test
  void theEndIsToldUntilItIsTakenAndThenNeverAgain() {
    String run =
        "exec gleaner run --job told -a items --max-attempts 1 --on-end 'cat >>told; test -e taken'"
            + " -- test 2 != {} 2>said";
    write("items", "1\n2\n3\n");
    Process killed = shell(run);
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !lines("told").isEmpty());
    signal("KILL", String.valueOf(killed.pid()));
    assertThat(exit(killed)).isEqualTo(137);
    write("taken", "");
    assertThat(exit(shell(run))).as("%s", lines("said")).isEqualTo(3);
    int told = lines("told").size();
    assertThat(lines("told")).last().asString().contains("\"phase\":\"Failed\"", "\"item\":\"2\"");
    assertThat(exit(shell(run))).isEqualTo(3);
    assertThat(lines("told")).hasSize(told);
  }

  /** SIGQUIT stands in for Ctrl-C, because the run survives any number of them. */
  @Test
  void aSignalToTheRunsGroupFailsNoCommandThatIsJustBeingStarted() {
    String run =
        "ulimit -c 0; seq 300 | setsid -w gleaner run -p 8 --max-attempts 1 -- sh -c 'kill -QUIT -$PPID; echo $1' sh {} >out 2>said";
    assertThat(exit(shell(run)))
        .as("%s", lines("said").stream().filter(line -> line.startsWith("gleaner")).toList())
        .isZero();
    assertThat(lines("out")).hasSize(300);
  }

  /**
   * The Job has ended, so each command either starts the servers or finds those of another command,
   * which soon stop.
   */
  @Test
  void commandsThatLookAtOneJobAtOnceAllGetTheirAnswer() {
    String run =
        "seq 40 | gleaner run --job seen --max-attempts 1 -- sh -c 'echo $1; test $1 != 7' sh {}";
    assertThat(exit(shell(run + " >out 2>said"))).isEqualTo(3);
    for (int round = 0; round < 6; round++) {
      Process status = shell("gleaner status seen >shown 2>said");
      Process results = shell("gleaner results seen -k >out 2>>said");
      Process letters = shell("gleaner dead-letters seen >dead 2>>said");
      assertThat(List.of(exit(status), exit(results), exit(letters)))
          .as("%s", lines("said"))
          .containsExactly(0, 3, 0);
      assertThat(lines("out")).isEqualTo(numbers());
      assertThat(lines("dead")).singleElement().asString().startsWith("7\t");
    }
  }

  @Test
  void aRunThatIsStoppedInAPipeSaysToRepeatThePipe() {
    assertThat(exit(shell("seq 100000 | gleaner run -p 1 -- echo 2>said | head -1 >few"))).isZero();
    assertThat(lines("said")).last().asString().contains("Add the rest of the pipeline again");
  }

  @Test
  void deleteGoesOnBehindANameThatIsNotKnown() {
    assertThat(exit(shell("gleaner run --job last -- true ::: 1 2>said"))).isZero();
    assertThat(exit(shell("gleaner delete nope last 2>said"))).isEqualTo(2);
    assertThat(lines("said")).last().isEqualTo("gleaner: job last is deleted.");
  }

  @Test
  void anItemThatFailsAgainAfterARetryHasItsNewFailureInTheResults() {
    String run =
        "seq 4 | gleaner run --job again -p 1 --max-attempts 1 --results out.jsonl --"
            + " sh -c 'echo try $(cat tries); test $1 != 2' sh {} 2>said";
    write("tries", "1");
    assertThat(exit(shell(run))).isEqualTo(3);
    write("tries", "2");
    assertThat(exit(shell("gleaner retry again 2 3 2>said"))).isEqualTo(2);
    assertThat(lines("said")).singleElement().asString().contains("Item 3 is not a failed item");
    assertThat(exit(shell("gleaner retry again 2 2>said"))).isZero();
    assertThat(lines("said"))
        .singleElement()
        .asString()
        .contains("1 item put back", "resume again --run");
    assertThat(exit(shell("gleaner status again >shown 2>said"))).isZero();
    assertThat(lines("shown")).anyMatch(line -> line.matches("phase +Active .interrupted."));
    assertThat(exit(shell(run.replace("--job", "--new-command --job")))).isEqualTo(3);
    assertThat(lines("out.jsonl")).hasSize(5);
    assertThat(lines("out.jsonl"))
        .filteredOn(line -> line.contains("\"status\":\"failed\""))
        .singleElement()
        .asString()
        .contains("try 2");
    assertThat(exit(shell(run.replace("seq 4", "seq 5")))).as("another input").isEqualTo(2);
    assertThat(exit(shell("gleaner status >listed 2>said"))).isZero();
    assertThat(lines("listed")).last().asString().matches("again +Failed +3/4 +\\d+s");
    assertThat(exit(shell("gleaner delete again 2>said"))).isZero();
    assertThat(folder.resolve("state/gleaner/jobs/again")).doesNotExist();
  }

  @Test
  void aListThatGrowsWhileItsRunsAreKilledIsDoneWholeAndNothingTwiceAfterwards() {
    long seed = System.nanoTime();
    System.out.println("RepeatedRunE2E.aListThatGrows… seed " + seed);
    Random random = new Random(seed);
    String run =
        "exec gleaner run --job grown --update -a items -p 2 --"
            + " sh -c 'echo $1 >>ran; echo $1' sh {}";
    int listed = 1;
    for (int kills = 0; kills < 12; kills++) {
      listed += random.nextInt(40);
      write("items", String.join("\n", numbers(1, listed)));
      Process killed = shell(run + " >>appended 2>said");
      await(killed, random.nextInt(2_500));
      killed.destroyForcibly();
      assertThat(exit(killed)).isIn(0, 137);
    }
    assertThat(exit(shell(run + " >>appended 2>said"))).as("%s", lines("said")).isZero();
    assertThat(lines("appended")).containsExactlyInAnyOrderElementsOf(numbers(1, listed));
    assertThat(lines("ran")).containsAll(numbers(1, listed));
    int ran = lines("ran").size();
    write("items", String.join("\n", numbers(2, listed + 1)));
    assertThat(exit(shell(run + " >whole 2>said"))).isZero();
    assertThat(lines("said"))
        .anyMatch(line -> line.endsWith("done before, 1 is new, 1 is gone from the list."));
    assertThat(lines("whole")).containsExactly(String.valueOf(listed + 1));
    assertThat(exit(shell(run + " >whole 2>said"))).isZero();
    assertThat(lines("said")).first().asString().endsWith("nothing is new.");
    assertThat(lines("whole")).isEmpty();
    assertThat(lines("ran")).hasSize(ran + 1);
    assertThat(exit(shell("gleaner results grown --keep-order >whole 2>said"))).isZero();
    assertThat(lines("whole")).containsExactlyInAnyOrderElementsOf(numbers(2, listed + 1));
  }

  @Test
  void anUpdateTriesAgainWhatHasFailedAndRefusesAnotherCommand() {
    String run =
        "gleaner run --job mended --update -a items --max-attempts 1 --results out.jsonl --"
            + " test -e {} 2>said";
    write("items", "items\nlater\n");
    assertThat(exit(shell(run))).isEqualTo(3);
    assertThat(lines("said")).anyMatch(line -> line.endsWith("The same command tries again."));
    write("later", "");
    assertThat(exit(shell(run.replace("test -e", "ls")))).isEqualTo(2);
    assertThat(lines("said")).last().asString().contains("--new-command");
    assertThat(exit(shell(run))).isZero();
    assertThat(lines("said"))
        .anyMatch(
            line -> line.endsWith("1 item was done before, 1 is tried again after a failure."));
    assertThat(lines("out.jsonl")).hasSize(3).noneMatch(line -> line.contains("\"failed\""));
    assertThat(exit(shell(run.replace("--update", "")))).as("without --update").isEqualTo(2);
    assertThat(lines("said")).last().asString().contains("add --refresh to go on");
  }

  @Test
  void whoeverWaitsForARunThatIsInterruptedGoesOnWithoutIt() {
    write("items", String.join("\n", numbers()));
    Process run =
        shell(
            "exec gleaner run --job gone -a items -p 2 --max-attempts 1 --drain 0s --"
                + " sh -c 'test $1 != 1 && sleep 60' sh {} 2>said");
    Awaitility.await()
        .atMost(2, TimeUnit.MINUTES)
        .until(() -> lines("said").stream().anyMatch(line -> line.contains("has failed")));
    Process waiting = shell("exec gleaner wait gone 2>awaited");
    Process retrying = shell("exec gleaner retry gone 2>retried");
    Awaitility.await()
        .atMost(2, TimeUnit.MINUTES)
        .until(() -> !lines("awaited").isEmpty() && !lines("retried").isEmpty());
    signal("INT", String.valueOf(run.pid()));
    assertThat(exit(run)).isEqualTo(130);
    assertThat(exit(retrying)).as("%s", lines("retried")).isZero();
    assertThat(exit(waiting)).as("%s", lines("awaited")).isEqualTo(1);
    assertThat(lines("awaited")).last().asString().contains("is not running now");
  }

  @Test
  void whoeverFollowsTheResultsOfARunGetsAllOnceThoughItsServersEndFirst() {
    write("items", "1\n2\n3\n");
    Process run =
        shell(
            "exec gleaner run --job followed -a items -p 1 -- sh -c 'until test $1 = 1 -o -e go;"
                + " do sleep 0.1; done; echo $1' sh {} >ran 2>said");
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !lines("ran").isEmpty());
    // The output goes through a pipe, so results that were printed cannot be withdrawn.
    write("follow", program("echo $$ >pid; exec gleaner results followed --follow 2>told"));
    Process pipe = shell("{ sh follow; echo exit $?; } | cat >followed");
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> !lines("followed").isEmpty());
    signal("STOP", lines("pid").get(0));
    write("go", "");
    int code = exit(run);
    signal("CONT", lines("pid").get(0));
    assertThat(code).as("%s", lines("said")).isZero();
    assertThat(exit(pipe)).isZero();
    assertThat(lines("followed")).as("%s", lines("told")).containsExactly("1", "2", "3", "exit 0");
  }

  private static List<String> numbers() {
    return numbers(1, ITEMS);
  }

  private static List<String> numbers(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(String::valueOf).toList();
  }
}
