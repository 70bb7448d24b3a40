package io.gleaner.simulation.history.results;

import io.gleaner.simulation.history.results.Machines.Machine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Plays a history step by step, and then brings its Job to an end. */
public final class ResultJudge {
  private static final List<Destination> PRINTED =
      List.of(Destination.STANDARD_OUTPUT, Destination.ORDERED);
  private static final List<Destination> EXPORTED =
      List.of(Destination.JSON_LINES, Destination.TABLE, Destination.FOLDER);

  private record Snapshot(Items items, boolean hasCoordinator) {}

  private final ResultDriver driver;
  private final Machines machines;
  private final Shell shell;
  private final Items items;
  private final Places places;
  private final Coordinators coordinators;
  private final Readers readers;
  private final Set<Integer> failing = new HashSet<>();
  private SplittableRandom random;
  private @Nullable Snapshot snapshot;

  private ResultJudge(ResultHistory history, ResultDriver driver, Path folder) {
    this.driver = driver;
    random = new SplittableRandom(-history.seed());
    machines = new Machines(folder, history.setup().apart());
    shell = new Shell(driver, machines, folder);
    items = new Items(random.nextInt(6, 12));
    places = new Places(history.setup());
    Oracle oracle = new Oracle(history.setup(), items);
    coordinators = new Coordinators(driver.job(), shell, oracle, places, folder);
    readers = new Readers(driver.job(), shell, oracle, places, folder);
  }

  /** Plays a history in an empty folder. A failure is reported with the seed and the steps. */
  public static void play(ResultHistory history, ResultDriver driver, Path folder) {
    ResultJudge judge = new ResultJudge(history, driver, folder);
    try (var _ = judge.shell) {
      judge.begin();
      for (ResultHistory.Step step : history.steps()) {
        judge.take(step);
      }
      judge.finish();
    } catch (AssertionError | IOException | RuntimeException e) {
      throw new AssertionError(
          "seed %s: %s\n%s\n%s\nAt that point: %s"
              .formatted(
                  history.seed(),
                  e instanceof AssertionError ? e.getMessage() : e,
                  history.setup(),
                  judge.shell.transcript(),
                  judge.items),
          e);
    }
  }

  private void begin() throws IOException {
    random.ints(random.nextInt(3), 1, items.total + 1).forEach(failing::add);
    if (random.nextBoolean()) {
      coordinators.fill(anyMachine());
    } else {
      coordinators.start(anyMachine(), 0);
    }
    takeSnapshot();
  }

  private void take(ResultHistory.Step step) throws IOException {
    random = new SplittableRandom(step.choice());
    switch (step.action()) {
      case WORK -> work(random.nextInt(1, 5));
      case READ -> readers.read(anyMachine(), anyOf(PRINTED));
      case EXPORT -> readers.read(anyMachine(), anyOf(EXPORTED));
      case FOLLOW -> follow(random.nextInt(3) == 0 ? items.total : random.nextInt(1, 5));
      case RETRY -> retry();
      case UPDATE -> update();
      case START -> startUnlessRunning();
      case KILL -> kill();
      case REPLACE -> {
        kill();
        startUnlessRunning();
      }
      case SNAPSHOT -> takeSnapshot();
      case ROLL_BACK -> rollBack();
    }
  }

  /** Ends every item, repairs the failed ones, and reads the results on both machines. */
  private void finish() throws IOException {
    startUnlessRunning();
    work(items.total);
    if (!items.failed.isEmpty()) {
      retry();
      startUnlessRunning();
      work(items.total);
    }
    for (Machine machine : Machine.values()) {
      readers.read(machine, anyOf(List.of(Destination.values())));
    }
  }

  private void work(int most) throws IOException {
    int count = Math.min(most, items.unfinished());
    if (count > 0) {
      List<Integer> ended = driver.work(count, failing);
      shell.note(
          "items %s end, of which %s fail"
              .formatted(ended, ended.stream().filter(failing::contains).toList()));
      Oracle.require(ended.size() == count, "the worker has not run %s items", count);
      items.end(ended, failing);
      coordinators.catchUp();
    }
  }

  /** Follows the results while some items end, and stops the reader unless the Job has ended. */
  private void follow(int count) throws IOException {
    Readers.Reader reader =
        readers.start(anyMachine(), anyOf(List.of(Destination.values())), /* follows= */ true);
    reader.started().command().catchUp();
    work(count);
    if (items.unfinished() == 0) {
      readers.judge(reader);
    } else if (reader.started().command().catchUp()) {
      readers.stop(reader);
    } else {
      readers.judgeEarlyExit(reader);
    }
  }

  private void retry() throws IOException {
    if (!items.failed.isEmpty()) {
      failing.removeAll(items.failed);
      shell.run(anyMachine(), List.of("retry", driver.job()));
      items.failed.clear();
    }
  }

  private void update() throws IOException {
    if (!items.done.containsAll(items.everDone)) {
      // An update may adopt results that a rollback has undone, which the model cannot predict.
      return;
    }
    Machine machine = coordinators.machine().orElseGet(this::anyMachine);
    coordinators.kill(/* abruptly= */ false);
    coordinators.start(machine, random.nextInt(1, 4));
  }

  private void startUnlessRunning() throws IOException {
    if (coordinators.machine().isEmpty()) {
      coordinators.start(anyMachine(), 0);
    }
  }

  private void kill() throws IOException {
    Optional<Machine> machine = coordinators.machine();
    coordinators.kill(/* abruptly= */ random.nextInt(4) == 0);
    if (machine.isPresent() && random.nextBoolean()) {
      shell.note(machine.get() + " loses its state folder");
      machines.loseState(machine.get());
    }
  }

  private void takeSnapshot() throws IOException {
    if (items.unfinished() > 0 && items.updates == 0) {
      shell.note("the ledger is saved");
      driver.snapshot();
      snapshot = new Snapshot(items.copy(), places.hasCoordinator);
    }
  }

  /** An update begins another Job, so the ledger is never rolled back after one. */
  private void rollBack() throws IOException {
    Snapshot saved = snapshot;
    if (saved == null || items.updates > 0 || items.unfinished() == items.total) {
      return;
    }
    coordinators.kill(/* abruptly= */ false);
    shell.note("the ledger is rolled back to " + saved.items());
    driver.rollBack();
    items.rollBackTo(saved.items());

    places.hasCoordinator = saved.hasCoordinator();
    Machine machine = anyMachine();
    coordinators.fill(machine);
    coordinators.fill(machine, "--missing");
  }

  private Machine anyMachine() {
    return anyOf(List.of(Machine.values()));
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
