package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.process.FrozenProcesses;
import io.gleaner.faults.servers.Server;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Pauses the run together with its servers.
 *
 * @param sleeps true to pause all that the run has started on its machine, such as commands and ssh
 *     clients; false to pause only the run and its workers, as Ctrl-Z does
 */
record PauseMachine(boolean sleeps, Span span) implements Fault {
  @Override
  public String name() {
    return (sleeps ? "the run's machine sleeps " : "run, workers and servers paused ")
        + span.describe();
  }

  @Override
  public boolean exclusive() {
    return true;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    FrozenProcesses frozen = new FrozenProcesses();
    if (sleeps) {
      frozen.freezeTrees(site.coordinators().stream().map(Target::pid).toList());
    } else {
      frozen.freeze(
          Stream.concat(site.coordinators().stream(), site.launched().stream())
              .map(Target::pid)
              .toList());
    }
    List<Server> servers = List.of(site.backend().ledger(), site.backend().broker());
    servers.forEach(Server::pause);
    return Optional.of(
        new Injection(
            JournalEvent.MACHINE,
            () -> {
              servers.forEach(Server::resume);
              frozen.thaw();
            }));
  }
}
