package io.gleaner.faults.person;

import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.session.Act;
import io.gleaner.faults.session.Fate;
import io.gleaner.faults.session.Output;
import io.gleaner.faults.session.Plan;
import io.gleaner.faults.session.Session;
import io.gleaner.faults.session.Trouble;
import io.gleaner.faults.terminal.PseudoTerminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A simulated user, who types command lines according to a plan until the Job is complete or has
 * failed.
 */
final class Person implements AutoCloseable {
  private static final Duration WINDING_UP = Duration.ofSeconds(10);
  private static final Duration RETRYING = Duration.ofSeconds(30);
  private static final int MOST_LINES = 10;
  private static final String NOWHERE = " >/dev/null";

  private final Plan plan;
  private final SessionFolder folder;
  private final List<Act> acts = new ArrayList<>();
  private final List<String> refusals = new ArrayList<>();
  private final StringBuilder transcript = new StringBuilder();
  private PseudoTerminal terminal;
  private int terminals;
  private boolean mended;
  private boolean repeated;

  Person(Plan plan, SessionFolder folder) {
    this.plan = plan;
    this.folder = folder;
    this.terminal = open();
  }

  private PseudoTerminal open() {
    return PseudoTerminal.open(
        folder.path(), terminals++, Map.of("XDG_STATE_HOME", folder.state().toString()));
  }

  /** Types lines until the plan is finished, and returns the record of the session. */
  Session work() {
    long jobBegan = -1;
    Optional<Next> next = Optional.of(new Next(plan.line(false), true));
    while (next.isPresent()) {
      Trouble trouble = plan.trouble(acts.size());
      String line = next.get().line();
      folder.list(plan, acts.size());
      Act act =
          new TypedLine(plan, folder, terminal, suffering(line, trouble), trouble)
              .run(next.get().anew() ? -1 : jobBegan);
      jobBegan = act.anew() ? act.began() : jobBegan;
      acts.add(act);
      next = act.hung() || acts.size() == MOST_LINES ? Optional.empty() : next(act);
      if (trouble.kind() == Trouble.Kind.CLOSED_TERMINAL && act.struck()) {
        transcript.append(terminal.screen().transcript());
        terminal = open();
      }
    }
    Polling.until(WINDING_UP, () -> terminal.commands().isEmpty());
    List<String> left =
        terminal.commands().stream()
            .map(pid -> String.join(" ", ProcFs.commandLine(pid)).strip())
            .filter(words -> !words.isEmpty())
            .toList();
    return new Session(plan, acts, refusals, left, folder.jobs());
  }

  /** Returns the line with its output piped to {@code head}, if the trouble is a closed pipe. */
  private String suffering(String line, Trouble trouble) {
    // With a growing list, results that went to head would not be printed again for the longer
    // list.
    boolean piped =
        !plan.growing() && plan.output() != Output.TERMINAL && plan.output() != Output.RESULTS;
    return trouble.kind() == Trouble.Kind.CLOSED_PIPE && piped
        ? line.replace(plan.output().after(), "")
            + " | head -n %d".formatted(1 + trouble.amount() % plan.items())
            + NOWHERE
        : line;
  }

  /** Returns the line that the user types after this one, or empty if the session is over. */
  private Optional<Next> next(Act act) {
    if (act.exited(3) && plan.fate() == Fate.BAD && !mended) {
      mended = true;
      folder.mend();
      if (!plan.growing()) {
        retry();
      }
      return Optional.of(new Next(plan.line(true), false));
    }
    if (act.line().endsWith(NOWHERE)) {
      // After looking at the first lines with head, the user wants the whole output.
      return Optional.of(new Next(plan.line(true), !plan.named()));
    }
    if (act.exited(0) || act.exited(3)) {
      boolean longer = plan.listed(acts.size()) > plan.listed(acts.size() - 1);
      boolean again = longer || (plan.repeated() && !repeated);
      repeated = !longer;
      return again ? Optional.of(new Next(plan.line(true), false)) : Optional.empty();
    }
    if (act.exited(2) || (act.exited(1) && !act.hit(Trouble.Kind.FULL_DISK))) {
      return Optional.empty();
    }
    return act.resume()
        .filter(printed -> plan.asPrinted())
        .map(printed -> new Next(plan.resuming(printed), false))
        .or(() -> Optional.of(new Next(plan.line(true), !plan.named())));
  }

  private void retry() {
    String line = "gleaner retry " + Plan.JOB;
    // If a worker was killed, the retry is refused for a while.
    if (!Polling.until(RETRYING, () -> succeeds(line))) {
      refusals.add("refused for " + RETRYING.toSeconds() + " s: " + line);
    }
  }

  private boolean succeeds(String line) {
    terminal.type(line);
    return Polling.until(TypedLine.PATIENCE, () -> terminal.last().orElseThrow().over())
        && terminal.last().orElseThrow().codes().equals(List.of(0));
  }

  /** Saves the transcript of the screens, closes the terminal and kills any remaining processes. */
  @Override
  public void close() {
    folder.write("screen", transcript + terminal.screen().transcript());
    terminal.close();
    Polling.until(Duration.ofSeconds(1), () -> terminal.commands().isEmpty());
    Signal.KILL.send(terminal.commands());
  }

  /**
   * The next line to type.
   *
   * @param anew whether the line starts a new Job
   */
  private record Next(String line, boolean anew) {}
}
