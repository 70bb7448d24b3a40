package io.gleaner.coordinator.cli.run;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.Fill;
import io.gleaner.coordinator.control.FillRequest;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Until;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.failure.FrontEnd;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.notation.JobName;
import io.gleaner.queue.SourceQueue;
import io.gleaner.queue.SourceQueue.Depth;
import io.gleaner.queue.SourceQueue.Subscription;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.Settings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/** A program that fills the Job "j" from a queue until the end message, and dies at one step. */
record KilledFiller(Step fatal) implements Caller, ServerConnector {
  static final int KILLED = 137;

  /** The steps of a filler, after each of which it can be killed. */
  enum Step {
    LOG_CREATED,
    JOB_CREATED,
    RECEIVED,
    SYNCED,
    ACKNOWLEDGED,
    READ,
    MARKED,
    CANCELLED,
    DISCONNECTED,
    ROUND_ENDED,
    PUBLISHED
  }

  /** Takes the step, the queue's name, the log, and a further word for a round of an update. */
  public static void main(String[] args) {
    new KilledFiller(Step.valueOf(args[0])).fill(args[1], Path.of(args[2]), args.length > 3);
  }

  private void fill(String queue, Path log, boolean update) {
    Until until = update ? new Until.Drained() : new Until.EndMessage();
    Duration timeout = Duration.ofMinutes(2);
    MessageSource source =
        new MessageSource(
            queue, Endpoints.sourceBroker(null, env()), log, until, SizeLimits.DEFAULT, timeout);
    MessageList list =
        new MessageList(source, InputRule.forNewJob(true, 0), update, Optional.empty());
    FillRequest request =
        new FillRequest(
            new JobPolicy(Settings.NONE),
            ItemFormat.LINES,
            Chunk.SIZE,
            false,
            List.of(),
            update ? Set.of(FillRequest.Flag.UPDATE) : Set.of(),
            FrontEnd.FILL);
    JobServers servers =
        new JobLocator(this, Endpoints.find(Map.of(), env()), timeout).shared(new JobName("j"));
    Fill fill = Fill.open(servers, request, QueueType.QUORUM, list, null, new StopSignal());
    reached(Step.JOB_CREATED);
    Filler filler = fill.start(new Owner(fill));
    filler.beforePublishing(item -> reached(Step.READ));
    filler.whenMarked(items -> reached(Step.MARKED));
    filler.fill(/* seal= */ false);
    reached(Step.PUBLISHED);
    throw new IllegalStateException("The filler has not reached " + fatal);
  }

  private void reached(Step step) {
    if (step == fatal) {
      Runtime.getRuntime().halt(KILLED);
    }
  }

  @Override
  public Map<String, String> env() {
    return System.getenv();
  }

  @Override
  public void say(String sentence) {
    if (sentence.startsWith("round 1 took")) {
      reached(Step.ROUND_ENDED);
    }
  }

  /** With one name for all, no filler waits for the lead of its dead predecessor to expire. */
  @Override
  public String holder() {
    return "the killed filler";
  }

  @Override
  public ServerConnector connector() {
    return this;
  }

  @Override
  public LedgerCalls ledger(
      JobServers servers, String name, StopToken stop, UpgradeListener listener) {
    return NETWORK.ledger(servers, name, stop, listener);
  }

  @Override
  public QueueAccess queue(JobServers servers, QueueType type, String role) {
    return NETWORK.queue(servers, type, role);
  }

  @Override
  public boolean isApplied(JobServers servers) {
    return false;
  }

  @Override
  public SourceQueue source(ServerUri broker, JobName job, String name) {
    SourceQueue queue = NETWORK.source(broker, job, name);
    return new SourceQueue() {
      private int checks;

      @Override
      public void check() {
        queue.check();
        if (++checks == 2) {
          reached(Step.LOG_CREATED);
        }
      }

      @Override
      public Depth depth() {
        return queue.depth();
      }

      @Override
      public Subscription subscribe(int window, Overflow overflow) {
        return new Watched(
            KilledFiller.this, queue.subscribe(window, overflow), new AtomicBoolean());
      }

      @Override
      public void close() {
        queue.close();
      }
    };
  }

  private record Watched(
      KilledFiller filler, SourceQueue.Subscription messages, AtomicBoolean hasEndMessage)
      implements SourceQueue.Subscription {
    @Override
    public List<SourceQueue.Message> poll(Duration timeout) {
      List<SourceQueue.Message> batch = messages.poll(timeout);
      if (!batch.isEmpty()) {
        filler.reached(Step.RECEIVED);
      }
      if (batch.stream().anyMatch(SourceQueue.Message::isEnd)) {
        hasEndMessage.set(true);
      }
      return batch;
    }

    @Override
    public void acknowledgeThrough(SourceQueue.Message last) {
      filler.reached(Step.SYNCED);
      messages.acknowledgeThrough(last);
      filler.reached(Step.ACKNOWLEDGED);
    }

    @Override
    public void cancel() {
      messages.cancel();
      if (hasEndMessage.get()) {
        filler.reached(Step.CANCELLED);
      }
    }

    @Override
    public boolean isDrained() {
      return messages.isDrained();
    }

    @Override
    public void resume(int window) {
      messages.resume(window);
    }

    @Override
    public void finish() {
      messages.finish();
      filler.reached(Step.DISCONNECTED);
    }

    @Override
    public void close() {
      messages.close();
    }
  }

  private record Owner(Fill fill) implements RunOwner {
    @Override
    public ItemSource openInput(JobFiles files) {
      return fill.openInput(files).orElseThrow();
    }

    @Override
    public Results openResults(JobFiles files) {
      return Results.open(files, files.results());
    }

    @Override
    public boolean comparesInput() {
      return true;
    }

    @Override
    public void notice(String sentence) {}
  }
}
