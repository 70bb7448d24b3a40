package io.gleaner.faults.fault;

import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Every item that starts on one SSH host fails at once. It is always the same host, because the run
 * may leave it out for good.
 */
record BreakHost(String host) implements Fault {
  @Override
  public String name() {
    return "SSH host fails every item";
  }

  @Override
  public Span span() {
    return Span.VERY_LONG;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    site.setBroken(host, true);
    return Optional.of(new Injection(host, () -> site.setBroken(host, false)));
  }
}
