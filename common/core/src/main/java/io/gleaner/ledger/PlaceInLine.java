package io.gleaner.ledger;

import java.util.concurrent.CompletionStage;

/**
 * The note with which a worker says that a submitted Job waits for a turn at its slots. A worker is
 * registered with a Job only during a turn, so those who watch the Job could not otherwise tell it
 * from one that no worker serves. All workers write the same note, which says when it expires.
 */
public final class PlaceInLine {
  private static final String STREAM = "workers/line";

  private PlaceInLine() {}

  /** Records that the Job has a place until a time on the clock of {@link JobSnapshot#now}. */
  public static CompletionStage<ByteStreams.State> keep(ByteStreams streams, long until) {
    return streams.writeNote(STREAM, Long.toString(until));
  }

  /** Returns whether a submitted Job has a place in the line of some worker. */
  public static CompletionStage<Boolean> isKept(ByteStreams streams, JobSnapshot job) {
    return streams
        .readNote(STREAM)
        .thenApply(until -> !until.isEmpty() && job.now() < Long.parseLong(until));
  }
}
