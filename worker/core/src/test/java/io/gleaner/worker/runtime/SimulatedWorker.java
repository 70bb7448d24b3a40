package io.gleaner.worker.runtime;

import static io.gleaner.worker.runtime.Agenda.MILLI;

import io.gleaner.item.ItemNames;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.worker.state.LeaseTerms;
import io.gleaner.worker.state.MachineState;
import io.gleaner.worker.state.WorkerEffect;
import io.gleaner.worker.state.WorkerEvent;
import io.gleaner.worker.state.WorkerMachine;
import io.gleaner.worker.state.WorkerSettings;
import java.util.ArrayList;
import java.util.List;

/** The real {@link WorkerMachine} and {@link Slots}, connected as in {@link Worker}. */
final class SimulatedWorker {
  final SimulatedHandler handler;
  final WorkerChecks checks;

  private final SimulatedJob job;
  private final Agenda agenda;
  private final WorkerMachine machine;
  private final List<WorkerEvent> arrived = new ArrayList<>();
  private final Mailbox mailbox = new Mailbox(arrived::add);
  private final Slots slots;
  private final Ledger ledger;
  private final SimulatedQueue.Session lanes;
  private MachineState state = MachineState.START;
  private long stepAt = Long.MAX_VALUE;
  private long cutUntil;
  private boolean exited;

  SimulatedWorker(SimulatedJob job, String id, int size) {
    this.job = job;
    this.agenda = job.agenda;
    this.checks = new WorkerChecks(job, this);
    this.handler = new SimulatedHandler(agenda, job.scenario.pipelining(), checks);
    this.machine = new WorkerMachine(settings(id, size));
    this.slots =
        new Slots(
            "job",
            ItemNames.WITHOUT_KEY,
            1,
            size,
            machine.settings().chunks().limitMillis(),
            handler,
            mailbox,
            () -> 1_000 * agenda.now(),
            agenda::nowMillis);
    this.ledger = job.server.connect();
    this.lanes = job.queue.connect(event -> arriveLater(new WorkerEvent.OfQueue(event)));
    if (!job.scenario.losesHints()) {
      ledger.subscribe(
          new Ledger.Hints() {
            @Override
            public void changed() {
              overLink(mailbox::changed);
            }

            @Override
            public void freed(long index) {
              overLink(() -> mailbox.freed(index));
            }
          });
    }
  }

  private static WorkerSettings settings(String id, int size) {
    return new WorkerSettings(
        id,
        "host",
        1,
        "",
        size,
        2_000,
        WorkerSettings.DEFAULT_MAX_PARKED,
        WorkerSettings.UNLIMITED,
        WorkerSettings.DEFAULT_POLL_MILLIS,
        WorkerSettings.DEFAULT_MAX_AHEAD,
        WorkerSettings.DEFAULT_BATCH_MILLIS,
        LeaseTerms.FIXED,
        /* keepsItems= */ false);
  }

  boolean hasExited() {
    return exited;
  }

  int size() {
    return state.slots(machine.settings());
  }

  boolean hasIdleSlot() {
    SlotUse use = slots.use();
    return !exited && use.busy() < use.size();
  }

  /** Delays everything between the worker and the ledger until this much time has passed. */
  void cutFor(long micros) {
    cutUntil = agenda.now() + micros;
  }

  /** Returns when the worker's latest cut ends or has ended. */
  long cutUntil() {
    return cutUntil;
  }

  void post(WorkerEvent event) {
    mailbox.post(event);
  }

  /** Plans a step for the events that have arrived. Called after every action. */
  void lookAtMailbox() {
    int before = arrived.size();
    for (Runnable task = mailbox.poll(); task != null; task = mailbox.poll()) {
      task.run();
    }
    if (arrived.size() > before) {
      boolean urgent =
          arrived.subList(before, arrived.size()).stream().anyMatch(SimulatedWorker::isUrgent);
      stepIn(urgent ? 0 : MILLI * state.lingerMillis(machine.settings()));
    }
  }

  private static boolean isUrgent(WorkerEvent event) {
    return event instanceof WorkerEvent.SlotsHeld
        || event instanceof WorkerEvent.JobChanged
        || (event instanceof WorkerEvent.Answered answered
            && answered.request() instanceof LedgerRequest.Renew);
  }

  private void stepIn(long micros) {
    long time = agenda.now() + micros;
    if (time < stepAt && !exited) {
      stepAt = time;
      agenda.after(
          micros,
          () -> {
            if (stepAt == time) {
              step();
            }
          });
    }
  }

  private void step() {
    stepAt = Long.MAX_VALUE;
    List<WorkerEvent> events = List.copyOf(arrived);
    arrived.clear();
    events.forEach(checks::heard);
    WorkerMachine.Next next = machine.next(state, events, agenda.nowMillis());
    state = next.state();
    next.effects().forEach(this::carryOut);
    if (next.wakeAt() != MachineState.NEVER) {
      stepIn(Math.max(0, MILLI * next.wakeAt() - agenda.now()));
    }
  }

  private void carryOut(WorkerEffect effect) {
    checks.decided(effect);
    if (slots.carryOut(effect)) {
      return;
    }
    switch (effect) {
      case WorkerEffect.Send send -> {
        long sentAt = agenda.nowMillis();
        overLink(() -> {
          LedgerReply reply = ledger.send(send.request()).toCompletableFuture().join();
          overLink(() -> post(new WorkerEvent.Answered(send.request(), reply, sentAt)));
        });
      }
      case WorkerEffect.Barrier barrier ->
          overLink(() -> overLink(() -> post(new WorkerEvent.BarrierPassed(barrier.number()))));
      case WorkerEffect.Exit _ -> {
        exited = true;
        slots.close();
        agenda.after(job.scenario.latency(), lanes::disconnect);
      }
      default -> agenda.after(job.scenario.latency(), () -> Worker.carryOut(effect, lanes));
    }
  }

  private void arriveLater(WorkerEvent event) {
    agenda.after(job.scenario.latency(), () -> post(event));
  }

  private void overLink(Runnable action) {
    agenda.after(Math.max(0, cutUntil - agenda.now()) + job.scenario.latency(), action);
  }
}
