package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.results.joblog.ContinuedJobLog;
import io.gleaner.coordinator.results.joblog.JobLog;
import io.gleaner.coordinator.results.joblog.SkippedItems;
import io.gleaner.coordinator.results.output.AppendedFile;
import io.gleaner.coordinator.results.output.Destination;
import io.gleaner.coordinator.results.output.FolderDestination;
import io.gleaner.coordinator.results.output.JobLogDestination;
import io.gleaner.coordinator.results.output.LinesDestination;
import io.gleaner.coordinator.results.output.ResultBackups;
import io.gleaner.coordinator.results.output.ResultTable;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.output.TableDestination;
import io.gleaner.coordinator.results.place.LastingOutput;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Carries out a {@link ResultPlan} for one Job: it opens the log and its destinations. */
public final class ResultDelivery {

  private final ResultPlan plan;
  private final ShownJob job;
  private final JobFiles files;
  private final CliContext context;

  /**
   * What {@code --resume} leaves out of the Job. It is known once the input or the destinations are
   * open.
   */
  private @Nullable SkippedItems skipped;

  /** Creates the delivery without opening anything. */
  public ResultDelivery(ResultPlan plan, ShownJob job) {
    this.plan = plan;
    this.job = job;
    this.files = job.files();
    this.context = job.context();
  }

  /** Opens the log of a run's results, which is always in the state folder. */
  public Results openForRun() {
    ResultPlan.Listing jobLog = plan.jobLog();
    if (jobLog != null
        && jobLog.resume() != null
        && !Files.exists(files.results())
        && !Files.exists(skipNote())) {
      beginResumedJob(jobLog.resume(), jobLog.path());
    }
    return open(files.results());
  }

  /** Opens the log of results for {@code fill --follow}, whose workers run elsewhere. */
  public Results openForFill() {
    Results opened = open(plan.logFile(files, context.env()));
    if (plan.printsAtOnce() && context.isOwnOutput()) {
      AppendedFile.ofStandardOutput().ifPresent(opened.place()::printTo);
    }
    return opened;
  }

  private Results open(Path log) {
    Results opened = Results.open(files, log);
    plan.jsonLines().ifPresent(opened::name);
    if (plan.printsAtOnce() && PodLog.isStandardOutput(context)) {
      opened.place().printTo(LastingOutput.POD_LOG);
    }
    return opened;
  }

  private void beginResumedJob(ResultOptions.Resume resume, Path jobLog) {
    SkippedItems listed = SkippedItems.listedIn(jobLog, resume.rerunFailed());
    if (listed.count() > 0) {
      GleanerException.refuseIf(
          resume.numbered(),
          "With --resume, {#} would begin at 1 again for the remaining items. Resume the earlier Job with --job NAME instead: gleaner status lists it.");
      context.remark(
          "skipping %s listed in %s.".formatted(Texts.count(listed.count(), "item"), jobLog));
    }
    listed.save(skipNote());
  }

  private Path skipNote() {
    return files.shown("job-log");
  }

  /** Returns the input without what {@code --resume} skips. */
  public ItemSource remaining(ItemSource input) {
    skipped = SkippedItems.load(skipNote());
    return skipped == null ? input : skipped.removeFrom(input);
  }

  /** Returns true if {@code --resume} leaves items out of the Job. */
  public boolean skipsItems() {
    return skipped != null && skipped.count() > 0;
  }

  /** Returns the place of {@code --results}, if it has results of which any has output. */
  public Optional<Path> placeWithOutput() {
    return Optional.ofNullable(plan.target())
        .filter(target ->
            switch (target.form()) {
              case FOLDER -> FolderDestination.hasOutput(target.path());
              case TABLE -> ResultTable.hasOutput(target.path());
              case LINES -> ResultLog.hasUnnamedOutput(target.path());
            })
        .map(ResultPlan.Target::path);
  }

  /** Says that an unnamed Job with {@code --when-newer} cannot fill an emptied file again. */
  public void warnOfSkippedOutput() {
    if (plan.target() == null
        && context.isOwnOutput()
        && Terminal.standardOutputFile().filter(file -> file.toFile().length() == 0).isPresent()) {
      context.say(
          "items that --when-newer skips print nothing, so a file written with > loses their earlier results. To get all results each time, add --job NAME --refresh.");
    }
  }

  private ResultBackups backups() {
    return new ResultBackups(context);
  }

  /**
   * Opens the destinations of the results.
   *
   * @param again whether a terminal or a folder gets the results that it has had before
   */
  public void addDestinations(Results results, boolean again) {
    skipped = SkippedItems.load(skipNote());
    if (plan.tracesCommands()) {
      results.tell(outcome -> context.trace(job.command().apply(outcome).text()));
    }
    if (plan.printing() != null) {
      new ResultPrinting(plan.printing(), job, skipped, again)
          .addTo(
              results,
              plan.printsOnlyOutput() ? Destination.Content.OUTPUT : Destination.Content.RESULT);
    }
    ResultPlan.Target target = plan.target();
    if (target != null) {
      switch (target.form()) {
        case FOLDER -> addFolder(results, target.path(), again);
        case LINES -> addLines(results, target.path());
        case TABLE ->
            results.deliverTo(
                new TableDestination(
                    results,
                    new ResultTable(target.path(), target.rawCells(), files::shown, context)));
      }
    }
    if (plan.jobLog() != null) {
      results.deliverTo(jobLog(results.log(), plan.jobLog()));
    }
  }

  private Destination jobLog(ResultLog log, ResultPlan.Listing file) {
    return skipped == null
        ? new JobLogDestination(
            log, new JobLog(file.path(), job.command(), file.parallelExitValues()))
        : new JobLogDestination(
            log,
            new ContinuedJobLog(file.path(), job.command(), file.parallelExitValues(), skipped));
  }

  private void addLines(Results results, Path file) {
    if (results.isLogNamed()) {
      return;
    }
    ResultBackups backups = backups();
    results.afterClosing(backups.keepReplacedLines(file, results.log().earlier().uid()));
    if (!files.folder().job().isGenerated()) {
      results.afterClosing(backups.keepEditedLines(file, files::shown));
    }
    results.deliverTo(new LinesDestination(results.log(), file));
  }

  private void addFolder(Results results, Path path, boolean again) {
    JobName name = files.folder().job();
    backups().keepEditedItems(path, name, results.log().earlier().uid());
    FolderDestination folder = new FolderDestination(results, files, path, again);
    results.deliverTo(folder);
    if (folder.goneCount() > 0) {
      context.say(
          "%s/ is missing %s that it had. To write them again, run gleaner results %s --results %s/"
              .formatted(
                  path,
                  Texts.count(folder.goneCount(), "result"),
                  name,
                  ShellWords.quoted(path.toString())));
    }
  }
}
