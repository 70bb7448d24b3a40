package io.gleaner.coordinator.damage;

import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Takes one step with a damaged Job, and checks that it gives the right result or a clear error.
 */
final class Trial {
  private static final Pattern CRASH =
      Pattern.compile("(?i:internal error)|\\n\\s+at [\\w.$/]+\\(|\\w(Exception|Error)\\b");

  /** Matches a quoted line of Redis' log, which calls a damaged file an internal error. */
  private static final Pattern REDIS_LOG_LINE = Pattern.compile("(?m)^ +\\d+:[A-Z] .*$");

  private final Scenario scenario;
  private final Workspace space;
  private final Damage damage;
  private final Step step;
  private final List<String> violations = new ArrayList<>();

  Trial(Scenario scenario, Workspace space, Damage damage, Step step) {
    this.scenario = scenario;
    this.space = space;
    this.damage = damage;
    this.step = step;
  }

  /** Runs the trial, and returns one sentence for each violation. */
  List<String> run() throws IOException, InterruptedException {
    space.restore();
    damage.applyTo(space.stateFolder());
    try {
      if (step == Step.DELETE) {
        delete();
      } else {
        deliver();
      }
    } catch (TimeoutException e) {
      violations.add("hangs after saying: " + e.getMessage());
    }
    Folders.names(space.stateFolder()).stream()
        .filter(name -> StateEntry.of(name).isEmpty())
        .forEach(name -> violations.add("leaves the undeclared name " + name));
    return violations.stream()
        .map(violation -> "%s, %s, %s: %s".formatted(scenario, damage, step, violation))
        .toList();
  }

  private void delete() throws InterruptedException, TimeoutException {
    Outcome outcome = checked(space.gleaner("", List.of("delete", Workspace.JOB)), 0);
    if (outcome.code() != 0) {
      outcome = checked(space.gleaner("", List.of("delete", Workspace.JOB, "--force")), 0);
    }
    if (outcome.code() != 0 || Files.exists(space.stateFolder())) {
      report("does not delete the Job", outcome);
    }
  }

  private void deliver() throws IOException, InterruptedException, TimeoutException {
    List<String> stored = StoredResults.sound(space.stateFolder(), this::staysValid);
    int verdict = scenario.verdict();
    Outcome outcome = checked(takeStep(), verdict);
    // The exit code of a failed Job takes precedence over that for missing results.
    boolean succeeded =
        outcome.code() == 0 || (outcome.code() == verdict && !outcome.err().contains("missing"));
    if (succeeded) {
      compareWithSerialRun(outcome);
    }
    // An item that a refresh runs again gives up its result, but only if the ledger knew that one.
    if (!(succeeded && refreshes()) || damage.removesLedger()) {
      int destroyed = StoredResults.destroyed(stored, space.stateFolder()).size();
      if (destroyed > 0) {
        report("destroys %d of %d sound results".formatted(destroyed, stored.size()), outcome);
      }
    }
    if (!succeeded && refreshes() && outcome.err().contains("--redo missing")) {
      followAdvice();
    }
  }

  private Outcome takeStep() throws IOException, InterruptedException, TimeoutException {
    if (step == Step.RESULTS) {
      return space.gleaner("", List.of("results", Workspace.JOB, "-k"));
    }
    if (step == Step.REPEAT) {
      return scenario.repeat(space);
    }
    if (step == Step.REFRESH) {
      space.add("g");
      space.editInput(Scenario.EDITED);
    } else {
      space.writeScript("second");
    }
    return scenario.refresh(space);
  }

  private void followAdvice() throws IOException, InterruptedException, TimeoutException {
    Outcome outcome = checked(scenario.refresh(space, "--redo", "missing"), scenario.verdict());
    if (outcome.code() == scenario.verdict()) {
      compareWithSerialRun(outcome);
    } else if (step != Step.REFRESH_WITH_EDITED_SCRIPT) {
      report("advises --redo missing, which fails", outcome);
    }
  }

  /** Returns false for the line of an item whose input the step edits. */
  private boolean staysValid(String line) {
    return step != Step.REFRESH || !line.contains(space.file(Scenario.EDITED).toString());
  }

  private boolean refreshes() {
    return step != Step.RESULTS && (step != Step.REPEAT || scenario == Scenario.REFRESHED);
  }

  /** Checks that a command has either ended with the expected code or given a clear error. */
  private Outcome checked(Outcome outcome, int expected) {
    String ownWords = REDIS_LOG_LINE.matcher(outcome.err()).replaceAll("");
    if (CRASH.matcher(ownWords).find()) {
      report("crashes", outcome);
    } else if (outcome.code() != expected) {
      boolean mustSucceed = damage.equals(Damage.NONE) && step != Step.REFRESH_WITH_EDITED_SCRIPT;
      if (mustSucceed || outcome.code() == 0 || outcome.code() > 2) {
        report("should exit with " + expected, outcome);
      } else if (outcome.err().isBlank()) {
        report("fails without a message", outcome);
      }
    }
    return outcome;
  }

  private void compareWithSerialRun(Outcome outcome) throws IOException, InterruptedException {
    List<String> serial = space.serialRun();
    List<String> expected = Deliveries.lines(serial);
    boolean writesFiles = scenario == Scenario.REFRESHED && step != Step.RESULTS;
    List<String> delivered =
        writesFiles ? Deliveries.table(space) : Deliveries.lines(List.of(outcome.out()));
    boolean right =
        mayDeliverAPart(outcome)
            ? expected.stream().filter(delivered::contains).toList().equals(delivered)
            : expected.equals(delivered);
    if (!right) {
      report("delivers %s instead of %s".formatted(delivered, expected), outcome);
    }
    if (writesFiles) {
      List<String> files = Deliveries.outputFiles(space);
      if (!files.equals(serial.stream().flatMap(output -> output.lines().limit(1)).toList())) {
        report("leaves the output files " + files, outcome);
      }
    }
  }

  /** An update prints only new results, and a ledger that has lost writes has an unfinished Job. */
  private boolean mayDeliverAPart(Outcome outcome) {
    return step == Step.RESULTS
        ? damage.affectsLedger() && outcome.err().contains("not ended")
        : step == Step.REPEAT && scenario == Scenario.UPDATED;
  }

  private void report(String violation, Outcome outcome) {
    violations.add(violation + " (" + outcome.summary() + ")");
  }
}
