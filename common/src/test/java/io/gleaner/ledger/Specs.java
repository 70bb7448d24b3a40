package io.gleaner.ledger;

import io.gleaner.item.Chunk;
import io.gleaner.retry.RetryPolicy;

/** Specs of Jobs, with what matters to a test. */
public final class Specs {
  private Specs() {}

  /** All defaults. */
  public static LedgerSpec of(String parameters) {
    return of(
        parameters,
        LedgerSpec.DEFAULT_LEASE_MILLIS,
        RetryPolicy.DEFAULT,
        LedgerSpec.UNSET,
        LedgerSpec.UNSET,
        LedgerSpec.UNSET,
        LedgerSpec.DEFAULT_MAX_WAITING_RESULT_BYTES,
        false);
  }

  /** With chunks of the usual size, but where there are backup attempts. */
  public static LedgerSpec of(
      String parameters,
      long leaseMillis,
      RetryPolicy retry,
      long maxFailedItems,
      long tolerateFailedItems,
      long activeDeadlineMillis,
      long maxWaitingResultBytes,
      boolean speculate) {
    return new LedgerSpec(
        parameters,
        leaseMillis,
        retry,
        maxFailedItems,
        tolerateFailedItems,
        activeDeadlineMillis,
        maxWaitingResultBytes,
        speculate,
        speculate ? 0 : Chunk.SIZE,
        0);
  }

  /** The same, with or without backup attempts. */
  public static LedgerSpec speculating(LedgerSpec spec, boolean whether) {
    return of(
            spec.parameters(),
            spec.leaseMillis(),
            spec.retry(),
            spec.maxFailedItems(),
            spec.tolerateFailedItems(),
            spec.activeDeadlineMillis(),
            spec.maxWaitingResultBytes(),
            whether)
        .withStepMicros(spec.stepMicros());
  }

  /** The same, with chunks of so many items. */
  public static LedgerSpec chunksOf(LedgerSpec spec, int items) {
    return spec.withChunk(items);
  }

  /** The same, with so many microseconds from one start to the next. */
  public static LedgerSpec paced(LedgerSpec spec, long stepMicros) {
    return spec.withStepMicros(stepMicros);
  }
}
