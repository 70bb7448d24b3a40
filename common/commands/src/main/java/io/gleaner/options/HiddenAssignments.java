package io.gleaner.options;

import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.ItemSetup;
import io.gleaner.settings.JobSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Takes each {@code --env=NAME=VALUE} to a worker in its environment, because other users can read
 * its arguments. An argument names the variable that holds the assignment, so a worker that lacks
 * the variable refuses to start.
 *
 * @param options the worker's options without the assignments
 * @param variables what the worker's environment needs for those options
 */
public record HiddenAssignments(List<String> options, Map<String, String> variables) {
  private static final String OPEN = JobSettings.ENV.flag() + "=";
  private static final String HIDDEN = JobSettings.ENV.flag() + "-from=";

  /** Moves the assignments out of a worker's options. */
  public static HiddenAssignments of(List<String> options) {
    List<String> hidden = new ArrayList<>();
    Map<String, String> variables = new HashMap<>();
    for (String option : options) {
      if (option.startsWith(OPEN) && ItemSetup.isAssignment(option.substring(OPEN.length()))) {
        String variable = CallerEnvironment.ASSIGNMENT + (variables.size() + 1);
        variables.put(variable, option.substring(OPEN.length()));
        hidden.add(HIDDEN + variable);
      } else {
        hidden.add(option);
      }
    }
    return new HiddenAssignments(List.copyOf(hidden), Map.copyOf(variables));
  }

  /** Returns a worker's arguments with the assignments of its environment put back. */
  public static List<String> reveal(List<String> arguments, Map<String, String> env) {
    List<String> revealed = new ArrayList<>(arguments);
    for (int at = 0; at < revealed.size() && !revealed.get(at).equals("--"); at++) {
      String word = revealed.get(at);
      String assignment = word.startsWith(HIDDEN) ? env.get(word.substring(HIDDEN.length())) : null;
      if (assignment != null) {
        revealed.set(at, OPEN + assignment);
      }
    }
    return revealed;
  }
}
