package io.gleaner.worker.choice;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.exec.InputFiles;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.transfer.FileFetcher;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The handler of a worker to which files are sent. The command or the class path may be among those
 * files, so the handler is selected only after they have arrived.
 *
 * @param connection connects to the Job's ledger, for the time it takes to fetch the files
 */
public record FetchingChoice(
    HandlerSettings settings, List<Bytes> command, Supplier<RedisLedger> connection)
    implements ProcessChoice {
  @Override
  public Handler open(
      String worker, HandlerGuard guard, PrintStream err, AttemptStreams streams, Outputs outputs) {
    FileFetcher fetcher =
        new FileFetcher(settings.send(), Path.of("").toAbsolutePath(), HandlerGuard.folder(worker));
    UnaryOperator<Bytes> relocation = fetchCommonFiles(fetcher);
    exportEditablePaths(relocation);
    InputFiles inputs =
        settings.send().inputs().isEmpty() ? null : new InputFiles(fetcher, streams.ledger());
    return ProcessChoice.of(
            settings.withPaths(path -> relocation.apply(Bytes.utf8(path)).text()),
            command.stream().map(relocation).toList(),
            inputs)
        .open(worker, guard, err, streams, outputs);
  }

  /**
   * Returns whether a worker must fetch the files that are sent. A worker that uses the
   * coordinator's disk can read the originals, and needs no copies.
   */
  public static boolean isNeeded(HandlerSettings settings, boolean onCoordinatorsDisk) {
    return !settings.send().isEmpty() && !onCoordinatorsDisk;
  }

  /** A copy of an environment looks for editable packages where they are on the run's machine. */
  private void exportEditablePaths(UnaryOperator<Bytes> relocation) {
    List<String> paths = settings.get(JobSettings.EDITABLE_PATH);
    if (!paths.isEmpty()) {
      Stream<String> copies =
          paths.stream()
              .map(path -> relocation.apply(Bytes.utf8(path)).text())
              .map(path -> Path.of(path).toAbsolutePath().normalize().toString());
      Stream<String> inherited =
          Stream.ofNullable(Environment.ofThisProcess().toMap().get("PYTHONPATH"))
              .filter(path -> !path.isEmpty());
      Environment.export(
          Map.of("PYTHONPATH", Stream.concat(inherited, copies).collect(Collectors.joining(":"))));
    }
  }

  private UnaryOperator<Bytes> fetchCommonFiles(FileFetcher fetcher) {
    if (settings.send().files().isEmpty()) {
      return UnaryOperator.identity();
    }
    try (RedisLedger ledger = connection.get()) {
      return fetcher.fetchCommonFiles(ledger.streams());
    }
  }
}
