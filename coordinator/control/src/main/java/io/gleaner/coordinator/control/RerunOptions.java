package io.gleaner.coordinator.control;

import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.results.collect.ResultGap;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.coordinator.revision.Work;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * What a run or a fill wants of the results that its Job's name already has.
 *
 * @param asked the ledger's settings, without a rule for the input
 * @param workingFolder the folder in which the commands run, if it is on this machine
 * @param sources what the results are made from. They are looked at once, so that the plan is
 *     stored with those from which it was made.
 * @param newCommand whether results are kept although the command, its folder or its sources differ
 * @param frontEnd how the caller spells its options
 */
public record RerunOptions(
    Mode mode,
    LedgerSpec asked,
    Work work,
    Optional<Path> workingFolder,
    WorkSources sources,
    boolean newCommand,
    Redo redo,
    FrontEnd frontEnd) {
  /** How the list may differ from the last one, and which items run. */
  public enum Mode {
    /** The list is the same. Finished items run again only for {@code --when-newer}. */
    REPEAT,
    UPDATE,
    REFRESH
  }

  /**
   * Returns the options of a fill, which knows nothing about the work of the Job's workers.
   *
   * @param key the columns that identify an item; empty if the whole item does
   */
  static RerunOptions forFill(Mode mode, LedgerSpec asked, List<KeyColumn> key, FrontEnd frontEnd) {
    Work unknown =
        new Work(HandlerSettings.DEFAULT, List.of(), CommandReading.NONE, key, List.of());
    return new RerunOptions(
        mode,
        asked,
        unknown,
        Optional.empty(),
        WorkSources.NONE,
        /* newCommand= */ false,
        Redo.NOTHING,
        frontEnd);
  }

  /**
   * Throws a configuration error unless these choices go together.
   *
   * @param discardsResults whether the Job keeps no results, and so is redone without a refresh
   */
  public static void check(
      Mode mode,
      boolean named,
      Work work,
      boolean newCommand,
      Redo redo,
      boolean discardsResults,
      FrontEnd frontEnd) {
    String option = spell(frontEnd, mode == Mode.UPDATE ? "--update" : "--refresh", "refresh()");
    String redoAll = spell(frontEnd, "--redo-all", "redoAll()");
    String redoOne = spell(frontEnd, "--redo", "redo()");
    GleanerException.refuseIf(
        mode != Mode.REFRESH && !redo.equals(Redo.NOTHING) && !(discardsResults && redo.all()),
        "%s works only with %s."
            .formatted(redo.all() ? redoAll : redoOne, spell(frontEnd, "--refresh", "refresh()")));
    checkChoice(newCommand, redo.all(), frontEnd);
    GleanerException.refuseIf(
        redo.all() && !redo.numbers().isEmpty(),
        "%s covers every item: leave %s out.".formatted(redoAll, redoOne));
    GleanerException.refuseIf(
        mode != Mode.REPEAT && !named,
        "%s goes by what was done under a name: %s."
            .formatted(option, spell(frontEnd, "add --job NAME", "give the Job one")));
    GleanerException.refuseIf(
        mode == Mode.UPDATE && work.isNumbered(),
        "With --update, {#} would begin at 1 again for the new items: use the item itself.");
    GleanerException.refuseIf(
        mode == Mode.REFRESH && work.isNumbered(),
        "%s cannot be used with {#}, because an item's number changes when the list does: use the item itself, or a column with an id."
            .formatted(option));
  }

  /** Throws a configuration error if the finished items are both to be kept and to be redone. */
  public static void checkChoice(boolean newCommand, boolean redoAll, FrontEnd frontEnd) {
    GleanerException.refuseIf(
        redoAll && newCommand,
        "%s keeps the finished items, and %s runs them again: leave one out."
            .formatted(
                spell(frontEnd, "--new-command", "newCommand()"),
                spell(frontEnd, "--redo-all", "redoAll()")));
  }

  /**
   * Returns a clause for each thing that all results of a Job depend on, and that this run has
   * differently.
   */
  List<String> changesSince(LedgerSpec stored, JobFiles files) {
    List<String> changes = new ArrayList<>(SpecDifference.ofCommand(stored, asked));
    workingFolder
        .map(Path::toString)
        .ifPresent(here ->
            files
                .workingFolder()
                .filter(before -> !before.equals(here))
                .ifPresent(before ->
                    changes.add("its folder was %s and is now %s".formatted(before, here))));
    changes.addAll(
        ResultSources.differences(
            files, sources, isExempt(stored) ? Role::isCode : Role::needsChoice));
    changes.addAll(files.damagedRecords());
    // An input that was forgotten or mistyped would otherwise never be checked again.
    files.declaredInputs().stream()
        .filter(input -> !work.inputTemplates().contains(input))
        .forEach(input ->
            changes.add(
                "its input %s is no longer declared with %s"
                    .formatted(input, spell(frontEnd, "--when-newer", "whenNewer()"))));
    return changes;
  }

  /** Returns a clause for each change of the sources that stops a run without a refresh. */
  List<String> changedSources(LedgerSpec stored, JobFiles files) {
    return isExempt(stored)
        ? List.of()
        : ResultSources.differences(files, sources, Role::needsChoice);
  }

  /**
   * Returns whether old results stand although files or variables have changed. A fill does not
   * know the work, messages outlive deployments, and the Python package compares by itself.
   */
  boolean isExempt(LedgerSpec stored) {
    return sources.equals(WorkSources.NONE)
        || JobParameters.takesMessages(stored)
        || PythonHandler.isPickled(work.handler().handler());
  }

  /** Returns the settings of a Job that reads its input by this rule. */
  LedgerSpec specFor(InputRule rule) {
    return asked.withParameters(JobParameters.withInputRule(asked.parameters(), rule));
  }

  /** Returns whether the user has to choose what becomes of the finished items. */
  boolean needsChoice(List<String> changes, int finished) {
    return !changes.isEmpty() && finished > 0 && !newCommand && !redo.all();
  }

  /** Returns the refusal that asks for that choice. */
  ChoiceNeededException askForChoice(
      JobSnapshot job, JobFiles files, List<String> changes, int finished) {
    // Keeping the results would put one project's results into the other's table.
    boolean mayBeOtherProject =
        workingFolder.isPresent()
            && files
                .workingFolder()
                .filter(before ->
                    !workingFolder.get().toString().equals(before)
                        && new File(before).isDirectory())
                .isPresent();
    String condition =
        mayBeOtherProject
            ? "If this is another project, %s. If it is the same one"
                .formatted(frontEnd.word(Remedy.ANOTHER_NAME))
            : "If that is intended";
    String again =
        mode == Mode.REFRESH
            ? frontEnd.word(Remedy.REDO_ALL)
            : toRunAgain(Remedy.REFRESH_AND_REDO_ALL, job);
    return new ChoiceNeededException(
        job.job(),
        finished,
        changes,
        "%s, %s to run all items again".formatted(condition, again),
        frontEnd);
  }

  /** Returns the instruction that makes results again in a run that does not refresh. */
  String toRunAgain(Remedy refresh, JobSnapshot job) {
    return ChoiceNeededException.toRunAgain(
        refresh, job, work.isNumbered(), mode == Mode.UPDATE, frontEnd);
  }

  /** Returns these options with the choice to run all items again. */
  RerunOptions redoingAll() {
    return new RerunOptions(
        mode, asked, work, workingFolder, sources, newCommand, new Redo(true, Set.of()), frontEnd);
  }

  /**
   * Throws a configuration error if items would run again only because their results are missing,
   * and the user has not asked for that.
   *
   * @param numbered whether the ledger has the whole list, so that the gap names positions in it
   * @param otherWay returns further sentences for the error, each after a space
   */
  void requireResults(ResultGap gap, boolean numbered, Supplier<String> otherWay) {
    boolean refreshes = mode == Mode.REFRESH;

    boolean named =
        gap.forgotten().stream().allMatch(index -> numbered && redo.numbers().contains(index + 1L));
    if (redo.all()
        || redo.missing()
        || named
        || (refreshes && gap.excuse() == ResultGap.Excuse.FIRST_RELEASE)) {
      return;
    }
    throw GleanerException.configuration(
        "Job %s cannot be brought up to date without its earlier results. %s To run those items again, %s.%s"
            .formatted(
                gap.job(),
                gap.describe(),
                refreshes && (frontEnd == FrontEnd.RUN || frontEnd == FrontEnd.PYTHON)
                    ? "add --redo missing"
                    : frontEnd.word(Remedy.REDO_MISSING),
                otherWay.get()));
  }

  /** Returns the notice that a redo is continued instead of begun. */
  String continuedRedoNotice() {
    return "this continues the redo that an earlier run has begun, so what that run has redone is kept. To start over, run the command once without %s, and then with it."
        .formatted(
            redo.all()
                ? spell(frontEnd, "--redo-all", "redoAll()")
                : spell(frontEnd, "--redo", "redo()"));
  }

  private static String spell(FrontEnd frontEnd, String flag, String method) {
    return frontEnd == FrontEnd.JAVA ? method : flag;
  }
}
