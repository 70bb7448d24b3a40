package io.gleaner.simulation.history.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.simulation.history.files.FileDriver.Outcome;
import io.gleaner.simulation.history.files.FileHistory.Job;
import io.gleaner.simulation.history.files.FileHistory.Run;
import io.gleaner.simulation.history.files.FileHistory.Step;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Plays a history, and checks after each step that the user's files are still there, except where
 * the rules let them go, and that no half of an output was delivered.
 */
public final class FileJudge {
  /** Any other refusal is a fault of the driver, and would leave nothing to judge. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "Cannot write a table|Cannot append|is in use by another run|has the results of|with empty ones"
              + "|not the input that this job was started with|could never be up to date together"
              + "|so one would replace the other|which is the input of");

  private final FileHistory history;
  private final FileDriver driver;
  private final Site site;
  private final List<Path> areas = new ArrayList<>();
  private final User user;
  private final OutputModel outputs;
  private final Map<String, ResultModel> results = new HashMap<>();
  private final Map<Job, Integer> deletions = new HashMap<>();

  /** The items of killed runs, whose outputs a later command may put in place. */
  private final Map<Job, List<OutputModel.Item>> uncollected = new HashMap<>();

  private final List<String> log = new ArrayList<>();

  private FileJudge(FileHistory history, FileDriver driver, Site site) {
    this.history = history;
    this.driver = driver;
    this.site = site;
    areas.addAll(site.areas());
    driver.host().ifPresent(host -> areas.addAll(List.of(host.cache(), host.temporary())));
    user = new User(site, areas);
    outputs = new OutputModel(site, history.patterns());
  }

  /** Plays the history. A failure names the seed, and lists the steps with Gleaner's messages. */
  public static void play(FileHistory history, FileDriver driver, Site site) throws IOException {
    FileJudge judge = new FileJudge(history, driver, site);
    try {
      judge.plant();
      for (Step step : history.steps()) {
        judge.judge(step);
      }
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          "Seed %d: %s%n%s, sent=%s%n%s"
              .formatted(
                  history.seed(),
                  e.getMessage(),
                  history.patterns(),
                  history.sent(),
                  String.join("\n", judge.log)),
          e);
    }
  }

  private void plant() throws IOException {
    Planting planting = new Planting(site, user, new SplittableRandom(~history.seed()));
    List<Run> runs =
        history.steps().stream()
            .flatMap(FileJudge::parts)
            .filter(Run.class::isInstance)
            .map(Run.class::cast)
            .toList();
    planting.plant(history.patterns(), runs);
    for (FileDriver.Host host : driver.host().stream().toList()) {
      planting.plantCache(host.cache());
      planting.plantTemporary(host.temporary());
    }
    for (Path area : areas) {
      User.age(area);
    }
    driver.planted();
  }

  private static Stream<Step> parts(Step step) {
    return Stream.concat(
        Stream.of(step), step instanceof Run run ? run.meanwhile().stream() : Stream.empty());
  }

  private void judge(Step step) throws IOException {
    Snapshot before = Snapshot.of(areas);
    if (step instanceof FileHistory.Edit edit) {
      for (User.Change change : user.edit(before, new SplittableRandom(edit.choice()))) {
        log.add("edit %s, with %s".formatted(name(change.path()), change.mark()));
        outputs.edited(change);
        results.values().forEach(model -> model.edited(change));
      }
      return;
    }
    List<OutputModel.Write> writes = outputs.writesOf(parts(step).flatMap(this::itemsOf).toList());
    take(step, before);
    Snapshot after = Snapshot.of(areas);
    List<String> faults = findLosses(before, after, writes);
    results.values().forEach(model -> faults.addAll(model.findLosses(after)));
    after
        .texts()
        .forEach((path, text) -> {
          if (isDelivered(site, path) && text.contains("begun by") != text.contains("ended by")) {
            faults.add(name(path) + " is half of an output");
          }
        });
    if (!faults.isEmpty()) {
      throw new AssertionError(String.join("; ", faults));
    }
  }

  /**
   * Returns whether a path is in the working folder, and is neither the script nor an attempt's.
   */
  static boolean isDelivered(Site site, Path path) {
    return path.startsWith(site.work())
        && !path.endsWith(Site.SCRIPT)
        && !("/" + site.work().relativize(path)).matches(".*/\\.gleaner(-failed)?\\..*");
  }

  private Stream<OutputModel.Item> itemsOf(Step step) {
    if (step instanceof Run run) {
      return Stream.concat(
          uncollectedOf(run.job()).stream(),
          run.rows().stream()
              .map(row -> new OutputModel.Item(row, maker(run.job()), run.job().isNamed())));
    }
    return step instanceof FileHistory.Collect collect
        ? uncollectedOf(collect.job()).stream()
        : Stream.empty();
  }

  private List<OutputModel.Item> uncollectedOf(Job job) {
    return uncollected.getOrDefault(job, List.of());
  }

  /** Returns the word by which outputs name a Job. A Job that was deleted begins as another. */
  private String maker(Job job) {
    return job.key() + deletions.getOrDefault(job, 0);
  }

  private List<String> findLosses(Snapshot before, Snapshot after, List<OutputModel.Write> writes) {
    List<String> losses = new ArrayList<>();
    Map<String, Path> remaining = after.marks();
    before
        .marks()
        .forEach((mark, place) -> {
          if (results.values().stream().anyMatch(model -> model.knows(mark))) {
            return;
          }
          if (!remaining.containsKey(mark)) {
            if (!outputs.letsGo(mark, place, before.isLink(place), writes)) {
              losses.add("%s is lost, with %s".formatted(name(place), mark));
            }
          } else if (!after.text(place).equals(before.text(place))
              && !OutputModel.mayMove(place, writes)
              && results.values().stream().noneMatch(model -> model.isLatestCopy(place))) {
            losses.add(name(place) + " was moved or changed");
          }
        });
    return losses;
  }

  private void take(Step step, Snapshot before) throws IOException {
    if (step instanceof Run run) {
      run(run, before);
      return;
    }
    log.add(step.toString());
    if (step instanceof FileHistory.Delete delete) {
      assertThat(note(driver.delete(delete.job()))).as("the exit code of delete").isZero();
      deletions.merge(delete.job(), 1, Integer::sum);
      uncollected.remove(delete.job());
    } else if (step instanceof FileHistory.Collect collect) {
      note(driver.collect(collect.job()));
    } else {
      User.age(site.cache());
      driver.useCache();
    }
  }

  private void run(Run run, Snapshot before) throws IOException {
    Job job = run.job();
    log.add(
        "run %s as %s, stamp %d, %s %s, pausing row %d"
            .formatted(job, maker(job), run.stamp(), run.options(), run.rows(), run.pausedRow()));
    Optional<ResultModel> destination =
        Optional.of(job.results())
            .filter(name -> !name.isEmpty())
            .map(name ->
                results.computeIfAbsent(name, it -> new ResultModel(site.work().resolve(it))));
    AtomicBoolean taken = new AtomicBoolean();
    Runnable meanwhile =
        () -> {
          try {
            if (run.meanwhile().isPresent() && !taken.getAndSet(true)) {
              log.add("meanwhile:");
              take(run.meanwhile().get(), before);
            }
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        };
    driver.gate(job).close(maker(job), run);
    Outcome outcome;
    try {
      outcome = driver.run(run, meanwhile);
    } finally {
      driver.gate(job).open();
    }
    int exitCode = note(outcome);
    boolean refused = REFUSAL.matcher(outcome.messages()).find();
    if (!refused) {
      assertThat(exitCode).as("the exit code of the run").isIn(0, 3, Outcome.KILLED);
    }
    if (exitCode == Outcome.KILLED && job.isNamed()) {
      uncollected.put(job, itemsOf(run).toList());
    } else if (!refused) {
      uncollected.remove(job);
    }
    // A declared input lets items be skipped, whose results are then empty.
    boolean foreseeable = exitCode == 0 && !job.isNamed() && !history.patterns().declared();
    String given = foreseeable ? maker(job) + run.stamp() + run.rows() : "";
    destination.ifPresent(model -> model.ran(maker(job), job.isNamed(), given, before));
    meanwhile.run();
  }

  private int note(Outcome outcome) {
    log.add(
        ("exit code " + outcome.exitCode() + "\n" + outcome.messages()).indent(4).stripTrailing());
    return outcome.exitCode();
  }

  private Path name(Path path) {
    return path.startsWith(site.root()) ? site.root().relativize(path) : path;
  }
}
