package io.gleaner.faults.person;

import io.gleaner.faults.check.Violation;
import io.gleaner.faults.process.ProcFs;
import io.gleaner.faults.schedule.FaultSchedule;
import io.gleaner.faults.session.Act;
import io.gleaner.faults.session.Plan;
import io.gleaner.faults.session.Promise;
import io.gleaner.faults.session.Session;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the simulated user sessions of one seed.
 *
 * @param gleaner the program under test
 * @param seed determines the plans
 * @param folder the parent of the sessions' folders
 */
public record PersonSoak(Path gleaner, long seed, Path folder) {
  /** Runs one session in a new folder and checks it. Any thread may call this. */
  public SessionOutcome run(int number) {
    long began = ProcFs.uptimeMillis();
    Path path = folder.resolve("session-" + number);
    Plan plan = Plan.of(FaultSchedule.seedOf(seed, number));
    SessionFolder files = SessionFolder.create(path, plan, gleaner);
    List<Violation> violations = List.of();
    try {
      Session session;
      try (Person person = new Person(plan, files)) {
        session = person.work();
      }
      violations = Promise.check(session);
      files.write("session", told(session, violations));
      return new SessionOutcome(
          number, plan, session.acts(), ProcFs.uptimeMillis() - began, violations, path);
    } catch (RuntimeException e) {
      violations = List.of(new Violation("The harness itself", String.valueOf(e)));
      return new SessionOutcome(
          number, plan, List.of(), ProcFs.uptimeMillis() - began, violations, path);
    } finally {
      files.close(!violations.isEmpty());
    }
  }

  /** Describes the session for someone who investigates a violation. */
  private static String told(Session session, List<Violation> violations) {
    StringBuilder text = new StringBuilder();
    violations.forEach(one -> text.append(one).append('\n'));
    text.append('\n').append(session.plan()).append("\n\n");
    for (Act act : session.acts()) {
      text.append("$ ").append(act.line()).append('\n').append(act).append("\n\n");
    }
    return text.toString();
  }
}
