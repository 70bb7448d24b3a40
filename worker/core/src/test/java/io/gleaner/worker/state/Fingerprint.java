package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerState;
import java.util.HashSet;
import java.util.Set;

/**
 * Hashes a state of the model. The explorer visits only one state for each hash, so the hash must
 * cover what influences later moves. docs/internals/protocol.md lists where it is coarser.
 *
 * <p>Times are relative to the present, and tokens and lanes are replaced by their ranks. Workers
 * are interchangeable, as are fillers, so each is hashed with what it owns and the hashes are
 * summed.
 */
// Fingerprints are never stored, so ordinals are safe. An unchanged ledger is the same object.
@SuppressWarnings({"EnumOrdinal", "ReferenceEquality"})
final class Fingerprint {
  private final Model model;
  private final World world;
  private final FingerprintNames names;

  /** True if a remaining fault can restore the ledger from disk. */
  private final boolean rollback;

  private final boolean oldCopy;

  private Fingerprint(Model model, World world) {
    this.model = model;
    this.world = world;
    this.names = new FingerprintNames(model, world);
    this.oldCopy = world.faults[ModelFault.OLD_COPY.ordinal()] > 0;
    this.rollback =
        oldCopy
            || world.deposed
            || world.faults[ModelFault.FAILOVER.ordinal()] > 0
            || world.faults[ModelFault.UNNOTICED_FAILOVER.ordinal()] > 0
            || world.faults[ModelFault.ROLLBACK.ordinal()] > 0
            || world.faults[ModelFault.RUN_KILLED.ordinal()] > 0
            || world.faults[ModelFault.WRONGLY_ALONE.ordinal()] > 0;
  }

  static long of(Model model, World world) {
    return new Fingerprint(model, world).hash();
  }

  private long hash() {
    Print print = new Print(world, names);
    long ledger = new LedgerPrint(world, names).facts(world.ledger).hash();
    print.add(ledger);
    if (rollback) {
      print.add(world.durable == world.ledger ? ledger : facts(world.durable));
    } else {
      print.add(new LedgerPrint(world, names).end(world.durable).hash());
    }
    print.add(oldCopy ? facts(world.older) : 0);
    print.add(world.expiredEarly && rollback);
    print.add(world.deposed);
    print.add(world.oldCopy);
    print.add(world.ready.size());
    world.ready.forEach(print::item);
    for (int fault : world.faults) {
      print.add(fault);
    }
    print.add(world.published);
    print.add(world.input.isEmpty());
    for (int index : names.items()) {
      print.token(world.newestToken.getOrDefault((long) index, 0L));
      print.add(world.retried.contains((long) index));
      if (model.setup.ahead() > 0 || model.setup.chunk() > 0) {
        // All counts from the attempt limit upwards have the same effect.
        print.token(world.batched.getOrDefault((long) index, 0L));
        long counted = world.counted.getOrDefault((long) index, 0L);
        print.add(Math.min(counted, model.setup.maxAttempts()));
      }
    }
    print.add(world.exitedZero);
    print.add(world.deleted.generation());
    print.add(world.deleted.durable());
    print.add(world.deleted.failed());
    coordinators(print);
    print.add(workers());
    return print.hash();
  }

  private long facts(LedgerState state) {
    return new LedgerPrint(world, names).facts(state).hash();
  }

  private void coordinators(Print print) {
    LedgerState.Leader leader = world.ledger.leader;
    print.token(leader.token());
    print.time(leader.until());
    long sum = 0;
    for (ModelFiller filler : world.fillers) {
      Print one = new Print(world, names);
      one.add(filler.step().ordinal());
      one.add(filler.at());
      one.token(filler.leader());
      one.add(filler.fresh());
      one.add(filler.input().isEmpty());
      one.add(leader.holder().equals(filler.name()));
      sum += one.hash();
    }
    print.add(sum);
    ModelRetrier retrier = world.retrier;
    print.add(retrier.step().ordinal());
    retrier.list().forEach(print::item);
    print.token(retrier.leader());
    print.add(retrier.fresh());
    print.add(leader.holder().equals(retrier.name()));
  }

  private long workers() {
    Set<String> strangers = new HashSet<>();
    LedgerPrint.owners(world.ledger, strangers);
    if (rollback) {
      LedgerPrint.owners(world.durable, strangers);
    }
    if (oldCopy) {
      LedgerPrint.owners(world.older, strangers);
    }
    long sum = 0;
    for (int w = 0; w < world.workers.length; w++) {
      ModelWorker worker = world.workers[w];
      WorkerPrint print = new WorkerPrint(world, names, worker);
      print.worker();
      print.add(ModelHosts.nameOf(model.setup, w).hashCode());
      print.add(w == world.partitioned);
      for (World.Unpacked each : world.unpacking) {
        if (each.worker() == w) {
          print.unpacking(each);
        }
      }
      print.add(owned(worker.id()));
      sum += print.hash();
      strangers.remove(worker.id());
    }
    for (String stranger : strangers) {
      sum += 31 * owned(stranger);
    }
    return sum;
  }

  private long owned(String owner) {
    LedgerPrint print = new LedgerPrint(world, names);
    print.owned(world.ledger, owner);
    if (rollback) {
      print.owned(world.durable, owner);
    }
    if (oldCopy) {
      print.owned(world.older, owner);
    }
    return print.hash();
  }
}
