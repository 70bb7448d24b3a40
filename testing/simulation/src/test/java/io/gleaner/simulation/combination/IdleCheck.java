package io.gleaner.simulation.combination;

import static io.gleaner.simulation.combination.Check.require;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks that no item waits beside a worker that could run it, unless the wait can help. */
final class IdleCheck implements Check {

  /**
   * Outlasts retry delays, the rate and the settling after a failover, but not the eight leases for
   * which an item may wait for another host.
   */
  private static final long PATIENCE_MILLIS = 4 * DrawnOptions.LEASE_MILLIS;

  private static final long INTERVAL_MILLIS = 250;

  private final Observations seen;
  private final Map<Host, Long> idleSince = new EnumMap<>(Host.class);
  private long checkedAt;

  IdleCheck(Observations seen) {
    this.seen = seen;
  }

  @Override
  public void started(Attempt attempt) {
    idleSince.put(attempt.host, seen.calmMillis());
  }

  @Override
  public void step() {
    if (seen.millis() < checkedAt + INTERVAL_MILLIS) {
      return;
    }
    checkedAt = seen.millis();
    List<Row> waiting = seen.waiting();
    for (Host host : Host.values()) {
      Optional<Row> runnable =
          hasFreeSlot(host)
              ? waiting.stream().filter(row -> shouldStart(row, host, waiting)).findFirst()
              : Optional.empty();
      if (runnable.isEmpty() || seen.redisIsImpaired) {
        idleSince.remove(host);
      } else {
        long since = idleSince.computeIfAbsent(host, it -> seen.calmMillis());
        require(
            seen.calmMillis() - since < PATIENCE_MILLIS,
            "Idle: %s waits although %s could run it.",
            runnable.get(),
            host);
      }
    }
  }

  /** Returns whether every item that should start has done so. */
  boolean isSettled() {
    return idleSince.isEmpty();
  }

  private boolean hasFreeSlot(Host host) {
    return !seen.draw.isBad(host)
        && !seen.isHeldBack(host)
        && seen.reportedSlots(host) > 0
        && seen.runningOn(host).size() < seen.wantedSlots(host);
  }

  private boolean shouldStart(Row row, Host host, List<Row> waiting) {
    if (!host.fits(row, memoryOf(row), seen.runningOn(host))) {
      if (!seen.runningOn(host).isEmpty() && seen.draw.has(Feature.SIZES)) {
        seen.effects.add(Feature.SIZES);
      }
      return false;
    }
    // One worker may be waiting for what the other holds, and later items then wait behind it.
    boolean contended = seen.draw.hasTwoWorkers(host) && !seen.runningOn(host).isEmpty();
    if (contended || seen.isGrantedOnSharedMachine(row) || waitsForAnotherHost(row, host)) {
      return false;
    }
    if (seen.draw.has(Feature.SIZES)) {
      return waiting.stream()
          .noneMatch(other -> other.rank() <= row.rank() && makesRoom(host, other));
    }
    return waiting.stream().noneMatch(other -> freesMemory(host, other))
        && Stream.of(Host.values()).noneMatch(other -> freesMemory(other, row));
  }

  /** Returns the amounts of memory that an item may want. A failover can undo a doubling. */
  private IntStream amountsOf(Row row) {
    long doublings = seen.attemptsAt(row).filter(it -> it.lacksMemory() && !it.failed()).count();
    return IntStream.iterate(row.mebibytes(), it -> Math.min(2 * it, Host.LARGE.mebibytes))
        .limit(1 + doublings);
  }

  private int memoryOf(Row row) {
    return amountsOf(row).max().orElseThrow();
  }

  /** An item waits for the host that has its checkpoint, or for one on which it has not failed. */
  private boolean waitsForAnotherHost(Row row, Host host) {
    return seen.draw.soundHosts().stream()
        .filter(other ->
            other != host
                && seen.reportedSlots(other) > 0
                && other.fits(row, memoryOf(row), List.of())
                && !hasFailedOn(row, other))
        .anyMatch(other ->
            hasFailedOn(row, host)
                || (seen.draw.hasLocalCheckpoints()
                    && seen.attemptsAt(row).anyMatch(it -> it.host == other)));
  }

  private boolean hasFailedOn(Row row, Host host) {
    return seen.attemptsAt(row).anyMatch(it -> it.host == host && it.failed());
  }

  /** Without sizes, a worker with a free slot keeps one doubled item until it has the memory. */
  private boolean freesMemory(Host host, Row row) {
    List<Attempt> running = seen.runningOn(host);
    return hasFreeSlot(host)
        && memoryOf(row) > row.mebibytes()
        && !host.fits(row, memoryOf(row), running);
  }

  /** A worker keeps room free for an item that only later items keep out. */
  private boolean makesRoom(Host host, Row row) {
    List<Attempt> running = seen.runningOn(host);
    List<Attempt> earlier = running.stream().filter(it -> it.row.rank() < row.rank()).toList();
    // The largest sound host gives an item all its memory if it cannot double it.
    int most = seen.draw.soundHosts().get(0).mebibytes;
    return amountsOf(row)
        .map(it -> Math.min(it, most))
        .anyMatch(it -> !host.fits(row, it, running) && host.fits(row, it, earlier));
  }
}
