package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.retry.FailureAction;
import java.util.List;

/**
 * Describes how one attempt at an item ended.
 *
 * @param exitCode the command's exit code: 128 plus the signal number if a signal ended it, 127 if
 *     it was not found, and 126 if it could not be executed. Java handlers report 0 or 1.
 * @param output the item's result, or the partial output of a failed attempt
 * @param error a sentence that says what went wrong; empty on success
 * @param errorTail the end of the attempt's standard error, at most 4 KiB
 * @param startedAt the start time in milliseconds since the epoch, on the worker's clock; used only
 *     in reports
 * @param durationMillis how long the attempt ran, measured on the monotonic clock
 * @param found new items that the handler discovered, which the commit adds to the Job; empty
 *     unless the attempt succeeded
 * @param file the output file that the attempt wrote; after a failure, only the name that the file
 *     would have had
 * @param large the output if it is too large for {@code output}, which is then empty
 * @param usage the memory and CPU time that the attempt used
 * @param checkpoint what the attempt did to its checkpoint folder; the ledger does not store it
 * @param pauseMillis the handler's own length for the pause of a {@code Wait} rule, or 0 to use the
 *     rule's. An {@link Kind#IGNORED} outcome with a pause asks to wait. The ledger does not store
 *     it.
 */
public record AttemptOutcome(
    Kind kind,
    int exitCode,
    Bytes output,
    String error,
    String errorTail,
    long startedAt,
    long durationMillis,
    List<Bytes> found,
    OutputFile file,
    LargeOutput large,
    ResourceUsage usage,
    Checkpoint checkpoint,
    long pauseMillis) {
  /** Creates an outcome that contains its output. */
  public AttemptOutcome(
      Kind kind,
      int exitCode,
      Bytes output,
      String error,
      String errorTail,
      long startedAt,
      long durationMillis,
      List<Bytes> found,
      OutputFile file) {
    this(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        LargeOutput.NONE,
        ResourceUsage.UNKNOWN,
        Checkpoint.NONE,
        0);
  }

  /** Says what an attempt did to its item's checkpoint folder. */
  public enum Checkpoint {
    /** The item has no such folder, or the attempt has succeeded. */
    NONE,
    UNCHANGED,
    /** The attempt left the folder unchanged, and ran out of time. */
    STUCK,
    CHANGED
  }

  /** Says whether an attempt succeeded and, if not, what happens to its item next. */
  public enum Kind {
    /** The attempt succeeded, so the item is done. */
    DONE,
    /** The attempt failed. The item is retried if it has attempts left. */
    FAILED,
    /**
     * Gleaner's own work on the host failed, such as copying an input. If another host can take the
     * item, the attempt is refunded and this host is paused. Otherwise it counts like {@link
     * #FAILED}.
     */
    HOST_FAILED,
    /** The attempt failed permanently. The item is not retried. */
    FAILED_FOR_GOOD,
    /** The attempt failed but does not count towards the limit on attempts. The item is retried. */
    IGNORED,
    /**
     * The attempt failed through no fault of its item, and does not count. After {@link
     * LedgerSpec#MAX_REFUNDS} refunds, it counts like {@link #FAILED}.
     */
    REFUNDED,
    /**
     * The attempt was stopped after it had changed its checkpoint folder, and the item continues at
     * once. After {@link LedgerSpec#MAX_CONTINUATIONS} such attempts, it counts like {@link
     * #FAILED}.
     */
    CHECKPOINTED,
    /** The attempt failed permanently, and the whole Job fails too. */
    FAILED_THE_JOB,
    /**
     * The worker stopped the attempt because a user cancelled the item. The item becomes a dead
     * letter, or is retried if the cancellation has been withdrawn.
     */
    CANCELLED;

    /** Returns the kind of a failed attempt for which the failure policy chose this action. */
    public static Kind of(FailureAction action) {
      return switch (action) {
        // The handler has already accepted the exit codes that may count as a success.
        case COUNT, SUCCEED -> FAILED;
        case FAIL_INDEX -> FAILED_FOR_GOOD;
        case IGNORE, WAIT -> IGNORED;
        case FAIL_JOB -> FAILED_THE_JOB;
      };
    }
  }

  /**
   * Returns a copy with the exit code 0 if this is a success, because readers of results go by that
   * code.
   */
  public AttemptOutcome withPlainSuccess() {
    return kind != Kind.DONE || exitCode == 0
        ? this
        : new AttemptOutcome(
            kind,
            0,
            output,
            error,
            errorTail,
            startedAt,
            durationMillis,
            found,
            file,
            large,
            usage,
            checkpoint,
            pauseMillis);
  }

  /** Returns a copy of this outcome with a different kind. */
  public AttemptOutcome as(Kind other) {
    return new AttemptOutcome(
        other,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        large,
        usage,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this failed outcome that is not retried, with another error. */
  public AttemptOutcome failedForGood(String why) {
    return new AttemptOutcome(
        Kind.FAILED_FOR_GOOD,
        exitCode,
        output,
        why,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file);
  }

  /**
   * Returns the failure that replaces this success, because its attempt had been told to stop. The
   * failure has no output and no found items.
   */
  public AttemptOutcome discarded() {
    return new AttemptOutcome(
        Kind.FAILED,
        exitCode,
        Bytes.EMPTY,
        "reported success after it had been told to stop",
        errorTail,
        startedAt,
        durationMillis,
        List.of(),
        OutputFile.NONE);
  }

  /**
   * Returns this outcome as that of a cancelled attempt. A handler that exits with code 0 when it
   * is stopped has not finished its item, so that code is not reported.
   */
  public AttemptOutcome cancelled() {
    OutputFile nameOnly = new OutputFile(file.name(), Bytes.EMPTY);
    return new AttemptOutcome(
        Kind.CANCELLED,
        exitCode == 0 ? -1 : exitCode,
        output,
        DeadLetter.CANCELLED,
        errorTail,
        startedAt,
        durationMillis,
        List.of(),
        nameOnly,
        large,
        usage,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this outcome with the given found items. */
  public AttemptOutcome finding(List<Bytes> items) {
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        items,
        file,
        large,
        usage,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this outcome with the given output file. */
  public AttemptOutcome with(OutputFile written) {
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        written,
        large,
        usage,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this outcome with the given output, which is either small or large. */
  public AttemptOutcome withOutput(Bytes small, LargeOutput stored) {
    return new AttemptOutcome(
        kind,
        exitCode,
        small,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        stored,
        usage,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this outcome with the given usage. */
  public AttemptOutcome using(ResourceUsage used) {
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        large,
        used,
        checkpoint,
        pauseMillis);
  }

  /** Returns a copy of this outcome that says what became of the checkpoint folder. */
  public AttemptOutcome leaving(Checkpoint left) {
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        large,
        usage,
        left,
        pauseMillis);
  }

  /** Returns a copy of this outcome with the handler's own length for a pause. */
  public AttemptOutcome pausing(long millis) {
    return new AttemptOutcome(
        kind,
        exitCode,
        output,
        error,
        errorTail,
        startedAt,
        durationMillis,
        found,
        file,
        large,
        usage,
        checkpoint,
        millis);
  }

  /** Returns the size of the output in bytes, wherever it is. */
  public long outputSize() {
    return output.size() + large.size();
  }

  /**
   * Returns the total size in bytes of the output, the output file and the found items. Error texts
   * and large outputs are not counted.
   */
  public long size() {
    long size = (long) output.size() + file.size();
    return found.isEmpty() ? size : size + found.stream().mapToLong(Bytes::size).sum();
  }
}
