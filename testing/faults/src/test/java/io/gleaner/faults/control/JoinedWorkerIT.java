package io.gleaner.faults.control;

import static io.gleaner.faults.control.RunControlIT.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a worker that the user adds to a run on the embedded servers. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class JoinedWorkerIT extends ShellLines {
  private Process run;
  private Process worker;

  @BeforeEach
  void join() {
    write("item.sh", "echo $$ >>started; until [ -e go ]; do sleep 0.1; done");
    run = shell("exec gleaner run --job joined -p 1 -- sh item.sh ::: 1 2");
    eventually(() -> lines("started").size() == 1);
    worker = shell("exec gleaner worker --job joined -- sh item.sh 2>said");
    eventually(() -> lines("started").size() == 2);
  }

  @AfterEach
  void end() {
    run.destroyForcibly();
    worker.destroyForcibly();
  }

  @Test
  @Tag("quick")
  void itLearnsThatTheJobIsComplete() {
    write("go", "");

    assertThat(exit(run)).isZero();
    assertThat(exit(worker)).isZero();
  }

  @Test
  void itStopsItsCommandAndFailsWhenTheRunIsKilled() {
    run.destroyForcibly();

    assertThat(exit(worker)).isEqualTo(1);
    assertThat(lines("said")).anyMatch(line -> line.contains("that this worker joined is over"));
    eventually(() -> ProcessHandle.of(Long.parseLong(lines("started").get(1))).isEmpty());
  }
}
