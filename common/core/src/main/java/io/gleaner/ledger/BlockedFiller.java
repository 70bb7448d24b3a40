package io.gleaner.ledger;

import java.util.concurrent.CompletionStage;

/**
 * The note with which a filler says that the broker blocks it. RabbitMQ tells only connections that
 * publish about an alarm, so those who watch the Job could not find out by themselves.
 */
public final class BlockedFiller {
  private static final String STREAM = "fill/blocked";

  private BlockedFiller() {}

  /** Records whether the broker blocks the process that leads the Job under this name. */
  public static CompletionStage<ByteStreams.State> record(
      ByteStreams streams, String leader, boolean blocked) {
    return blocked ? streams.writeNote(STREAM, leader) : streams.remove(STREAM);
  }

  /** Returns whether the broker blocks the Job's current leader. */
  public static CompletionStage<Boolean> read(ByteStreams streams, JobSnapshot job) {
    return streams.readNote(STREAM).thenApply(note -> !note.isEmpty() && note.equals(job.leader()));
  }
}
