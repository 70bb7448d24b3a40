package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.jvm.TestJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A program is in its worker's process group for a moment, before it has a session of its own. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs setsid and /proc")
@Tag("slow")
class StreamStartTest {
  private static final int SLOTS = 8;
  private static final int ROUNDS = 40;

  @TempDir private Path folder;

  /** SIGHUP stands for Ctrl-C: the worker ignores it, and so outlives any number of them. */
  @Test
  void aSignalToTheWorkersGroupFailsNoProgramThatIsJustBeingStarted() throws Exception {
    List<String> words = TestJvm.command(SignalledWorker.class.getName());
    words.addAll(0, List.of("setsid", "nohup"));
    Path errors = folder.resolve("errors");
    Path said = folder.resolve("said");
    Process worker =
        new ProcessBuilder(words)
            .redirectOutput(errors.toFile())
            .redirectError(said.toFile())
            .start();
    try {
      assertThat(worker.waitFor(2, TimeUnit.MINUTES)).isTrue();
    } finally {
      worker.destroyForcibly();
    }
    assertThat(worker.exitValue()).as("%s", Files.readString(said)).isZero();
    assertThat(Files.readAllLines(errors))
        .hasSize(SLOTS * ROUNDS)
        .containsOnly("its program ended without an answer: exited with 7");
  }

  /** Leads a group, and prints each item's error. Each program exits, so each item starts one. */
  static final class SignalledWorker {
    private SignalledWorker() {}

    public static void main(String[] args) throws Exception {
      String each = "n=0; while [ $n -lt 300 ]; do kill -HUP -$PPID; n=$((n + 1)); done; exit 7";
      try (Streams streams = Streams.shell(each)) {
        for (int round = 0; round < ROUNDS; round++) {
          List<Streams.Started> started = new ArrayList<>();
          for (int slot = 1; slot <= SLOTS; slot++) {
            started.add(streams.start(round, slot, Bytes.EMPTY));
          }
          for (Streams.Started one : started) {
            System.out.println(one.ending().get().error());
          }
        }
      }
    }
  }
}
