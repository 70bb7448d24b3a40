package io.gleaner.faults.report;

import io.gleaner.faults.check.Violation;
import io.gleaner.faults.person.SessionOutcome;
import io.gleaner.faults.session.Act;
import io.gleaner.faults.session.Promise;
import io.gleaner.faults.session.Trouble;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the outcome of simulated user sessions as a Markdown page. */
public final class PersonReport {
  private final SoakFacts facts;
  private final List<SessionOutcome> sessions;
  private final List<String> lines = new ArrayList<>();

  private PersonReport(SoakFacts facts, List<SessionOutcome> sessions) {
    this.facts = facts;
    this.sessions = sessions;
  }

  public static String of(SoakFacts facts, List<SessionOutcome> sessions) {
    return new PersonReport(facts, sessions).page();
  }

  private String page() {
    add("# People at terminals, %s", facts.date());
    add("");
    add("```sh\n%s\n```", facts.command());
    add("");
    add("%s; %s. Commit %s.", facts.machine(), String.join(", ", facts.versions()), facts.commit());
    add("");
    add("| | |");
    add("|---|---|");
    add("| sessions | %d |", sessions.size());
    add("| lines typed | %d |", acts().count());
    add("| **violations** | **%d** |", violations().count());
    add("| input | %s |", counted(sessions.stream().map(one -> one.plan().input())));
    add("| output | %s |", counted(sessions.stream().map(one -> one.plan().output())));
    add("| troubles | %s |", counted(troubles()));
    add("| exit codes | %s |", counted(acts().map(PersonReport::code)));
    add("");
    add("| after Ctrl-C, in ms | times | median | 99 %% | max |");
    add("|---|---:|---:|---:|---:|");
    row("answered on the screen", interrupts().map(Act.Interrupt::answerMillis));
    row("the prompt is back", acts().flatMap(PersonReport::ends));
    add("");
    add("| promise | violations |");
    add("|---|---:|");
    for (Promise promise : Promise.ALL) {
      String name = promise.name();
      add("| %s | %d |", name, violations().filter(one -> one.invariant().equals(name)).count());
    }
    sessions.forEach(this::evidence);
    return String.join("\n", lines) + "\n";
  }

  private void evidence(SessionOutcome session) {
    if (!session.violations().isEmpty()) {
      add("");
      add("Session %d, evidence in %s:", session.number(), session.folder());
      add("");
      session.violations().forEach(one -> add("- %s: %s", one.invariant(), one.sentence()));
    }
  }

  private Stream<Act> acts() {
    return sessions.stream().flatMap(session -> session.acts().stream());
  }

  private Stream<Violation> violations() {
    return sessions.stream().flatMap(session -> session.violations().stream());
  }

  private Stream<String> troubles() {
    return acts().filter(Act::struck).map(Act::trouble).map(Trouble::words);
  }

  private Stream<Act.Interrupt> interrupts() {
    return acts().filter(act -> !act.hung()).flatMap(act -> act.interrupts().stream());
  }

  private static Stream<Long> ends(Act act) {
    return act.hung() ? Stream.of() : act.interrupts().stream().map(one -> act.ended() - one.at());
  }

  private static String code(Act act) {
    return act.code().isPresent() ? String.valueOf(act.code().getAsInt()) : "unknown";
  }

  private void row(String what, Stream<Long> millis) {
    List<Long> all = millis.sorted().toList();
    int last = all.size() - 1;
    if (last >= 0) {
      add(
          "| %s | %d | %d | %d | %d |",
          what, all.size(), all.get(last / 2), all.get(last * 99 / 100), all.get(last));
    }
  }

  private static String counted(Stream<?> things) {
    Map<String, Long> counts =
        things
            .map(thing -> String.valueOf(thing).toLowerCase(Locale.ROOT).replace('_', ' '))
            .collect(
                Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
    return counts.entrySet().stream()
        .map(one -> one.getKey() + ": " + one.getValue())
        .collect(Collectors.joining(", "));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a further library.
  private void add(String format, Object... values) {
    lines.add(String.format(Locale.ROOT, format, values));
  }
}
