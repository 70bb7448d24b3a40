package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a run says about the files that items leave on a host without the run's folder. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LeftFilesIT {
  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void hideTheFolderFromTheHost() {
    here = StandInSsh.withFarHost(folder);
  }

  @AfterEach
  void close() {
    here.close();
  }

  @Test
  void theFirstFileIsNamedWhileTheRunGoesOnAndAllCanBeFetched() {
    here.write("a", "old\n");
    Process run =
        here.begin(
            "--ssh 1/far --send a -- 'mkdir -p \"my results\"; echo {} >\"my results/{}\"; echo {};"
                + " [ {} = 1 ] || until [ -e ~/go ]; do sleep 0.1; done; [ {} = 1 ] || echo up >../up' ::: 1 2");
    here.await(() -> here.text("err").contains("an item on far has left my results/1"));
    here.write("home/go", "");
    here.awaitExit(run, 0);

    assertThat(here.text("err"))
        .containsOnlyOnce("add --output PATH")
        .contains("3 files in a scratch folder were not brought back");
    here.sh(fetchLine());
    assertThat(here.sh("cat from-far/my*/* from-far/up")).isEqualTo("1\n2\nup");

    here.write("b", "old\n");
    here.run(3, "--ssh far --send-input {} -- sed -i s/old/new/ ::: b");

    assertThat(here.text("err")).contains("1 file in a scratch folder was not brought back: b ");
    assertThat(here.sh("find home/.cache/gleaner/left-files -type f ! -name '.*' -exec cat {} +"))
        .isEqualTo("new");
  }

  @Test
  void aRefreshKeepsTheJobsEarlierFilesAndTheLatestGetsTheName() {
    here.write("tmp/a", "1\n");
    here.write("tmp/b", "2\n");
    String line =
        "--job j --refresh --ssh far --send-input {} -- 'tee {}.out <{}' ::: ../"
            + folder.getFileName()
            + "/tmp/[ab]";
    here.run(0, line);
    here.write("tmp/a", "edited\n");

    here.run(0, line);

    here.sh(fetchLine());
    assertThat(here.sh("gleaner results j"))
        .contains("1 file in a scratch folder was not brought back", "left-files/");
    assertThat(here.sh("cd from-far/*/*/tmp && cat a.out a.out.2 b.out")).isEqualTo("edited\n1\n2");
  }

  @Test
  void aLeftFileThatIsTheOnlyProductStopsTheRunAndFailsItsItem() {
    String job = "--job j --refresh --ssh 1/far ";
    here.run(
        3, job + "--grace 1s --drain 0 -- 'echo made >{}.out; [ {} = 1 ] || sleep 60' ::: 1 2 3");

    assertThat(here.text("err")).contains("FilesLeft", "has left 1.out", "--output", "mktemp");
    assertThat(here.sh("gleaner dead-letters j")).contains("1.out on far was not brought back");

    here.run(0, job + "--new-command --output {}.out -- 'echo made {} >{output}' ::: 1 2 3");

    assertThat(here.sh("cat 1.out 3.out")).isEqualTo("made 1\nmade 3");
  }

  @Test
  void aJobThatHasEndedFailsTooAndStaysFailed() {
    here.write("a", "text\n");
    String line = "--job j --ssh far --send-input {} -- 'gzip <{} >{}.gz' ::: a";

    here.run(3, line);
    here.run(3, line);
    here.run(3, "--refresh " + line);

    assertThat(here.text("err")).contains("a.gz", "--output", "mktemp");
  }

  @Test
  void aVariableThatTheHostLacksIsRefused() {
    String run =
        "LEVEL=9 gleaner run --ssh far %s -- 'echo {} ${LEVEL:-1}' ::: a 2>err || echo exit $?";
    // The stand-in for ssh would pass on this machine's variables.
    String lacking = "--setup 'unset LEVEL'";

    assertThat(here.sh(run.formatted(lacking))).isEqualTo("exit 2");
    assertThat(here.text("err")).contains("--env LEVEL");
    assertThat(here.sh(run.formatted(lacking + " --env LEVEL"))).isEqualTo("a 9");
    assertThat(here.sh(run.formatted("--setup 'export LEVEL=5'"))).isEqualTo("a 5");
  }

  private String fetchLine() {
    return here.text("err").replaceFirst("(?s).*files on that host: ([^\n]*).*", "$1");
  }

  @Test
  void aSecondFileBesideAnOutputIsNamedAndKept() {
    here.write("a", "text\n");

    here.run(
        0,
        "--ssh far --send-input {} --output {}.gz -- 'gzip <{} >{output}; wc -l {} >{}.stats' ::: a");

    assertThat(here.text("err"))
        .contains("has left a.stats", "beside {output}")
        .contains("1 file can be fetched");
    assertThat(here.sh("ls home/.cache/gleaner/left-files/*.extra/*")).contains("a.stats");
  }

  @Test
  void temporaryFilesCachesAndInputsAreNotMentioned() {
    here.write("common", "text\n");
    here.write(
        "job",
        """
        #!/bin/sh
        mkdir -p __pycache__ .config && touch __pycache__/x .config/y && mktemp -p . >/dev/null
        # The second item's own file is there when the first item ends.
        touch part-$1
        case $1 in
          1) until [ -e part-2 ]; do sleep 0.1; done ;;
          2) until [ -e ~/third ]; do sleep 0.1; done ;;
          3) touch ~/third ;;
        esac
        rm part-$1
        """);
    here.write("list.csv", "n,input\n1,common\n2,common\n3,common\n4,common\n");

    here.run(0, "--ssh 2/far --csv list.csv --send job --send-input {input} -- ./job {n}");

    assertThat(here.text("err")).doesNotContain("scratch");
  }
}
