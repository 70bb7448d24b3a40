package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.statefolder.StateFolder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The workers of one agent that a run has left. They are stopped through a login of their own. */
public final class SshLeftover implements Leftover {
  final AgentNote note;
  private final List<String> workers;
  private final Logins logins;

  private SshLeftover(AgentNote note, Logins logins) {
    this.note = note;
    this.workers = List.copyOf(note.workers().keySet());
    this.logins = logins;
  }

  /** Returns what is noted in a Job's state folder. */
  public static List<SshLeftover> in(StateFolder folder, Map<String, String> env) {
    List<AgentNote> notes = AgentNote.readAll(folder);
    if (notes.isEmpty()) {
      return List.of();
    }
    Logins logins = new Logins("", /* hurried= */ true, env, Notices.NONE);
    return notes.stream().map(note -> new SshLeftover(note, logins)).toList();
  }

  @Override
  public String place() {
    return "on " + note.origin.host().name();
  }

  @Override
  public List<String> workers() {
    return workers;
  }

  @Override
  public void stop() {
    List<SshProcess> started = new ArrayList<>();
    try {
      SshProcess ssh = logins.login(note.origin.host(), started::add);
      EarlierAgent agent = new EarlierAgent(HostShell.open(ssh, /* hasSetup= */ false), note);
      if (agent.status() == EarlierAgent.Status.UNKNOWN) {
        throw GleanerException.unreachable(EarlierAgent.OUT_OF_SIGHT, null);
      }
      if (!agent.remove()) {
        throw GleanerException.unreachable("some of their processes cannot be killed", null);
      }
      forget();
    } catch (HostFailure e) {
      throw e.kind == Kind.UNREACHABLE
          ? GleanerException.unreachable(e.reason(), e)
          : GleanerException.permanent(e.reason(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.permanent("the login was interrupted", e);
    } finally {
      started.forEach(SshProcess::kill);
    }
  }

  @Override
  public void forget() {
    note.removeAll();
  }
}
