package io.gleaner.ledger;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The note of a worker that waits for the broker before it joins its Job. Such a worker does not
 * register, because a registered worker keeps its Job from being deleted or updated. All waiting
 * workers write the same note, each time that they try again.
 *
 * @param error why the worker cannot connect, as in {@link WorkerInfo#error}
 * @param seenAt when the note was written, in milliseconds on the clock of {@link JobSnapshot#now}
 */
public record WaitingWorker(String host, String error, long seenAt) {
  private static final String STREAM = "workers/waiting";

  /** A waiting worker tries again within this time, even if each attempt times out. */
  private static final long VALID_MILLIS = 30_000;

  /** Stores the note, unless the Job does not exist. */
  public CompletionStage<ByteStreams.State> storeIn(ByteStreams streams) {
    return streams.writeNote(STREAM, seenAt + " " + host + " " + error);
  }

  /** Removes the note. A worker that still waits writes it again. */
  public static CompletionStage<ByteStreams.State> remove(ByteStreams streams) {
    return streams.remove(STREAM);
  }

  /** Returns a worker that has recently waited for the broker, given {@link JobSnapshot#now}. */
  public static CompletionStage<Optional<WaitingWorker>> read(ByteStreams streams, long now) {
    return streams
        .readNote(STREAM)
        .thenApply(note -> parse(note).filter(it -> now - it.seenAt < VALID_MILLIS));
  }

  private static Optional<WaitingWorker> parse(String note) {
    String[] words = note.split(" ", 3);
    return words.length < 3
        ? Optional.empty()
        : Optional.of(new WaitingWorker(words[1], words[2], Long.parseLong(words[0])));
  }
}
