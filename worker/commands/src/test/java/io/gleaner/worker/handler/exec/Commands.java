package io.gleaner.worker.handler.exec;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.NoGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs real commands for tests, one after another or several at once. */
final class Commands implements AutoCloseable {
  /** Of this process alone: tests end what has it in its environment, wherever that runs. */
  static final String WORKER = "worker-of-tests-" + ProcessHandle.current().pid();

  final Queue<String> stderr = new ConcurrentLinkedQueue<>();
  private final CommandHandler handler;

  private Commands(
      CommandLine line, ExecSettings settings, @Nullable OutputFiles files, boolean onlyOldCalls) {
    StderrSink sink = (item, text) -> stderr.add(item.index() + ": " + text);
    handler =
        new CommandHandler(
            line, settings, Provisions.none(), files, new NoGuard(), sink, onlyOldCalls);
  }

  static Commands of(String... words) {
    return of(settings(null, SizeLimits.DEFAULT), false, words);
  }

  static Commands of(ExecSettings settings, boolean stdin, String... words) {
    return new Commands(line(stdin, words), settings, null, false);
  }

  /** Runs a script for which Gleaner chooses the shell, for a user whose shell is sh. */
  static Commands inSh(String script) {
    CommandWords words = CommandWords.of(List.of(Bytes.utf8(script)), false, false).withShell();
    CommandLine line = CommandLine.resolve(words, false, Map.of("SHELL", "/bin/sh"));
    return new Commands(line, settings(null, SizeLimits.DEFAULT), null, false);
  }

  /** Whose commands write files. */
  static Commands writing(OutputFiles files, String... words) {
    return new Commands(line(false, words), settings(null, SizeLimits.DEFAULT), files, false);
  }

  /** As on the oldest systems that are supported. */
  static Commands onOldSystem(String... words) {
    return new Commands(line(false, words), settings(null, SizeLimits.DEFAULT), null, true);
  }

  private static CommandLine line(boolean stdin, String... words) {
    return CommandLine.resolve(Stream.of(words).map(Bytes::utf8).toList(), stdin, false);
  }

  static ExecSettings settings(@Nullable Duration timeout, int maxResult) {
    return new ExecSettings(WORKER, timeout, Duration.ofMillis(200), maxResult, Set.of("HOME"));
  }

  AttemptOutcome run(Bytes item) throws Exception {
    return start(item).ending.get(60, TimeUnit.SECONDS);
  }

  AttemptOutcome run(String item) throws Exception {
    return run(Bytes.utf8(item));
  }

  Started start(Bytes item) {
    CompletableFuture<AttemptOutcome> ending = new CompletableFuture<>();
    RunningAttempt run =
        handler.start(new Assignment("a job", 4, 2, 99, 1, item, List::of), ending::complete);
    return new Started(run, ending);
  }

  CommandHandler handler() {
    return handler;
  }

  @Override
  public void close() {
    handler.close();
  }

  /** Whether a process runs; a zombie does not. */
  static boolean runs(long pid) {
    return ProcessHandle.of(pid).isPresent() && !zombie(pid);
  }

  static List<Long> pids(Bytes output) {
    return output
        .text()
        .lines()
        .flatMap(line -> Stream.of(line.trim().split(" +")))
        .map(Long::valueOf)
        .toList();
  }

  private static boolean zombie(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return stat.substring(stat.lastIndexOf(')')).startsWith(") Z");
    } catch (IOException gone) {
      return true;
    }
  }

  record Started(RunningAttempt run, CompletableFuture<AttemptOutcome> ending) {}
}
