package io.gleaner.coordinator.applied.manifest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Collects the errors and warnings that are found while one manifest file is read. */
public final class Findings {
  private static final int MAX_ERRORS_SHOWN = 20;

  /** A position in a file. Lines and columns count from 1, and columns count characters. */
  public record Position(int line, int column) {
    static final Position START = new Position(1, 1);

    @Override
    public String toString() {
      return line + ":" + column;
    }
  }

  /** One error. Its text begins with the path of the field, if the error concerns a field. */
  private record Problem(Position at, String text) {}

  private final String source;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> ignored = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  /** Creates an empty collection. Every message will begin with {@code source}, the file's name. */
  public Findings(String source) {
    this.source = source;
  }

  /** Records an error. {@code field} is the path of the faulty field, or empty if there is none. */
  public void problem(Position at, String field, String message) {
    problems.add(new Problem(at, (field.isEmpty() ? "" : field + ": ") + message));
  }

  /** Returns the number of errors recorded so far. */
  public int count() {
    return problems.size();
  }

  void ignored(Position at, String field) {
    ignored.add("%s (line %s)".formatted(field, at.line()));
  }

  /** Records a warning that something behaves differently here than in a Kubernetes cluster. */
  public void warning(Position at, String sentence) {
    warnings.add("%s:%s: %s".formatted(source, at, sentence));
  }

  /**
   * Returns the errors in file order, formatted like {@code pi.yaml:12:7: spec.parallelism: must be
   * …}. Errors after the first 20 are only counted, in a last line.
   */
  public List<String> problems() {
    List<String> all =
        problems.stream()
            .sorted(
                Comparator.comparingInt((Problem p) -> p.at().line())
                    .thenComparingInt(p -> p.at().column()))
            .map(problem -> "%s:%s: %s".formatted(source, problem.at(), problem.text()))
            .distinct()
            .toList();
    int more = all.size() - MAX_ERRORS_SHOWN;
    Stream<String> rest = Stream.of("%s: and %s more.".formatted(source, more));
    return Stream.concat(all.stream().limit(MAX_ERRORS_SHOWN), more > 0 ? rest : Stream.empty())
        .toList();
  }

  /** Returns the warnings. All ignored fields are listed together in one warning. */
  public List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (!ignored.isEmpty()) {
      String template = "%s: these fields mean nothing on one machine and are ignored: %s.";
      all.add(template.formatted(source, String.join(", ", ignored)));
    }
    return all;
  }
}
