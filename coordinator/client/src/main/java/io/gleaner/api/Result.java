package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonValue;
import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The outcome of one item. It is immutable.
 *
 * <p>Jackson 2 and 3 write it as a JSON object with the members {@code index}, {@code item}, {@code
 * succeeded}, {@code output}, {@code error}, {@code errorOutput}, {@code exitCode}, {@code
 * attempt}, {@code host} and {@code durationMillis}. The member {@code output} is the {@link
 * #partialOutput}.
 */
public final class Result {
  private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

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
   * @throws JobException if the item has failed, or for the other reasons of {@link #outputBytes}
   */
  public String output() {
    requireSuccess();
    return partialOutput();
  }

  /**
   * Returns the output whether or not the item succeeded. That of a failed item may be cut short.
   *
   * @return what the last attempt wrote, decoded as UTF-8
   * @throws JobException if the output is too large for an array, or its file cannot be read
   */
  public String partialOutput() {
    return result.large().isThere() ? Bytes.wrap(read()).text() : result.output().text();
  }

  private void requireSuccess() {
    if (!succeeded()) {
      throw new JobException(
          toString(),
          new IllegalStateException(
              "The item has failed. Check succeeded() first, or call partialOutput()."));
    }
  }

  /**
   * Parses the output as JSON, as that of a {@link JsonHandler}.
   *
   * @param <T> the type of the result
   * @param type the class of the result, such as a record
   * @return the parsed output
   * @throws JobException if the item has failed, or its output is not such JSON
   */
  public <T> T outputAs(Class<T> type) {
    try {
      return Json.SORTED.read(Bytes.wrap(outputBytes()), type);
    } catch (IOException e) {
      throw new JobException(
          "The output of the item at index %s %s".formatted(index(), e.getMessage()), e);
    }
  }

  /**
   * Returns the output exactly.
   *
   * @return a new array
   * @throws JobException if the output is too large for an array, or for the reasons of {@link
   *     #openOutput}
   */
  public byte[] outputBytes() {
    requireSuccess();
    return read();
  }

  private byte[] read() {
    if (outputSize() > MAX_ARRAY_BYTES) {
      String problem = "The output has %s bytes, too many for an array: use openOutput().";
      throw new JobException(problem.formatted(outputSize()), new ArithmeticException());
    }
    try (InputStream in = open()) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new JobException("Cannot read the output: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the size of the output without reading it.
   *
   * @return the number of bytes
   */
  public long outputSize() {
    return result.outputSize();
  }

  /**
   * Opens the output, which may have any size. An output of more than 1 MiB may be kept in a file
   * of the Job. Read it before the Job is deleted, which happens when an unnamed Job is closed.
   *
   * @return a new stream, which the caller must close
   * @throws JobException if the item has failed, or the output's file cannot be read
   */
  public InputStream openOutput() {
    requireSuccess();
    return open();
  }

  private InputStream open() {
    try {
      return ResultOutput.open(result);
    } catch (GleanerException e) {
      throw new JobException(e.getMessage() + " A large output lasts only as long as its Job.", e);
    }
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
   * Returns where the last attempt ran: the SSH host, or the node of Slurm or Kubernetes.
   *
   * @return the name, or an empty string if no attempt reported an outcome or an earlier release
   *     stored the result
   */
  public String host() {
    return result.host();
  }

  /**
   * Returns where the item's attempts ran, as far as that is known. At most ten failed attempts are
   * remembered.
   *
   * @return a host for each attempt, oldest first
   */
  public List<String> hosts() {
    return result.hosts();
  }

  /**
   * Returns how long the last attempt took.
   *
   * @return the duration, to the millisecond
   */
  public Duration duration() {
    return Duration.ofMillis(result.durationMillis());
  }

  /**
   * Returns the most resident memory that the command had at once in its last attempt.
   *
   * @return the bytes, or nothing for a handler and for a command that ended too soon to be
   *     measured
   */
  public OptionalLong peakMemoryBytes() {
    long bytes = result.usage().peakMemoryBytes();
    return bytes < 0 ? OptionalLong.empty() : OptionalLong.of(bytes);
  }

  /**
   * Returns the CPU time that the command used in its last attempt.
   *
   * @return the user and system time, or nothing for a handler
   */
  public Optional<Duration> cpuTime() {
    long millis = result.usage().cpuMillis();
    return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
  }

  @JsonValue
  Map<String, Object> toJson() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("index", index());
    json.put("item", item());
    json.put("succeeded", succeeded());
    json.put("output", partialOutput());
    json.put("error", error());
    json.put("errorOutput", errorOutput());
    json.put("exitCode", exitCode());
    json.put("attempt", attempt());
    json.put("host", host());
    json.put("durationMillis", duration().toMillis());
    return json;
  }

  @Override
  public String toString() {
    return item()
        + (succeeded()
            ? ": " + (result.large().isThere() ? outputSize() + " bytes" : output().stripTrailing())
            : " failed: " + Texts.reason(error(), errorOutput));
  }
}
