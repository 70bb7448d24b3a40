package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.AgentLink;
import io.gleaner.agent.HostAgent;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.jvm.PackagedFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The agent of an earlier connection, as a new login sees it through earlier-agent.sh. */
record EarlierAgent(HostShell shell, AgentNote note) {
  /** Says why a login tells nothing about the agent. */
  static final String OUT_OF_SIGHT = "the login may have reached another machine than before";

  private static final String SCRIPT = PackagedFile.text(EarlierAgent.class, "earlier-agent.sh");
  private static final Duration REMOVAL_TIMEOUT = Duration.ofMinutes(1);

  enum Status {
    RUNNING,
    /** The agent has ended, but commands of its workers may be left. */
    ENDED,
    UNKNOWN
  }

  Status status() throws HostFailure {
    if (call("find_agent", List.of(), HostAgent.MAX_SILENCE).equals("yes")) {
      return Status.RUNNING;
    }
    return shell.identity().canVouchFor(note.facts.identity()) ? Status.ENDED : Status.UNKNOWN;
  }

  /**
   * Ends the agent, its workers and their commands, and removes its folder. Returns whether all are
   * gone. The agent's status must be known.
   */
  boolean remove() throws HostFailure {
    return call("remove_agent", List.copyOf(note.workers().keySet()), REMOVAL_TIMEOUT)
        .equals("yes");
  }

  /**
   * Hands the connection over to the running agent, which must be of this program. Returns false if
   * the agent takes no more connections, as when it is exiting.
   */
  boolean join(ProgramBundle program) throws HostFailure {
    AgentFacts agent = note.facts;
    List<String> link =
        new ArrayList<>(List.of(agent.java(), "-cp", program.classPath(agent.programFolder())));
    link.addAll(List.of(Bootstrap.JAVA_OPTIONS.split(" ", -1)));
    link.addAll(List.of(AgentLink.class.getName(), agent.socketFolder()));
    try {
      return call("join_agent", link, HostAgent.MAX_SILENCE).equals("ready");
    } catch (HostFailure failure) {
      // The host itself is fit: a later login can still remove the agent and start another.
      throw failure.asUnreachable();
    }
  }

  private String call(String function, List<String> arguments, Duration timeout)
      throws HostFailure {
    AgentFacts agent = note.facts;
    shell.call(
        SCRIPT,
        Map.of("_session", agent.session(), "_pid", agent.pid(), "_folder", agent.folder()),
        function,
        arguments);
    return shell.next(timeout);
  }
}
