package io.gleaner.benchmark.crowd;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkHandler;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A service that uses the Java API. It runs one scenario, checks the outcome, deletes its Jobs, and
 * prints the time that it has measured. It also compiles against earlier versions of the API.
 */
public final class Service {
  /** What precedes the measured time, in nanoseconds, on its line of the output. */
  public static final String RESULT = "Measured: ";

  /** The number of items in a small Job. */
  public static final int SMALL_JOB = 10;

  static final int CONCURRENCY = 8;

  private static final String PREFIX = "service-";
  private static final int WARM_UP_JOBS = 100;
  private static final int FIRST_LARGE_JOB = 2_000;

  /** How long a worker is left alone. It is no multiple of the interval at which workers poll. */
  private static final long IDLE_MILLIS = 1_300;

  private final URI broker = URI.create(System.getenv("GLEANER_BROKER"));
  private final URI ledger = URI.create(System.getenv("GLEANER_LEDGER"));
  private final GleanerClient submitter;
  private final GleanerClient replica;

  /** The time of each Job's {@code onEnd}, by the Job's name. */
  private final Map<String, CompletableFuture<Long>> ends = new ConcurrentHashMap<>();

  /** What is measured. */
  public enum Scenario {
    /** The longest time from a call of {@code submit()} to the first item, on an idle worker. */
    FIRST_ITEM,
    /** The time until all small Jobs of eight threads have had their {@code onEnd}, per Job. */
    SMALL_JOBS,
    /** The median time from a call of {@code submit()} to the {@code onEnd} of a small Job. */
    ONE_SMALL_JOB,
    /** The time from a call of {@code submit()} to the {@code onEnd} of a large Job. */
    WHOLE_JOB,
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
        Callers.deleteAll(submitter, PREFIX + "*");
      }
    }
  }

  private long run(Scenario scenario, int count) throws InterruptedException {
    return switch (scenario) {
      case FIRST_ITEM -> firstItem(count);
      case SMALL_JOBS -> afterWarmUp(() -> together("small-", count));
      case ONE_SMALL_JOB -> afterWarmUp(() -> oneByOne(count));
      case WHOLE_JOB -> wholeJob(count);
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
    try (RunningWorker worker = serve(handler)) {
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

  private long afterWarmUp(LongSupplier scenario) {
    try (RunningWorker worker = serve((context, item) -> Bytes.EMPTY)) {
      together("warm-", WARM_UP_JOBS);
      long nanos = scenario.getAsLong();
      submitter.jobs(PREFIX + "*").forEach(job -> requireComplete(job, SMALL_JOB));
      return nanos;
    }
  }

  private long together(String kind, int jobs) {
    List<String> names = ids(jobs).map(id -> PREFIX + kind + id).toList();
    long began = System.nanoTime();
    Callers.forEach(names, this::submitSmall);
    names.forEach(name -> endOf(name).join());
    return (System.nanoTime() - began) / jobs;
  }

  private long oneByOne(int jobs) {
    long[] times = new long[jobs];
    for (int number = 0; number < jobs; number++) {
      String name = PREFIX + "one-" + number;
      long began = System.nanoTime();
      submitSmall(name);
      times[number] = endOf(name).join() - began;
    }
    Arrays.sort(times);
    return times[jobs / 2];
  }

  private void submitSmall(String name) {
    submitter.job(name).items(ids(SMALL_JOB).toList()).submit();
  }

  private long wholeJob(int items) {
    try (RunningWorker worker = serve((context, item) -> Bytes.EMPTY)) {
      // The first Job loads the classes and opens the connections.
      endOf(submit("first", FIRST_LARGE_JOB).name()).join();
      long began = System.nanoTime();
      Job job = submit("whole", items);
      long nanos = endOf(job.name()).join() - began;
      requireComplete(job.summary(), items);
      return nanos;
    }
  }

  private CompletableFuture<Long> endOf(String job) {
    return ends.computeIfAbsent(job, _ -> new CompletableFuture<>());
  }

  private long largeSubmitted(int items) throws InterruptedException {
    CompletableFuture<Long> lastItem = new CompletableFuture<>();
    Job job = submit("large", items);
    long sealed = System.nanoTime();
    try (RunningWorker worker = serve(counting(items, lastItem))) {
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

  private RunningWorker serve(WorkHandler handler) {
    return replica
        .worker(PREFIX + "*")
        .concurrency(CONCURRENCY)
        .handler(handler)
        .onEnd(end -> endOf(end.name()).complete(System.nanoTime()))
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
