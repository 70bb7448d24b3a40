package io.gleaner.worker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A handler with one simulated program for each slot, whose replies take a moment to arrive. */
final class SimulatedHandler implements Handler {
  private static final long REPLY_MICROS = 150;
  private static final int KILLED = 137;

  /** What the programs do with the further items that they may be sent. */
  enum Pipelining {
    NONE,
    /** They run whatever they were sent, like the stream handlers of other programs. */
    KEEPS_ITEMS,
    /** They give items back, and begin none after a failure, like the Python runner. */
    GIVES_ITEMS_BACK
  }

  /** How long a call takes, and how it ends. */
  record Work(long micros, int exitCode, int outputBytes) {}

  /** Follows the calls. */
  interface Observer {
    /** Notes that a call begins now, and returns what it does. */
    Work begins(Assignment item, boolean wasSentAhead);

    /** Notes that the program is done with a call, or was killed during it. */
    void ends(Assignment item);

    void sentAhead();

    /** Notes that the slots are about to get an outcome. */
    void reports(Assignment item, AttemptOutcome outcome);

    /** Notes that a call has begun, and that the slots will never get its outcome. */
    void abandons(Assignment item);
  }

  private final Agenda agenda;
  private final Pipelining pipelining;
  private final Observer observer;
  private final Map<Integer, Program> programs = new HashMap<>();

  SimulatedHandler(Agenda agenda, Pipelining pipelining, Observer observer) {
    this.agenda = agenda;
    this.pipelining = pipelining;
    this.observer = observer;
  }

  @Override
  public RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
    Program program = program(assignment.slot());
    if (program.calls.isEmpty()) {
      program.calls.add(new Call(assignment, false));
      program.beginNext();
      if (canWithdraw()) {
        program.sendAhead(assignment);
      } else {
        agenda.after(0, () -> program.sendAhead(assignment));
      }
    }
    Call call = program.calls.remove();
    assertThat(call.item.index()).as("the next item of a program").isEqualTo(assignment.index());
    call.whenEnded = whenEnded;
    program.current = call;
    agenda.after(0, call::report);
    return new RunningAttempt() {
      @Override
      public void terminate() {
        kill();
      }

      @Override
      public void kill() {
        if (call.equals(program.current)) {
          program.kill();
        }
      }
    };
  }

  @Override
  public boolean isAhead(int slot) {
    return !program(slot).calls.isEmpty();
  }

  @Override
  public void takeBack(int slot) {
    if (isAhead(slot)) {
      program(slot).kill();
    }
  }

  @Override
  public boolean canWithdraw() {
    return pipelining == Pipelining.GIVES_ITEMS_BACK;
  }

  @Override
  public int withdraw(int slot) {
    Deque<Call> calls = program(slot).calls;
    int before = calls.size();
    calls.removeIf(call -> canWithdraw() && !call.begun);
    return before - calls.size();
  }

  /** Returns whether a program has items that no other slot can get. */
  boolean keepsItems() {
    return !canWithdraw() && programs.values().stream().anyMatch(it -> !it.calls.isEmpty());
  }

  @Override
  public void close() {}

  private Program program(int slot) {
    return programs.computeIfAbsent(slot, any -> new Program());
  }

  private static AttemptOutcome outcome(int exitCode, int outputBytes) {
    AttemptOutcome.Kind kind =
        exitCode == 0 ? AttemptOutcome.Kind.DONE : AttemptOutcome.Kind.FAILED;
    Bytes output = Bytes.wrap(new byte[outputBytes]);
    return new AttemptOutcome(kind, exitCode, output, "", "", 0, 1, List.of(), OutputFile.NONE);
  }

  private final class Program {
    /** The calls that were sent after the current one. */
    private final Deque<Call> calls = new ArrayDeque<>();

    /** The call for whose outcome the slot waits. */
    private @Nullable Call current;

    private @Nullable Call running;

    void sendAhead(Assignment first) {
      if (pipelining != Pipelining.NONE && running != null && running.item.equals(first)) {
        for (Assignment next : first.ahead().get()) {
          observer.sentAhead();
          calls.add(new Call(next, true));
        }
      }
    }

    void beginNext() {
      Call call = calls.stream().filter(it -> !it.begun).findFirst().orElse(null);
      running = call;
      if (call != null) {
        call.begun = true;
        Work work = observer.begins(call.item, call.wasSentAhead);
        agenda.after(work.micros(), () -> finish(call, work));
      }
    }

    private void finish(Call call, Work work) {
      if (!call.equals(running)) {
        return;
      }
      running = null;
      observer.ends(call.item);
      call.finished = true;
      agenda.after(
          pipelining == Pipelining.NONE ? 0 : REPLY_MICROS,
          () -> call.reply(outcome(work.exitCode(), work.outputBytes())));
      if (work.exitCode() == 0 || !canWithdraw()) {
        beginNext();
      }
    }

    void kill() {
      if (running != null) {
        observer.ends(running.item);
        running = null;
      }
      calls.stream().filter(it -> it.begun).forEach(it -> observer.abandons(it.item));
      calls.clear();
      Call stopped = current;
      if (stopped != null && !stopped.finished) {
        stopped.finished = true;
        agenda.after(REPLY_MICROS, () -> stopped.reply(outcome(KILLED, 0)));
      }
    }
  }

  private final class Call {
    private final Assignment item;
    private final boolean wasSentAhead;
    private boolean begun;
    private boolean finished;
    private @Nullable AttemptOutcome outcome;
    private @Nullable Consumer<AttemptOutcome> whenEnded;

    Call(Assignment item, boolean wasSentAhead) {
      this.item = item;
      this.wasSentAhead = wasSentAhead;
    }

    void reply(AttemptOutcome ended) {
      outcome = ended;
      report();
    }

    /** Passes the outcome on, once there is one and the slot has asked for it. */
    void report() {
      Consumer<AttemptOutcome> waiting = whenEnded;
      if (outcome != null && waiting != null) {
        whenEnded = null;
        program(item.slot()).current = null;
        observer.reports(item, outcome);
        waiting.accept(outcome);
      }
    }
  }
}
