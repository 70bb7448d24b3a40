package io.gleaner.coordinator.items.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MemoryServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.coordinator.lifecycle.ItemFlow;
import io.gleaner.coordinator.lifecycle.PollingLoop;
import io.gleaner.coordinator.lifecycle.RunEnd;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Timeout(60)
class BlockedFillerTest {
  @TempDir private Path folder;
  private final MemoryServers stage = new MemoryServers();

  /** Else nobody would take the results of the workers who make room in the broker. */
  @Test
  void aFillerThatABrokerBlocksDoesNotHoldUpTheNextOne() throws Exception {
    BlockedPublisher blocked = new BlockedPublisher();
    QueueAccess access = new QueueAccess(stage.queue.admin(), (uid, awaitsRoom) -> blocked);
    StopSignal stop = new StopSignal();
    try (JobSession session = stage.open("a");
        Results results = Results.open(stage.files, folder.resolve("results"))) {
      Filler filler =
          new Filler(
              session,
              access,
              MemoryServers.input(5),
              new FolderRecords(stage.files),
              stop,
              Notices.to(stage.notices::add));
      PollingLoop loop =
          new PollingLoop(session, stop, (job, total) -> {}, Notices.to(stage.notices::add));
      ItemFlow runner = new ItemFlow(session, loop, stop);
      CompletableFuture<RunEnd> end =
          CompletableFuture.supplyAsync(() ->
              runner.run(filler, results, new WorkersElsewhere(job -> Optional.empty(), () -> {})));
      blocked.reached.await();
      stop.request();
      assertThat(end.get().job().view().phase()).isEqualTo(Phase.ACTIVE);
      runner.endFiller(Duration.ZERO);
    }
  }

  @Test
  void whatIsTriedOutOnABlockedBrokerEndsWithItsFiller() throws Exception {
    CountDownLatch reached = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    QueueAdmin blocked =
        new ForwardingAdmin(stage.queue.admin()) {
          @Override
          public void verifyRedelivery() {
            reached.countDown();
            try {
              new CountDownLatch(1).await();
            } catch (InterruptedException e) {
              interrupted.countDown();
              Thread.currentThread().interrupt();
              throw GleanerException.unreachable("Trying out was interrupted.", e);
            }
          }
        };
    QueueAccess access = new QueueAccess(blocked, stage.queue::publisher);
    StopSignal stop = new StopSignal();
    try (JobSession session = stage.open("a")) {
      session.lead();
      Filler filler =
          new Filler(
              session,
              access,
              MemoryServers.input(5),
              new FolderRecords(stage.files),
              stop,
              Notices.to(stage.notices::add));
      Thread filling = Background.run("filler", () -> filler.fill(true), error -> {});
      reached.await();
      filling.interrupt();
      filling.join();
      interrupted.await();
      assertThat(session.summary().total()).as("not sealed without the proof").isNegative();
    }
  }

  /** As RabbitMQ's client while the broker has no room. */
  private static final class BlockedPublisher implements ItemPublisher {
    final CountDownLatch reached = new CountDownLatch(1);

    @Override
    public void publish(WorkItem item) {
      reached.countDown();
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw GleanerException.unreachable("Publishing was interrupted.", e);
      }
    }

    @Override
    public void publish(List<WorkItem> chunk) {
      publish(chunk.get(0));
    }

    @Override
    public long confirmedBelow() {
      return 0;
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
