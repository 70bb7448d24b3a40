package io.gleaner.api;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.spi.ResultBatches;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Follows a Job's log of results for a caller's stream.
 *
 * <p>The log is read on another thread, because an interrupt of a reading thread closes the file,
 * which the collector shares.
 */
final class ResultIterator implements Iterator<Result> {

  private final ResultBatches source;
  private @Nullable Future<List<Result>> reading;
  private Iterator<Result> batch = Collections.emptyIterator();
  private boolean ended;

  private ResultIterator(ResultBatches source) {
    this.source = source;
  }

  static Stream<Result> stream(ResultBatches source) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            new ResultIterator(source), Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }

  @Override
  @SuppressWarnings("UnusedException") // Only the wrapper is dropped.
  public boolean hasNext() {
    if (!batch.hasNext() && !ended) {
      if (reading == null) {
        reading = Background.begin("gleaner-results", this::readBatch);
      }
      try {
        batch = reading.get().iterator();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new JobException("Interrupted while waiting for the next result.", e);
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        throw cause instanceof IllegalStateException
            ? new IllegalStateException(cause.getMessage(), cause)
            : JobException.of(cause);
      }
      reading = null;
      ended = !batch.hasNext();
    }
    return batch.hasNext();
  }

  @Override
  public Result next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return batch.next();
  }

  private List<Result> readBatch() throws InterruptedException {
    return source.next().stream().map(it -> new Result(it.result(), it.errorOutput())).toList();
  }
}
