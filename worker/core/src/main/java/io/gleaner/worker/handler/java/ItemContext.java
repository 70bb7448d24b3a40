package io.gleaner.worker.handler.java;

import io.gleaner.worker.handler.Assignment;
import org.slf4j.MDC;

/** Names an item in the current thread's MDC until it is closed. */
final class ItemContext implements AutoCloseable {
  private static final String JOB = "gleaner.job";
  private static final String INDEX = "gleaner.index";
  private static final String ATTEMPT = "gleaner.attempt";

  private ItemContext() {}

  static ItemContext open(String job, long index) {
    MDC.put(JOB, job);
    MDC.put(INDEX, Long.toString(index));
    return new ItemContext();
  }

  static ItemContext open(Assignment attempt) {
    MDC.put(ATTEMPT, Integer.toString(attempt.attempt()));
    return open(attempt.job(), attempt.index());
  }

  @Override
  public void close() {
    MDC.remove(JOB);
    MDC.remove(INDEX);
    MDC.remove(ATTEMPT);
  }
}
