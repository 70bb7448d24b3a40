package io.gleaner.simulation.history.files;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.coordinator.results.output.ResultTable;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.output.TableDestination;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run in this process. It stands in for the command line, and takes the same steps. */
final class InProcessFileRun implements ListInput, RunOwner {
  private final MemoryCaller caller;
  private final JobName name;
  private final JobDescription job;
  private final Path list;
  private final Optional<Path> destination;
  private boolean planned;
  private @Nullable JobFiles files;

  InProcessFileRun(
      MemoryCaller caller,
      JobName name,
      JobDescription job,
      Path list,
      Optional<Path> destination) {
    this.caller = caller;
    this.name = name;
    this.job = job;
    this.list = list;
    this.destination = destination;
  }

  /** Runs the Job with the options that vary from run to run, and returns the exit code. */
  int run(List<String> options, WorkerBackend backend) {
    destination.filter(ResultTable::isMeantBy).ifPresent(ResultTable::check);
    StopSignal stop = new StopSignal();
    Rerun rerun = new Rerun(rerunOptions(options), this, null, stop);
    JobHome home =
        new NamedJobHome(
            caller.locator(), name, false, it -> rerun.request(it, "run", QueueType.QUORUM));
    try (JobRun run = JobRun.open(home, backend, stop)) {
      planned = rerun.isPlanned();
      run.adopt(
          this, job, caller.env(), WorkSources.of(job, caller.env()), /* newCommand= */ false);
      run.start(this);
      try {
        JobSnapshot end = run.runToEnd(this).job();
        if (!end.ended()) {
          return FileDriver.Outcome.KILLED;
        }
        run.files().noteShown(run.results().bytes());
        return Verdict.exitCode(end).code();
      } finally {
        run.endFiller(Duration.ZERO);
      }
    }
  }

  private RerunOptions rerunOptions(List<String> options) {
    return new RerunOptions(
        options.contains("--refresh")
            ? RerunOptions.Mode.REFRESH
            : options.contains("--update") ? RerunOptions.Mode.UPDATE : RerunOptions.Mode.REPEAT,
        job.ledgerSpec(InputRule.RAW),
        new Work(
            job.handler(), job.command(), job.reading(caller.env()), List.of(), destinations()),
        Optional.empty(),
        WorkSources.of(job, caller.env()),
        /* newCommand= */ false,
        new Redo(options.contains("--redo-all"), Set.of()),
        FrontEnd.RUN);
  }

  @Override
  public Results openResults(JobFiles files) {
    this.files = files;
    return Results.open(files, files.results());
  }

  @Override
  public void addDestinations(Results results) {
    destination.ifPresent(file -> addDestination(results, file));
  }

  @Override
  public Optional<Path> replacedResults() {
    return destination.filter(file ->
        ResultTable.isMeantBy(file)
            ? ResultTable.hasOutput(file)
            : ResultLog.hasUnnamedOutput(file));
  }

  private void addDestination(Results results, Path file) {
    ResultBackups backups = new ResultBackups(caller);
    if (ResultTable.isMeantBy(file)) {
      results.deliverTo(
          new TableDestination(
              results, new ResultTable(file, false, Objects.requireNonNull(files)::shown, caller)));
      return;
    }
    results.afterClosing(backups.keepReplacedLines(file, results.log().earlier().uid()));
    results.deliverTo(new LinesDestination(results.log(), file));
  }

  private ItemSource openList() {
    return FileItemSource.open(list, new ItemCut(ItemFormat.CSV, 1 << 16));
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
  public boolean mayBeRenumbered() {
    return true;
  }

  @Override
  public boolean canReadAgain() {
    return true;
  }

  @Override
  public ItemSource openInput(JobFiles files) {
    return planned && Spool.hasEnd(files.items()) ? new Spool(files.items()) : openList();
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
  public void notice(String sentence) {
    caller.say(sentence);
  }
}
