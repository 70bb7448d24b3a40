package io.gleaner.coordinator.launch;

import io.gleaner.item.Size;
import io.gleaner.ledger.Backlog;
import java.util.Optional;
import java.util.Set;

/** The capacity of one machine, as its workers have last reported it. */
public final class ReportedSize {

  private Optional<Size> size = Optional.empty();

  /** Takes note of the reports of these workers, which are those of the machine. */
  public void observe(Backlog backlog, Set<String> workers) {
    backlog
        .workers()
        .forEach((id, capacity) -> {
          if (workers.contains(id)) {
            size = Optional.of(capacity);
          }
        });
  }

  /** Returns the capacity, once a worker has reported it. */
  public Optional<Size> get() {
    return size;
  }
}
