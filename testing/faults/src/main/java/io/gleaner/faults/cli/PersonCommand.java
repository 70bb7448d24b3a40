package io.gleaner.faults.cli;

import io.gleaner.faults.person.PersonSoak;
import io.gleaner.faults.person.SessionOutcome;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.report.PersonReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Simulates users at terminals for a given time, checks each session, and writes a report. */
@Command(
    name = "soak --person",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    showDefaultValues = true,
    description = "Runs Gleaner as people do at a terminal, in seeded sessions, and checks each.",
    footer = {"", "Exit codes: 0 no violation, 1 a violation or an error, 2 usage."})
final class PersonCommand implements Callable<Integer> {
  @Mixin private final SoakOptions general = new SoakOptions();

  @Option(
      names = "--beside",
      description = "How many sessions there are at a time. Default: one a processor.")
  private int beside = Runtime.getRuntime().availableProcessors();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (!ProcFs.available()) {
      System.err.println("soak: needs /proc, to see processes as they are");
      return 2;
    }
    PersonSoak soak = new PersonSoak(general.gleaner(), general.seed(), general.folder());
    SoakFactsFinder facts =
        new SoakFactsFinder(
            List.of(),
            general.gleaner(),
            "testing/soak --person --minutes %d --seed %d --beside %d"
                .formatted(general.minutes(), general.seed(), beside),
            0);
    SoakStop interruption = new SoakStop();
    Runtime.getRuntime().addShutdownHook(interruption.hook());
    List<SessionOutcome> outcomes = new ArrayList<>();
    ExecutorService people = Executors.newFixedThreadPool(beside);
    try {
      CompletionService<SessionOutcome> sessions = new ExecutorCompletionService<>(people);
      general.begin();
      int running = 0;
      int next = general.first();
      while (running > 0 || wanted(next, interruption)) {
        while (running < beside && wanted(next, interruption)) {
          int number = next++;
          sessions.submit(() -> soak.run(number));
          running++;
        }
        SessionOutcome outcome = sessions.take().get();
        running--;
        outcomes.add(outcome);
        System.out.println(line(outcome));
        general.report(PersonReport.of(facts.facts(), outcomes));
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a session broke", e);
    } finally {
      people.shutdown();
      interruption.over();
    }
    return outcomes.stream().allMatch(outcome -> outcome.violations().isEmpty()) ? 0 : 1;
  }

  private boolean wanted(int number, SoakStop interruption) {
    return general.beginsWith(number) && !interruption.asked();
  }

  private static String line(SessionOutcome outcome) {
    return RunLine.with(
        String.format(
            Locale.ROOT,
            "session %d: %s, %s, %d lines, %.1f s, violations: %d",
            outcome.number(),
            outcome.plan().input(),
            outcome.plan().output(),
            outcome.acts().size(),
            outcome.millis() / 1000.0,
            outcome.violations().size()),
        outcome.violations(),
        outcome.folder());
  }
}
