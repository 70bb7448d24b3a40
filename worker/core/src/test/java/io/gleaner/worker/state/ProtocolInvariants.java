package io.gleaner.worker.state;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.FoundItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.DeliveryId;
import io.gleaner.worker.state.InFlightItem.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks promises 1 to 7 and 10 of docs/reference/guarantees.md, and four further invariants.
 * {@link Explorer} checks that the Job can end, because that needs the whole graph of states.
 */
final class ProtocolInvariants {
  static final String NO_LOSS = "1 No loss";
  static final String ONE_COMMIT = "2 One commit";
  static final String SOUND_END = "3 Sound end";
  static final String QUIET_END = "4 Quiet end";
  static final String LIVE_END = "5 Live end";
  static final String DOUBT_IS_NEVER_SUCCESS = "6 Doubt is never success";
  static final String ORDER = "7 Order";
  static final String FINISHED_WORK = "10 Finished work only";

  /** Only one handler runs an item at a time, or two if it has a backup attempt. */
  static final String LEASE = "Lease";

  /** Nothing is granted or committed after the Job's deadline. */
  static final String DEADLINE = "Deadline";

  /** An item that crashes workers uses up its own attempts, but not those of its batch. */
  static final String ATTEMPTS = "Attempts";

  /** A cancelled item does not start, and draining starts nothing and interrupts nothing. */
  static final String CONTROL = "Control";

  /** All items of a Job come from one input. */
  static final String ONE_INPUT = "One input";

  private ProtocolInvariants() {}

  /** Checks that a worker never commits an attempt as done that it has stopped. */
  static void sent(World world, LedgerRequest request) {
    List<Commit> commits =
        request instanceof LedgerRequest.Exchange exchange
            ? exchange.commits()
            : request instanceof LedgerRequest.CommitChunk chunk ? chunk.done() : List.of();
    for (Commit commit : commits) {
      AttemptOutcome outcome = commit.outcome();
      if (outcome.kind() == AttemptOutcome.Kind.DONE && Model.wasStopped(outcome)) {
        world.violated(FINISHED_WORK + ": stopped item " + commit.grant().index() + " is done");
      }
    }
  }

  /** No new grant is made for a cancelled item, or while the Job drains. */
  static void startsNothingUnwanted(
      Model model,
      World world,
      LedgerState before,
      LedgerRequest.Exchange exchange,
      LedgerReply.Exchanged exchanged) {
    for (int i = 0; i < exchange.claims().size(); i++) {
      if (exchanged.claims().get(i) instanceof ClaimOutcome.Granted granted
          && granted.token() > before.lastToken) {
        long index = exchange.claims().get(i).index();
        if (before.draining || model.items(index).stream().anyMatch(before.cancelling::contains)) {
          world.violated(CONTROL + ": item " + index + " was granted against the user's request");
        }
      }
    }
  }

  /** When a drain suspends the Job, no worker that is in contact with the ledger runs a handler. */
  static void drained(Model model, World world, LedgerState before, LedgerRequest request) {
    if (before.suspended || !world.ledger.suspended || request instanceof LedgerRequest.Suspend) {
      return;
    }
    for (ModelWorker worker : world.workers) {
      if (worker.running()
          && !worker.handlers().isEmpty()
          && !Outages.isPaused(model, world, worker)) {
        world.violated(CONTROL + ": the drain ended while " + worker.id() + " ran a handler");
      }
    }
  }

  static void commits(
      World world,
      LedgerState before,
      LedgerRequest.Exchange exchange,
      LedgerReply.Exchanged exchanged) {
    for (int i = 0; i < exchange.commits().size(); i++) {
      boolean taken = !(exchanged.commits().get(i) instanceof CommitOutcome.Refused);
      if (taken) {
        long index = exchange.commits().get(i).grant().index();
        long token = exchange.commits().get(i).grant().token();
        if (before.terminal(index)) {
          world.violated(ONE_COMMIT + ": item " + index + " became terminal twice");
        }
        if (token < world.newestToken.getOrDefault(index, 0L)) {
          world.violated(ONE_COMMIT + ": a superseded token committed item " + index);
        }
        if (!Backups.holds(before, index, exchange.worker())) {
          world.violated(ONE_COMMIT + ": item " + index + " was committed by one who had no lease");
        }
        if (before.generation <= world.exitedZero && !world.oldCopy) {
          world.violated(QUIET_END + ": a commit after an exit 0");
        }
      }
    }
  }

  /** Checks that only a chunk's current holder commits it, and that no item ends twice. */
  static void commits(
      Model model,
      World world,
      LedgerState before,
      LedgerRequest.CommitChunk commit,
      LedgerReply.Exchanged exchanged) {
    if (exchanged.commits().get(0) instanceof CommitOutcome.Refused) {
      return;
    }
    long token = commit.chunk().token();
    int newlyDone = world.ledger.done.size() - before.done.size();
    if (world.ledger.results.size() - before.results.size() > newlyDone) {
      world.violated(ONE_COMMIT + ": an item of a chunk got a second result");
    }
    for (long index : model.items(commit.chunk().index())) {
      if (before.terminal(index) && commit.doneInParts() == 0) {
        world.violated(ONE_COMMIT + ": item " + index + " became terminal twice");
      }
      if (token < world.newestToken.getOrDefault(index, 0L)) {
        world.violated(ONE_COMMIT + ": a superseded chunk committed item " + index);
      }
    }
    if (!Backups.holds(before, commit.chunk().index(), commit.worker())) {
      world.violated(ONE_COMMIT + ": a chunk was committed by one who had no lease");
    }
    if (before.generation <= world.exitedZero && !world.oldCopy) {
      world.violated(QUIET_END + ": a commit after an exit 0");
    }
    inTime(model, world, exchanged);
  }

  /** Once the deadline has passed nothing is granted and nothing committed. */
  static void inTime(Model model, World world, LedgerReply.Exchanged exchanged) {
    LedgerState ledger = world.ledger;
    long deadline = model.setup.deadline();
    boolean late = deadline > 0 && !ledger.suspended && world.now >= ledger.openedAt + deadline;
    boolean granted = exchanged.claims().stream().anyMatch(ClaimOutcome.Granted.class::isInstance);
    boolean taken =
        exchanged.commits().stream().anyMatch(c -> !(c instanceof CommitOutcome.Refused));
    if (late && (granted || taken)) {
      world.violated(DEADLINE + ": an item was " + (granted ? "granted" : "committed") + " late");
    }
  }

  /** Checks that no token starts an item twice, because a token must identify one attempt. */
  static void started(World world, Grant grant) {
    Long before = world.startedToken.get(grant.index());
    if (before != null && before == grant.token() && !world.oldCopy) {
      world.violated(ONE_COMMIT + ": a token started item " + grant.index() + " twice");
    }
    world.startedToken = world.startedToken.plus(grant.index(), grant.token());
  }

  static void acknowledged(Model model, World world, int w, DeliveryId delivery, long message) {
    for (long index : model.items(message)) {
      // A retried dead letter gets a new message, so its old message may be acknowledged.
      boolean durable = world.durable.terminal(index) || world.retried.contains(index);
      // An unpacked item has its own message, so its chunk may be acknowledged.
      boolean copied = Chunk.is(message) && inTheQueue(world, index, w, delivery);
      if (!durable && !copied && !world.oldCopy) {
        world.violated(ORDER + ": item " + index + " was acknowledged before it was durable");
      }
    }
  }

  /** Returns true if the item has a message of its own, apart from the delivery {@code beside}. */
  private static boolean inTheQueue(World world, long index, int w, DeliveryId beside) {
    boolean found = world.ready.contains(index);
    for (int i = 0; i < world.workers.length; i++) {
      for (Map.Entry<DeliveryId, Long> held : world.workers[i].unacked().entrySet()) {
        found |= held.getValue() == index && !(i == w && held.getKey().equals(beside));
      }
    }
    return found;
  }

  /** Returns the Job's true state, which decides what exit code a leaving worker may have. */
  static ModelWorker.Verdict verdict(Model model, World world) {
    if (world.ledger.phase == Phase.FAILED) {
      return new ModelWorker.Verdict(0, false, world.durable.phase == Phase.FAILED);
    }
    return model.complete(world.ledger)
        ? new ModelWorker.Verdict(world.ledger.generation, model.complete(world.durable), false)
        : ModelWorker.Verdict.NONE;
  }

  static void exited(World world, int w, WorkerEffect.Exit exit) {
    if (!world.workers[w].handlers().isEmpty() || !world.workers[w].queued().isEmpty()) {
      world.violated(QUIET_END + ": a worker left its handler behind");
    }
    ModelWorker.Verdict verdict = world.workers[w].verdict();
    if (exit.code() == ExitCode.JOB_FAILED && !verdict.failed()) {
      world.violated(DOUBT_IS_NEVER_SUCCESS + ": exit 3 from a Job that has not failed for good");
    }
    if (exit.code() != ExitCode.COMPLETE) {
      return;
    }
    world.exitedZero = Math.max(world.exitedZero, verdict.generation());
    if (verdict.generation() == 0) {
      world.violated(SOUND_END + ": exit 0 from a Job that is not complete");
    } else if (!verdict.durable()) {
      world.violated(DOUBT_IS_NEVER_SUCCESS + ": exit 0 from an end that is not durable");
    }
  }

  /** Checks the invariants that must hold in every state. */
  static void check(Model model, World world) {
    noLoss(model, world);
    exclusive(model, world);
    ModelSizes sizes = model.setup.sizes();
    if (sizes != null) {
      sizes.check(world);
    }
    for (ModelWorker worker : world.workers) {
      boolean unreachable =
          worker.life() == ModelWorker.Life.FROZEN || Outages.isPaused(model, world, worker);
      for (long generation : worker.handlers().values()) {
        if (generation <= world.exitedZero && !unreachable && !world.oldCopy) {
          world.violated(QUIET_END + ": a handler runs after an exit 0");
        }
      }
      starving(world, worker);
    }
  }

  /**
   * Checks that at most one handler runs an item, or two if a backup attempt was sought. Frozen and
   * paused workers are exempt, as are all workers after an early expiry or a restored backup.
   */
  private static void exclusive(Model model, World world) {
    if (world.expiredEarly || world.oldCopy) {
      return;
    }
    Map<Long, Integer> running = new HashMap<>();
    for (ModelWorker worker : world.workers) {
      for (Grant grant : worker.handlers().keySet()) {
        for (long index : model.items(grant.index())) {
          int most = world.sought.contains(index) ? 2 : 1;
          if (worker.running()
              && !Outages.isPaused(model, world, worker)
              && running.merge(index, 1, Integer::sum) > most) {
            world.violated(LEASE + ": " + (most + 1) + " handlers run item " + index);
          }
        }
      }
    }
  }

  private static void noLoss(Model model, World world) {
    long known = Math.max(world.ledger.total, world.published);
    for (long index = 0; index < known && world.ledger.present() && !world.oldCopy; index++) {
      // The ledger keeps a retried dead letter until it has been republished.
      boolean kept = world.ledger.terminal(index) || world.ledger.republish.containsKey(index);
      boolean somewhere = kept || isInAMessage(model, world, index);
      FoundItem found = world.ledger.found.get(index);
      // A found item is published when its finder is delivered again.
      somewhere |= found != null && isInAMessage(model, world, found.finder());
      if (!somewhere) {
        world.violated(NO_LOSS + ": item " + index + " is neither terminal nor in the queue");
      }
    }
  }

  /** Returns true if the item or its chunk is in the queue or unacknowledged at a worker. */
  private static boolean isInAMessage(Model model, World world, long index) {
    long chunk = model.setup.chunk() == 0 ? index : Chunk.of(index, model.setup.chunk());
    boolean found = world.ready.contains(index) || world.ready.contains(chunk);
    for (ModelWorker worker : world.workers) {
      found |= worker.unacked().containsValue(index) || worker.unacked().containsValue(chunk);
    }
    return found;
  }

  /** Checks that an idle worker has the credit to receive an item that is waiting in the queue. */
  private static void starving(World world, ModelWorker worker) {
    MachineState state = worker.state();
    boolean idle =
        worker.running()
            && worker.wire().isEmpty()
            && worker.handlers().isEmpty()
            && state.lanes.queueUp()
            && (state.assignments.size() == null || worker.unacked().isEmpty())
            && state.session.spec() != null
            && state.session.view() != null
            && !state.session.view().phase().terminal()
            && world.now >= state.admission.hostPausedUntil()
            && state.lifetime.stopAt() == MachineState.NEVER
            && state.items.count(Step.WAITING) == 0;
    if (idle && !world.ready.isEmpty() && worker.laneWithCredit() == 0) {
      world.violated(LIVE_END + ": a free worker has no credit for a ready item");
    }
  }
}
