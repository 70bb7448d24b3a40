package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.HostRecord;
import io.gleaner.ledger.LedgerState;
import java.util.Objects;
import java.util.Set;

/**
 * The hosts of the model. In a case with a fault about hosts, each worker has a host of its own,
 * and one failure pauses a host.
 */
// The ordinals only index the array of remaining faults.
@SuppressWarnings("EnumOrdinal")
final class ModelHosts {
  static final String HARMLESS = "A bad host ruins nothing";

  private ModelHosts() {}

  static String nameOf(Setup setup, int w) {
    return areSeveral(setup) ? "host" + w : "";
  }

  private static boolean areSeveral(Setup setup) {
    return setup.times(ModelFault.BAD_HOST) + setup.times(ModelFault.HOST_FAILURE) > 0;
  }

  static void begin(Setup setup, World world) {
    if (areSeveral(setup)) {
      world.ledger = world.ledger.copy();
      world.ledger.failureLimit = 1;
      world.durable = world.durable.copy();
      world.durable.failureLimit = 1;
    }
  }

  /** Returns how a handler ends unless another fault happens. */
  static AttemptOutcome.Kind usualEnd(Setup setup, World world, int w) {
    boolean broken =
        w == 0 && world.faults[ModelFault.BAD_HOST.ordinal()] < setup.times(ModelFault.BAD_HOST);
    return broken ? AttemptOutcome.Kind.FAILED : AttemptOutcome.Kind.DONE;
  }

  /**
   * If a bad host is the only fault, no item that may be retried fails, and no other host is
   * blamed.
   */
  static void check(Setup setup, World world) {
    if (setup.faults().keySet().equals(Set.of(ModelFault.BAD_HOST))) {
      if (setup.maxAttempts() > 1 && !world.ledger.dead.isEmpty()) {
        world.violated(HARMLESS + ": an item has become a dead letter");
      }
      if (world.ledger.hosts.minus(nameOf(setup, 0)).values().stream()
          .anyMatch(HostRecord::leftOut)) {
        world.violated(HARMLESS + ": a good host is left out");
      }
    }
  }

  /** Adds what the ledger knows about hosts to a fingerprint. */
  static void print(LedgerState state, Print print) {
    print.add(state.failureLimit);
    state.hosts.forEach((name, host) -> {
      print.add(
          Objects.hash(
              name,
              host.failures(),
              host.streak(),
              host.probes(),
              host.probing(),
              host.leftOut(),
              host.goodChunk() > 0));
      print.time(host.resumeAt());
      print.add(host.accusedAt() > 0);
      if (host.accusedAt() > 0) {
        print.time(host.trialAt());
        state.leases.values().forEach(lease -> print.add(lease.token() > host.accusedAt()));
      }
    });
    state.placements.forEach((index, place) -> {
      print.item(index);
      print.add(place.hasNoOtherHost());
      print.add(place.failedOn().toString().hashCode());
      print.add(state.offers.containsKey(index));
      print.time(place.waitUntil() == 0 ? MachineState.NEVER : place.waitUntil());
    });
  }
}
