package io.gleaner.faults.fault;

import io.gleaner.faults.proxy.Flow;
import io.gleaner.faults.proxy.Wires;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Cuts the coordinators, and all workers that they launched, off from both servers. */
record CutCoordinator(Flow flow, Span span) implements Fault {
  @Override
  public String name() {
    return "coordinator and its workers cut off (%s) %s"
        .formatted(flow == Flow.RESETTING ? "reset" : "black hole", span.describe());
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    Wires wires = site.coordinatorWires();
    wires.broker().set(flow);
    wires.ledger().set(flow);
    return Optional.of(new Injection("coordinator", wires::heal));
  }
}
