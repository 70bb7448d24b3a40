package io.gleaner.itemlog;

import java.util.List;

/** Stores a worker's log records. One thread at a time uses a sink. */
@FunctionalInterface
public interface LogSink extends AutoCloseable {
  /** Stores records, or drops them if that is not possible now. It may block, but never throws. */
  void append(List<LogRecord> records);

  @Override
  default void close() {}
}
