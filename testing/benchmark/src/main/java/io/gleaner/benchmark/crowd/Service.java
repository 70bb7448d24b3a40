package io.gleaner.benchmark.crowd;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.SharedLedgers;
import io.gleaner.worker.handler.WorkHandler;
import java.net.URI;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A service that uses the Java API. It runs one scenario, checks the outcome, deletes its Jobs, and
 * prints the time that it has measured.
 */
public final class Service {
  /** What precedes the measured time, in nanoseconds, on its line of the output. */
  public static final String RESULT = "Measured: ";

  /** The number of items in a small Job. */
  public static final int SMALL_JOB = 10;

  private static final String PREFIX = "service-";
  private static final int CONCURRENCY = 8;
  private static final long POLL_MILLIS = 20;

  /** How long a worker is left alone. It is no multiple of the interval at which workers poll. */
  private static final long IDLE_MILLIS = 1_300;

  private final URI broker = URI.create(System.getenv("GLEANER_BROKER"));
  private final URI ledger = URI.create(System.getenv("GLEANER_LEDGER"));
  private final GleanerClient submitter;
  private final GleanerClient replica;

  /** What is measured. */
  public enum Scenario {
    /** The longest time from a call of {@code submit()} to the first item, on an idle worker. */
    FIRST_ITEM,
    /** The mean time of small Jobs, until each has had its {@code onEnd} and has no queues. */
    SMALL_JOBS,
    /** The time from the seal of a submitted Job to its last item. */
    LARGE_SUBMITTED,
    /** The time from the seal of a filled Job to its last item. */
    LARGE_FILLED,
    /** The time of {@code submit()}, without a worker. */
    LONG_LIST
  }

  private Service(GleanerClient submitter, GleanerClient replica) {
    this.submitter = submitter;
    this.replica = replica;
  }

  /** Takes the name of a scenario, and its number of Jobs or items. */
  public static void main(String[] args) throws InterruptedException {
    try (GleanerClient submitter = Gleaner.connect();
        GleanerClient replica = Gleaner.connect()) {
      try {
        long nanos =
            new Service(submitter, replica)
                .run(Scenario.valueOf(args[0]), Integer.parseInt(args[1]));
        System.out.println(RESULT + nanos);
      } finally {
        submitter
            .jobs(PREFIX + "*")
            .forEach(job -> submitter.find(job.name()).ifPresent(Job::delete));
      }
    }
  }

  private long run(Scenario scenario, int count) throws InterruptedException {
    return switch (scenario) {
      case FIRST_ITEM -> firstItem(count);
      case SMALL_JOBS -> smallJobs(count);
      case LARGE_SUBMITTED -> largeSubmitted(count);
      case LARGE_FILLED -> largeFilled(count);
      case LONG_LIST -> longList(count);
    };
  }

  private long firstItem(int jobs) throws InterruptedException {
    LinkedBlockingQueue<Long> starts = new LinkedBlockingQueue<>();
    WorkHandler handler =
        (context, item) -> {
          starts.add(System.nanoTime());
          return Bytes.EMPTY;
        };
    try (RunningWorker worker = serve(handler, ConcurrentHashMap.newKeySet())) {
      // The first Job loads the classes and opens the connections.
      requireComplete(submit("first", SMALL_JOB).await(), SMALL_JOB);
      long longest = 0;
      for (int number = 0; number < jobs; number++) {
        Thread.sleep(IDLE_MILLIS);
        starts.clear();
        long began = System.nanoTime();
        Job job = submit(Integer.toString(number), SMALL_JOB);
        longest = Math.max(longest, starts.take() - began);
        requireComplete(job.await(), SMALL_JOB);
      }
      return longest;
    }
  }

  private long smallJobs(int count) throws InterruptedException {
    Set<String> ended = ConcurrentHashMap.newKeySet();
    Endpoints endpoints = Endpoints.of(broker.toString(), ledger.toString());
    try (SharedLedgers ledgers = new SharedLedgers(endpoints.ledgerUri(), "benchmark");
        RunningWorker worker = serve((context, item) -> Bytes.EMPTY, ended)) {
      long began = System.nanoTime();
      List<Job> jobs =
          IntStream.range(0, count)
              .mapToObj(it -> submit(Integer.toString(it), SMALL_JOB))
              .toList();
      for (Job job : jobs) {
        while (!ended.contains(job.name()) || hasQueues(ledgers, job.name())) {
          Thread.sleep(POLL_MILLIS);
        }
      }
      long nanos = System.nanoTime() - began;
      jobs.forEach(job -> requireComplete(job.summary(), SMALL_JOB));
      return nanos / count;
    }
  }

  private static boolean hasQueues(SharedLedgers ledgers, String job) {
    try (RedisLedger stored = ledgers.ledger(job, "")) {
      Submission submission = stored.summary().orElseThrow().submission().orElseThrow();
      return submission.hasQueues() || !submission.retiredQueues().isEmpty();
    }
  }

  private long largeSubmitted(int items) throws InterruptedException {
    CompletableFuture<Long> lastItem = new CompletableFuture<>();
    Job job = submit("large", items);
    long sealed = System.nanoTime();
    try (RunningWorker worker = serve(counting(items, lastItem), ConcurrentHashMap.newKeySet())) {
      requireComplete(job.await(), items);
      return lastItem.join() - sealed;
    }
  }

  private long largeFilled(int items) throws InterruptedException {
    CompletableFuture<Long> lastItem = new CompletableFuture<>();
    String name = PREFIX + "filled";
    try (Job job =
        Gleaner.job(name).servers(broker, ledger).items(ids(items)).discardResults().fill()) {
      long sealed = System.nanoTime();
      try (RunningWorker worker =
          Gleaner.worker(name)
              .servers(broker, ledger)
              .concurrency(CONCURRENCY)
              .handler(counting(items, lastItem))
              .start()) {
        requireComplete(job.await(), items);
        return lastItem.join() - sealed;
      }
    } finally {
      submitter.find(name).ifPresent(Job::delete);
    }
  }

  private long longList(int items) {
    long began = System.nanoTime();
    Job job = submit("long", items);
    long nanos = System.nanoTime() - began;
    if (job.summary().total().orElse(0) != items) {
      throw new IllegalStateException("The list is incomplete: " + job.summary());
    }
    return nanos;
  }

  private Job submit(String name, int items) {
    return submitter.job(PREFIX + name).items(() -> ids(items)).submit();
  }

  private RunningWorker serve(WorkHandler handler, Set<String> ended) {
    return replica
        .worker(PREFIX + "*")
        .concurrency(CONCURRENCY)
        .handler(handler)
        .onEnd(end -> ended.add(end.name()))
        .start();
  }

  /** Returns a handler that only notes the time of its last call. */
  private static WorkHandler counting(int items, CompletableFuture<Long> lastItem) {
    AtomicLong calls = new AtomicLong();
    return (context, item) -> {
      if (calls.incrementAndGet() == items) {
        lastItem.complete(System.nanoTime());
      }
      return Bytes.EMPTY;
    };
  }

  private static Stream<String> ids(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString);
  }

  private static void requireComplete(JobSummary end, int items) {
    if (end.state() != JobSummary.State.COMPLETE || end.succeeded() != items) {
      throw new IllegalStateException("The Job did not complete: " + end);
    }
  }
}
