package io.gleaner.coordinator.job.sources;

import io.gleaner.command.CommandReading;
import io.gleaner.item.Digests;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.IncidentalVariables;
import io.gleaner.settings.ItemSetup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Describes the variables and exported functions that a command gets. */
final class VariableSources {
  private final ItemSetup setup;
  private final Map<String, String> env;

  /** The values that the command gets. */
  private final Map<String, String> values;

  /** Takes this process's variables, and the entries of {@code --env}. */
  VariableSources(Map<String, String> env, ItemSetup setup) {
    this.setup = setup;
    this.env = env;
    values = new HashMap<>(env);
    CallerEnvironment.restore(values);
    for (String assignment : setup.variables()) {
      String[] parts = assignment.split("=", 2);
      values.put(parts[0], parts[1]);
    }
  }

  /** Returns the sources for the entries of {@code --env}. */
  List<Source> ofOptions() {
    List<Source> sources = new ArrayList<>();
    for (String list : setup.exported()) {
      sources.add(
          ofOption(
              list,
              list + "=" + env.getOrDefault(list, ""),
              IncidentalVariables.differsBetweenRuns(list) && !list.equals("PATH")));
      for (String name : list.split(",", -1)) {
        function(name).ifPresent(body -> sources.add(ofFunction(name, body)));
        if (!name.equals(list)) {
          mentioned(name, Role.VARIABLE).ifPresent(sources::add);
        }
      }
    }
    for (String assignment : setup.variables()) {
      String name = assignment.split("=", 2)[0];
      sources.add(ofOption(name, assignment, name.equals("TMPDIR")));
    }
    return sources;
  }

  /**
   * Returns the source for an array index that the workers set. It agrees with the {@code --env}
   * that does the same.
   */
  static Source ofArrayIndex() {
    return new Source(
        Role.MENTIONED_VARIABLE,
        Source.VARIABLE + ArrayIndex.VARIABLE,
        Source.hash(ArrayIndex.VARIABLE + "={}"),
        null);
  }

  private static Source ofOption(String name, String assignment, boolean isIncidental) {
    return new Source(
        Role.VARIABLE,
        Source.VARIABLE + name,
        isIncidental ? Digests.ANY : Source.hash(assignment),
        null);
  }

  static Source ofFunction(String name, String body) {
    return Source.ofText(Role.FUNCTION, "the function " + name, body);
  }

  /** Returns the sources for the variables that the code reads, set or not. */
  Stream<Source> readBy(CommandReading reading) {
    return reading.variables().stream()
        .filter(name -> !setup.assigns(name))
        .flatMap(name -> mentioned(name, Role.MENTIONED_VARIABLE).stream());
  }

  private Optional<Source> mentioned(String name, Role role) {
    return IncidentalVariables.differsBetweenRuns(name)
        ? Optional.empty()
        : Optional.of(Source.ofText(role, Source.MENTIONED + name, name + "=" + value(name)));
  }

  /** Returns the text of an exported function. */
  private Optional<String> function(String name) {
    return Stream.of("%%", "()")
        .flatMap(suffix -> Stream.ofNullable(values.get("BASH_FUNC_" + name + suffix)))
        .findFirst();
  }

  /** Returns a variable's value, which is empty if it is not set. */
  String value(String name) {
    return values.getOrDefault(name, "");
  }
}
