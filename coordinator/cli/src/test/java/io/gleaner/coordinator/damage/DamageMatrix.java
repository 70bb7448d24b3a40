package io.gleaner.coordinator.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/** Combines the scenarios, the damages and the steps, and runs a choice of these cases. */
final class DamageMatrix {
  /** These are damaged in every scenario that has them. One scenario is enough for the others. */
  private static final Set<StateEntry> DECIDE_RESULTS =
      EnumSet.of(
          StateEntry.RESULTS,
          StateEntry.LARGE_OUTPUTS,
          StateEntry.EARLIER,
          StateEntry.ITEMS,
          StateEntry.SOURCES,
          StateEntry.NOTES,
          StateEntry.ENDED,
          StateEntry.REDIS);

  private final Map<Scenario, Workspace> spaces = new EnumMap<>(Scenario.class);

  record Case(Scenario scenario, Damage damage, Step step) {
    @Override
    public String toString() {
      return scenario + ", " + damage + ", " + step;
    }
  }

  /** Builds the Job of each scenario below a folder. */
  DamageMatrix(Path root) throws IOException, InterruptedException, TimeoutException {
    for (Scenario scenario : Scenario.values()) {
      Workspace space = new Workspace(root.resolve(scenario.name()));
      scenario.build(space);
      assertThat(Folders.names(space.stateFolder()))
          .allMatch(name -> StateEntry.of(name).isPresent(), "is declared");
      assertThat(StoredResults.sound(space.stateFolder(), line -> true)).isNotEmpty();
      space.save();
      spaces.put(scenario, space);
    }
  }

  /** Returns all cases. Call this before any of them runs. */
  List<Case> cases() throws IOException {
    List<Case> cases = new ArrayList<>();
    for (Scenario scenario : Scenario.values()) {
      List<Damage> damages = new ArrayList<>(List.of(Damage.NONE));
      for (StateEntry entry : StateEntry.values()) {
        if (scenariosFor(entry).contains(scenario)) {
          damages.addAll(Damages.of(entry, space(scenario).stateFolder()));
        }
      }
      for (Damage damage : damages) {
        for (Step step : Step.values()) {
          cases.add(new Case(scenario, damage, step));
        }
      }
    }
    return cases;
  }

  private List<Scenario> scenariosFor(StateEntry entry) throws IOException {
    List<Scenario> having = new ArrayList<>();
    for (Scenario scenario : Scenario.values()) {
      if (!Damages.names(entry, space(scenario).stateFolder()).isEmpty()) {
        having.add(scenario);
      }
    }
    if (DECIDE_RESULTS.contains(entry) && !having.isEmpty()) {
      return having;
    }
    List<Scenario> choice = having.isEmpty() ? List.of(Scenario.values()) : having;
    return List.of(choice.get(Math.floorMod(entry.pattern().hashCode(), choice.size())));
  }

  /** Runs the cases, each scenario in its own thread, and fails with all their violations. */
  void check(List<Case> cases) throws InterruptedException, ExecutionException {
    List<Callable<List<String>>> tasks = new ArrayList<>();
    for (Scenario scenario : Scenario.values()) {
      tasks.add(() -> failures(cases.stream().filter(it -> it.scenario() == scenario).toList()));
    }
    List<String> failures = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(tasks.size());
    try {
      for (Future<List<String>> task : threads.invokeAll(tasks)) {
        failures.addAll(task.get());
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(cases).isNotEmpty();
    assertThat(failures)
        .withFailMessage(
            "%d of %d cases fail:%n%s", failures.size(), cases.size(), String.join("\n", failures))
        .isEmpty();
  }

  private List<String> failures(List<Case> cases) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (Case it : cases) {
      try {
        List<String> violations =
            new Trial(it.scenario(), space(it.scenario()), it.damage(), it.step()).run();
        if (!violations.isEmpty()) {
          failures.add(String.join("\n", violations));
        }
      } catch (IOException | IllegalStateException e) {
        // A command may still be using the workspace, so later cases would prove nothing.
        failures.add(it + ": ends this scenario with " + e);
        break;
      }
    }
    return failures;
  }

  private Workspace space(Scenario scenario) {
    return Objects.requireNonNull(spaces.get(scenario));
  }
}
