package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests --checkpoints and --warn-signal in local runs. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class CheckpointsIT {
  private final String job = "saving-" + UUID.randomUUID().toString().substring(0, 8);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Coordination here;

  Map<String, String> servers() {
    return Map.of();
  }

  @BeforeEach
  void enterFolder() {
    here = new Coordination(folder, servers());
  }

  @Test
  void onlyAnAttemptThatSavedAndRanOutOfTimeIsFree() {
    here.write(
        "program",
        """
        cd "$GLEANER_CHECKPOINT" || exit
        [ ! -e saved ] || exec echo "$1 continued in attempt $GLEANER_ATTEMPT"
        case $1 in
          exits) trap ': >saved; exit 1' USR1 ;;
          dies) : >saved ;;
          stays) trap '' USR1; : >saved ;;
          fails) : >saved; exit 1 ;;
          stuck) trap 'exit 99' USR1 ;;
        esac
        sleep 600 & wait
        """);

    assertThat(
            run(
                3,
                "-p5 --on-exit=99=Ignore --item-timeout=3s --warn-signal=USR1@1s -- sh program ::: exits dies stays fails stuck"))
        .contains(
            "exits continued in attempt 1",
            "dies continued in attempt 1",
            "stays continued in attempt 1")
        .doesNotContain("fails continued", "stuck continued", "count as done");
    assertThat(here.gleaner("logs", job, "--item=1"))
        .containsSubsequence(
            "was sent the warning signal SIGUSR1",
            "was interrupted",
            "continued from a checkpoint",
            "exits continued")
        .containsOnlyOnce("from a checkpoint");
    assertThat(folder.resolve(jobFolders().get(0)).toFile().list()).containsOnly("3", "4");

    here.gleaner("delete", job);
    assertThat(jobFolders()).isEmpty();
  }

  @Test
  @Tag("queue-independent")
  void aRunWithSeveralWorkersSaysOnceThatItemsWhichSucceedAfterAWarningAreDone() {
    here.write("program", "trap 'echo after; exit 0' USR1; echo before; sleep 600 & wait");

    assertThat(
            run(
                0,
                "-p2 --concurrency=1 --item-timeout=60s --warn-signal=USR1@58s -- sh program ::: a b"))
        .containsOnlyOnce("count as done");

    assertThat(here.gleaner("logs", job))
        .containsSubsequence(
            "before", "[the attempt was sent the warning signal SIGUSR1", "after\n");
    here.gleaner("delete", job);
  }

  @Test
  @Tag("queue-independent")
  void itemsThatWereAddedBeforeACheckpointAreDroppedWithANotice() {
    here.write(
        "program",
        """
        cd "$GLEANER_CHECKPOINT" || exit
        [ ! -e saved ] || exec echo "$1 has finished"
        [ "$1" != finder ] || echo page >"$GLEANER_MORE"
        : >saved
        exec sleep 600
        """);

    assertThat(run(0, "-p2 --item-timeout=1s -- sh program ::: finder plain"))
        .containsOnlyOnce("added were dropped")
        .contains("Keep their list in the checkpoint", "finder has finished")
        .doesNotContain("page has finished");
    here.gleaner("delete", job);
  }

  @Test
  @Tag("queue-independent")
  void onlyTheSameCommandAndItemContinueAlsoInALaterList() {
    String program =
        "echo >>$GLEANER_CHECKPOINT/n; wc -l <$GLEANER_CHECKPOINT/n >>seen; test -e go";
    here.write("program.sh", program);
    run(3, "-- sh program.sh ::: a");

    here.write("program.sh", program + " # edited");
    here.gleaner("retry", job);
    assertThat(run(2, "-- sh program.sh ::: a"))
        .contains("has checkpoints, but program.sh has changed");
    run(3, "--new-command -- sh program.sh ::: a");

    here.gleaner("retry", job);
    assertThat(run(3, "--new-command -- sh program.sh x ::: a"))
        .contains("saved by another command");

    here.write("go", "");
    run(0, "--update -- sh program.sh x ::: b");
    run(0, "--refresh -- sh program.sh x ::: b a");
    assertThat(here.lines("seen")).containsExactly("1", "2", "1", "1", "2");
    assertThat(jobFolders()).isEmpty();
    here.gleaner("delete", job);
  }

  @Test
  void aStreamHandlerSavesWhenTheRunIsStoppedAndContinuesInAnUpdateOfTheSameList()
      throws InterruptedException {
    here.write(
        "program",
        """
        read -r line
        folder=${line#*checkpoint???} folder=${folder%%?,*}
        [ ! -e "$folder/saved" ] || exec echo '{"index":0,"ok":true,"result":"continued"}'
        trap ': >"$folder/saved"; exit 1' USR2
        sleep 600 & echo >started; wait
        """);
    String line = "--update --handler=stream --warn-signal=USR2@1m --drain=1m -- sh program ::: a";
    Process first = here.begin("first.log", words(line));
    here.awaitLines("started", 1);

    first.destroy();
    first.waitFor();

    assertThat(run(0, line)).contains("continued");
    here.gleaner("delete", job);
  }

  @Test
  @Tag("queue-independent")
  void aCheckpointOfAnOlderInputIsNotContinued() {
    here.write(
        "program.sh", "cp -n $1 $GLEANER_CHECKPOINT; test -e go && cp $GLEANER_CHECKPOINT/$1 $2");
    here.write("a", "old");
    String line = "--output={}.out --when-newer={} -- sh program.sh {} {output} ::: a";
    run(3, line);

    here.write("a", "edited");
    here.write("go", "");
    here.gleaner("retry", job);
    run(0, line);

    assertThat(here.lines("a.out")).containsExactly("edited");
    here.gleaner("delete", job);
  }

  private String run(int exitCode, String line) {
    int code = here.exitOf(words(line));
    String said = String.join("\n", here.lines("command.log"));
    assertThat(code).as(said).isEqualTo(exitCode);
    return said;
  }

  private String[] words(String line) {
    return "run --job=%s --checkpoints --max-attempts=1 %s".formatted(job, line).split(" ", -1);
  }

  private List<String> jobFolders() {
    return Stream.of(folder.toFile().list())
        .filter(it -> it.startsWith(".gleaner-checkpoints-"))
        .toList();
  }
}
