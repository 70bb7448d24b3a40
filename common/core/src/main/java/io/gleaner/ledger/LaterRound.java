package io.gleaner.ledger;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A round of messages whose Job does not exist yet. Until it does, the ledger has the ended Job of
 * the round before, and this note on it.
 *
 * @param taken how many logged messages are not in that Job's list
 * @param holder the process that takes the round, by its name as the Job's leader
 * @param closed whether that process has begun to plan the next Job, and no longer sees requests
 * @param cancelled whether a user has asked that process to stop
 */
public record LaterRound(int number, long taken, String holder, boolean closed, boolean cancelled) {
  private static final String ROUND = "messages/round";
  private static final String CANCEL = "messages/cancel";

  /** Returns the round that follows a Job, unless it was interrupted before it took anything. */
  public static CompletionStage<Optional<LaterRound>> read(ByteStreams streams, JobSnapshot job) {
    return streams
        .readNote(ROUND)
        .thenCombine(streams.readNote(CANCEL), LaterRound::parse)
        .thenApply(
            round -> round.filter(it -> mayFollow(job) && (it.taken > 0 || it.isBeingTaken(job))));
  }

  /** Returns whether a Job is one that a round can follow. */
  public static boolean mayFollow(JobSnapshot job) {
    return job.ended() && LedgerParameters.of(job.spec()).input().messages().isPresent();
  }

  /** Returns a Job as users see it, which is unfinished while a round follows it. */
  public static CompletionStage<JobSnapshot> include(ByteStreams streams, JobSnapshot job) {
    return read(streams, job).thenApply(round -> round.map(it -> it.applyTo(job)).orElse(job));
  }

  private static Optional<LaterRound> parse(String round, String cancel) {
    String[] words = round.split(" ", 4);
    if (words.length < 4) {
      return Optional.empty();
    }
    return Optional.of(
        new LaterRound(
            Integer.parseInt(words[0]),
            Long.parseLong(words[1]),
            words[3],
            Boolean.parseBoolean(words[2]),
            cancel.equals(words[3])));
  }

  /** Stores the round of a process, and returns it with any request to cancel it. */
  public static CompletionStage<LaterRound> store(
      ByteStreams streams, int number, long taken, String holder, boolean closed) {
    return streams
        .writeNote(ROUND, "%s %s %s %s".formatted(number, taken, closed, holder))
        .thenCompose(written -> streams.readNote(CANCEL))
        .thenApply(cancel -> new LaterRound(number, taken, holder, closed, cancel.equals(holder)));
  }

  /** Removes the note, and any request to cancel the round. */
  public static CompletionStage<ByteStreams.State> remove(ByteStreams streams) {
    return streams.remove(ROUND).thenCompose(removed -> streams.remove(CANCEL));
  }

  /** Asks the process of this round to stop. */
  public CompletionStage<ByteStreams.State> cancel(ByteStreams streams) {
    return streams.writeNote(CANCEL, holder);
  }

  /** Returns whether the process of this round is alive. */
  public boolean isBeingTaken(JobSnapshot job) {
    return holder.equals(job.leader());
  }

  /** Returns whether the Job is about to be replaced, and what is noted on it may be missed. */
  public boolean isReplacing(JobSnapshot job) {
    return closed && isBeingTaken(job);
  }

  /** Returns the Job as users see it: unsealed, with this round's messages as waiting items. */
  public JobSnapshot applyTo(JobSnapshot job) {
    long epoch = job.view().epoch();
    return new JobSnapshot(
        job.job(),
        job.uid(),
        job.generation(),
        job.spec(),
        cancelled
            ? new JobView(
                Phase.FAILED,
                JobView.CANCELLED,
                /* quiescent= */ true,
                /* suspended= */ false,
                epoch)
            : new JobView(Phase.ACTIVE, "", /* quiescent= */ false, /* suspended= */ false, epoch),
        job.told(),
        job.openedAt(),
        job.filled() + taken,
        /* total= */ -1,
        job.done(),
        job.failed(),
        job.leased(),
        job.retries(),
        job.waitingResults(),
        job.resultsFrom(),
        job.waitingResultBytes(),
        job.pausedMillis(),
        job.leader(),
        job.now(),
        job.workers(),
        job.cancelled(),
        job.continuations(),
        job.failingHosts(),
        job.estimatedMillis(),
        job.soloWaiters());
  }
}
