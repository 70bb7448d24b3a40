package io.gleaner.api;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.ledger.ItemResult;
import java.time.Duration;

/** The outcome of one item. It is immutable. */
public final class Result {
  private final ItemResult result;

  private final String errorOutput;

  Result(ItemResult result, String errorOutput) {
    this.errorOutput = errorOutput;
    this.result = result;
  }

  /**
   * Returns the item's position in the input.
   *
   * @return the index, counted from 0
   */
  public long index() {
    return result.index();
  }

  /**
   * Returns the item as text.
   *
   * @return the item, decoded as UTF-8
   */
  public String item() {
    return result.item().text();
  }

  /**
   * Returns the item exactly.
   *
   * @return a new array
   */
  public byte[] itemBytes() {
    return result.item().array().clone();
  }

  /**
   * Returns whether the item succeeded.
   *
   * @return false if its last attempt failed
   */
  public boolean succeeded() {
    return result.done();
  }

  /**
   * Returns the command's standard output, or what the handler returned.
   *
   * @return the output, decoded as UTF-8, with its final newline if it has one
   */
  public String output() {
    return result.output().text();
  }

  /**
   * Returns the output exactly.
   *
   * @return a new array
   */
  public byte[] outputBytes() {
    return result.output().array().clone();
  }

  /**
   * Returns why the item failed.
   *
   * @return the reason, or an empty string if the item succeeded
   */
  public String error() {
    return result.error();
  }

  /**
   * Returns the end of a failed command's standard error, or the stack trace of a handler's
   * exception.
   *
   * @return the text, or an empty string if the item succeeded or is being retried
   */
  public String errorOutput() {
    return errorOutput;
  }

  /**
   * Returns the exit code of the last attempt.
   *
   * @return the code, or -1 if the attempt ended without one
   */
  public int exitCode() {
    return result.exitCode();
  }

  /**
   * Returns which attempt decided the outcome.
   *
   * @return the number of the attempt, counted from 1
   */
  public int attempt() {
    return result.attempt();
  }

  /**
   * Returns how long the last attempt took.
   *
   * @return the duration, to the millisecond
   */
  public Duration duration() {
    return Duration.ofMillis(result.durationMillis());
  }

  @Override
  public String toString() {
    return item()
        + (succeeded()
            ? ": " + output().stripTrailing()
            : " failed: " + Texts.reason(error(), errorOutput));
  }
}
