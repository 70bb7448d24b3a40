package io.gleaner.worker.runtime;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpItemConsumer;
import io.gleaner.queue.amqp.AmqpItemPublisher;
import io.gleaner.queue.amqp.AmqpQueueAdmin;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.redis.RedisItemConsumer;
import io.gleaner.queue.redis.RedisQueue;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.runtime.WatchedConsumer.Seen;
import io.gleaner.worker.state.LeaseTerms;
import io.gleaner.worker.state.WorkerSettings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A Job on real servers, opened and filled as a coordinator does, with workers in this process. */
public final class RealJob implements AutoCloseable {
  static final Duration LEASE = Duration.ofSeconds(3);
  private static final long LEAD_MILLIS = 600_000;

  private final String name;
  private final RedisLedgers ledgers;
  private final RedisLedger coordinator;
  private final Function<String, ItemPublisher> publishers;
  private final Function<String, ItemConsumer> consumers;
  private final QueueAdmin admin;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Seen seen = new Seen();
  private final long lead;
  private int filled;

  public RealJob(String name, String broker, URI ledger) {
    this(name, broker, ledger, false);
  }

  /** Opens a Job. Without a broker, its queue is the embedded one. */
  RealJob(String name, @Nullable String broker, URI ledger, boolean speculate) {
    this.name = name;
    ledgers = new RedisLedgers(RedisOptions.of(ledger, "test"));
    coordinator = ledgers.connect(name);
    if (broker == null) {
      RedisQueue queue = RedisQueue.connect(ServerUri.fixed(ledger), name, "test");
      admin = queue;
      publishers = uid -> queue.publisher(uid, false);
      consumers = worker -> new RedisItemConsumer(ServerUri.fixed(ledger), name, worker, LEASE);
    } else {
      AmqpConnections connections =
          AmqpConnections.to(ServerUri.fixed(URI.create(broker)), AmqpConnections.heartbeat(LEASE));
      admin = new AmqpQueueAdmin(connections.of(name, "test"), QueueType.QUORUM, Notices.NONE);
      publishers = uid -> new AmqpItemPublisher(connections.of(name, "test"), uid, Notices.NONE);
      consumers = worker -> new AmqpItemConsumer(connections.of(name, worker));
    }
    admin.create();
    RetryPolicy retry = new RetryPolicy(3, 1, 1);
    long unset = LedgerSpec.UNSET;
    LedgerSpec spec = Specs.of("p", LEASE.toMillis(), retry, unset, unset, unset, unset, speculate);
    send(new LedgerRequest.Open("uid-" + name, spec));
    lead = ((LedgerReply.Leading) send(new LedgerRequest.Lead("test", LEAD_MILLIS))).token();
  }

  /** Publishes this many more items. */
  public void fill(int items) {
    publish(filled, filled + items);
    filled += items;
    send(new LedgerRequest.Filled(lead, filled, "digest"));
  }

  /** Puts a message into the queue that carries another Job's uid. */
  public void publishForeign(String body) {
    publish("other-" + body, new WorkItem(0, Bytes.utf8(body)));
  }

  /** Returns the results that have not been collected. */
  public List<ItemResult> results() {
    return coordinator.results(0, 1 << 20).stream().toList();
  }

  /** Returns the ledger's summary of the Job. */
  public Optional<JobSnapshot> summary() {
    return coordinator.summary();
  }

  /** Publishes a duplicate of every item. */
  void fillAgain() {
    publish(0, filled);
  }

  private void publish(int from, int to) {
    WorkItem[] items =
        IntStream.range(from, to)
            .mapToObj(i -> new WorkItem(i, Bytes.utf8("item " + i)))
            .toArray(WorkItem[]::new);
    publish("uid-" + name, items);
  }

  private void publish(String uid, WorkItem... items) {
    try (ItemPublisher publisher = publishers.apply(uid)) {
      for (WorkItem item : items) {
        publisher.publish(item);
      }
      publisher.flush();
    }
  }

  public void seal() {
    send(new LedgerRequest.Seal(lead, filled));
  }

  Future<ExitCode> work(String worker, int slots, FakeHandler handler) {
    return work(worker, slots, handler, running -> {});
  }

  Future<ExitCode> work(String worker, int slots, FakeHandler handler, Consumer<Worker> configure) {
    WorkerSettings settings =
        new WorkerSettings(
            worker,
            "host",
            4711,
            "",
            slots,
            100,
            200,
            WorkerSettings.UNLIMITED,
            50,
            512,
            100,
            LeaseTerms.FIXED,
            /* keepsItems= */ false);
    Worker running =
        new Worker(
            name,
            settings,
            1,
            ledgers.connect(name),
            spec -> new WatchedConsumer(consumer(worker), seen),
            handler,
            deadline -> {});
    configure.accept(running);
    Callable<ExitCode> run = () -> running.run().code();
    return threads.submit(run);
  }

  ItemConsumer consumer(String worker) {
    return consumers.apply(worker);
  }

  LedgerReply send(LedgerRequest request) {
    return coordinator.send(request).toCompletableFuture().join();
  }

  public QueueAdmin admin() {
    return admin;
  }

  Seen seen() {
    return seen;
  }

  @Override
  public void close() {
    threads.shutdownNow();
    admin.delete();
    admin.close();
    ledgers.close();
  }
}
