package io.gleaner.faults.person;

import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.process.Queueing;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.session.Act;
import io.gleaner.faults.session.Plan;
import io.gleaner.faults.session.Trouble;
import io.gleaner.faults.terminal.Marked;
import io.gleaner.faults.terminal.PseudoTerminal;
import io.gleaner.faults.terminal.Screen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Types one {@code gleaner run} line, injects its trouble, and waits for the prompt. */
final class TypedLine {
  /** This is far longer than any session needs, even on an overloaded machine. */
  static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final Duration LAST_WORDS = Duration.ofSeconds(2);
  private static final long DISK_FULL_MILLIS = 3_000;
  private static final long AWAY_MILLIS = 2_000;
  private static final long LOOK_MILLIS = 100;
  private static final String COORDINATOR = "io.gleaner.coordinator.cli.GleanerMain";
  private static final String WORKER = "io.gleaner.worker.cli.WorkerMain";
  private static final Pattern ANSWER = Pattern.compile("(?i)stopping|interrupted");

  /** Matches an interrupted run's message and the resume command that it prints. */
  private static final Pattern PRINTED =
      Pattern.compile("(interrupted[^\\r\\n]*): (\\S*gleaner run [^\\r\\n]*)");

  private final Plan plan;
  private final SessionFolder folder;
  private final PseudoTerminal terminal;
  private final String line;
  private final Trouble trouble;
  private final List<Pressed> pressed = new ArrayList<>();
  private boolean closed;
  private Set<String> doneWhenClosed = Set.of();

  TypedLine(
      Plan plan, SessionFolder folder, PseudoTerminal terminal, String line, Trouble trouble) {
    this.plan = plan;
    this.folder = folder;
    this.terminal = terminal;
    this.line = line;
    this.trouble = trouble;
  }

  /**
   * Types the line and waits for its end.
   *
   * @param jobBegan when the Job's first line was typed, or -1 if this is that line
   */
  Act run(long jobBegan) {
    terminal.type(line);
    long began = marked().began();
    long since = jobBegan < 0 ? began : jobBegan;
    // A closed pipe is part of the line itself, so there is nothing to inject.
    boolean struck =
        trouble.kind() == Trouble.Kind.CLOSED_PIPE
            ? line.contains("| head ")
            : comes(began, since) && strike();
    long ended = awaitEnd();
    List<String> shown = SessionFolder.results(terminal.screen().since(began));
    Set<String> unseen = new TreeSet<>(doneWhenClosed);
    shown.forEach(unseen::remove);
    return new Act(
        line,
        trouble,
        jobBegan < 0,
        struck,
        began,
        ended < 0 ? OptionalInt.empty() : code(),
        pressed.stream()
            .filter(one -> ended < 0 || one.at() <= ended)
            .map(one -> one.seen(terminal.screen(), ended))
            .toList(),
        resume(terminal.screen().since(began)),
        ended,
        shown,
        unseen,
        folder.written(plan.output()),
        folder.doneSince(began).size(),
        folder.doneSince(since));
  }

  /** Waits until the trouble is due. Returns false if the command ends first. */
  private boolean comes(long began, long since) {
    return switch (trouble.moment()) {
      case STARTING -> before(() -> ProcFs.uptimeMillis() >= began + trouble.amount());
      case WORKING -> before(() -> folder.doneSince(since).size() >= trouble.amount());
      case ENDING ->
          before(() -> folder.doneSince(since).size() >= plan.succeeding())
              && before(later(trouble.amount()));
    };
  }

  private static BooleanSupplier later(long millis) {
    long at = ProcFs.uptimeMillis() + millis;
    return () -> ProcFs.uptimeMillis() >= at;
  }

  private boolean before(BooleanSupplier moment) {
    Polling.until(PATIENCE, () -> over() || moment.getAsBoolean());
    return !over();
  }

  private boolean strike() {
    switch (trouble.kind()) {
      case NONE, CLOSED_PIPE -> {
        return false;
      }
      case CTRL_C -> press();
      case CTRL_C_TWICE -> {
        press();
        if (before(later(trouble.amount() % 1_500))) {
          press();
        }
      }
      case CTRL_Z -> {
        terminal.control('z');
        if (!Polling.until(LAST_WORDS, this::over)) {
          return true;
        }
        Polling.pause(AWAY_MILLIS);
        terminal.type("fg");
      }
      case CLOSED_TERMINAL -> {
        terminal.close();
        closed = true;
        doneWhenClosed = folder.doneSince(marked().began());
      }
      case TERMINATED -> {
        return send(Signal.TERM, COORDINATOR);
      }
      case KILLED_WORKER -> {
        return send(Signal.KILL, WORKER);
      }
      case KILLED -> {
        return send(Signal.KILL, COORDINATOR);
      }
      case FULL_DISK -> {
        boolean full = folder.fill();
        if (full) {
          Polling.pause(DISK_FULL_MILLIS);
          folder.free();
        }
        return full;
      }
    }
    return true;
  }

  /** Sends a signal to one process with this main class. Returns false if there is none. */
  private boolean send(Signal signal, String main) {
    Optional<Long> found =
        running().stream().filter(pid -> ProcFs.commandLine(pid).contains(main)).findFirst();
    found.ifPresent(signal::send);
    return found.isPresent();
  }

  private void press() {
    pressed.add(new Pressed(ProcFs.uptimeMillis(), new Queueing(this::running)));
    terminal.control('c');
  }

  /** Waits for the command's end and returns its time, or -1 if its processes had to be killed. */
  private long awaitEnd() {
    boolean ended =
        Polling.until(
            PATIENCE,
            () -> {
              pressed.forEach(one -> one.queueing().look());
              return closed ? Polling.pause(LOOK_MILLIS) && running().isEmpty() : over();
            });
    if (ended) {
      return closed ? ProcFs.uptimeMillis() : marked().ended();
    }
    // Make the JVMs print thread dumps as evidence.
    Signal.QUIT.send(
        running().stream().filter(pid -> ProcFs.commandLine(pid).contains("-cp")).toList());
    Polling.until(LAST_WORDS, () -> running().isEmpty());
    Signal.KILL.send(running());
    return -1;
  }

  private boolean over() {
    return !closed && marked().over();
  }

  private Marked marked() {
    return terminal.last().orElseThrow();
  }

  private List<Long> running() {
    return terminal.commands();
  }

  private static Optional<Act.Resume> resume(String screen) {
    return PRINTED
        .matcher(screen)
        .results()
        .reduce((one, later) -> later)
        .map(said -> new Act.Resume(said.group(2), said.group(1).contains("same input")));
  }

  /**
   * Returns Gleaner's exit code, or empty if the shell did not report one for each part of the
   * pipeline.
   */
  private OptionalInt code() {
    if (closed) {
      return OptionalInt.empty();
    }
    List<Integer> codes = marked().codes();
    String before = line.substring(0, line.indexOf("gleaner run"));
    int parts = line.split(" \\| ", -1).length;
    int place = before.split(" \\| ", -1).length - 1;
    return parts == codes.size() ? OptionalInt.of(codes.get(place)) : OptionalInt.empty();
  }

  /** The time of a Ctrl-C, and how long the processes have waited for a CPU since then. */
  private record Pressed(long at, Queueing queueing) {
    Act.Interrupt seen(Screen screen, long ended) {
      return new Act.Interrupt(at, screen.firstSince(at, ANSWER).orElse(ended), queueing.millis());
    }
  }
}
