package io.gleaner.faults.fault;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.servers.SshHosts;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** An SSH host that is running items crashes or is cut off, and comes back later. */
record LoseHost(SshHosts hosts, boolean crashes, Span span) implements Fault {
  @Override
  public String name() {
    return (crashes ? "SSH host crashed " : "SSH host cut off ") + span.describe();
  }

  /**
   * Returns true, because the injection may wait for a worker, and no other fault could be healed
   * meanwhile.
   */
  @Override
  public boolean exclusive() {
    return true;
  }

  @Override
  public Optional<Injection> inject(FaultSite site, RandomGenerator random) {
    return Fault.choose(site.awaitWorking(), random).map(worker -> loseHostOf(worker.id(), site));
  }

  private Injection loseHostOf(String worker, FaultSite site) {
    String host = worker.substring(0, worker.indexOf('-'));
    if (crashes) {
      List<Target> lost =
          site.launched().stream().filter(each -> each.id().startsWith(host + "-")).toList();
      hosts.crash(host);
      lost.forEach(each -> site.note(EventKind.KILLED, each.id(), JournalEvent.WITH_HOST));
    } else {
      hosts.cut(host);
    }
    return new Injection(host, () -> hosts.heal(host));
  }
}
