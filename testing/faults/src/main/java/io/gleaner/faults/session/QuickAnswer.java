package io.gleaner.faults.session;

import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a Ctrl-C is acknowledged on the screen within a second, and that the prompt returns
 * within the drain time plus five seconds, or within two seconds of a second Ctrl-C. Time that the
 * processes spent waiting for a CPU is added to these limits.
 */
public final class QuickAnswer implements Promise {
  private static final long ANSWER_MILLIS = 1_000;
  private static final long END_MILLIS = Plan.DRAIN_MILLIS + 5_000;
  private static final long SECOND_END_MILLIS = 2_000;

  @Override
  public String name() {
    return "Ctrl-C is answered within 1 s, and ends in time";
  }

  @Override
  public List<String> broken(Session session) {
    List<String> found = new ArrayList<>();
    for (Act act : session.acts()) {
      for (int i = 0; i < act.interrupts().size() && !act.hung(); i++) {
        Act.Interrupt interrupt = act.interrupts().get(i);
        long bound = i == 0 ? END_MILLIS : SECOND_END_MILLIS;
        judge(act, "answered", interrupt.answerMillis(), ANSWER_MILLIS, interrupt, found);
        judge(act, "over", act.ended() - interrupt.at(), bound, interrupt, found);
      }
    }
    return found;
  }

  private static void judge(
      Act act, String what, long took, long bound, Act.Interrupt interrupt, List<String> found) {
    if (took > bound + interrupt.waited()) {
      found.add(
          "%s %d ms after Ctrl-C, of which %d ms waiting for a processor: %s"
              .formatted(what, took, interrupt.waited(), act.line()));
    }
  }
}
