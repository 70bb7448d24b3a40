package io.gleaner.platform;

import io.gleaner.failure.Advice;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The variables that a command reads on the machine of its run, and that no option passes on.
 * Without one of them, a command may go on with a default and give another result.
 */
public final class ExpectedVariables {
  /** Holds their names for the worker in a pod, which alone sees what its image and Secrets set. */
  public static final String NAMES = "GLEANER_EXPECTED_VARIABLES";

  private ExpectedVariables() {}

  /** Throws a configuration error if a pod's environment lacks one of the {@link #NAMES}. */
  public static void requireIn(Map<String, String> env) {
    List<String> missing =
        Stream.of(env.getOrDefault(NAMES, "").split(" ", -1))
            .filter(name -> !name.isEmpty() && !env.containsKey(name))
            .toList();
    if (!missing.isEmpty()) {
      throw GleanerException.configuration(lackedBy("the pods", missing).forUserOf(FrontEnd.RUN));
    }
  }

  /** Returns the sentences about the variables that a place lacks. */
  public static Advice lackedBy(String place, List<String> names) {
    return Advice.of(
        "the command uses %s, which %s set here but not passed to %s. To pass %s on, %s.",
        String.join(" and ", names),
        names.size() == 1 ? "is" : "are",
        place,
        names.size() == 1 ? "it" : "them",
        Remedy.passVariables(names));
  }
}
