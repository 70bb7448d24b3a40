package io.gleaner.api;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * A context for the unit test of a handler, which needs no server. It describes the first attempt
 * at the first item, unless it is told otherwise.
 *
 * <pre>{@code
 * handler.handle(new FakeContext("export-17").withParameters(order), Bytes.utf8("42"));
 * }</pre>
 */
public final class FakeContext implements WorkContext {
  private final String job;
  private final List<Bytes> added = new CopyOnWriteArrayList<>();
  private Parameters parameters;
  private long index;
  private int attempt = 1;
  private @Nullable Path checkpoint;
  private volatile boolean cancelled;

  /**
   * Creates the context of a Job without parameters.
   *
   * @param job the Job's name
   */
  public FakeContext(String job) {
    this.job = Objects.requireNonNull(job);
    this.parameters = Parameters.none(job);
  }

  /**
   * Sets the Job's parameters.
   *
   * @param value is given to the handler as it is, without a conversion to JSON
   * @return this context
   */
  public FakeContext withParameters(Object value) {
    parameters = new Parameters.Given(Objects.requireNonNull(value));
    return this;
  }

  /**
   * Sets the item's index.
   *
   * @param position from 0
   * @return this context
   */
  public FakeContext withIndex(long position) {
    index = position;
    return this;
  }

  /**
   * Sets the number of the attempt, which is also its fencing token.
   *
   * @param number from 1
   * @return this context
   */
  public FakeContext withAttempt(int number) {
    attempt = number;
    return this;
  }

  /**
   * Sets the item's checkpoint folder.
   *
   * @param folder an existing folder
   * @return this context
   */
  public FakeContext withCheckpoint(Path folder) {
    checkpoint = Objects.requireNonNull(folder);
    return this;
  }

  /** Makes {@link #cancelled} true. It interrupts no thread. */
  public void cancel() {
    cancelled = true;
  }

  /**
   * Returns what the handler has passed to {@link #more}.
   *
   * @return the items, in the order of the calls
   */
  public List<Bytes> addedItems() {
    return List.copyOf(added);
  }

  @Override
  public <T> T parameters(Class<T> type) {
    return parameters.as(type);
  }

  @Override
  public String job() {
    return job;
  }

  @Override
  public long index() {
    return index;
  }

  @Override
  public int attempt() {
    return attempt;
  }

  @Override
  public long fencingToken() {
    return attempt;
  }

  @Override
  public String worker() {
    return "test";
  }

  @Override
  public void more(Bytes item) {
    added.add(item);
  }

  @Override
  public boolean cancelled() {
    return cancelled;
  }

  @Override
  public Path checkpoint() {
    return Objects.requireNonNullElseGet(checkpoint, WorkContext.super::checkpoint);
  }
}
