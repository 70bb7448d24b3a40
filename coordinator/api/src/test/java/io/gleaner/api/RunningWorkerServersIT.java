package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.queue.amqp.RealBroker;
import io.gleaner.worker.handler.WorkHandler;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Repeats the tests of workers in this JVM on RabbitMQ, and looks for what they leave behind. */
@Isolated
class RunningWorkerServersIT extends RunningWorkerIT {
  private static final long MAX_HEAP_GROWTH = 2 << 20;

  @Override
  URI broker() {
    return URI.create(RealBroker.uri());
  }

  @AfterEach
  void deleteQueue() {
    Endpoints servers = Endpoints.of(broker().toString(), redis.uri().toString());
    try (QueueAccess queue =
        QueueAccess.to(servers, new JobName(name), QueueType.QUORUM, "test", Notices.NONE)) {
      queue.admin().delete();
    }
  }

  @Test
  void deletingARunningJobRemovesItsQueuesAndAStayingWorkerServesTheNext()
      throws InterruptedException {
    CountDownLatch running = new CountDownLatch(1);
    WorkHandler handler =
        (context, item) -> {
          if (item.text().equals("slow")) {
            running.countDown();
            new CountDownLatch(1).await();
          }
          return item;
        };
    Endpoints servers = Endpoints.of(broker().toString(), redis.uri().toString());
    try (RunningWorker worker = worker(handler).stay().start();
        Job job = job().items(List.of("slow", "left")).fill();
        QueueAccess queue =
            QueueAccess.to(servers, new JobName(name), QueueType.QUORUM, "test", Notices.NONE)) {
      running.await();
      job.delete();

      assertThatThrownBy(() -> queue.admin().depth()).isInstanceOf(GleanerException.class);
      try (Job next = job().items(List.of("next")).fill()) {
        assertThat(next.results().map(Result::output)).containsExactly("next");
      }
    }
  }

  @Test
  @Timeout(600)
  void aHundredStartsLeaveNoThreadNoHeapAndNoProperty() throws InterruptedException {
    // The rate leaves items for all the workers.
    job().items(Collections.nCopies(10_000, "a")).rate("20/s").fill().close();
    Map<Object, Object> properties = Map.copyOf(System.getProperties());
    // The first ones load classes, and start the JDK's own threads.
    startAndClose(5);
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    long heap = usedHeap();

    startAndClose(100);

    await()
        .pollInSameThread()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(() -> {
          assertThat(Thread.getAllStackTraces().keySet())
              .filteredOn(it -> !it.getName().startsWith("ForkJoinPool"))
              .isSubsetOf(threads);
          assertThat(usedHeap() - heap).isLessThan(MAX_HEAP_GROWTH);
        });
    assertThat(Map.copyOf(System.getProperties())).isEqualTo(properties);
  }

  private void startAndClose(int times) throws InterruptedException {
    Semaphore running = new Semaphore(0);
    WorkerBuilder builder =
        worker(
                (context, item) -> {
                  running.release();
                  return item;
                })
            .onNotice(notice -> {});
    for (int i = 0; i < times; i++) {
      running.drainPermits();
      try (RunningWorker worker = builder.start()) {
        running.acquire();
      }
    }
  }

  private static long usedHeap() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
