package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.submitted.ServerProbe;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.JobListing;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Keeps a {@link Snapshot} of all Jobs, so that neither the list nor a scrape waits for a server or
 * adds to its load. It finds the Jobs by a scan of Redis, and follows the open ones in between. It
 * writes nothing, and upgrades no Job.
 *
 * <p>Only {@link #snapshot} and {@link #follow} may be called from other threads.
 */
final class Monitor implements AutoCloseable {
  static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * The pause after a scan grows by these amounts, so that scanning takes about the same small
   * share of Redis' time, however many keys and Jobs there are.
   */
  private static final Duration PAUSE_PER_SCAN_CALL = Duration.ofMillis(50);

  private static final Duration PAUSE_PER_JOB = Duration.ofMillis(1);

  /** How many of the newest ended Jobs of messages are checked for a further round. */
  private static final int MAX_AWAITING_ROUNDS = 100;

  /** How many of the ended Jobs that have waited longest for their callback are diagnosed. */
  private static final int MAX_AWAITING_CALLBACKS = 100;

  private final SharedServers servers;
  private final Caller caller;
  private final ServerProbe ledger;
  private final ServerProbe broker;
  private final StopSignal closed = new StopSignal();
  private final Set<String> wanted = ConcurrentHashMap.newKeySet();
  private final Map<String, FollowedJob> followed = new HashMap<>();
  private Map<String, MonitoredJob> jobs = new HashMap<>();
  private StopSignal scanDue = new StopSignal(Duration.ZERO);

  /** Whether a queue has not answered in this round. Each further one could take as long. */
  private boolean queueWasSilent;

  private volatile Reading reading = new Reading(List.of(), 0);

  private record Reading(List<MonitoredJob> jobs, long at) {}

  Monitor(SharedServers servers, Caller caller) {
    this.servers = servers;
    this.caller = caller;
    this.ledger = probe("the ledger", this::readRound, caller);
    this.broker = probe("the broker", servers::checkBroker, caller);
  }

  private static ServerProbe probe(String server, Runnable request, Notices notices) {
    return new ServerProbe(
        server,
        request,
        problem ->
            notices.say(
                problem.isEmpty()
                    ? server + " answers again."
                    : "%s is not available, and the monitor keeps trying. %s"
                        .formatted(server, problem)));
  }

  /** Reads the Jobs once. It throws a configuration error, but only notes an outage. */
  void start() {
    broker.checkAtStart();
    ledger.checkAtStart();
    // A connection to the broker may take long to fail, which must not delay the rounds.
    Background.repeat("monitor-broker", INTERVAL, closed, broker::check);
  }

  /** Brings the snapshot up to date, or notes an outage. Call it once in each {@link #INTERVAL}. */
  void refresh() {
    ledger.check();
  }

  /** Returns what is known now, without waiting. */
  Snapshot snapshot() {
    Reading last = reading;
    return new Snapshot(last.jobs, last.at, ledger.lastProblem(), broker.lastProblem());
  }

  /** Reads a Job in the next round, instead of waiting for a scan to notice that it has changed. */
  void follow(String job) {
    wanted.add(job);
  }

  /** Returns a loop that gives up at once, because the next round or request tries again anyway. */
  static RetryLoop noRetry(Notices notices) {
    return new RetryLoop(Duration::isZero, notices);
  }

  private void readRound() {
    // Without any open Job, nothing else would notice an outage before the next scan.
    servers.ledgers().check();
    if (scanDue.requested() || !ledger.lastProblem().isEmpty()) {
      scan();
    }
    queueWasSilent = false;
    wanted.addAll(followed.keySet());
    for (String name : List.copyOf(wanted)) {
      wanted.remove(name);
      try {
        read(name);
      } catch (RuntimeException e) {
        if (e instanceof GleanerException known
            && RetryLoop.reasonFor(known).kind() == ErrorKind.TRANSIENT) {
          throw e;
        }
        // A damaged Job keeps the row that the scan has given it, and must not hide the others.
        unfollow(name);
      }
    }
    reading = new Reading(List.copyOf(jobs.values()), System.currentTimeMillis());
  }

  private void scan() {
    JobListing listing = servers.ledgers().scan();
    Map<String, MonitoredJob> found = new HashMap<>();
    listing
        .jobs()
        .forEach((name, job) -> {
          found.put(name, MonitoredJob.of(name, job));
          if (job.spec().isPresent() && job.stored().phase() == Phase.ACTIVE) {
            wanted.add(name);
          }
        });
    jobs = found;
    wanted.addAll(awaitingRounds(listing));
    wanted.addAll(awaitingCallbacks(listing));
    for (String name : List.copyOf(followed.keySet())) {
      if (!wanted.contains(name) && Objects.requireNonNull(followed.get(name)).isOver()) {
        unfollow(name);
      }
    }
    scanDue =
        new StopSignal(
            PAUSE_PER_SCAN_CALL
                .multipliedBy(listing.scanCalls())
                .plus(PAUSE_PER_JOB.multipliedBy(found.size())));
  }

  /** Returns the ended Jobs on which a later round of messages may be noted. */
  private static Set<String> awaitingRounds(JobListing listing) {
    return listing.jobs().entrySet().stream()
        .filter(job -> job.getValue().spec().filter(JobParameters::takesMessages).isPresent())
        .sorted(Comparator.comparingLong(job -> -job.getValue().stored().openedAt()))
        .limit(MAX_AWAITING_ROUNDS)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Returns the ended Jobs whose {@code onEnd} may fail, hang or have no worker. */
  private static Set<String> awaitingCallbacks(JobListing listing) {
    return listing.jobs().entrySet().stream()
        .filter(job -> job.getValue().spec().isPresent() && job.getValue().awaitsCallback())
        .sorted(Comparator.comparingLong(job -> job.getValue().endedAt()))
        .limit(MAX_AWAITING_CALLBACKS)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void read(String name) {
    Optional<MonitoredJob> job = Optional.ofNullable(followed.get(name)).flatMap(FollowedJob::read);
    if (job.isEmpty()) {
      unfollow(name);
      job = servers.read(name).map(this::startFollowing).flatMap(FollowedJob::read);
    }
    job.ifPresentOrElse(seen -> jobs.put(name, seen), () -> jobs.remove(name));
  }

  private FollowedJob startFollowing(JobSnapshot job) {
    FollowedJob started = new FollowedJob(servers, job, this::queueState, caller);
    followed.put(job.job(), started);
    return started;
  }

  private QueueState queueState(JobSnapshot job) {
    String error = broker.lastProblem();
    if (!error.isEmpty()) {
      return new QueueState.Unreachable(error);
    }
    QueueState state = queueWasSilent ? new QueueState.NotRead() : servers.queueState(job);
    queueWasSilent |= state instanceof QueueState.Unreachable;
    return state;
  }

  private void unfollow(String name) {
    Optional.ofNullable(followed.remove(name)).ifPresent(FollowedJob::close);
  }

  @Override
  public void close() {
    closed.request();
    followed.values().forEach(FollowedJob::close);
  }
}
