package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;

/** The model's coordinators, which fill the Job, retry dead letters and replace workers. */
final class Coordinators {
  private final Model model;

  Coordinators(Model model) {
    this.model = model;
  }

  /** Lets a filler take its next step. */
  void fill(World world, int f) {
    ModelFiller filler = world.fillers[f];
    long items = model.setup.items();
    switch (filler.step()) {
      case PUBLISH -> {
        int chunk = model.setup.chunk();
        boolean whole = chunk > 0 && filler.at() % chunk == 0 && filler.at() + chunk <= items;
        filler = publish(world, filler, whole ? chunk : 0);
      }
      case OPEN_BARRIER, SEAL_BARRIER -> {
        if (filler.fresh() || model.voidsBarriers(world)) {
          filler = filler.broken();
        } else {
          model.sync(world);
          boolean leadsFirst =
              filler.step() == ModelFiller.Step.OPEN_BARRIER
                  && model.setup.times(ModelFault.OTHER_INPUT) > 0;
          filler = leadsFirst ? filler.to(ModelFiller.Step.READ_AGAIN) : filler.passed(items);
        }
      }
      case OPEN, READ_AGAIN, MARK, SEAL -> {
        LedgerReply reply = ask(world, filler.request(model.spec, items));
        filler = filler.answered(reply, items);
      }
      case FINISHED -> {}
    }
    if (filler.step() == ModelFiller.Step.FINISHED && filler.leader() != 0) {
      ask(world, new LedgerRequest.StepDown(filler.leader()));
      filler = filler.leader(0);
    }
    world.fillers[f] = filler;
  }

  /** Publishes one item instead of a chunk, as a filler does when its input is slow. */
  void fillSlowly(World world, int f) {
    world.fillers[f] = publish(world, world.fillers[f], 0);
  }

  private static ModelFiller publish(World world, ModelFiller filler, int chunk) {
    if (world.published > 0 && !world.input.equals(filler.input())) {
      world.violated(ProtocolInvariants.ONE_INPUT);
    }
    world.input = filler.input();
    long next = filler.at() + Math.max(1, chunk);
    world.ready = world.ready.plus(chunk > 0 ? Chunk.of(filler.at(), chunk) : filler.at());
    world.published = Math.max(world.published, next);
    return filler.at(ModelFiller.Step.MARK, next);
  }

  /** Lets the coordinator that retries dead letters take its next step. */
  void retry(World world) {
    ModelRetrier retrier = world.retrier;
    switch (retrier.step()) {
      case RETRY, REPUBLISHED -> retrier = retrier.answered(ask(world, retrier.request()));
      case RETRY_BARRIER, OPEN_BARRIER -> {
        if (retrier.fresh() || model.voidsBarriers(world)) {
          boolean anew = retrier.step() == ModelRetrier.Step.RETRY_BARRIER;
          retrier = retrier.fresh(false);
          retrier = anew ? retrier.to(ModelRetrier.Step.RETRY) : retrier;
        } else {
          model.sync(world);
          retrier = retrier.to(ModelRetrier.Step.READ);
        }
      }
      case READ -> retrier = retrier.read(world.ledger.republish.keySet());
      case PUBLISH -> {
        world.ready = world.ready.plusAll(retrier.list());
        retrier = retrier.to(ModelRetrier.Step.REPUBLISHED);
      }
      // A coordinator died while it was republishing, so the next one continues with its list.
      case IDLE ->
          retrier = ModelRetrier.started("r" + ++world.started, ModelRetrier.Step.OPEN_BARRIER);
    }
    boolean over = retrier.step() == ModelRetrier.Step.IDLE;
    if (over && world.retrier.leader() != 0) {
      ask(world, new LedgerRequest.StepDown(world.retrier.leader()));
    }
    world.retrier = retrier;
  }

  /** Returns true if a retry is in progress or items are waiting to be republished. */
  boolean retries(World world) {
    return world.retrier.step() != ModelRetrier.Step.IDLE || !world.ledger.republish.isEmpty();
  }

  /** Deletes a Job whose end is durable. */
  void delete(World world) {
    world.deleted = ProtocolInvariants.verdict(model, world);
    model.ask(world, "u", new LedgerRequest.Delete(0));
  }

  private LedgerReply ask(World world, LedgerRequest request) {
    LedgerReply reply = model.ask(world, "u", request);
    if (reply instanceof LedgerReply.Restarted) {
      model.ask(world, "u", new LedgerRequest.Recover(false));
    }
    return reply;
  }

  /** Returns true if this worker has exited and is to be replaced. */
  boolean relaunches(World world, int w) {
    return model.setup.relaunch()
        && world.workers[w].life() == ModelWorker.Life.LEFT
        && world.ledger.present()
        && world.ledger.phase == Phase.ACTIVE
        && !world.ledger.suspended;
  }

  void relaunch(World world, int w) {
    world.workers[w] = ModelWorker.named("w" + ++world.started, model.setup);
    model.launch(world, w);
  }

  /** Kills all processes of a run, and starts new ones on a Redis that has the given ledger. */
  void resume(World world, LedgerState with) {
    for (int w = 0; w < world.workers.length; w++) {
      model.crash(world, w);
    }
    recoverAlone(world, with);
    for (int f = 0; f < world.fillers.length; f++) {
      replaceFiller(world, f);
    }
    world.retrier = ModelRetrier.IDLE;
    for (int w = 0; w < world.workers.length; w++) {
      relaunch(world, w);
    }
  }

  /** A filler dies, and another starts from the beginning. */
  void replaceFiller(World world, int f) {
    world.fillers[f] = ModelFiller.named("f+" + ++world.started);
  }

  void recoverAlone(World world, LedgerState with) {
    model.restart(world, with);
    model.ask(world, "u", new LedgerRequest.Recover(true));
  }

  /** Returns true if no coordinator can act until time passes. */
  boolean idle(World world) {
    for (ModelFiller filler : world.fillers) {
      boolean waits = filler.wantsLead() && ledByOther(world, filler.name());
      if (filler.step() != ModelFiller.Step.FINISHED && !waits) {
        return false;
      }
    }
    for (int w = 0; w < world.workers.length; w++) {
      if (relaunches(world, w)) {
        return false;
      }
    }
    boolean waits = world.retrier.wantsLead() && ledByOther(world, world.retrier.name());
    return !retries(world) || waits;
  }

  private static boolean ledByOther(World world, String name) {
    LedgerState.Leader leader = world.ledger.leader;
    return world.ledger.runId.equals(world.runId())
        && leader.token() != 0
        && world.now < leader.until()
        && !leader.holder().equals(name);
  }
}
