package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.process.Signal;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Kills a coordinator with {@code kill -9}. When the fault is healed, the harness runs the same
 * command again.
 */
record KillCoordinator(Span span) implements Fault {
  @Override
  public String name() {
    return "kill -9 of a coordinator, which is away " + span.describe();
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    return Fault.choose(site.coordinators(), random)
        .map(target -> {
          site.holdRestarts(true);
          site.note(EventKind.KILLED, target.id(), "-");
          Signal.KILL.send(target.pid());
          return new Injection(target.id(), () -> site.holdRestarts(false));
        });
  }
}
