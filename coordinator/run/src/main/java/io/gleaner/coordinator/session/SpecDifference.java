package io.gleaner.coordinator.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.config.JobName;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerSpec;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;

/** Tells in which parameters a Job that is there differs from the one that was asked for. */
public final class SpecDifference {
  private static final Set<String> COMMAND =
      Set.of("command", "stdin", "columns", "style", "handler", "output");

  private SpecDifference() {}

  static void check(JobName job, LedgerSpec old, LedgerSpec asked, boolean newCommand) {
    check(job, old, asked, name -> newCommand && COMMAND.contains(name));
  }

  /** Refuses another list of a Job, as a configuration error, only if the command differs. */
  public static void checkCommand(JobName job, LedgerSpec old, LedgerSpec asked) {
    check(job, old, asked, name -> !COMMAND.contains(name));
  }

  private static void check(
      JobName job, LedgerSpec old, LedgerSpec asked, Predicate<String> mayDiffer) {
    Map<String, String> before = fixed(old);
    Map<String, String> now = fixed(asked);
    Set<String> names = new LinkedHashSet<>(before.keySet());
    names.addAll(now.keySet());
    names.removeIf(name -> mayDiffer.test(name) || Objects.equals(before.get(name), now.get(name)));
    if (names.isEmpty()) {
      return;
    }
    StringJoiner differences = new StringJoiner("; ");
    for (String name : names) {
      String there = before.getOrDefault(name, "not set");
      String here = now.getOrDefault(name, "not set");
      differences.add("%s is %s there and %s here".formatted(name, there, here));
    }
    boolean isCommand = COMMAND.containsAll(names);
    String hint = isCommand ? "--new-command to do the rest with this command, " : "";
    throw GleanerException.configuration(
        "Job %s exists with other parameters: %s. Give the same ones to resume it, %sor another name for a new job."
            .formatted(job, differences, hint));
  }

  /** The members of the parameters, each as its JSON text; the whole text if it is no object. */
  private static Map<String, String> fixed(LedgerSpec spec) {
    Map<String, String> all = new LinkedHashMap<>();
    try {
      new JsonMapper()
          .readTree(spec.parameters())
          .properties()
          .forEach(field -> all.put(field.getKey(), field.getValue().toString()));
    } catch (JsonProcessingException e) {
      // Not ours; shown as it is.
    }
    if (all.isEmpty()) {
      all.put("parameters", spec.parameters());
    }
    all.put("lease", spec.leaseMillis() + " ms");
    all.put("speculate", String.valueOf(spec.speculate()));
    all.put("chunk", String.valueOf(spec.chunk()));
    return all;
  }
}
