package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.joblog.SkippedItems;
import io.gleaner.coordinator.results.output.Decoration;
import io.gleaner.coordinator.results.output.Destination;
import io.gleaner.coordinator.results.output.LiveLines;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.coordinator.results.output.PrintedResults;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Makes standard output a destination of a Job's results.
 *
 * @param skipped what {@code --resume} leaves out of the Job, or null
 * @param again whether results are printed again, except to a file behind {@code >>}
 */
record ResultPrinting(
    ResultPlan.Printing plan, ShownJob job, @Nullable SkippedItems skipped, boolean again) {

  void addTo(Results results, Destination.Content content) {
    if (job.files().folder().hasClientFiles() && isTerminal()) {
      explainPythonObjects();
      return;
    }
    EarlierResults earlier = results.log().earlier();
    boolean printerTags = plan.itemTag() && !isDecorated() && !plan.forClient();
    results.deliverTo(
        new PrintedResults(
            results,
            new OutputPrinter(job.context().out(), printerTags, job.screen(), placeFor(results)),
            new PrintedResults.Style(
                plan.keepOrder(),
                content,
                this::decorate,
                plan.live() ? liveDisplay(results) : null),
            again || !plan.onlyNew() || earlier.rewritten() != null));
    if (plan.onlyNew() && earlier.doneOutsideLedger() > 0 && earlier.shown() > 0) {
      String refresh = job.context().frontEnd() == FrontEnd.RUN ? "gleaner run --refresh or " : "";
      job.context()
          .remark(
              "only the new results are printed. For those of the whole list, use %sgleaner results %s."
                  .formatted(refresh, job.files().folder().job()));
    }
  }

  private boolean isTerminal() {
    return job.context().isOwnOutput() && Terminal.isStandardOutput();
  }

  private void explainPythonObjects() {
    StateFolder state = job.files().folder();
    String how =
        state.remembersCalls()
            ? "make the same calls again with job=\"" + state.job() + "\"."
            : "call gleaner.results(\"" + state.job() + "\").";
    job.context()
        .say("the results are Python objects, which a terminal cannot show. To read them, " + how);
  }

  /** Finds out what standard output has been given before. */
  private OutputPlace placeFor(Results results) {
    OutputPlace place =
        job.context().isOwnOutput() && hasStableOffsets(results)
            ? OutputPlace.ofStandardOutput(job.files()::shown, again)
            : OutputPlace.UNKNOWN;
    if (!again && place.hasOther() && results.bytes() > 0 && !job.files().haveEarlier()) {
      job.context()
          .say(
              "standard output is a file with other content, or was edited: it gets all results, also those that earlier runs have shown.");
    }
    long leftOut = again ? place.countShown(results.log()) : 0;
    if (leftOut > 0) {
      job.context()
          .remark(
              "left out %s that the file behind standard output already has. To print all, use > or a pipe."
                  .formatted(Texts.count(leftOut, "result")));
    }
    return place;
  }

  /**
   * The notes on what was shown refer to offsets, which hold only if every command finds the same
   * lines there.
   */
  private boolean hasStableOffsets(Results results) {
    return job.files().hasLog()
        ? !results.log().isCopied()
        : !results.isIncomplete() && !(results.log().isCopied() && job.files().haveEarlier());
  }

  private LiveLines.Display liveDisplay(Results results) {
    ItemNumbering numbering = results.log().numbering();
    // Gleaner keeps a file for each worker whose standard error it passes on.
    Path relayed = job.files().folder().file(StateEntry.WORKER_LOGS.fileName());
    return new LiveLines.Display(
        new OutputPrinter(job.context().out(), false, job.screen(), OutputPlace.UNKNOWN),
        plan.isTagged()
            ? item -> tagOf(new WorkItem(numbering.toLog(item.index()), item.body()))
            : null,
        isTerminal(),
        Notices.to(job.context()::sayVerbatim),
        worker -> !again && new File(relayed.toFile(), worker + ".log").exists(),
        results.itemNames());
  }

  private Bytes tagOf(WorkItem item) {
    if (plan.customTag() == null) {
      return OutputPrinter.name(item.body());
    }
    long before = skipped == null ? 0 : skipped.before(item.index());
    return plan.customTag().apply(new WorkItem(item.index() + before, item.body()));
  }

  private boolean isDecorated() {
    return plan.customTag() != null || plan.commands();
  }

  private Decoration decorate(ItemResult outcome) {
    if (plan.forClient()) {
      return ClientProtocol.frame(outcome);
    }
    if (!isDecorated()) {
      return Decoration.NONE;
    }
    return new Decoration(
        plan.commands() ? Bytes.latin1(job.command().apply(outcome).latin1() + "\n") : Bytes.EMPTY,
        plan.isTagged() ? tagOf(new WorkItem(outcome.index(), outcome.item())) : null);
  }
}
