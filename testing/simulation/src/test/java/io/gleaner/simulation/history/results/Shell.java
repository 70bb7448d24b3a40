package io.gleaner.simulation.history.results;

import io.gleaner.simulation.history.results.Machines.Machine;
import io.gleaner.simulation.history.results.Machines.State;
import io.gleaner.simulation.history.results.ResultDriver.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Runs commands on the two machines, and keeps a transcript for the report of a failure. */
final class Shell implements AutoCloseable {
  /**
   * A command that has been started.
   *
   * @param visible the state folders that the command could see at its start
   */
  record Started(int number, State state, Set<State> visible, ResultDriver.Command command) {}

  private final ResultDriver driver;
  private final Machines machines;
  private final Path folder;
  private final List<Started> running = new ArrayList<>();
  private final List<String> transcript = new ArrayList<>();
  private int commands;

  Shell(ResultDriver driver, Machines machines, Path folder) {
    this.driver = driver;
    this.machines = machines;
    this.folder = folder;
  }

  Started start(Machine machine, boolean inPod, List<String> arguments) throws IOException {
    Set<Machine> busy =
        running.stream().map(it -> it.state().machine()).collect(Collectors.toSet());
    Set<State> visible = machines.enter(machine, busy);
    Map<String, String> variables = new HashMap<>();
    variables.put("XDG_STATE_HOME", machines.home(machine).toString());
    if (inPod) {
      variables.put("KUBERNETES_SERVICE_HOST", "kubernetes.invalid");
    }
    note("[%s] %s$ gleaner %s".formatted(++commands, machine, String.join(" ", arguments)));
    Started started =
        new Started(commands, machines.state(machine), visible, driver.start(arguments, variables));
    running.add(started);
    return started;
  }

  /** Runs a command that delivers no results, and must succeed. */
  void run(Machine machine, List<String> arguments) throws IOException {
    int exitCode = await(start(machine, /* inPod= */ false, arguments)).exitCode();
    Oracle.require(exitCode == 0, "%s has failed: exit %s", arguments.get(0), exitCode);
  }

  Outcome await(Started started) {
    Outcome outcome = started.command().await();
    return ended(started, "exits " + outcome.exitCode(), outcome);
  }

  Outcome kill(Started started, boolean abruptly) {
    return ended(
        started, abruptly ? "is killed" : "is terminated", started.command().kill(abruptly));
  }

  private Outcome ended(Started started, String how, Outcome outcome) {
    running.remove(started);
    String printed = outcome.out().replaceAll("x+", "").replace('\n', ' ');
    note("[%s] %s. %s".formatted(started.number(), how, printed).strip());
    outcome.err().lines().filter(it -> !it.startsWith("{")).forEach(it -> note("      " + it));
    return outcome;
  }

  void note(String line) {
    transcript.add(line.replace(folder + "/", ""));
  }

  String transcript() {
    return String.join("\n", transcript);
  }

  /** Kills the commands that a failed history has left running. */
  @Override
  public void close() {
    for (Started started : List.copyOf(running)) {
      kill(started, /* abruptly= */ true);
    }
  }
}
