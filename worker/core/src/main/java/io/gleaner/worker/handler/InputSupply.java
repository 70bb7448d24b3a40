package io.gleaner.worker.handler;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.scratch.LeftFiles;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Provides the input files of each attempt. Implementations must be thread-safe. */
public interface InputSupply {
  /**
   * Runs an attempt while its files are present.
   *
   * @param stopped says whether the attempt has been asked to stop
   * @param handler runs the attempt; its item names the copies of any files that could not keep
   *     their paths
   */
  AttemptOutcome run(
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Function<Assignment, AttemptOutcome> handler);

  /**
   * Reports the copies that later attempts change, and the files that they put beside private ones.
   */
  void reportTo(LeftFiles left);
}
