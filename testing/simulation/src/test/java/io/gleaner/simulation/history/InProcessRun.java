package io.gleaner.simulation.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.DryRun;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.ListInput;
import io.gleaner.coordinator.control.NamedJobHome;
import io.gleaner.coordinator.control.Rerun;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.lifecycle.JobHome;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.coordinator.results.output.PrintedResults;
import io.gleaner.coordinator.results.output.ResultTable;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.output.TableDestination;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.options.SettingOptions;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Settings;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * One run of the {@link InProcessDriver}. It stands in for the command line, and takes the same
 * steps.
 */
final class InProcessRun implements Caller, ListInput, RunOwner {
  private static final JobName JOB = new JobName("history");
  private static final Endpoints UNUSED =
      new Endpoints(URI.create("amqp://memory.invalid"), URI.create("redis://memory.invalid"));

  private final Project project;
  private final Driver.Invocation invocation;
  private final MemoryConnector servers;
  private final List<Driver.Attempt> attempts = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<String> err = new CopyOnWriteArrayList<>();
  private boolean planned;

  InProcessRun(Project project, Driver.Invocation invocation, MemoryConnector servers) {
    this.project = project;
    this.invocation = invocation;
    this.servers = servers;
  }

  Driver.Outcome execute() {
    JobLocator locator = new JobLocator(this, Optional.of(UNUSED), Duration.ZERO);
    JobDescription job = describe(locator.folder(JOB)).read(env());
    int exitCode = 0;
    try {
      job.check(Naming.FLAG, SettingOptions::refuse);
      if (invocation.has("--dry-run")) {
        new DryRun(locator, options(job), this, this::printCommands).show(JOB);
      } else {
        exitCode = run(locator, job);
      }
    } catch (GleanerException e) {
      say(String.valueOf(e.getMessage()));
      exitCode = ExitCode.of(e).code();
    }
    if (!servers.points().stoppedAt().isEmpty()) {
      say("stopped before " + servers.points().stoppedAt());
      exitCode = Driver.Outcome.STOPPED;
    }
    return new Driver.Outcome(exitCode, attempts, out.toString(UTF_8), String.join("\n", err));
  }

  private int run(JobLocator locator, JobDescription job) {
    StopSignal stop = servers.points().signal;
    Rerun rerun = new Rerun(options(job), this, null, stop);
    JobHome home =
        new NamedJobHome(locator, JOB, false, it -> rerun.request(it, "run", QueueType.QUORUM));
    WorkerBackend backend =
        (open, listener) -> new SimulatedWorker(servers, project, open, job.handler(), attempts);
    try (JobRun run =
        JobRun.open(
            new StoppableHandover(home, locator.folder(JOB), servers.points()), backend, stop)) {
      planned = rerun.isPlanned();
      run.adopt(this, job, env(), WorkSources.of(job, env()), invocation.has("--new-command"));
      run.start(this);
      try {
        JobSnapshot end = run.runToEnd(this).job();
        servers.points().pass("the end");
        if (!end.ended()) {
          throw new StoppedException();
        }
        run.files().noteShown(run.results().bytes());
        return Verdict.exitCode(end).code();
      } finally {
        run.endFiller(Duration.ZERO);
      }
    }
  }

  private JobDescription describe(StateFolder folder) {
    Settings settings = Settings.NONE.with(JobSettings.COLUMNS, true).with(JobSettings.CHUNK, 0);
    if (project.shape().output()) {
      settings = settings.with(JobSettings.OUTPUT, project.outputTemplate().orElseThrow());
    }

    if (!project.inputTemplates().isEmpty()) {
      settings = settings.with(JobSettings.WHEN_NEWER, project.inputTemplates());
    }
    if (invocation.has("--refresh") || JobFiles.wereRefreshed(folder)) {
      settings = settings.with(JobSettings.PLANNED, true);
    }
    return JobDescription.of(
        ItemFormat.CSV, project.command().stream().map(Bytes::utf8).toList(), settings);
  }

  private RerunOptions options(JobDescription job) {
    List<KeyColumn> key = invocation.has("--key=name") ? List.of(new KeyColumn("name")) : List.of();
    return new RerunOptions(
        invocation.has("--refresh")
            ? RerunOptions.Mode.REFRESH
            : invocation.has("--update") ? RerunOptions.Mode.UPDATE : RerunOptions.Mode.REPEAT,
        job.ledgerSpec(InputRule.RAW),
        new Work(job.handler(), job.command(), job.reading(env()), key, destinations()),
        Optional.empty(),
        WorkSources.of(job, env()),
        invocation.has("--new-command"),
        new Redo(invocation.has("--redo-all"), invocation.redone().map(Set::of).orElse(Set.of())),
        FrontEnd.RUN);
  }

  private void printCommands(ItemCursor items) {
    for (WorkItem item = items.next(); item != null; item = items.next()) {
      out.writeBytes(
          (Project.SCRIPT + " " + SimulatedWorker.sampleOf(item) + "\n").getBytes(UTF_8));
    }
  }

  private ItemSource list() {
    return FileItemSource.open(project.listForOtherFolder(), new ItemCut(ItemFormat.CSV, 1 << 16));
  }

  @Override
  public Map<String, String> env() {
    return project.variables(/* searchPath= */ "");
  }

  @Override
  public FrontEnd frontEnd() {
    return FrontEnd.RUN;
  }

  @Override
  public void say(String sentence) {
    err.add(sentence);
  }

  @Override
  public ServerConnector connector() {
    return servers;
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
    ItemSource list = list();
    return list.items().closing(list::close);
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
    return planned && Spool.hasEnd(files.items()) ? new Spool(files.items()) : list();
  }

  @Override
  public Results openResults(JobFiles files) {
    Results results = Results.open(files, files.results());
    Shape.Destination destination = project.shape().destination();
    if (destination == Shape.Destination.TABLE) {
      results.deliverTo(
          new TableDestination(
              results,
              new ResultTable(
                  project.path(Project.TABLE), false, files::shown, Notices.to(this::say))));
    } else {
      results.deliverTo(
          new PrintedResults(
              results,
              new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN),
              PrintedResults.Style.plain(destination == Shape.Destination.ORDERED),
              !invocation.has("--update")));
    }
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
  public boolean updates() {
    return invocation.has("--update");
  }

  @Override
  public void notice(String sentence) {
    say(sentence);
  }
}
