package io.gleaner.simulation.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.simulation.history.Driver.Invocation;
import io.gleaner.simulation.history.Driver.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Plays a history, and compares each refresh with its dry run, with the {@link Model}, and with a
 * fresh run in an empty folder.
 */
public final class Judge {
  private static final String IN_PLACE_WARNING = "has changed during the run";

  private final Driver driver;
  private final Path folder;
  private final Project project;
  private final Model model;
  private final Editor editor;
  private final List<String> transcript = new ArrayList<>();
  private int runs;

  /** Whether the last run was a refresh that exited with 0. */
  private boolean complete;

  /** Whether workers may hold results of which the ledger, and so a dry run, knows nothing. */
  private boolean survivors;

  /** Whether a run was stopped since the last refresh, so that items may still be leased. */
  private boolean interrupted;

  private Judge(Shape shape, Driver driver, Path folder) {
    this.driver = driver;
    this.folder = folder;
    this.project = new Project(folder.resolve("project"), shape);
    this.model = new Model(project, driver.passesVariables());
    this.editor = new Editor(project, model::outputLost);
  }

  /** Plays a history in an empty folder. A failure names the seed and shows the steps so far. */
  public static void play(History history, Driver driver, Path folder) {
    Judge judge = new Judge(history.shape(), driver, folder);
    try {
      judge.play(history.steps());
    } catch (AssertionError | RuntimeException | IOException e) {
      throw new AssertionError(
          "Seed %s, %s:%n%s%n%s"
              .formatted(history.seed(), history.shape(), String.join("\n", judge.transcript), e),
          e);
    }
  }

  private void play(List<History.Step> steps) throws IOException {
    transcript.add(editor.list());
    for (History.Step step : steps) {
      Random random = new Random(step.choice());
      if (step.action() instanceof History.Edit edit) {
        transcript.add(edit + " " + editor.apply(edit, random));
      } else if (step.action() instanceof History.Run run) {
        Invocation invocation = new Invocation(options(run, random), step.stop());
        if (run == History.Run.EDIT_IN_PLACE) {
          refreshInPlace(random);
        } else if (invocation.has("--refresh")) {
          refresh(invocation, random);
          if (complete && !project.declaresInputs() && random.nextInt(3) == 0) {
            declareInputs();
          }
        } else {
          runUnjudged(invocation);
        }
      }
    }
    if (!complete) {
      transcript.add("REPAIR " + editor.repair());
      refresh(Invocation.REFRESH, new Random(0));
    }
  }

  private List<String> options(History.Run run, Random random) {
    List<Sample> samples = project.sheet().samples();
    int row = random.nextInt(samples.size());
    return switch (run) {
      case REFRESH, EDIT_IN_PLACE -> List.of("--refresh");
      case REDO ->
          complete
                  && !sharesOutputs()
                  && !model.mayAskAboutWork()
                  && model.isUnique(samples.get(row))
              ? List.of("--refresh", "--redo=" + (row + 1))
              : List.of("--refresh");
      case UPDATE -> List.of("--update");
      case UPDATE_BY_KEY -> List.of("--update", "--key=name");
      case REPEAT -> List.of();
    };
  }

  private boolean sharesOutputs() {
    return project.shape().output() && project.sheet().repeatsName();
  }

  private void refreshInPlace(Random random) throws IOException {
    transcript.add("EDIT_IN_PLACE");
    boolean mustWarn = !interrupted && !project.inputTemplates().isEmpty();
    project.write(Project.IN_PLACE, "");
    Outcome outcome = refresh(Invocation.REFRESH, random);
    Project.delete(project.path(Project.IN_PLACE));
    List<Sample> succeeded =
        outcome.attempts().stream()
            .filter(Driver.Attempt::succeeded)
            .map(Driver.Attempt::sample)
            .toList();
    if (mustWarn && !succeeded.isEmpty()) {
      assertThat(outcome.err()).containsOnlyOnce(IN_PLACE_WARNING);
    }
    model.editedInPlace(succeeded);
  }

  private void declareInputs() throws IOException {
    transcript.add("DECLARE_INPUTS");
    project.declareInputs();
    model.inputsDeclared();
    runJudged(Invocation.REFRESH);
  }

  /** Refreshes as a user would, who corrects what is refused. */
  private Outcome refresh(Invocation wanted, Random random) throws IOException {
    if (sharesOutputs()) {
      requireRefusal("output");
      transcript.add("REMOVE_ROW " + editor.removeRepeatedNames());
    }
    Invocation invocation = wanted;
    if (model.mustAskAboutWork()
        || (model.mayAskAboutWork()
            && run(Invocation.REFRESH.with("--dry-run")).err().contains("plan for --redo-all"))) {
      requireRefusal("--new-command", "--redo-all");
      invocation = wanted.with(random.nextBoolean() ? "--new-command" : "--redo-all");
    }
    model.choose(invocation);
    if (invocation.stop().isEmpty()) {
      return runJudged(invocation);
    }
    Outcome outcome = runUnjudged(invocation);
    // A choice must be durable once an item has started. Until then, the user has to repeat it.
    if (outcome.exitCode() == Outcome.STOPPED
        && invocation.options().size() > 1
        && (outcome.attempts().isEmpty() || random.nextBoolean())) {
      if (project.sheet().samples().stream().allMatch(it -> model.need(it).least() == 0)) {
        model.mayRedo(outcome.started());
      }
      return runJudged(invocation.withoutStop());
    }
    return outcome;
  }

  private void requireRefusal(String... words) throws IOException {
    Outcome outcome = run(Invocation.REFRESH);
    assertThat(outcome.exitCode()).as("the exit code").isEqualTo(Outcome.REFUSED);
    assertThat(outcome.err()).contains(words);
    assertThat(outcome.started()).as("the items that a refused run started").isEmpty();
  }

  private Outcome runUnjudged(Invocation invocation) throws IOException {
    Outcome outcome = run(invocation);
    if (outcome.exitCode() != Outcome.REFUSED || invocation.has("--refresh")) {
      assertThat(outcome.exitCode()).as("the exit code").isIn(0, Outcome.FAILED, Outcome.STOPPED);
    }
    model.ran(invocation, outcome);
    complete = false;
    interrupted |= outcome.exitCode() == Outcome.STOPPED;
    survivors |= driver.workersSurvive() && invocation.stop().filter(Driver.Stop::kill).isPresent();
    return outcome;
  }

  private Outcome runJudged(Invocation invocation) throws IOException {
    boolean isFresh = runs == 0;
    List<Sample> announced = isFresh ? List.of() : dryRun(invocation);
    Outcome outcome = run(invocation);
    assertThat(outcome.exitCode()).as("the exit code").isIn(0, Outcome.FAILED);
    if (survivors) {
      assertThat(outcome.started()).as("the started items, by --dry-run").isSubsetOf(announced);
    } else if (!isFresh) {
      assertThat(outcome.started())
          .as("the started items, by --dry-run")
          .containsExactlyInAnyOrderElementsOf(announced);
    }

    compareWithModel(outcome);
    if (project.inputTemplates().isEmpty() || project.read(Project.IN_PLACE).isEmpty()) {
      assertThat(outcome.err()).doesNotContain(IN_PLACE_WARNING);
    }
    survivors = false;
    interrupted = false;
    complete = outcome.exitCode() == 0;
    if (complete && !isFresh) {
      compareWithFreshRun(outcome);
    }
    return outcome;
  }

  private List<Sample> dryRun(Invocation invocation) throws IOException {
    List<String> before = outputs(project);
    Outcome outcome = run(invocation.with("--dry-run"));
    assertThat(outcome.exitCode()).as("the exit code").isZero();
    assertThat(outcome.started()).as("the items that a dry run started").isEmpty();
    assertThat(outputs(project)).as("the outputs after a dry run").isEqualTo(before);
    return outcome
        .out()
        .lines()
        .map(line -> Sample.parse(line.replaceFirst(".*" + Project.SCRIPT + "'? ", "")))
        .toList();
  }

  private void compareWithModel(Outcome outcome) {
    List<Sample> listed = project.sheet().samples();
    List<String> lines =
        results(project, outcome).stream()
            .filter(line -> line.endsWith(";"))
            .map(line -> line.substring(line.lastIndexOf(',') + 1))
            .toList();
    List<Sample> done = lines.stream().map(Sample::parse).toList();
    assertThat(outcome.started()).as("the started items").isSubsetOf(listed);
    assertThat(done).as("the items with results").isSubsetOf(listed);
    List<String> keptLines = new ArrayList<>(lines);
    for (Driver.Attempt attempt : outcome.attempts()) {
      assertThat(!attempt.succeeded() || keptLines.remove(project.result(attempt.sample())))
          .as("%s has a result", attempt)
          .isTrue();
    }
    List<Sample> kept = keptLines.stream().map(Sample::parse).toList();
    assertThat(outcome.err()).doesNotContain("out of date");
    for (Sample sample : listed) {
      Model.Need need = model.need(sample);
      int needed = Collections.frequency(listed, sample) - Collections.frequency(kept, sample);
      assertThat(needed)
          .as("the rows of '%s' that kept no result, by the model", sample)
          .isBetween(need.least(), need.most());
      assertThat(Collections.frequency(outcome.started(), sample))
          .as("the starts of '%s'", sample)
          .isEqualTo(
              project.declaresInputs() && project.inputVersions(sample).contains(Project.GONE)
                  ? 0
                  : needed);
    }
    assertThat(outcome.exitCode())
        .as("the exit code")
        .isEqualTo(done.size() == listed.size() ? 0 : Outcome.FAILED);
    model.refreshed(outcome, kept);
  }

  private void compareWithFreshRun(Outcome outcome) throws IOException {
    Project empty = project.freshCopy(folder.resolve("fresh-" + runs));
    Outcome fresh = driver.run(empty, Invocation.REFRESH);
    assertThat(fresh.exitCode()).as("the exit code of a fresh run: %s", fresh.err()).isZero();
    List<String> results = withExceptions(results(project, outcome));
    if (project.shape().destination() == Shape.Destination.UNORDERED) {
      assertThat(results)
          .as("the results, by a fresh run")
          .containsExactlyInAnyOrderElementsOf(results(empty, fresh));
    } else {
      assertThat(results).as("the results, by a fresh run").isEqualTo(results(empty, fresh));
    }
    assertThat(withExceptions(outputs(project)))
        .as("the outputs, by a fresh run")
        .isEqualTo(outputs(empty));
  }

  /** Replaces the results that may differ from fresh ones. */
  private List<String> withExceptions(List<String> texts) {
    List<String> replaced = new ArrayList<>(texts);
    for (Sample sample : project.sheet().samples()) {
      for (String line : model.acceptedLines(sample)) {
        replaced.replaceAll(text -> text.replace(line, project.result(sample)));
      }
    }
    return replaced;
  }

  /**
   * Returns the lines of standard output, and those of the table without its timings and folders.
   */
  private static List<String> results(Project where, Outcome outcome) {
    return (outcome.out() + where.read(Project.TABLE).orElse(""))
        .replace(where.path("") + "/", "")
        .replaceAll(",\\d+\\.\\d{3},", ",,")
        .lines()
        .toList();
  }

  private static List<String> outputs(Project where) {
    return where.sheet().samples().stream()
        .filter(it -> where.shape().output())
        .map(it -> where.read(Project.output(it.name())).orElse("missing"))
        .toList();
  }

  private Outcome run(Invocation invocation) throws IOException {
    runs++;
    transcript.add(
        "run "
            + String.join(" ", invocation.options())
            + invocation.stop().map(it -> " " + it).orElse(""));
    Outcome outcome = driver.run(project, invocation);
    outcome.err().lines().forEach(line -> transcript.add("    " + line));
    transcript.add("    exit code %s, started %s".formatted(outcome.exitCode(), outcome.started()));
    return outcome;
  }
}
