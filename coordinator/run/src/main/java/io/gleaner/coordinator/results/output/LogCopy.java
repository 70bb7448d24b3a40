package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.ResultSink;
import java.util.BitSet;
import java.util.function.Predicate;

/** Passes the results of a log on to a sink, from some offset on. */
public final class LogCopy implements Destination {

  private final ResultLog log;
  private final ResultSink sink;
  private final Predicate<ResultLog.Entry> wanted;
  private long offset;

  LogCopy(ResultLog log, ResultSink sink, long offset) {
    this(log, sink, offset, entry -> !log.hasLostOutput(entry.outcome().index()));
  }

  private LogCopy(ResultLog log, ResultSink sink, long offset, Predicate<ResultLog.Entry> wanted) {
    this.log = log;
    this.sink = sink;
    this.offset = offset;
    this.wanted = wanted;
  }

  /** Gives a sink each current result once it is durable, beginning with the stored ones. */
  public static Destination reporting(ResultLog log, ResultSink sink) {
    return new LogCopy(log, sink, 0, log::isNewest);
  }

  @Override
  public Content content() {
    return Content.ENTRY;
  }

  @Override
  public void update() {
    log.read(
        offset,
        entry -> {
          if (wanted.test(entry)) {
            sink.accept(entry.outcome());
          }
          // The offset advances with each entry, so that a retry after a failed write repeats
          // nothing.
          offset = entry.end();
        });
    sink.sync();
  }

  @Override
  public BitSet lacking(BitSet notInLog, BitSet failed) {
    return new BitSet();
  }

  @Override
  public void close() {
    sink.close();
  }
}
