package io.gleaner.coordinator.cli.standstill;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.worker.cli.WorkerMain;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A command line that runs on a thread of this process, and what it has printed so far. */
final class Command {
  private final List<String> words;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private final CompletableFuture<Integer> exit;

  Command(Map<String, String> env, List<String> words) {
    this.words = words;
    this.exit = CompletableFuture.supplyAsync(() -> run(env), it -> DaemonThreads.start("cli", it));
  }

  private int run(Map<String, String> env) {
    if (words.get(0).equals("worker")) {
      return WorkerMain.commandLine(env, new PrintWriter(err, true, UTF_8))
          .execute(words.stream().skip(1).toArray(String[]::new));
    }
    return GleanerMain.run(
        words.toArray(String[]::new),
        new CliContext(env, InputStream.nullInputStream(), out, new PrintStream(err, true, UTF_8)));
  }

  /** Waits until the command has ended, and returns its exit code. */
  int code() {
    return exit.orTimeout(3, TimeUnit.MINUTES).join();
  }

  /** Waits until the command has ended, and returns it. */
  Command ended() {
    code();
    return this;
  }

  String name() {
    return words.get(0);
  }

  String out() {
    return out.toString(UTF_8);
  }

  String err() {
    return err.toString(UTF_8);
  }

  @Override
  public String toString() {
    return String.join(" ", words) + "\n" + err();
  }
}
