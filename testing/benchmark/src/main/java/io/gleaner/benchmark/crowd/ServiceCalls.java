package io.gleaner.benchmark.crowd;

import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.RunningWorker;
import io.gleaner.api.WorkerBuilder;
import io.gleaner.benchmark.measure.ClientCall;
import io.gleaner.benchmark.measure.ClientCall.Size;
import io.gleaner.benchmark.measure.Spread;
import io.gleaner.benchmark.servers.RedisServer;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.PermanentFailure;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * A service that measures each {@link ClientCall} at two scales, and deletes its Jobs. It prints a
 * line for each, with {@link Service#RESULT}, the name and the two figures.
 */
public final class ServiceCalls {
  private static final String PREFIX = "calls-";
  private static final int SHORT_CALLS = 41;
  private static final int LONG_CALLS = 5;
  private static final int NEWEST = 20;

  /** A worker reads many open Jobs less and less often, until it has reached its longest pause. */
  private static final Duration SETTLING = Duration.ofSeconds(8);

  private static final Duration IDLE_WINDOW = Duration.ofSeconds(5);

  private final GleanerClient client;
  private final int scale;
  private final Map<ClientCall, Double> figures = new EnumMap<>(ClientCall.class);

  private ServiceCalls(GleanerClient client, int scale) {
    this.client = client;
    this.scale = scale;
  }

  /** Takes the smaller scale. */
  public static void main(String[] args) throws InterruptedException {
    int scale = Integer.parseInt(args[0]);
    try (GleanerClient client = Gleaner.connect()) {
      new ServiceCalls(client, scale).measure(/* isWarmUp= */ true);
      var ordinary = new ServiceCalls(client, scale).measure(/* isWarmUp= */ false);
      var larger =
          new ServiceCalls(client, ClientCall.GROWTH * scale).measure(/* isWarmUp= */ false);
      ordinary.forEach((call, figure) ->
          System.out.println(Service.RESULT + call + " " + figure + " " + larger.get(call)));
    }
  }

  private Map<ClientCall, Double> measure(boolean isWarmUp) throws InterruptedException {
    try {
      int jobs = Size.ENDED_JOBS.at(scale);
      runSmallJobs(jobs);
      if (!isWarmUp) {
        countIdleCommands();
      }
      timeCallsAmong(jobs);
      timeCallsOnFailures(Size.FAILED_ITEMS.at(scale));
      return figures;
    } finally {
      Callers.deleteAll(client, PREFIX + "*");
    }
  }

  private void runSmallJobs(int count) throws InterruptedException {
    CountDownLatch ends = new CountDownLatch(count);
    try (RunningWorker worker = worker().onEnd(end -> ends.countDown()).start()) {
      Callers.forEach(numbers(count), number -> submit(PREFIX + number, Service.SMALL_JOB));
      ends.await();
    }
  }

  private void countIdleCommands() throws InterruptedException {
    figures.put(ClientCall.IDLE_WITH_ENDED, idleCommandsPerSecond());
    Callers.forEach(
        numbers(Size.OPEN_JOBS.at(scale)),
        number -> submit(PREFIX + "open-" + number, Service.SMALL_JOB).suspend());
    figures.put(ClientCall.IDLE_WITH_OPEN, idleCommandsPerSecond());
    Callers.deleteAll(client, PREFIX + "open-*");
  }

  private double idleCommandsPerSecond() throws InterruptedException {
    try (RedisServer redis = new RedisServer(System.getenv("GLEANER_LEDGER"));
        RunningWorker worker = worker().start()) {
      Thread.sleep(SETTLING);
      double before = redis.commands();
      Thread.sleep(IDLE_WINDOW);
      return (redis.commands() - before) / IDLE_WINDOW.toSeconds();
    }
  }

  private void timeCallsAmong(int jobs) {
    time(
        ClientCall.FIND,
        SHORT_CALLS,
        number -> require(1, client.find(PREFIX + number).stream().count()));
    time(
        ClientCall.NEWEST_JOBS,
        SHORT_CALLS,
        _ -> require(NEWEST, client.jobs(PREFIX + "*", NEWEST).size()));
    time(ClientCall.ALL_JOBS, LONG_CALLS, _ -> require(jobs, client.jobs(PREFIX + "*").size()));
    List<Job> some =
        numbers(SHORT_CALLS).stream().map(it -> client.find(PREFIX + it).orElseThrow()).toList();
    time(ClientCall.DELETE_SMALL, SHORT_CALLS, number -> some.get(number).delete());
  }

  private void timeCallsOnFailures(int items) throws InterruptedException {
    Job job = submit(PREFIX + "failing", items);
    try (RunningWorker worker =
        worker()
            .handler((context, item) -> {
              throw new PermanentFailure("The item is invalid.");
            })
            .start()) {
      require(items, job.await().failed());
    }
    time(ClientCall.FAILURES, LONG_CALLS, _ -> require(items, job.failures().count()));
    time(ClientCall.RETRY, 1, _ -> job.retry());
    require(0, job.summary().failed());
    time(ClientCall.DELETE_LARGE, 1, _ -> job.delete());
  }

  /** Records the median time of a call, which gets the number of its repetition. */
  private void time(ClientCall row, int repetitions, IntConsumer call) {
    List<Double> millis =
        numbers(repetitions).stream()
            .map(number -> {
              long began = System.nanoTime();
              call.accept(number);
              return (System.nanoTime() - began) / 1e6;
            })
            .toList();
    figures.put(row, Spread.of(millis).median());
  }

  private WorkerBuilder worker() {
    return client
        .worker(PREFIX + "*")
        .concurrency(Service.CONCURRENCY)
        .handler((context, item) -> Bytes.EMPTY)
        .onEnd(end -> {});
  }

  private Job submit(String name, int items) {
    return client.job(name).items(numbers(items)).submit();
  }

  private static List<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private static void require(long expected, long found) {
    if (found != expected) {
      throw new IllegalStateException("The count is %s, not %s.".formatted(found, expected));
    }
  }
}
