package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.coordinator.launch.PoolListener;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The agents that a Job has on one host. A new connection joins the one that still runs, and frees
 * the items of any that has ended. There are several only if the host's name leads to several
 * machines. Only the host's connector calls {@link #connect}; the rest is thread-safe.
 */
final class HostAgents {
  /**
   * How many logins in a row try to reach the machine that holds leases, before another is used.
   */
  private static final int MAX_MISSES = 8;

  private final List<AgentNote> notes;
  private final PoolListener listener;
  private volatile boolean holdLeases;
  private boolean joinFailed;
  private int misses;

  /** Starts a new agent through the current login. */
  @FunctionalInterface
  interface Start {
    AgentNote run() throws HostFailure, InterruptedException;
  }

  HostAgents(List<AgentNote> adopted, PoolListener listener) {
    this.notes = new CopyOnWriteArrayList<>(adopted);
    this.listener = listener;
    this.holdLeases = !adopted.isEmpty();
  }

  /** Returns the ids of the workers whose end is not known. */
  Set<String> workers() {
    return notes.stream()
        .flatMap(note -> note.workers().keySet().stream())
        .collect(Collectors.toSet());
  }

  /** Learns from the ledger whether the workers may hold leases. */
  void observe(Set<String> liveWorkers) {
    holdLeases = workers().stream().anyMatch(liveWorkers::contains);
  }

  boolean holdLeases() {
    return holdLeases;
  }

  /** Forgets a worker that has exited. */
  void forget(String workerId) {
    notes.forEach(note -> note.remove(workerId));
  }

  /** Connects a login to the agent that runs on its machine, or else to a new one. */
  AgentNote connect(HostShell shell, ProgramBundle program, Start start)
      throws HostFailure, InterruptedException {
    boolean missed = false;
    for (AgentNote note : notes) {
      EarlierAgent agent = new EarlierAgent(shell, note);
      EarlierAgent.Status status = agent.status();
      if (status == EarlierAgent.Status.UNKNOWN) {
        missed = true;
      } else if (status == EarlierAgent.Status.RUNNING && join(agent, program)) {
        return connected(note);
      } else if (agent.remove()) {
        reportGone(note, shell.identity());
      }
    }
    if (missed && holdLeases && ++misses < MAX_MISSES) {
      throw new HostFailure(Kind.UNREACHABLE, EarlierAgent.OUT_OF_SIGHT);
    }
    AgentNote started = start.run();
    notes.add(started);
    return connected(started);
  }

  /** An agent that did not answer the last time is tried again only while it holds leases. */
  private boolean join(EarlierAgent agent, ProgramBundle program) throws HostFailure {
    boolean worthTrying = holdLeases || !joinFailed;
    joinFailed = true;
    return worthTrying && agent.join(program);
  }

  private AgentNote connected(AgentNote note) {
    joinFailed = false;
    misses = 0;
    return note;
  }

  private void reportGone(AgentNote note, HostIdentity now) {
    boolean rebooted = !now.boot().equals(note.facts.identity().boot());
    String reason =
        (rebooted ? "%s has restarted" : "Gleaner's processes on %s have ended")
            .formatted(note.origin.host().name());
    note.workers().keySet().forEach(id -> listener.gone(id, reason));
    note.removeAll();
    notes.remove(note);
  }
}
