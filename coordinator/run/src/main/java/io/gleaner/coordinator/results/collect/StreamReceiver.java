package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.AttemptId;
import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.ByteStreams.Slice;
import io.gleaner.ledger.ByteStreams.State;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Writes the large outputs that workers send through the ledger to their attempts' files. A piece
 * is dropped from the ledger only after it has been synced, so a worker that sees its last piece
 * dropped knows that its output is durable, and may commit.
 */
final class StreamReceiver {
  private static final int PAGE_STREAMS = 1_000;
  private static final int READ_BYTES = 1 << 20;
  private static final long MAX_PAUSE_MILLIS = 250;

  /** The longest that {@link #receiveBriefly} keeps its caller, while pieces keep arriving. */
  private static final Duration BRIEF_VISIT = Duration.ofSeconds(2);

  private final LedgerCalls calls;
  private final AttemptFolder folder;

  StreamReceiver(LedgerCalls calls, AttemptFolder folder) {
    this.calls = calls;
    this.folder = folder;
  }

  /** Receives until it is stopped, and polls less often while nothing arrives. */
  void receiveUntil(StopToken stop) {
    BooleanSupplier stopped = () -> !stop.pause(Duration.ZERO);
    long pauseMillis = MAX_PAUSE_MILLIS;
    do {
      pauseMillis = receive(stopped) ? 0 : Math.min(2 * pauseMillis + 1, MAX_PAUSE_MILLIS);
    } while (stop.pause(Duration.ofMillis(pauseMillis)));
  }

  /** Receives what is waiting, for a caller that has other work and comes back. */
  void receiveBriefly() {
    long began = System.nanoTime();
    while (receive(() -> false) && System.nanoTime() - began < BRIEF_VISIT.toNanos()) {
      // The workers append more while the last pieces are synced.
    }
  }

  /** Stores the pieces that are waiting now, and returns false if there were none. */
  boolean receive(BooleanSupplier stopped) {
    boolean any = false;
    for (State stream : streams()) {
      if (stream.start() < stream.end() && !stopped.getAsBoolean()) {
        store(stream, stopped);
        any = true;
      }
    }
    return any;
  }

  /** Returns the streams of large outputs that are in the ledger now. */
  List<State> streams() {
    List<State> all = new ArrayList<>();
    List<State> page;
    do {
      String after = all.isEmpty() ? "" : all.getLast().name();
      page = calls.streams(streams -> streams.list(LargeOutput.KIND + "/", after, PAGE_STREAMS));
      all.addAll(page);
    } while (page.size() == PAGE_STREAMS);
    all.removeIf(stream -> AttemptId.of(stream.name()).isEmpty());
    return all;
  }

  private void store(State stream, BooleanSupplier stopped) {
    String name = stream.name();
    Path path = folder.file(name);
    try {
      DiskSpace.insist(path, () -> folder.create(LargeOutput.KIND));
      try (BulkFile file = new BulkFile(path, stopped)) {
        long at = stream.start();
        while (at < stream.end()) {
          long from = at;
          Slice slice = calls.streams(streams -> streams.read(name, from, READ_BYTES));
          if (slice.offset() > file.channel().size()) {
            // A collector on another machine has the beginning. Without its stream, the worker
            // sends everything again.
            calls.streams(streams -> streams.remove(name));
            return;
          }
          if (slice.bytes().size() == 0) {
            // The worker has given up, or Redis has lost the pieces.
            break;
          }
          file.write(slice.offset(), slice.bytes().array(), 0, slice.bytes().size());
          at = slice.end();
        }
        file.sync();
        long synced = Math.min(at, file.channel().size());
        calls.streams(streams -> streams.drop(name, synced));
      }
    } catch (InterruptedIOException e) {
      // The run stopped while the disk was full. The pieces stay for the next collector.
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    }
  }
}
