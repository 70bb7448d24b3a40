package io.gleaner.faults.fault;

import java.util.Optional;
import java.util.random.RandomGenerator;

/** Runs the coordinator's command a second time while the first is still running. */
record SecondCoordinator() implements Fault {
  @Override
  public String name() {
    return "second coordinator at the same time";
  }

  @Override
  public Span span() {
    return Span.MOMENT;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    // One standby coordinator is enough.
    return site.coordinators().size() == 1
        ? Optional.of(Injection.moment(site.secondCoordinator().id()))
        : Optional.empty();
  }
}
