package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import java.util.List;
import java.util.stream.Stream;

/**
 * The final result of an item that is done or has become a dead letter. It stays in the ledger
 * until it is collected.
 *
 * @param number the result's unique position, from 0, in the order in which the Job's items ended.
 *     A dead letter that is retried gets another result later, and the one with the highest number
 *     counts.
 * @param attempt the number of the final attempt, from 1
 * @param host the host of the final attempt, or empty if it is unknown
 * @param done true if the item succeeded, false for a dead letter
 * @param exitCode the final attempt's exit code, or -1 if it ended without one
 * @param error why the item failed; empty on success
 * @param file the output file that the item wrote; after collection it has its final name
 * @param earlier the most recent failed attempts that ran before or concurrently with the final one
 * @param large the output if it is too large for {@code output}, which is then empty
 * @param usage the memory and CPU time that the final attempt used
 */
public record ItemResult(
    long number,
    long index,
    Bytes item,
    int attempt,
    String worker,
    String host,
    boolean done,
    int exitCode,
    long startedAt,
    long durationMillis,
    Bytes output,
    String error,
    OutputFile file,
    List<FailedAttempt> earlier,
    LargeOutput large,
    ResourceUsage usage) {
  /** Creates a result that contains its output, and whose host is unknown. */
  public ItemResult(
      long number,
      long index,
      Bytes item,
      int attempt,
      String worker,
      boolean done,
      int exitCode,
      long startedAt,
      long durationMillis,
      Bytes output,
      String error,
      OutputFile file,
      List<FailedAttempt> earlier) {
    this(
        number,
        index,
        item,
        attempt,
        worker,
        "",
        done,
        exitCode,
        startedAt,
        durationMillis,
        output,
        error,
        file,
        earlier,
        LargeOutput.NONE,
        ResourceUsage.UNKNOWN);
  }

  /** Returns the known hosts of the item's remembered attempts, oldest first. */
  public List<String> hosts() {
    return Stream.concat(earlier.stream().map(FailedAttempt::host), Stream.of(host))
        .filter(name -> !name.isEmpty())
        .toList();
  }

  /** Returns whether this failure may be that of a {@link LedgerRequest.Retract}. */
  public boolean mayRetract() {
    return !done && worker.isEmpty() && !error.isEmpty();
  }

  /** Returns whether this failure takes the place of a success of its item. */
  public boolean retracts(ItemResult success) {
    return mayRetract() && startedAt == success.startedAt;
  }

  /** Returns the size of the output in bytes, wherever it is. */
  public long outputSize() {
    return output.size() + large.size();
  }

  /** Returns a copy of this result with a different large output. */
  public ItemResult with(LargeOutput other) {
    return copy(number, index, item, file, other);
  }

  /** Returns a copy of this result with a different output file. */
  public ItemResult with(OutputFile other) {
    return copy(number, index, item, other, large);
  }

  /** Returns a copy of this result with these amounts added to its number and its index. */
  public ItemResult moved(long numbers, long indexes) {
    return numbers == 0 && indexes == 0 ? this : as(number + numbers, index + indexes, item);
  }

  /**
   * Returns a copy of this result for an item that has another place in its list, or other unused
   * cells.
   */
  public ItemResult as(long newNumber, long newIndex, Bytes body) {
    return copy(newNumber, newIndex, body, file, large);
  }

  private ItemResult copy(
      long newNumber, long newIndex, Bytes body, OutputFile other, LargeOutput stored) {
    return new ItemResult(
        newNumber,
        newIndex,
        body,
        attempt,
        worker,
        host,
        done,
        exitCode,
        startedAt,
        durationMillis,
        output,
        error,
        other,
        earlier,
        stored,
        usage);
  }
}
