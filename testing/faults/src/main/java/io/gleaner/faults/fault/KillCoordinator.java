package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.process.Signal;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** Kills a coordinator with {@code kill -9}. The harness then runs the same command again. */
record KillCoordinator() implements Fault {
  @Override
  public String name() {
    return "kill -9 of a coordinator";
  }

  @Override
  public Span span() {
    return Span.MOMENT;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    return Fault.choose(site.coordinators(), random)
        .map(
            target -> {
              site.note(EventKind.KILLED, target.id(), "-");
              Signal.KILL.send(target.pid());
              return Injection.moment(target.id());
            });
  }
}
