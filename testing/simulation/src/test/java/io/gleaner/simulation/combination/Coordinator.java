package io.gleaner.simulation.combination;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Takes the steps of {@code gleaner run} for one list, on a thread of this process. */
final class Coordinator implements Caller, ListInput, RunOwner, AutoCloseable {

  private final DrawnOptions options;
  private final Observations seen;
  private final Path list;
  private final @Nullable Producer producer;
  private final StopSignal stop = new StopSignal();
  private final CompletableFuture<JobSession> session = new CompletableFuture<>();
  private final CompletableFuture<Ending> ending = new CompletableFuture<>();
  private @Nullable Thread thread;
  private @Nullable JobSession opened;
  private boolean planned;

  /** The Job's final state, and all the results that its user gets. */
  record Ending(JobSnapshot job, List<ItemResult> results) {}

  Coordinator(DrawnOptions options, List<String> lines, Observations seen) throws IOException {
    this.options = options;
    this.seen = seen;
    this.list = Files.write(options.folder().resolve("list.jsonl"), lines);
    this.producer = options.draw().has(Feature.MESSAGES) ? new Producer(options) : null;
    if (producer != null) {
      producer.publish(lines);
    }
  }

  void start(JobName name, JobDescription job, Endpoints servers) {
    thread =
        Background.run(
            "coordinator",
            () -> ending.complete(run(name, job, servers)),
            ending::completeExceptionally);
  }

  /** Returns the run's end once it has come, or throws the run's error. */
  Optional<Ending> ending() {
    return ending.isDone() ? Optional.of(ending.join()) : Optional.empty();
  }

  /** Controls the Job from another thread, as the Java API does. */
  Future<?> control(Function<JobSession, ?> action) {
    return session
        .thenApplyAsync(action, task -> DaemonThreads.start("control", task))
        .whenComplete((result, error) -> {
          if (error != null) {
            ending.completeExceptionally(error);
          }
        });
  }

  private Ending run(JobName name, JobDescription job, Endpoints servers) {
    ListInput input = producer == null ? this : producer.messages();
    Rerun rerun = new Rerun(rerunOptions(job), input, null, stop);
    JobHome home =
        new NamedJobHome(
            new JobLocator(this, Optional.of(servers), Duration.ofMinutes(1)),
            name,
            false,
            it -> rerun.request(it, "run", QueueType.QUORUM));
    WorkerBackend backend =
        (open, listener) ->
            new UnequalPool(
                options.draw(),
                new ThreadLauncher(options, job, open, listener, seen),
                Notices.to(this::say));
    try (JobRun run = JobRun.open(home, backend, stop)) {
      planned = rerun.isPlanned();
      opened = run.session();
      run.adopt(this, job, env(), WorkSources.of(job, env()), false);
      run.start(this);
      session.complete(run.session());
      try {
        JobSnapshot end = run.runToEnd(this).job();
        List<ItemResult> results = new ArrayList<>();
        run.results().recall(results::add);
        return new Ending(end, results);
      } finally {
        run.endFiller(Duration.ZERO);
      }
    }
  }

  private RerunOptions rerunOptions(JobDescription job) {
    return new RerunOptions(
        options.draw().has(Feature.REFRESH) ? RerunOptions.Mode.REFRESH : RerunOptions.Mode.REPEAT,
        job.ledgerSpec(InputRule.RAW),
        new Work(job.handler(), job.command(), job.reading(env()), List.of(), List.of()),
        Optional.empty(),
        WorkSources.of(job, env()),
        false,
        new Redo(false, Set.of()),
        FrontEnd.RUN);
  }

  private ItemSource openList() {
    return FileItemSource.open(list, new ItemCut(ItemFormat.JSONL, 1 << 16));
  }

  @Override
  public Map<String, String> env() {
    return Map.of("XDG_STATE_HOME", options.folder().resolve("state").toString());
  }

  @Override
  public FrontEnd frontEnd() {
    return FrontEnd.RUN;
  }

  @Override
  public void say(String sentence) {
    seen.note(sentence);
    seen.notices.add(sentence);
  }

  @Override
  public void notice(String sentence) {
    say(sentence);
  }

  @Override
  public void progress(JobSnapshot job, OptionalLong total) {
    seen.report(job);
  }

  @Override
  public InputRule wantedRule() {
    return InputRule.RAW;
  }

  @Override
  public void follow(InputRule rule) {
    // Every rule reads this list alike.
  }

  @Override
  public ItemCursor read(boolean hasResults) {
    ItemSource source = openList();
    return source.items().closing(source::close);
  }

  @Override
  public ItemSource openInput(JobFiles files) {
    if (producer != null) {
      return producer.messages().open(Objects.requireNonNull(opened), files);
    }
    return planned ? new Spool(files.items()) : openList();
  }

  @Override
  public Results openResults(JobFiles files) {
    Results results = Results.open(files, files.results());
    results.tell(seen::collect);
    return results;
  }

  @Override
  public boolean comparesInput() {
    return !planned;
  }

  @Override
  public boolean isPlanned() {
    return planned;
  }

  @Override
  public void close() {
    stop.request();
    Background.join(thread, Duration.ofMinutes(1));
    if (producer != null) {
      producer.close();
    }
  }
}
