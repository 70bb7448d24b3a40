package io.gleaner.simulation.combination;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.FailingHost;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What has happened in one run. The coordinator and the workers report results, exits, notices and
 * the Job's state from their threads. Everything else belongs to the test's thread.
 */
final class Observations {

  private static final Pattern NAME = Pattern.compile("\"name\":\"(\\w+)\"");

  /** A longer gap between two steps means that the test itself got no CPU. */
  private static final long MAX_STEP_MILLIS = 50;

  /** A worker with an older heartbeat has missed one, and the ledger may soon take it for dead. */
  private static final long LATE_MILLIS = DrawnOptions.LEASE_MILLIS * 2 / 3;

  final Draw draw;
  final ItemList items;
  final List<Attempt> attempts = new ArrayList<>();
  final Map<Row, ItemResult> results = new ConcurrentHashMap<>();
  final List<ExitCode> exits = new CopyOnWriteArrayList<>();
  final Queue<String> notices = new ConcurrentLinkedQueue<>();
  final Set<Row> cancelled = new HashSet<>();
  final Set<Attempt> failedInOutage = new HashSet<>();

  /** The turns of attempts that had missed the one of their grant. */
  final List<LimitCheck.Start> turns = new CopyOnWriteArrayList<>();

  /** The attempts that began while the run was {@linkplain #isDisturbed disturbed}. */
  final Set<Attempt> disturbed = new HashSet<>();

  /** The features that were seen to take effect while the Job ran. */
  final Set<Feature> effects = EnumSet.noneOf(Feature.class);

  int parallelism;

  /** Whether the test has frozen Redis or its replica. */
  boolean redisIsImpaired;

  private final Queue<String> log;
  private volatile Optional<JobSnapshot> job = Optional.empty();
  private long steppedAt = System.currentTimeMillis();
  private long disturbedUntil;
  private long millis;
  private long calmMillis;

  Observations(Draw draw, ItemList items, Queue<String> log) {
    this.draw = draw;
    this.items = items;
    this.log = log;
    this.parallelism = draw.allSlots();
  }

  /** Advances the clocks, and records new attempts. */
  void step(List<Attempt> started) {
    long now = System.currentTimeMillis();
    if (redisIsImpaired
        || now - steppedAt > LATE_MILLIS / 4
        || workers()
            .anyMatch(
                it -> now - it.seenAt() > LATE_MILLIS && !draw.isBad(Host.of(it.info().id())))) {
      if (!isDisturbed()) {
        note("the run is disturbed");
      }
      disturbedUntil = now + LATE_MILLIS;
    }
    long passed = Math.min(now - steppedAt, MAX_STEP_MILLIS);
    steppedAt = now;
    millis += passed;
    attempts.addAll(started);
    started.forEach(it -> note("started " + it));
    if (isDisturbed()) {
      disturbed.addAll(started);
    } else {
      calmMillis += passed;
    }
  }

  /** Returns whether Redis, a sound worker or the test has just failed to respond in time. */
  boolean isDisturbed() {
    return steppedAt < disturbedUntil;
  }

  /** Returns the time for which the test has been able to watch the run. */
  long millis() {
    return millis;
  }

  /** Returns the part of {@link #millis} in which the run was not disturbed. */
  long calmMillis() {
    return calmMillis;
  }

  void note(String line) {
    log.add(Instant.now() + " " + line);
  }

  void report(JobSnapshot latest) {
    if (!failingHosts().equals(latest.failingHosts())) {
      note("failing hosts: " + latest.failingHosts());
    }
    job = Optional.of(latest);
  }

  void collect(ItemResult result) {
    note("collected %s %s".formatted(rowOf(result).name(), result.error()));
    results.put(rowOf(result), result);
  }

  Row rowOf(ItemResult result) {
    return items.named(
        NAME.matcher(result.item().text()).results().findFirst().orElseThrow().group(1));
  }

  boolean jobIs(Predicate<JobSnapshot> test) {
    return job.filter(test).isPresent();
  }

  List<FailingHost> failingHosts() {
    return job.map(JobSnapshot::failingHosts).orElse(List.of());
  }

  boolean isHeldBack(Host host) {
    return failingHosts().stream().anyMatch(it -> it.name().equals(host.name()));
  }

  /** Returns a host's share of the run's parallelism. */
  int wantedSlots(Host host) {
    int before = draw.slots() * List.of(Host.values()).indexOf(host);
    return Math.max(0, Math.min(draw.slots(), parallelism - before));
  }

  /** Returns the slots in the last heartbeat of a host's worker, or 0 if it has no worker. */
  int reportedSlots(Host host) {
    return workers()
        .filter(it -> it.info().host().equals(host.name()))
        .mapToInt(it -> it.info().slots())
        .max()
        .orElse(0);
  }

  /**
   * Returns whether an item was granted to a worker that shares its machine. It stays there while
   * it waits for resources, even if another host has room.
   */
  boolean isGrantedOnSharedMachine(Row row) {
    String name = "name=" + row.name() + " ";
    return workers()
        .filter(it -> draw.hasTwoWorkers(Host.of(it.info().id())))
        .flatMap(it -> it.info().items().values().stream())
        .anyMatch(item -> item.startsWith(name));
  }

  private Stream<JobSnapshot.RegisteredWorker> workers() {
    return job.stream().flatMap(it -> it.workers().stream());
  }

  List<Attempt> running() {
    return attempts.stream().filter(Attempt::isRunning).toList();
  }

  List<Attempt> runningOn(Host host) {
    return attempts.stream().filter(it -> it.host == host && it.isRunning()).toList();
  }

  Stream<Attempt> attemptsAt(Row row) {
    return attempts.stream().filter(it -> it.row.name().equals(row.name()));
  }

  /** Returns the listed items, and those that a collected success has found. */
  Stream<Row> known() {
    return Stream.concat(
        items.rows().stream(),
        results.entrySet().stream()
            .filter(it -> it.getValue().done())
            .flatMap(it -> it.getKey().finds().stream()));
  }

  /** Returns the items that still have to start. */
  List<Row> waiting() {
    Set<Row> running = running().stream().map(it -> it.row).collect(Collectors.toSet());
    return known()
        .filter(row ->
            row.kind() != Row.Kind.KEPT
                && !results.containsKey(row)
                && !cancelled.contains(row)
                && !running.contains(row))
        .toList();
  }

  @Override
  public String toString() {
    return "running: %s%nwaiting: %s%n%s".formatted(running(), waiting(), job);
  }
}
