package io.gleaner.worker.handler.exec;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.NoGuard;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.ProgramSearch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Gives items to real programs. */
final class Streams implements AutoCloseable {
  /** Tests kill what has this name, and those of another process run meanwhile. */
  static final String WORKER = "worker-of-stream-tests-" + ProcessHandle.current().pid();

  /**
   * The rest of a program in shell: {@code $line} is what it was given, {@code $i} the index, and
   * {@code answer JSON} answers with a result.
   */
  static final String SHELL =
      """
      answer() { printf '{"index":%%s,"ok":true,"result":%%s}\\n' "$i" "$1"; }
      while IFS= read -r line; do
        i=${line#*\\"index\\":}
        i=${i%%%%,*}
        %s
      done
      """;

  final Queue<String> stderr = new ConcurrentLinkedQueue<>();
  private final StreamHandler handler;

  private Streams(List<Bytes> words, ExecSettings settings, ProcessGuard guard) {
    handler =
        new StreamHandler(
            ProgramSearch.find(words.get(0), Environment.ofThisProcess()),
            words,
            settings,
            Provisions.none(),
            guard,
            (item, text) -> stderr.add(item.index() + ": " + text));
  }

  static Streams of(String... words) {
    return of(settings(null, SizeLimits.DEFAULT), words);
  }

  static Streams of(ExecSettings settings, String... words) {
    return new Streams(Stream.of(words).map(Bytes::utf8).toList(), settings, new NoGuard());
  }

  /** A program in shell that does this with each line. */
  static Streams shell(String each) {
    return shell(settings(null, SizeLimits.DEFAULT), each);
  }

  static Streams shell(ExecSettings settings, String each) {
    return of(settings, "sh", "-c", SHELL.formatted(each));
  }

  static ExecSettings settings(@Nullable Duration timeout, int maxResult) {
    return new ExecSettings(WORKER, timeout, Duration.ofMillis(500), maxResult, Set.of("HOME"));
  }

  AttemptOutcome run(long index) throws Exception {
    return run(index, 1, Bytes.utf8("item " + index));
  }

  AttemptOutcome run(long index, int slot, Bytes item) throws Exception {
    return start(index, slot, item).ending.get(60, TimeUnit.SECONDS);
  }

  Started start(long index, int slot, Bytes item) {
    CompletableFuture<AttemptOutcome> ending = new CompletableFuture<>();
    RunningAttempt run =
        handler.start(
            new Assignment("a job", index, 2, 99, slot, item, List::of), ending::complete);
    return new Started(run, ending);
  }

  @Override
  public void close() {
    handler.close();
  }

  /** Whether a process runs; a zombie does not. */
  static boolean runs(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
      return !stat.substring(stat.lastIndexOf(')')).startsWith(") Z");
    } catch (IOException gone) {
      return false;
    }
  }

  record Started(RunningAttempt run, CompletableFuture<AttemptOutcome> ending) {}
}
