package io.gleaner.faults.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A user cancels either a running item or any item, which may be waiting, in a chunk or finished.
 */
record CancelItem(boolean running) implements Fault {
  @Override
  public String name() {
    return running ? "running item cancelled" : "any item cancelled";
  }

  @Override
  public Span span() {
    return Span.MOMENT;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    List<Integer> items = new ArrayList<>(site.user().cancellableItems());
    if (running) {
      items.retainAll(site.user().runningItems());
    }
    return Fault.choose(items, random)
        .filter(site.user()::cancel)
        .map(index -> Injection.moment("item " + index));
  }
}
