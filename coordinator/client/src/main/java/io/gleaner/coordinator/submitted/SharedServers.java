package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.SharedLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.ConnectionPools;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.redis.RedisQueue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * The connections to Redis and to the broker through which any number of Jobs are reached. They are
 * made on first use. This class is thread-safe.
 */
public final class SharedServers implements AutoCloseable {
  /** How many connections to the broker are kept for publishing, and how many for requests. */
  private static final int BROKER_POOL_SIZE = 4;

  /** How many Jobs of a listing are read without waiting for a reply in between. */
  private static final int READS_AT_ONCE = 50;

  private final Endpoints endpoints;
  private final SharedLedgers ledgers;
  private final @Nullable ConnectionPools broker;

  /**
   * Prepares to connect, and throws a configuration error if a URI is invalid.
   *
   * @param role names the connections on the servers
   */
  public SharedServers(Endpoints endpoints, String role) {
    this.endpoints = endpoints;
    if (endpoints.brokerIsRedis()) {
      broker = null;
    } else {
      AmqpConnections connections = AmqpConnections.to(endpoints.brokerUri()).of("-", role);
      broker = new ConnectionPools(connections, BROKER_POOL_SIZE);
    }
    this.ledgers = new SharedLedgers(endpoints.ledgerUri(), "gleaner-" + role);
  }

  public Endpoints endpoints() {
    return endpoints;
  }

  public SharedLedgers ledgers() {
    return ledgers;
  }

  /** Returns the access to RabbitMQ that borrows these connections, or null if there is none. */
  public @Nullable AmqpConnections broker() {
    return broker == null ? null : broker.connections();
  }

  /** Returns the index of submitted Jobs, or throws if Redis has never been reached. */
  public JobIndex index() {
    return ledgers.index();
  }

  /** Throws unless the broker accepts a connection. */
  public void checkBroker() {
    if (broker != null) {
      broker.connections().connect();
    }
  }

  /** Throws unless Redis answers a read of the index. */
  public void checkLedger() {
    index().newestBefore(1);
  }

  /** Reads the Job of a name, without retrying. */
  public Optional<JobSnapshot> read(String job) {
    try (RedisLedger ledger = ledgers.ledger(job, "")) {
      return ledger.summary();
    }
  }

  /** Reads the visible Job of a name with its parameters, without retrying. */
  public Optional<KnownJob> find(String name) {
    try (RedisLedger ledger = ledgers.ledger(name, "")) {
      return ledger
          .summary()
          .filter(SharedServers::isVisible)
          .flatMap(
              job -> SubmittedInput.parametersOf(job, ledger).map(json -> new KnownJob(job, json)));
    }
  }

  /** Returns false for a submitted Job whose list is incomplete, or that is being deleted. */
  public static boolean isVisible(JobSnapshot job) {
    return job.submission().map(it -> job.total() >= 0 && !it.deleting()).orElse(true);
  }

  /**
   * Returns the visible submitted Jobs that match, the newest first.
   *
   * @param answered is run after each reply
   */
  public List<JobSnapshot> list(JobPattern pattern, int limit, RetryLoop retry, Runnable answered) {
    if (pattern.isName()) {
      return retry.insist(() -> read(pattern.text())).stream()
          .filter(job -> job.submission().isPresent() && isVisible(job))
          .limit(limit)
          .toList();
    }
    List<JobSnapshot> jobs = new ArrayList<>();
    for (long next = Long.MAX_VALUE; next > 0 && jobs.size() < limit; ) {
      long before = next;
      JobIndex.Page page = retry.insist(() -> index().newestBefore(before));
      answered.run();
      List<JobIndex.Entry> matching =
          page.entries().stream()
              .map(JobIndex.Stamped::entry)
              .filter(entry -> pattern.matches(entry.job()))
              .toList();
      for (int from = 0; from < matching.size() && jobs.size() < limit; ) {
        int count = Math.min(Math.min(READS_AT_ONCE, limit - jobs.size()), matching.size() - from);
        List<JobIndex.Entry> batch = matching.subList(from, from + count);
        jobs.addAll(retry.insist(() -> readVisible(batch)));
        answered.run();
        from += count;
      }
      next = page.isFull() ? page.lastStamp() : 0;
    }
    jobs.sort(Comparator.comparingLong(JobSnapshot::createdAt).reversed());
    return List.copyOf(jobs);
  }

  private List<JobSnapshot> readVisible(List<JobIndex.Entry> entries) {
    return entries.stream()
        .gather(
            Gatherers.mapConcurrent(
                READS_AT_ONCE,
                entry ->
                    read(entry.job())
                        .filter(job -> job.uid().equals(entry.uid()) && isVisible(job))))
        .flatMap(Optional::stream)
        .toList();
  }

  /** Returns the ledger of the Job with this uid, which the caller closes. */
  public LedgerCalls ledger(String job, String uid, RetryLoop retry) {
    RedisLedger ledger = retry.insist(() -> ledgers.ledger(job, uid));
    return new LedgerCalls(ledger, /* alone= */ false, retry.stopToken(), retry.notices());
  }

  /** Returns a session with a Job that has been read, which the caller closes. */
  public JobSession session(JobSnapshot job, RetryLoop retry) {
    return JobSession.of(ledger(job.job(), job.uid(), retry), job, JobSession.newHolder());
  }

  /** Returns a session with a Job that a client has submitted or found, which the caller closes. */
  public JobSession session(KnownJob job, RetryLoop retry) {
    LedgerCalls ledger = ledger(job.name().value(), job.uid(), retry);
    return JobSession.of(ledger, job.name(), job.spec(), job.opened(), JobSession.newHolder());
  }

  /** Returns the reader of the facts that explain to a Java program why a Job stands still. */
  public FactReader facts(LedgerCalls ledger, JobSnapshot job) {
    return new FactReader(ledger, () -> queueState(job), found -> "", FrontEnd.JAVA);
  }

  /** Returns what the queue of a Job of any kind holds. It does not throw. */
  public QueueState queueState(JobSnapshot job) {
    return job.queueSuffix()
        .map(suffix -> QueueState.read(() -> queue(job.job(), suffix, Notices.NONE)))
        .orElseGet(QueueState.NotRead::new);
  }

  /** Returns the queues of a submitted Job that have this id. */
  public QueueAccess queue(JobSnapshot job, long queues, Notices notices) {
    return queue(job.job(), Submission.queueSuffix(job.uid(), queues), notices);
  }

  private QueueAccess queue(String job, String suffix, Notices notices) {
    JobName name = new JobName(job);
    if (broker == null) {
      RedisQueue queue = RedisQueue.sharing(ledgers, endpoints.brokerUri(), job + suffix);
      return new QueueAccess(queue, queue::publisher);
    }
    AmqpConnections connections = broker.connections();
    return QueueAccess.to(
        connections.of(endpoints.queueOf(name), suffix, connections.id()),
        QueueType.QUORUM,
        notices);
  }

  /** Closes the connections. */
  @Override
  public void close() {
    try (ledgers) {
      if (broker != null) {
        broker.close();
      }
    }
  }
}
