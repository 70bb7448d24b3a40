package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.items.order.FolderRecords;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.Specs;
import io.gleaner.notation.JobName;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A ledger and a queue in memory, and coordinators that share them; waiting moves the clock. */
@NullMarked
public final class MemoryServers {
  public static final JobName JOB = new JobName("primes");
  public static final LedgerSpec SPEC = Specs.of("{\"items\":\"lines\"}");

  public final MemoryLedgerServer server = new MemoryLedgerServer();
  public final MemoryQueue queue = new MemoryQueue("gleaner.primes");
  public final List<String> notices = new ArrayList<>();

  /** They outlive a coordinator; a note in them goes when a fill is through. */
  public final JobFiles files =
      new JobFiles(
          new StateFolder(JOB, Path.of(System.getProperty("java.io.tmpdir"))),
          UUID.randomUUID().toString());

  public Runnable onPause = () -> {};

  public StopToken stopToken() {
    return duration -> {
      if (!duration.isZero()) {
        server.advance(duration.toMillis());
        onPause.run();
      }
      return true;
    };
  }

  public JobSession open(String holder) {
    return open(holder, SPEC, false);
  }

  public JobSession open(String holder, LedgerSpec spec, boolean newCommand) {
    LedgerCalls calls = connect();
    access().createFor(JOB, calls);
    return JobSession.open(calls, JOB, spec, newCommand, holder);
  }

  public JobSession attach(String holder) {
    return JobSession.attach(connect(), JOB, holder);
  }

  public LedgerCalls connect() {
    return new LedgerCalls(server.connect(), false, stopToken(), Notices.to(notices::add));
  }

  QueueAccess access() {
    return new QueueAccess(queue.admin(), queue::publisher);
  }

  public Filler filler(JobSession session, ItemSource input) {
    return filler(session, input, stopToken());
  }

  /** One that goes on as long as that says. */
  public Filler filler(JobSession session, ItemSource input, StopToken stopToken) {
    return new Filler(
        session, access(), input, new FolderRecords(files), stopToken, Notices.to(notices::add));
  }

  public static ItemSource input(int count) {
    return input(IntStream.range(0, count).mapToObj(i -> Bytes.utf8("item " + i)).toList());
  }

  public static ItemSource input(List<Bytes> items) {
    return new ItemSource() {
      @Override
      public ItemCursor items() {
        return new ItemCursor() {
          private int next;

          @Override
          public @Nullable WorkItem next() {
            return next >= items.size() ? null : new WorkItem(next, items.get(next++));
          }

          @Override
          public void close() {}
        };
      }

      @Override
      public OptionalLong total() {
        return OptionalLong.of(items.size());
      }
    };
  }

  /** An input that begins in its middle, with its last item. */
  public static ItemSource single(WorkItem item) {
    return new ItemSource() {
      @Override
      public ItemCursor items() {
        return new ItemCursor() {
          private @Nullable WorkItem next = item;

          @Override
          public @Nullable WorkItem next() {
            WorkItem now = next;
            next = null;
            return now;
          }

          @Override
          public void close() {}
        };
      }

      @Override
      public OptionalLong total() {
        return OptionalLong.empty();
      }
    };
  }

  public static StopToken stopAfter(int asks) {
    int[] left = {asks};
    return duration -> !duration.equals(Duration.ZERO) || left[0]-- > 0;
  }
}
