package io.gleaner.coordinator.job.sources;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What a run has found to differ from what the Job's results were made with. */
public record SourceChanges(String job, List<SourceChange> all) {
  private static final int MAX_NAMES_SHOWN = 5;

  /** Returns a change that is found while a run is under way. */
  public static SourceChanges of(String job, Role role, String name) {
    return new SourceChanges(job, List.of(new SourceChange(role, name)));
  }

  /** Returns the changes whose roles pass a test. */
  public SourceChanges only(Predicate<Role> wanted) {
    return new SourceChanges(job, all.stream().filter(it -> wanted.test(it.role())).toList());
  }

  /** Returns clauses that name the changes, such as "work.sh has changed". */
  public List<String> clauses() {
    List<String> clauses = new ArrayList<>();
    List<String> changed = names(role -> role != Role.EDIT);
    if (!changed.isEmpty()) {
      clauses.add(haveChanged(changed));
    }
    names(Role.EDIT::equals).forEach(name -> clauses.add(name + " was edited while items ran"));
    return clauses;
  }

  /**
   * Returns a notice about changes that need a choice, which is an early word about those that
   * happen during a run, and one about installed programs and libraries.
   */
  public List<String> notices(FrontEnd frontEnd) {
    List<String> notices = new ArrayList<>();
    List<String> during = only(Role::needsChoice).clauses();
    if (!during.isEmpty()) {
      notices.add(
          "%s, so the items of job %s that start from now on may give other results."
              .formatted(String.join(", and ", during), job));
    }
    List<String> installed = names(role -> !role.needsChoice());
    if (!installed.isEmpty()) {
      notices.add(
          "%s since job %s recorded results, so its results may be out of date. To run all items again, %s, or start anew with gleaner delete %s. If that is not needed, %s once."
              .formatted(
                  haveChanged(installed),
                  job,
                  frontEnd.word(Remedy.REFRESH_AND_REDO_ALL),
                  job,
                  frontEnd.word(Remedy.KEEP_RESULTS)));
    }
    return notices;
  }

  private List<String> names(Predicate<Role> wanted) {
    return only(wanted).all.stream().map(SourceChange::label).toList();
  }

  private static String haveChanged(List<String> names) {
    int more = names.size() - MAX_NAMES_SHOWN;
    return names.stream().limit(MAX_NAMES_SHOWN).collect(Collectors.joining(", "))
        + (more > 0 ? " and " + more + " more" : "")
        + (names.size() == 1 ? " has changed" : " have changed");
  }
}
