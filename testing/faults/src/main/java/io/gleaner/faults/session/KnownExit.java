package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a run ends by itself, with the exit code that is documented for what happened to it.
 */
final class KnownExit implements Promise {
  private static final int STOPPED = 75;
  private static final int INTERRUPTED = 130;
  private static final int KILLED = 137;
  private static final int TERMINATED = 143;

  @Override
  public String name() {
    return "Ends, with the documented exit code";
  }

  @Override
  public List<String> broken(Session session) {
    List<String> found = new ArrayList<>(session.refusals());
    for (Act act : session.acts()) {
      if (act.hung()) {
        found.add("it does not end: " + act.line());
      } else if (act.exited(INTERRUPTED)
          && act.interrupts().size() == 1
          && act.worked() > 0
          && act.resume().isEmpty()) {
        found.add("interrupted, and it does not say how to go on: " + act.line());
      } else if (act.code().isPresent() && !explained(act, act.code().getAsInt())) {
        found.add(
            "exit %d after '%s': %s"
                .formatted(act.code().getAsInt(), act.trouble().kind().words(), act.line()));
      }
    }
    Act last = session.last();
    if (found.isEmpty() && !last.exited(0) && !last.exited(3)) {
      found.add("neither complete nor failed after %d lines".formatted(session.acts().size()));
    }
    return found;
  }

  private static boolean explained(Act act, int code) {
    return switch (code) {
      case 0, 3 -> true;
      case INTERRUPTED -> !act.interrupts().isEmpty() || act.hit(Trouble.Kind.CLOSED_PIPE);
      // The code is 143 if SIGTERM arrives while Java starts, before the signal handler is
      // installed.
      case STOPPED, TERMINATED -> act.hit(Trouble.Kind.TERMINATED);
      case KILLED -> act.hit(Trouble.Kind.KILLED);
      // The disk was full before the run could start.
      case 1 -> act.hit(Trouble.Kind.FULL_DISK);
      default -> false;
    };
  }
}
