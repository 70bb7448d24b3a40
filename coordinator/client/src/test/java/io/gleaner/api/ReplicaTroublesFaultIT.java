package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.gleaner.api.JobSummary.State;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs replicas whose items fill the heap, kill the JVM, or outlast an outage of Redis. */
class ReplicaTroublesFaultIT extends ClientFixture {
  private static final int KILLED = 99;

  @TempDir private Path home;

  @Test
  void aWorkerAndItsClientGoOnAfterAHandlerHasFilledTheHeap() throws Exception {
    assertThat(runReplica(FillsTheHeap.class)).as(this::log).isZero();
  }

  @Test
  void anItemThatKillsItsReplicaFailsAfterThreeDeathsAndHarmsNoOtherJob() throws Exception {
    Job good = client.job(prefix + "good").items(List.of("good")).lease(SHORT_LEASE).submit();
    Job bad = client.job(prefix + "bad").items(List.of("poison")).lease(SHORT_LEASE).submit();

    int deaths = 0;
    while (deaths < 6 && runReplica(IsKilled.class) == KILLED) {
      deaths++;
    }

    assertThat(deaths).as(this::log).isEqualTo(3);
    assertThat(bad.summary().state()).isEqualTo(State.FAILED);
    assertThat(good.summary().state()).isEqualTo(State.COMPLETE);
  }

  @Test
  void aLongItemOutlastsAnOutageOfRedisThatIsLongerThanItsFirstLease() throws Exception {
    Semaphore mayEnd = new Semaphore(0);
    CountDownLatch stopped = new CountDownLatch(1);
    worker(client)
        .handler((context, item) -> {
          try {
            mayEnd.acquire();
          } finally {
            stopped.countDown();
          }
          return recording.handle(context, item);
        })
        .start();
    Job job = client.job(name).items(ids(1)).submit();
    await(mayEnd::hasQueuedThreads);
    assertThat(stopped.await(32, TimeUnit.SECONDS)).isFalse();

    redis.signal("STOP");
    try {
      assertThat(stopped.await(16, TimeUnit.SECONDS)).isFalse();
    } finally {
      redis.signal("CONT");
    }

    mayEnd.release();
    assertThat(job.await().succeeded()).isEqualTo(1);
  }

  private int runReplica(Class<?> main) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx48m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName(),
            prefix);
    builder.environment().put("REDIS", redis.uri().toString());
    Process replica =
        builder.redirectErrorStream(true).redirectOutput(home.resolve("log").toFile()).start();
    try {
      assertThat(replica.waitFor(150, TimeUnit.SECONDS)).as(this::log).isTrue();
      return replica.exitValue();
    } finally {
      replica.destroyForcibly();
    }
  }

  private String log() {
    return contentOf(home.resolve("log").toFile());
  }

  private static GleanerClient connect() {
    URI redis = URI.create(System.getenv("REDIS"));
    return Gleaner.connect(redis, redis);
  }

  /** Ends once it has handled the ends of Jobs whose items each fill the heap at first. */
  static final class FillsTheHeap {
    private FillsTheHeap() {}

    public static void main(String[] args) throws InterruptedException {
      Semaphore ends = new Semaphore(0);
      Semaphore submitted = new Semaphore(0);
      try (GleanerClient gleaner = connect()) {
        RunningWorker worker =
            gleaner
                .worker(args[0] + "*")
                .concurrency(4)
                .onEnd(end -> ends.release(end.state() == State.COMPLETE ? 1 : 0))
                .handler((context, item) -> {
                  if (item.text().equals("huge") && context.attempt() == 1) {
                    submitted.acquire();
                    fillHeap();
                  }
                  return Bytes.EMPTY;
                })
                .start();
        // A class that is initialized while the heap is full stays unusable.
        gleaner.job(args[0] + "first").items(List.of("small")).submit();
        ends.acquire();
        for (int i = 0; i < 3; i++) {
          gleaner.job(args[0] + i).items(List.of("huge")).lease(SHORT_LEASE).submit();
          submitted.release();
          awaitEnd(ends);
        }
        while (worker.state().phase() != WorkerState.Phase.IDLE) {
          Thread.sleep(100);
        }
      }
    }

    private static void awaitEnd(Semaphore ends) throws InterruptedException {
      while (true) {
        try {
          ends.acquire();
          return;
        } catch (OutOfMemoryError _) {
          // This thread stands for the rest of the service, which lives on.
        }
      }
    }

    private static void fillHeap() throws InterruptedException {
      Thread.sleep(500);
      Object[] rows = null;
      for (int size = 1 << 12; size > 0; size /= 64) {
        try {
          while (true) {
            Object[] row = new Object[size];
            row[0] = rows;
            rows = row;
          }
        } catch (OutOfMemoryError _) {
          // Smaller rows fill the rest.
        }
      }
      try {
        Thread.sleep(3_000);
      } finally {
        Reference.reachabilityFence(rows);
      }
      throw new OutOfMemoryError("Java heap space");
    }
  }

  /** Runs a good item that takes longer than the other needs to kill the JVM. */
  static final class IsKilled {
    private IsKilled() {}

    public static void main(String[] args) throws InterruptedException {
      try (GleanerClient gleaner = connect()) {
        gleaner
            .worker(args[0] + "*")
            .concurrency(4)
            .handler((context, item) -> {
              Thread.sleep(Duration.ofSeconds(2));
              if (item.text().equals("poison")) {
                Runtime.getRuntime().halt(KILLED);
              }
              Thread.sleep(Duration.ofSeconds(2));
              return Bytes.EMPTY;
            })
            .start();
        for (String job : List.of("bad", "good")) {
          gleaner.find(args[0] + job).orElseThrow().await();
        }
      }
    }
  }
}
