package io.gleaner.faults.fault;

import java.util.Optional;
import java.util.random.RandomGenerator;

/** A user raises or lowers the run's number of workers, and later restores it. */
record ScaleRun(int by) implements Fault {
  @Override
  public String name() {
    return by > 0 ? "run scaled up" : "run scaled down";
  }

  @Override
  public Span span() {
    return Span.LONG;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    return site.user().scaleBy(by)
        ? Optional.of(new Injection("the run", () -> site.user().scaleBy(0)))
        : Optional.empty();
  }
}
