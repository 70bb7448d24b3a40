package io.gleaner.simulation.combination;

import static io.gleaner.simulation.combination.Check.require;

import io.gleaner.ledger.FailingHost;
import io.gleaner.ledger.ItemResult;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks that sound items succeed, that sound hosts stay in use, and that a bad host is avoided.
 */
record HostCheck(Observations seen) implements Check {

  private static final int FAILURES_BEFORE_PAUSE = 5;

  /** A paused host gets at most one probe in this time, and one more when it is accused. */
  private static final long PROBE_MICROS = (DrawnOptions.LEASE_MILLIS / 3 - 1) * 1_000;

  @Override
  public void step() {
    for (FailingHost failing : seen.failingHosts()) {
      Host host = Host.valueOf(failing.name());
      require(
          !failing.leftOut()
              || failures().anyMatch(it -> it.host == host && !seen.failedInOutage.contains(it)),
          "The sound host %s is left out because of an outage.",
          host);
    }
  }

  @Override
  public void started(Attempt attempt) {
    // The manual says that a bad host may fail whole chunks before it is paused.
    if (!seen.draw.isBad(attempt.host) || seen.draw.uses(Feature.CHUNKS)) {
      return;
    }
    long elsewhere = failures().filter(it -> it.host != attempt.host).count();
    long[] grants =
        failures()
            .filter(it ->
                it.host == attempt.host && hasSoundHost(it.row) && !seen.disturbed.contains(it))
            .mapToLong(it -> it.token)
            .sorted()
            .toArray();
    long avoidable =
        IntStream.range(1, grants.length)
            .filter(i -> grants[i] - grants[i - 1] < PROBE_MICROS)
            .count();
    int slots = seen.draw.slots();
    // Each failure on a sound host may raise the limit by three, and may end the pause.
    require(
        avoidable <= FAILURES_BEFORE_PAUSE + slots + (3 + slots) * elsewhere,
        "Apart from probes, the bad host has failed %s attempts that a sound host could have run.",
        avoidable);
  }

  @Override
  public void ended(Coordinator.Ending end) {
    for (ItemResult result : end.results()) {
      Row row = seen.rowOf(result);
      require(
          result.done() || mayFail(row),
          "The sound %s is a dead letter on %s: %s, after %s",
          row,
          result.host(),
          result.error(),
          result.earlier());
    }
  }

  private boolean mayFail(Row row) {
    return row.kind() == Row.Kind.FAILS
        || isRefusedFinder(row)
        || seen.cancelled.contains(row)
        || !hasSoundHost(row)
        || wasRepeatedInDisturbance(row, it -> seen.draw.isBad(it.host))
        || wasRepeatedInDisturbance(row, it -> it.lacksMemory() && !it.failed());
  }

  /** An item returns to a bad or small host if the better ones seem to be dead. */
  private boolean wasRepeatedInDisturbance(Row row, Predicate<Attempt> futile) {
    return seen.attemptsAt(row).filter(futile).skip(1).anyMatch(seen.disturbed::contains);
  }

  private Stream<Attempt> failures() {
    return seen.attempts.stream()
        .filter(it -> it.failed() || (it.exitedWith(0) && isRefusedFinder(it.row)));
  }

  private boolean isRefusedFinder(Row row) {
    return seen.draw.has(Feature.REFRESH) && !row.finds().isEmpty();
  }

  private boolean hasSoundHost(Row row) {
    return seen.draw.soundHosts().stream().anyMatch(host -> host.canHold(row));
  }
}
