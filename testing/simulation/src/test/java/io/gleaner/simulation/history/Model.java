package io.gleaner.simulation.history;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Says which items a refresh must run, from what the user did and which items were seen to start.
 * It uses no code of Gleaner.
 *
 * <p>The answer is a range where the rules leave room: a stopped run may or may not have stored its
 * plan or a result, and either of two equal rows may be the one that left the list. The next
 * refresh settles it.
 */
final class Model {
  /** How many rows need to run. */
  record Need(int least, int most) {}

  /** A successful attempt whose output, if it has one, may still be in place. */
  private static final class Result {
    final Sample sample;
    List<String> inputs;
    final String line;
    final int run;

    /** The versions of the scripts, the variable and the common file. */
    String work;

    /** Whether the Job must still have this result. */
    boolean certain;

    /** Whether a stopped run may have left it to the next to put the output into place. */
    boolean unplaced;

    /** Whether the Job must notice that the input has changed, although it was not declared. */
    boolean watched = true;

    /** Whether the item has edited its undeclared input. */
    boolean edited;

    Result(Sample sample, Project project, String work, int run) {
      this.run = run;
      this.sample = sample;
      this.inputs = project.inputVersions(sample);
      this.line = project.result(sample);
      this.work = work;
    }
  }

  /** The version of an input that an item has edited since. */
  private static final String EDITED = "edited";

  private final Project project;
  private final List<Result> results = new ArrayList<>();

  /** The lists of the last whole refresh and of the runs since. */
  private final List<Sheet> recentLists = new ArrayList<>();

  /** The work of the same runs. */
  private final Set<String> recentWork = new HashSet<>();

  private final boolean passesVariables;
  private int runs;

  Model(Project project, boolean passesVariables) {
    this.project = project;
    this.passesVariables = passesVariables;
  }

  private String work() {
    Map<String, String> around = project.surroundings();
    return project.script()
        + around.get(Project.COMMON_FILE)
        + (passesVariables ? around.get(Project.VARIABLE) : "");
  }

  Need need(Sample sample) {
    int rows = rows(project.sheet(), sample);
    int candidates =
        recentLists.stream().mapToInt(list -> rows(list, sample)).reduce(rows, Math::max);
    List<Result> valid = valid(sample);
    int certain = (int) valid.stream().filter(it -> it.certain && hasSameInputs(it)).count();
    return new Need(
        Math.max(0, rows - valid.size()), Math.min(rows, Math.max(0, candidates - certain)));
  }

  /**
   * Returns the results that may stand for a sample. They differ from a fresh one only after an
   * input was deleted, a file that several items write has changed, or {@code --new-command} was
   * given.
   */
  List<String> acceptedLines(Sample sample) {
    return valid(sample).stream().map(it -> it.line).toList();
  }

  /** Records that the user has declared the inputs. */
  void inputsDeclared() {
    results.forEach(it -> it.watched &= !it.edited);
    doubt(it -> !it.watched);
  }

  /** Records that the items which succeeded in the last run have edited their first inputs. */
  void editedInPlace(List<Sample> succeeded) {
    Set<String> edited =
        succeeded.stream()
            .flatMap(it -> project.inputsOf(it).stream().limit(1))
            .collect(Collectors.toSet());
    for (Result result : results) {
      if (result.run == runs && !project.declaresInputs()) {
        result.edited = true;
      } else if (project.inputsOf(result.sample).stream().anyMatch(edited::contains)) {
        result.inputs = new ArrayList<>(result.inputs);
        result.inputs.set(0, EDITED);
        // A file that several items write may be their log.
        result.watched &= !result.edited;
      }
    }
    for (Result result : results) {
      result.watched &=
          !result.edited
              || results.stream()
                  .noneMatch(it -> it != result && it.sample.reads().equals(result.sample.reads()));
    }
  }

  boolean mustAskAboutWork() {
    return project.sheet().samples().stream()
        .flatMap(it -> valid(it).stream())
        .anyMatch(it -> it.certain && !it.work.equals(work()));
  }

  boolean mayAskAboutWork() {
    return recentWork.stream().anyMatch(it -> !it.equals(work()));
  }

  /** Returns whether there is no doubt which result {@code --redo} discards for a sample. */
  boolean isUnique(Sample sample) {
    return rows(project.sheet(), sample) == 1 && of(sample).size() == 1;
  }

  void outputLost(String name) {
    if (project.shape().output()) {
      results.removeIf(it -> it.sample.name().equals(name) && !it.unplaced);
      doubt(it -> it.sample.name().equals(name));
    }
  }

  /** Applies the options of a refresh that is not refused. */
  void choose(Driver.Invocation refresh) {
    if (refresh.has("--new-command")) {
      results.forEach(it -> it.work = work());
    }
    results.removeIf(it -> refresh.has("--redo-all") || !it.work.equals(work()));
    refresh
        .redone()
        .ifPresent(
            number -> results.removeAll(of(project.sheet().samples().get(number.intValue() - 1))));
  }

  /**
   * Allows for a redo that was complete when it was stopped, so that repeating it begins another.
   */
  void mayRedo(List<Sample> samples) {
    doubt(it -> samples.contains(it.sample));
  }

  /**
   * Records a refresh that ran to its end.
   *
   * @param kept a sample for each row that had a result without running
   */
  void refreshed(Driver.Outcome outcome, List<Sample> kept) {
    for (Sample sample : Set.copyOf(project.sheet().samples())) {
      int count = Collections.frequency(kept, sample);
      List<Result> used =
          valid(sample).stream()
              .sorted(Comparator.comparing(it -> !it.certain))
              .limit(count)
              .toList();
      if (count < rows(project.sheet(), sample)) {
        doubt(it -> it.sample.equals(sample));
      }
      used.forEach(it -> it.certain = it.watched || !project.declaresInputs());
    }
    results.forEach(it -> it.unplaced = false);
    recentLists.clear();
    recentWork.clear();
    add(outcome, /* judged= */ true);
  }

  /**
   * Records a run that was stopped, or had no {@code --refresh}. Its choice of items is not judged.
   */
  void ran(Driver.Invocation invocation, Driver.Outcome outcome) {
    List<Sample> listed = project.sheet().samples();
    doubt(it -> listed.contains(it.sample) && !isValid(it));
    if (!invocation.has("--refresh")) {
      doubt(it -> outcome.started().contains(it.sample));
      if (outcome.exitCode() == Driver.Outcome.STOPPED) {
        // By the released rule, any new entry makes a folder newer, so the run may have planned
        // these again.
        doubt(it -> listed.contains(it.sample) && hasHiddenFolder(it.sample));
      }
    }
    add(outcome, /* judged= */ false);
  }

  private void add(Driver.Outcome outcome, boolean judged) {
    runs++;
    recentLists.add(project.sheet());
    recentWork.add(work());
    for (Driver.Attempt attempt : outcome.attempts()) {
      if (attempt.succeeded()) {
        Predicate<Result> overwritten =
            it -> project.shape().output() && it.sample.name().equals(attempt.sample().name());
        results.removeIf(overwritten.and(it -> attempt.committed()));
        doubt(overwritten);
        Result result = new Result(attempt.sample(), project, work(), runs);
        result.watched = judged || project.declaresInputs();
        result.certain = attempt.committed();
        result.unplaced = outcome.exitCode() == Driver.Outcome.STOPPED;
        results.add(result);
      }
    }
  }

  private boolean hasHiddenFolder(Sample sample) {
    return project.inputsOf(sample).stream()
        .anyMatch(input -> Files.isDirectory(project.path(input + "/.cache")));
  }

  private void doubt(Predicate<Result> which) {
    results.stream().filter(which).forEach(it -> it.certain = false);
  }

  private List<Result> of(Sample sample) {
    return results.stream().filter(it -> it.sample.equals(sample)).toList();
  }

  private List<Result> valid(Sample sample) {
    return of(sample).stream().filter(this::isValid).toList();
  }

  private boolean isValid(Result result) {
    return !result.watched || hasSameInputs(result);
  }

  private boolean hasSameInputs(Result result) {
    List<String> now = project.inputVersions(result.sample);
    return IntStream.range(0, now.size())
        .allMatch(i -> now.get(i).equals(Project.GONE) || now.get(i).equals(result.inputs.get(i)));
  }

  private static int rows(Sheet list, Sample sample) {
    return Collections.frequency(list.samples(), sample);
  }
}
