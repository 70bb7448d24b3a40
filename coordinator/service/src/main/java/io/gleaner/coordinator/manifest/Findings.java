package io.gleaner.coordinator.manifest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What is found in one file while it is read. */
public final class Findings {
  private static final int MOST_SHOWN = 20;

  /** A place in a file; lines and columns count from 1, in characters. */
  public record Position(int line, int column) {
    static final Position START = new Position(1, 1);

    @Override
    public String toString() {
      return line + ":" + column;
    }
  }

  /** A mistake; the text begins with the path of the field, if it is about one. */
  private record Problem(Position at, String text) {}

  private final String source;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> ignored = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Nothing yet. */
  public Findings(String source) {
    this.source = source;
  }

  /** Something that is wrong; the field is its path, or empty if it is about none. */
  public void problem(Position at, String field, String message) {
    problems.add(new Problem(at, (field.isEmpty() ? "" : field + ": ") + message));
  }

  /** How many problems there are. */
  public int count() {
    return problems.size();
  }

  void ignored(Position at, String field) {
    ignored.add("%s (line %s)".formatted(field, at.line()));
  }

  /** Something that works otherwise than in a cluster. */
  public void warning(Position at, String sentence) {
    warnings.add("%s:%s: %s".formatted(source, at, sentence));
  }

  /** The problems in the order of the file: {@code pi.yaml:12:7: spec.parallelism: must be …}. */
  public List<String> problems() {
    List<String> all =
        problems.stream()
            .sorted(
                Comparator.comparing((Problem p) -> p.at().line())
                    .thenComparing(p -> p.at().column()))
            .map(problem -> "%s:%s: %s".formatted(source, problem.at(), problem.text()))
            .distinct()
            .toList();
    int more = all.size() - MOST_SHOWN;
    Stream<String> rest = Stream.of("%s: and %s more.".formatted(source, more));
    return Stream.concat(all.stream().limit(MOST_SHOWN), more > 0 ? rest : Stream.empty()).toList();
  }

  /** The warnings; all ignored fields are one. */
  public List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (!ignored.isEmpty()) {
      String none = "%s: these fields mean nothing on one machine and are ignored: %s.";
      all.add(none.formatted(source, String.join(", ", ignored)));
    }
    return all;
  }
}
