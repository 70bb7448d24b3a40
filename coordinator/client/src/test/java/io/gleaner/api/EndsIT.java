package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Who handles the end of a submitted Job, and who learns that nobody does. */
class EndsIT extends ClientFixture {
  private final List<String> ends = new CopyOnWriteArrayList<>();
  private final Map<String, Standstill> heard = new ConcurrentHashMap<>();
  private final WorkerListener listener =
      new WorkerListener() {
        @Override
        public void jobStandsStill(String job, Standstill standstill) {
          heard.put(job, standstill);
        }
      };

  @Test
  void aWorkerWithoutOnEndLeavesTheEndsOfAClientWithOneAlone() throws InterruptedException {
    WorkerBuilder notStarted = worker(client).onEnd(end -> ends.add(end.name()));
    GleanerClient older = replica();
    worker(older).start();

    Job marked = client.job(name).items(ids(2)).submit();
    marked.await();
    Job unmarked = older.job(name + "2").items(ids(2)).submit();
    await(() -> unmarked.summary().endHandled());
    assertThat(marked.summary().endHandled()).isFalse();
    notStarted.start();

    await(() -> marked.summary().endHandled());
    assertThat(ends).containsExactly(name);
  }

  @Test
  void aWorkerWithOnEndReservesTheEndOfAJobThatItSees() {
    GleanerClient older = replica();
    Job job = older.job(name).items(ids(2)).submit();
    job.suspend();

    worker(client).onEnd(end -> {}).start();

    await(() -> stored(name).submission().orElseThrow().end().needsCallback());
  }

  @Test
  void anOnEndThatKeepsThrowingIsAStandstillUntilItReturns() {
    AtomicBoolean broken = new AtomicBoolean(true);
    RunningWorker worker =
        worker(client)
            .listener(listener)
            .onEnd(end -> {
              if (broken.get()) {
                throw new IOException("no such bucket");
              }
            })
            .start();

    Job job = client.job(name).items(ids(1)).submit();

    await(() -> heard.containsKey(name));
    assertThat(worker.state().standstills()).containsKey(name);
    assertThat(job.standstill().orElseThrow().toString())
        .contains("EndUnhandled", "no such bucket");
    assertThat(job.summary().endHandled()).isFalse();
    broken.set(false);
    await(() -> job.summary().endHandled() && worker.state().standstills().isEmpty());
    assertThat(job.standstill()).isEmpty();
  }

  @Test
  void anOnEndThatHangsDoesNotHoldUpTheNextOne() throws InterruptedException {
    CountDownLatch hanging = new CountDownLatch(1);
    worker(client)
        .onEnd(end -> {
          if (end.name().equals(name)) {
            hanging.countDown();
            new CountDownLatch(1).await();
          }
        })
        .start();
    client.job(name).items(ids(1)).submit();
    hanging.await();

    Job next = client.job(name + "2").items(ids(1)).submit();

    await(() -> next.summary().endHandled());
  }

  @Test
  void theSubmitterReportsAJobThatNoWorkerMatchesUntilOneDoes() {
    GleanerClient impatient =
        replica(new GleanerClient(endpoints(), Json.STANDARD, Duration.ofSeconds(3)));
    impatient.worker(prefix + "export-*").handler(recording).listener(listener).start();

    impatient.job(prefix + "exports-17").items(ids(1)).submit();

    await(() -> heard.containsKey(prefix + "exports-17"));
    assertThat(impatient.standstills().values())
        .extracting(Standstill::cause)
        .containsExactly("NoWorker");
    worker(client).start();
    await(() -> impatient.standstills().isEmpty());
  }
}
