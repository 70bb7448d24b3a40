package io.gleaner.faults.control;

import static io.gleaner.faults.control.RunControlIT.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests runs whose commands answer SIGTERM by exiting with 0 before they have finished. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class StoppedWorkIT extends ShellLines {
  private static final String GRACEFUL =
      """
      trap 'echo some rows; exit 0' TERM
      echo $$ >>started
      until [ -e go ]; do sleep 0.1 & wait; done
      echo all rows
      """;

  private static final String RUN = "exec gleaner run --job rows -p 2 %s -- sh item.sh ::: 1 2";

  @SuppressWarnings("NullAway.Init") // Every test begins by starting it.
  private Process run;

  @AfterEach
  void end() {
    run.destroyForcibly();
  }

  @Test
  void stoppedItemsRunAgainAtNoCostAndTheWorkerSaysSoOnce() {
    begin("--drain 0s --max-attempts 1");

    signal("INT", Long.toString(run.pid()));

    assertThat(exit(run)).isEqualTo(130);
    assertThat(lines("said"))
        .filteredOn(line -> line.contains("reported success"))
        .singleElement()
        .asString()
        .contains("--drain", "suspend --finish");
    assertWholeAfterResume("--max-attempts 1");
  }

  /** Slurm and systemd end a program in this way. Gleaner itself signals nothing here. */
  @Test
  @Tag("soak")
  void aSigtermToAllProcessesOfTheWorkerIsAStopThatCostsNoAttempt() {
    begin("--drain 1h --max-attempts 1");

    // Like those programs, this signals the oldest process first.
    run.children()
        .filter(child -> child.info().commandLine().orElse("").contains("gleaner-witness"))
        .forEach(ProcessHandle::destroy);
    run.destroy();
    lines("started").forEach(pid -> signal("TERM", "-" + pid));

    assertThat(exit(run)).isEqualTo(75);
    assertThat(lines("said"))
        .filteredOn(line -> line.contains("reported success"))
        .singleElement()
        .asString()
        .contains("KillMode=mixed")
        .doesNotContain("--drain");
    assertWholeAfterResume("--max-attempts 1");
  }

  private void begin(String options) {
    write("item.sh", GRACEFUL);
    run = shell(RUN.formatted(options) + " >out 2>said");
    eventually(() -> lines("started").size() == 2);
  }

  private void assertWholeAfterResume(String options) {
    assertThat(lines("out")).isEmpty();
    write("go", "");
    assertThat(exit(shell(RUN.formatted(options) + " >out 2>said"))).isZero();
    assertThat(lines("out")).containsExactly("all rows", "all rows");
  }
}
