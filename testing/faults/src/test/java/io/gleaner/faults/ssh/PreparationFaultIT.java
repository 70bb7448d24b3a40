package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests preparations that fail or are stopped, here and on stand-in hosts. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PreparationFaultIT {
  private static final String HANG = "trap '' TERM; echo $$ >$RUN/pid; exec tail -f /dev/null";

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void open() {
    here = StandInSsh.in(folder);
    here.variables().put("XDG_CACHE_HOME", folder.resolve("cache").toString());
  }

  @AfterEach
  void close() {
    here.close();
  }

  @ParameterizedTest
  @CsvSource({"kill -INT PID, 130", "kill -KILL PID, 137", "gleaner cancel job, 3"})
  void aStopReachesTheScriptAndTheNextRunPreparesAnew(String stop, int exitCode) {
    prepareWith("[ -e $RUN/pid ] || { " + HANG + "; }");
    Process run = here.begin("--job job --software sw -- tool ::: 1");
    here.await(() -> !here.text("pid").isEmpty());

    here.sh(stop.replace("PID", Long.toString(run.pid())));

    here.awaitExit(run, exitCode);
    awaitEndOfScript();
    here.run(0, "--software sw -- tool ::: 1");
    assertThat(here.lines("out")).containsExactly("1");
  }

  @Test
  void aFailingHostIsLeftOutAndASlowOneDoesNotHoldUpTheEnd() {
    prepareWith("case $THERE in bad) echo no compiler >&2; exit 1;; slow) " + HANG + ";; esac");
    for (String host : List.of("bad", "slow")) {
      here.write(host + ".rc", "XDG_CACHE_HOME=$HOME/$THERE");
    }
    Process run =
        here.begin(
            "--ssh 1/bad,1/slow,: --software sw -- 'until [ -e go ]; do sleep 0.2; done; tool {}' ::: 1");

    here.await(() -> here.text("err").contains("bad is left out") && !here.text("pid").isEmpty());
    here.write("go", "");

    here.awaitExit(run, 0);
    assertThat(here.text("err")).contains("exit code 1: no compiler");
    awaitEndOfScript();
  }

  @Test
  void aRefreshNoticesOtherSoftware() {
    String run = "--job job --refresh --software sw -- tool ::: 1";
    prepareWith("exit 7");
    here.run(2, run);
    assertThat(here.text("err")).contains("exit code 7");
    prepareWith("true");
    here.run(0, run);

    prepareWith("echo edited");
    here.run(2, run);

    assertThat(here.text("err")).contains("--software", "changed");
  }

  @Test
  void theFolderBinIsRefusedBecauseTheHostsProgramsWouldRunInstead() {
    here.write("sw/bin/echo", "#!/bin/sh\n");

    here.run(2, "--software sw/bin -- echo ::: 1");

    assertThat(here.text("err")).contains("the folder that contains bin");
  }

  private void prepareWith(String line) {
    here.write(
        "sw/prepare",
        "#!/bin/sh\nRUN='%s'\n%s\nmkdir bin; ln -s /bin/echo bin/tool\n".formatted(folder, line));
  }

  private void awaitEndOfScript() {
    here.await(() -> !here.sh("ps -o stat= -p $(cat pid); true").matches("[^Z].*"));
  }
}
