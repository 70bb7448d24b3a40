package io.gleaner.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.platform.ShortProgram.End;
import io.gleaner.platform.ShortProgram.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NullMarked
class ShortProgramTest {
  @AfterEach
  void clearInterrupt() {
    Thread.interrupted();
  }

  @Test
  void collectsMoreOutputThanAPipeHoldsAndGivesNoInput() {
    Result result = shell("cat; head -c 300000 /dev/zero; echo oops >&2; exit 3").run();

    assertThat(result.output().size()).isEqualTo(300_000);
    assertThat(result.errors()).isEqualTo("oops\n");
    assertThat(result.succeeded()).isFalse();
    assertThat(result.problem()).isEqualTo("failed with exit code 3");
  }

  @Test
  void passesOnEachLineOfStandardError() {
    List<String> lines = new CopyOnWriteArrayList<>();

    assertThat(shell("printf 'a\\nb' >&2").onErrorLine(lines::add).run().succeeded()).isTrue();
    assertThat(lines).containsExactly("a", "b");
  }

  @Test
  void givesUpAfterTheTimeout() {
    Result result =
        ShortProgram.of(new ProcessBuilder("tail", "-f", "/dev/null"), Duration.ZERO).run();

    assertThat(result.end()).isEqualTo(End.TIMED_OUT);
    assertThat(result.succeeded()).isFalse();
  }

  @Test
  void anInterruptStopsTheProgramAndItsChildren() throws Exception {
    Thread caller = Thread.currentThread();
    List<ProcessHandle> children = new CopyOnWriteArrayList<>();

    Result result =
        shell("tail -f /dev/null & echo $! >&2; wait")
            .onErrorLine(pid -> {
              children.add(ProcessHandle.of(Long.parseLong(pid)).orElseThrow());
              caller.interrupt();
            })
            .run();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(result.end()).isEqualTo(End.INTERRUPTED);
    assertThat(children.get(0).onExit().get(1, TimeUnit.MINUTES).isAlive()).isFalse();
  }

  @Test
  void anUninterruptibleProgramFinishesAndKeepsTheInterrupt() {
    Thread.currentThread().interrupt();

    assertThat(shell("echo done").uninterruptible().run().output().text()).isEqualTo("done\n");
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void aMissingProgramIsAResult() {
    Result result = ShortProgram.of(new ProcessBuilder("/no/such"), Duration.ofMinutes(1)).run();

    assertThat(result.end()).isEqualTo(End.NOT_STARTED);
    assertThat(result.problem()).startsWith("cannot be started");
  }

  private static ShortProgram shell(String script) {
    return ShortProgram.of(new ProcessBuilder("/bin/sh", "-c", script), Duration.ofMinutes(1));
  }
}
