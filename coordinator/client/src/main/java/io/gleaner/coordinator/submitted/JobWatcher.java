package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.RestartedTask;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.PlaceInLine;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.ledger.redis.RedisLedger;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the submitted Jobs that match a worker's pattern. It offers the open ones to the worker's
 * slots, and passes all to its {@link Upkeep}. It outlasts any outage of the servers.
 */
public final class JobWatcher {
  private static final Logger LOG = LoggerFactory.getLogger(JobWatcher.class);

  /** Additions to the index wake the watcher, so this is only a safety net for new Jobs. */
  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** After something has happened to a Job, the next step usually follows within this time. */
  private static final long FOLLOW_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

  /** Many Jobs are each read less often, so that they cause at most 100 reads a second. */
  private static final long NANOS_PER_JOB = TimeUnit.MILLISECONDS.toNanos(10);

  /** How long an entry of the index may wait for its Job to be created. */
  private static final long CREATION_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** The least time between two notes that a Job waits for its turn. */
  private static final long NOTE_INTERVAL_MILLIS = 10_000;

  private static final Duration BROKER_CHECK_INTERVAL = Duration.ofSeconds(3);

  private final SharedServers servers;
  private final JobPattern pattern;
  private final Slots slots;
  private final Upkeep upkeep;
  private final IndexReader reader = new IndexReader();
  private final Map<String, Watched> jobs = new ConcurrentHashMap<>();
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicBoolean indexHasChanged = new AtomicBoolean(true);
  private final StopSignal stopped = new StopSignal();
  private final Health ledger = new Health("Redis");
  private final Health broker = new Health("the broker");
  private final RestartedTask watching = new RestartedTask(this::watch);
  private final RestartedTask checking = new RestartedTask(this::watchBroker);
  private volatile @Nullable Thread thread;
  private @Nullable Runnable unsubscribe;

  /** When the index was last read, on this machine's clock and on that of its stamps. */
  private long indexReadAt;

  private long indexMicros;

  /** The part of a worker that runs items. */
  public interface Slots {
    /** Gives the latest state of a Job, and whether the server that has its items answers. */
    void offer(JobSnapshot job, boolean isReachable);

    /** Says that a Job is gone, or needs nothing more. */
    void withdraw(String uid);

    /** Returns whether a Job is in its turn. */
    boolean isServed(String uid);

    /** Returns whether a Job lacks nothing but its next turn. */
    boolean isWaiting(String uid);

    /** Returns whether a Job has items for this worker, of which none starts. */
    boolean isStalled(String uid);
  }

  /** One Job, from the time that its entry became due. */
  private static final class Watched {
    final Upkeep.Progress progress = new Upkeep.Progress();
    volatile JobIndex.Stamped entry;
    volatile long lookAt = System.nanoTime();

    /** The time between two looks, which doubles from the last event on. */
    volatile long interval = POLL_NANOS;

    boolean hasExisted;
    boolean hadEnded;

    /** When the Job's place in the line was last noted, on the clock of Redis. */
    long notedAt;

    Watched(JobIndex.Stamped entry) {
      this.entry = entry;
    }
  }

  /** Whether one server works. Each change is logged once. */
  private static final class Health {
    private final String server;
    private volatile @Nullable String problem;

    Health(String server) {
      this.server = server;
    }

    String problem() {
      String known = problem;
      return known == null ? "The worker has not reached %s yet.".formatted(server) : known;
    }

    boolean isDown() {
      return problem != null && !problem().isEmpty();
    }

    void works() {
      if (isDown()) {
        LOG.info("The worker has reached {}.", server);
      }
      problem = "";
    }

    void fails(GleanerException error) {
      String sentence = RetryLoop.sentence(error);
      boolean isNew = !isDown();
      if (error.kind() != ErrorKind.TRANSIENT && !sentence.equals(problem)) {
        LOG.error("{} The worker keeps trying.", sentence);
      } else if (isNew) {
        LOG.warn("{} The worker keeps trying.", sentence);
      }
      problem = sentence;
    }
  }

  /** Creates a watcher without starting it. */
  public JobWatcher(SharedServers servers, JobPattern pattern, Slots slots, Upkeep upkeep) {
    this.servers = servers;
    this.pattern = pattern;
    this.slots = slots;
    this.upkeep = upkeep;
  }

  /** Starts the watcher's threads. */
  public void start() {
    thread = DaemonThreads.start("gleaner-watch-" + pattern, watching);
    DaemonThreads.start("gleaner-watch-broker", checking);
  }

  /** Returns the error after which one of those threads is about to start again, or null. */
  public @Nullable Throwable failure() {
    Throwable first = watching.failure();
    return first == null ? checking.failure() : first;
  }

  /** Makes the threads end soon. */
  public void stop() {
    stopped.request();
    Optional.ofNullable(thread).ifPresent(Thread::interrupt);
  }

  /** Returns why the worker cannot use a server, or an empty text if it can use both. */
  public String problem() {
    return ledger.problem().isEmpty() ? broker.problem() : ledger.problem();
  }

  /** Returns the Jobs that stand still, by name. */
  public SortedMap<String, StandstillReport> standstills() {
    SortedMap<String, StandstillReport> found = new TreeMap<>();
    jobs.values()
        .forEach(job ->
            job.progress.standstill().ifPresent(it -> found.put(job.entry.entry().job(), it)));
    return found;
  }

  /** Reads a Job again at once, because something has happened to it. Any thread may call this. */
  public void lookAgain(String uid) {
    Watched job = jobs.get(uid);
    if (job != null) {
      job.interval = FOLLOW_UP_NANOS;
      job.lookAt = System.nanoTime();
      wakeUps.release();
    }
  }

  private void watchBroker() {
    while (!stopped.requested()) {
      checkBroker();
      stopped.pause(BROKER_CHECK_INTERVAL);
    }
  }

  private void checkBroker() {
    try {
      servers.checkBroker();
      broker.works();
    } catch (GleanerException e) {
      if (!stopped.requested()) {
        broker.fails(e);
      }
    }
  }

  private void watch() {
    try {
      while (!stopped.requested()) {
        long pause = POLL_NANOS;
        try {
          pause = round();
          ledger.works();
        } catch (GleanerException e) {
          if (!stopped.requested()) {
            ledger.fails(e);
          }
        }
        wakeUps.tryAcquire(pause, TimeUnit.NANOSECONDS);
        wakeUps.drainPermits();
      }
    } catch (InterruptedException e) {
      // The watcher has been stopped.
    } finally {
      if (unsubscribe != null) {
        unsubscribe.run();
        unsubscribe = null;
      }
    }
  }

  /** Reads the index and the Jobs that are due, and returns the time until the next round. */
  private long round() {
    JobIndex index = servers.index();
    if (unsubscribe == null) {
      unsubscribe =
          index.subscribe(
              new Ledger.Hints() {
                @Override
                public void changed() {
                  indexHasChanged.set(true);
                  wakeUps.release();
                }
              });
    }
    if (indexHasChanged.getAndSet(false)
        || System.nanoTime() - indexReadAt >= POLL_NANOS
        || ledger.isDown()) {
      readIndex(index);
    }
    List<Watched> due =
        jobs.values().stream()
            .filter(
                job -> System.nanoTime() - job.lookAt >= 0 || job.progress.isSettledAt(job.entry))
            .sorted(Comparator.comparingLong(job -> job.entry.stamp()))
            .toList();
    GleanerException failure = null;
    for (Watched job : due) {
      try {
        look(job, indexMicros);
      } catch (GleanerException e) {
        // In a cluster, the other Jobs may be on nodes that work.
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
    long now = System.nanoTime();
    return jobs.values().stream()
        .mapToLong(job -> job.lookAt - now)
        .reduce(indexReadAt + POLL_NANOS - now, Math::min);
  }

  private void readIndex(JobIndex index) {
    IndexReader.Changes changes = reader.read(index);
    indexReadAt = System.nanoTime();
    indexMicros = changes.nowMicros();
    if (changes.wasLost()) {
      reportLoss();
    }
    changes.entries().stream()
        .filter(it -> pattern.matches(it.entry().job()))
        .forEach(this::follow);
  }

  private void reportLoss() {
    LOG.error(
        "Redis has lost its data, and with it all submitted Jobs. This worker had been following {}. Submit them again, and delete their queues from the broker. The worker serves the next Jobs.",
        jobs.values().stream().map(job -> job.entry.entry().job()).distinct().sorted().toList());
  }

  private void follow(JobIndex.Stamped entry) {
    Watched known = jobs.get(entry.entry().uid());
    if (known == null) {
      jobs.put(entry.entry().uid(), new Watched(entry));
    } else if (!known.entry.equals(entry)) {
      known.entry = entry;
      known.lookAt = System.nanoTime();
    }
  }

  private void look(Watched watched, long nowMicros) {
    JobIndex.Stamped entry = watched.entry;
    String uid = entry.entry().uid();
    long longest =
        slots.isServed(uid) ? POLL_NANOS : Math.max(POLL_NANOS, jobs.size() * NANOS_PER_JOB);
    long interval = Math.min(watched.interval, longest);
    watched.lookAt = System.nanoTime() + interval;
    watched.interval = 2 * interval;
    if (watched.progress.isSettledAt(entry)) {
      forget(uid);
      return;
    }
    Optional<JobSnapshot> job =
        servers.read(entry.entry().job()).filter(it -> it.uid().equals(uid));
    if (job.isPresent()) {
      watched.hasExisted = true;

      if (upkeep.hasCallback()) {
        offerCallback(job.get(), longest);
      }
      boolean isReachable = job.get().hasList() || !broker.isDown();
      slots.offer(job.get(), isReachable);
      upkeep.attend(entry, job.get(), slots.isStalled(uid), watched.progress);
      if (job.get().ended() && !watched.hadEnded) {
        // The steps after an end follow each other quickly. A small Job needs none after its
        // callback.
        watched.interval =
            job.get().hasList() && watched.progress.isHandlingEnd() ? longest : FOLLOW_UP_NANOS;
        watched.lookAt = System.nanoTime() + watched.interval;
      }
      watched.hadEnded = job.get().ended();
      if (slots.isWaiting(uid) && isReachable) {
        noteWaiting(watched, job.get(), longest);
      }
    } else if (nowMicros - entry.stamp() >= CREATION_MICROS) {
      servers.index().removeUnchanged(entry);
      forget(uid);
    } else if (watched.hasExisted) {
      // Whoever has deleted the Job removes its entry, or else a later full read finds that.
      forget(uid);
    }
  }

  /**
   * Reserves a Job's end for workers with a callback, and shows that one is ready while it waits.
   */
  private void offerCallback(JobSnapshot job, long nanosBetweenLooks) {
    Submission.End end = job.submission().orElseThrow().end();
    long since = Math.max(job.endedAt(), Math.max(end.claimedUntil(), end.callbackUntil()));
    boolean waits = job.ended() && job.now() - since >= NOTE_INTERVAL_MILLIS / 2;
    if (job.told() || (end.needsCallback() && !waits) || job.spec().isSubmittedBy070()) {
      return;
    }
    long lasts = waits ? 2 * TimeUnit.NANOSECONDS.toMillis(nanosBetweenLooks) : 0;
    try (LedgerCalls calls = servers.ledger(job.job(), job.uid(), RetryLoop.NEVER)) {
      calls.send(new LedgerRequest.OfferCallback(lasts));
    } catch (GleanerException e) {
      LOG.debug("The callback for Job {} is offered later", job.job(), e);
    }
  }

  /** Keeps those who watch a Job from reporting that it has no worker. */
  private void noteWaiting(Watched watched, JobSnapshot job, long nanosBetweenLooks) {
    if (Math.abs(job.now() - watched.notedAt) < NOTE_INTERVAL_MILLIS) {
      return;
    }
    watched.notedAt = job.now();
    // The note outlasts two renewals that are late or lost.
    long lasts =
        3 * Math.max(NOTE_INTERVAL_MILLIS, TimeUnit.NANOSECONDS.toMillis(nanosBetweenLooks));
    RedisLedger ofJob = servers.ledgers().ledger(job.job(), job.uid());
    // A Redis that refuses writes is reported as the Job's standstill.
    PlaceInLine.keep(ofJob.streams(), job.now() + lasts)
        .whenComplete((state, error) -> ofJob.close());
  }

  private void forget(String uid) {
    jobs.remove(uid);
    slots.withdraw(uid);
  }
}
