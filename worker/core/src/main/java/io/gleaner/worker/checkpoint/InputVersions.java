package io.gleaner.worker.checkpoint;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Tells the versions of the input files that a run sends to its workers. */
@FunctionalInterface
public interface InputVersions {
  /** The versions for a worker to which nothing is sent. */
  InputVersions NONE = (item, name, stopped) -> Optional.empty();

  /** Returns the version of an item's file, or nothing if the file is not sent or is missing. */
  Optional<Long> of(WorkItem item, Bytes name, BooleanSupplier stopped) throws IOException;
}
