package io.gleaner.faults.fault;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.random.RandomGenerator;

/**
 * Purges or deletes the Job's queue. The leading coordinator must notice the missing items and
 * publish them again.
 */
record EmptyQueue(boolean delete) implements Fault {
  @Override
  public String name() {
    return delete ? "queue deleted" : "queue purged of ready messages";
  }

  @Override
  public Span span() {
    return Span.MOMENT;
  }

  @Override
  public boolean takesMessages() {
    return true;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    OptionalInt taken = delete ? site.queue().delete() : site.queue().purge();
    // Purging a queue without ready messages has no effect. Deleting it still drops the messages
    // that workers hold.
    return taken.isPresent() && (delete || taken.getAsInt() > 0)
        ? Optional.of(Injection.moment(taken.getAsInt() + " ready messages"))
        : Optional.empty();
  }
}
