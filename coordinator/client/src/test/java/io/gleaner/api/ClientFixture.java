package io.gleaner.api;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.handler.WorkHandler;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** A Redis of the test's own, and clients that stand for the replicas of a service. */
@Timeout(180)
abstract class ClientFixture {
  static final Duration SHORT_LEASE = Duration.ofSeconds(3);

  /** The smallest number of items for which a Job needs a queue. */
  static final int LARGE = SmallList.MAX_ITEMS + 1;

  final InstalledRedis redis = InstalledRedis.start();
  final String prefix = "t" + UUID.randomUUID().toString().substring(0, 8) + "-";
  final String name = prefix + "job";
  final List<String> ran = new CopyOnWriteArrayList<>();
  final WorkHandler recording =
      (context, item) -> {
        ran.add(item.text());
        return Bytes.EMPTY;
      };
  private final List<GleanerClient> clients = new CopyOnWriteArrayList<>();
  final GleanerClient client = replica();

  /** Returns the server of the queues, which is by default the same Redis. */
  URI broker() {
    return redis.uri();
  }

  final Endpoints endpoints() {
    return Endpoints.of(broker().toString(), redis.uri().toString());
  }

  final GleanerClient replica() {
    return replica(Gleaner.connect(broker(), redis.uri()));
  }

  final GleanerClient replica(GleanerClient created) {
    clients.add(created);
    return created;
  }

  /**
   * Describes a worker for all Jobs of this test, which stops its items at once when it is closed.
   */
  final WorkerBuilder worker(GleanerClient on) {
    return on.worker(prefix + "*").drain(Duration.ZERO).handler(recording);
  }

  static List<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  /** Returns what the ledger has under a name, even if a client would not show it. */
  final JobSnapshot stored(String job) {
    return client.servers().read(job).orElseThrow();
  }

  final boolean isStored(String job) {
    return client.servers().read(job).isPresent();
  }

  final LedgerCalls ledgerOf(JobSnapshot job) {
    return client
        .servers()
        .ledger(job.job(), job.uid(), new RetryLoop(new StopSignal(), Notices.NONE));
  }

  /** Returns the queues that a Job had when this summary was read. */
  final QueueAccess queuesOf(JobSnapshot job) {
    return client.servers().queue(job, job.submission().orElseThrow().queues(), Notices.NONE);
  }

  final boolean queuesExist(JobSnapshot job) {
    return !(QueueState.read(() -> queuesOf(job)) instanceof QueueState.Deleted);
  }

  static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .ignoreExceptions()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(20))
        .atMost(Duration.ofSeconds(60))
        .until(condition);
  }

  @AfterEach
  final void stopEverything() {
    try (redis) {
      clients.forEach(GleanerClient::close);
      if (!broker().equals(redis.uri())) {
        try (GleanerClient last = Gleaner.connect(broker(), redis.uri())) {
          last.jobs(prefix + "*").forEach(job -> last.find(job.name()).ifPresent(Job::delete));
        }
      }
    }
  }
}
