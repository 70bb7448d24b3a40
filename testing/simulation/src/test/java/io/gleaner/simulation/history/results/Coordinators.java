package io.gleaner.simulation.history.results;

import io.gleaner.simulation.history.results.Machines.Machine;
import io.gleaner.simulation.history.results.ResultDriver.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs and judges {@code gleaner fill}. At most one coordinator lives at a time. */
final class Coordinators {
  private final String job;
  private final Shell shell;
  private final Oracle oracle;
  private final Setup setup;
  private final Items items;
  private final Places places;
  private final Path folder;

  /** The items whose results any coordinator has printed. */
  private final Set<Integer> printed = new HashSet<>();

  private Shell.@Nullable Started live;
  private Delivery before = new Delivery(List.of());

  Coordinators(String job, Shell shell, Oracle oracle, Places places, Path folder) {
    this.job = job;
    this.shell = shell;
    this.oracle = oracle;
    this.setup = oracle.setup();
    this.items = oracle.items();
    this.places = places;
    this.folder = folder;
  }

  /** Returns the machine of the coordinator that is running. */
  Optional<Machine> machine() {
    return Optional.ofNullable(live).map(it -> it.state().machine());
  }

  /** Publishes the items without collecting any results. */
  void fill(Machine machine, String... options) throws IOException {
    List<String> words = fillCommand(items.total);
    words.addAll(List.of(options));
    shell.run(machine, words);
  }

  /**
   * Starts a coordinator. Once the list has been updated, each one gets {@code --update}, as it
   * does in a manifest.
   *
   * @param added the number of items to add to the list
   */
  void start(Machine machine, int added) throws IOException {
    boolean updates = added > 0 || items.updates > 0;
    List<String> words = fillCommand(items.total + added);
    words.addAll(List.of("--follow", "--progress", "json"));
    words.addAll(setup.destination().options(stem()));
    if (setup.jobLog()) {
      words.addAll(List.of("--joblog", jobLog().toString()));
    }
    if (updates) {
      words.add("--update");
    }
    before = Delivery.read(setup.destination(), stem(), "");
    Shell.Started started = shell.start(machine, setup.pods(), words);
    boolean runs = started.command().catchUp();
    if (updates && !runs && started.command().await().exitCode() == 2) {
      judgeRefusal(started);
      return;
    }
    live = started;
    if (updates) {
      items.update(items.total + added);
      places.updated(started.state());
    }
    places.coordinatorRan(started.state());
    catchUp();
  }

  private void judgeRefusal(Shell.Started update) throws IOException {
    shell.await(update);
    Oracle.require(
        !items.done.isEmpty() && places.mayReaderLack(update.visible()),
        "an update is refused although every result is within reach");
    oracle.checkKept(before, Delivery.read(setup.destination(), stem(), ""));
  }

  /** Lets the coordinator collect what has ended, and judges it if the Job has ended. */
  void catchUp() throws IOException {
    Shell.Started started = live;
    if (started == null) {
      return;
    }
    if (items.unfinished() == 0) {
      judge(started, shell.await(started));
    } else if (!started.command().catchUp()) {
      throw new AssertionError(
          "the coordinator has left an unfinished Job: exit " + shell.await(started).exitCode());
    }
  }

  /** Ends the coordinator, if there is one. */
  void kill(boolean abruptly) throws IOException {
    if (live != null) {
      ended(shell.kill(live, abruptly));
    }
  }

  private void judge(Shell.Started started, Outcome outcome) throws IOException {
    Set<Integer> exempt = new HashSet<>(setup.printsToPodLog() ? printed : Set.of());
    if (!setup.destination().isFile()) {
      exempt.addAll(items.inherited);
    }
    Delivery delivery = ended(outcome);
    Set<Integer> lacking = oracle.lacking(delivery, setup.destination().isFile(), exempt);
    oracle.checkExit(outcome, lacking, places.mayCoordinatorLack(started.visible()));
    if (setup.jobLog() && outcome.exitCode() == 0) {
      oracle.checkJobLog(Delivery.ofJobLog(jobLog()));
    }
  }

  private Delivery ended(Outcome outcome) throws IOException {
    live = null;
    Delivery delivery = Delivery.read(setup.destination(), stem(), outcome.out());
    oracle.checkSound(setup.destination(), delivery);
    oracle.checkKept(before, delivery);
    printed.addAll(delivery.done());
    return delivery;
  }

  private List<String> fillCommand(int total) throws IOException {
    Path list = folder.resolve("list");
    Files.write(list, IntStream.rangeClosed(1, total).mapToObj(Integer::toString).toList());
    // The lease is short because nothing starts for that long after a rollback.
    return new ArrayList<>(
        List.of(
            "fill",
            "--job",
            job,
            "-a",
            list.toString(),
            "--chunk=0",
            "--max-attempts=1",
            "--lease=3s"));
  }

  private Path stem() {
    return folder.resolve("all");
  }

  private Path jobLog() {
    return folder.resolve("joblog");
  }
}
