package io.gleaner.benchmark.crowd;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;

/** A handler that does nothing. */
public final class NoOp implements WorkHandler {
  @Override
  public Bytes handle(WorkContext context, Bytes item) {
    return Bytes.EMPTY;
  }
}
