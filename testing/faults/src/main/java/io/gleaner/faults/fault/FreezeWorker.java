package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.process.FrozenProcesses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Freezes a worker with SIGSTOP and thaws it with SIGCONT. If {@code all} is true, its guard and
 * handlers are frozen too, as when a machine is paused.
 */
record FreezeWorker(boolean all, Span span) implements Fault {
  @Override
  public String name() {
    return "SIGSTOP of a worker%s %s"
        .formatted(all ? " with guard and handlers" : "", span.describe());
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    List<Target> workers = new ArrayList<>(site.lone());
    workers.addAll(site.launched());
    return Fault.choose(workers, random).map(target -> freeze(site, target));
  }

  private Injection freeze(FaultSite site, Target target) {
    site.note(EventKind.FROZEN, target.id(), all ? "all" : JournalEvent.WORKER_ONLY);
    FrozenProcesses frozen = new FrozenProcesses();
    if (all) {
      frozen.freezeTrees(List.of(target.pid()));
    } else {
      frozen.freeze(List.of(target.pid()));
    }
    return new Injection(
        target.id(),
        () -> {
          frozen.thaw();
          site.note(EventKind.THAWED, target.id(), "-");
        });
  }
}
