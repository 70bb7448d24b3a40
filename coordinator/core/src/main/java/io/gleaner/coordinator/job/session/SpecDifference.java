package io.gleaner.coordinator.job.session;

import static io.gleaner.ledger.LedgerParameters.COUNTS;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.failure.Advice;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.notation.JobName;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares an existing Job's parameters with the requested ones, and reports those that must not
 * change.
 */
public final class SpecDifference {
  private static final Set<String> COMMAND =
      Set.of("command", "stdin", "columns", "style", "handler", "output", COUNTS);

  private SpecDifference() {}

  static void check(JobName job, LedgerSpec old, LedgerSpec asked, boolean newCommand) {
    check(job, old, asked, name -> newCommand && COMMAND.contains(name));
  }

  /**
   * Throws a configuration error if an update of a Job's list would change its command. Other
   * differences are allowed.
   */
  public static void checkCommand(JobName job, LedgerSpec old, LedgerSpec asked) {
    check(job, old, asked, name -> !COMMAND.contains(name));
  }

  /** Returns a clause for each difference that needs {@code --new-command}. */
  public static List<String> ofCommand(LedgerSpec old, LedgerSpec asked) {
    Map<String, String> before = fixed(old);
    Map<String, String> now = comparable(asked, before);
    return COMMAND.stream()
        .sorted()
        .filter(name -> !Objects.equals(before.get(name), now.get(name)))
        .map(name -> describe(name, before, now))
        .toList();
  }

  /** Returns whether a Job can be resumed with these settings. */
  public static boolean isNone(LedgerSpec old, LedgerSpec asked) {
    Map<String, String> before = fixed(old);
    return before.equals(comparable(asked, before));
  }

  private static String describe(String name, Map<String, String> before, Map<String, String> now) {
    if (name.equals("command")) {
      return CommandDifference.describe(words(before.get(name)), words(now.get(name)));
    }
    if (name.equals(LedgerParameters.DISCARD_RESULTS)) {
      return "it was started %s --discard-results"
          .formatted(before.containsKey(name) ? "with" : "without");
    }
    if (name.equals(COUNTS)) {
      return "an earlier release replaced a count in its command, as in [0-9]{2}, with the column of that number, and this one does not";
    }
    return "%s was %s and is now %s"
        .formatted(
            name.equals("style") ? "the way to run the command" : name,
            before.getOrDefault(name, "not set"),
            now.getOrDefault(name, "not set"));
  }

  private static void check(
      JobName job, LedgerSpec old, LedgerSpec asked, Predicate<String> mayDiffer) {
    Map<String, String> before = fixed(old);
    Map<String, String> now = comparable(asked, before);
    Set<String> names = new LinkedHashSet<>(before.keySet());
    names.addAll(now.keySet());
    names.removeIf(name -> mayDiffer.test(name) || Objects.equals(before.get(name), now.get(name)));
    if (names.isEmpty()) {
      return;
    }
    if (names.contains("order") && !order(old).equals(order(asked))) {
      throw GleanerException.configuration(
          Advice.of(
              "Job %s was started %s, and cannot resume %s. Give the same options to resume it, or %s to run its remaining items in the new order.",
              job, order(old), order(asked), Remedy.ACCEPT_LIST));
    }
    StringJoiner differences = new StringJoiner("; ");
    names.forEach(name -> differences.add(describe(name, before, now)));
    boolean isCommand = COMMAND.containsAll(names);
    throw GleanerException.configuration(frontEnd ->
        "Job %s exists with other parameters: %s. Give the same ones to resume it, %sor %s for a new job."
            .formatted(
                job,
                differences,
                isCommand
                    ? frontEnd.word(Remedy.KEEP_RESULTS)
                        + " to run the remaining items with this command, "
                    : "",
                frontEnd.word(Remedy.ANOTHER_NAME)));
  }

  private static List<String> words(@Nullable String json) {
    try {
      return json == null ? List.of() : List.of(new JsonMapper().readValue(json, String[].class));
    } catch (JsonProcessingException e) { // Another program wrote these parameters.
      return List.of(Objects.requireNonNull(json));
    }
  }

  private static String order(LedgerSpec spec) {
    return JobParameters.order(spec)
        .map(order -> "with " + order)
        .orElse("in the order of its input");
  }

  /**
   * Returns the requested settings for a comparison with the stored ones. Their note on counts is a
   * difference only if an earlier release has stored the same command, and has put a column there.
   */
  private static Map<String, String> comparable(LedgerSpec asked, Map<String, String> stored) {
    Map<String, String> now = fixed(asked);
    if (stored.containsKey(COUNTS)) {
      now.put(COUNTS, stored.get(COUNTS));
    } else if (!Boolean.parseBoolean(now.get(COUNTS))
        || !Objects.equals(stored.get("command"), now.get("command"))) {
      now.remove(COUNTS);
    }
    return now;
  }

  /**
   * Returns the settings that are fixed for a Job: each parameter as JSON text, and the lease,
   * speculation and chunk size. Parameters that are not a JSON object become one entry.
   */
  private static Map<String, String> fixed(LedgerSpec spec) {
    Map<String, String> all = new LinkedHashMap<>(LedgerParameters.of(spec).identity());
    if (all.isEmpty()) {
      all.put("parameters", spec.parameters());
    }
    all.put("lease", spec.leaseMillis() + " ms");
    all.put("speculate", String.valueOf(spec.speculate()));
    all.put("chunk", String.valueOf(spec.chunk()));
    return all;
  }
}
