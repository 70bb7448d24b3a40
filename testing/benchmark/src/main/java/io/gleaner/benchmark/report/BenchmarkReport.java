package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The report as Markdown: a table for each measure, whose figures stand beside their goals. */
public final class BenchmarkReport {
  private static final String HEAD =
      """
      # Benchmarks

      `testing/bench` writes this page. Gleaner and the other programs take turns on the same machine.

      Each figure is a median, with the lowest and highest value in parentheses. A column headed ÷ divides
      the first row's figure by this row's. CPU time includes the servers. Goals in bold were missed.
      Where only the second half of the items is timed, the figure leaves out start-up and warm-up.
      """;

  private static final String HEAD_OF_CURVES =
      """
      # Curves

      `testing/bench --curves` writes this page. It shows how speed changes with the size of a Job, in the notation of the [benchmarks](benchmarks.md).
      """;

  /** Told in a sentence, of Gleaner alone. */
  private static final Set<Column> PARTS =
      Set.of(Column.CPU_BROKER, Column.CPU_LEDGER, Column.CPU_OWN);

  private static final double MILLIS = 1e3;

  private final StringBuilder text = new StringBuilder();

  private BenchmarkReport() {}

  /**
   * Writes it.
   *
   * @param facts machine, versions and date, one a line
   */
  public static String of(List<String> facts, List<Race> races) {
    BenchmarkReport report = new BenchmarkReport();
    report.line(races.stream().allMatch(race -> race.measure().curve()) ? HEAD_OF_CURVES : HEAD);
    report.line("Unless a section says otherwise:\n");
    facts.forEach(fact -> report.line("- " + fact));
    races.forEach(race -> report.section(race, List.of()));
    return report.text.toString().stripTrailing() + "\n";
  }

  /**
   * Returns a page in which one race's section is replaced, or added in the order of the measures.
   * The section states its own facts, and the rest of the page stays as it is.
   *
   * @param page an earlier report, or an empty string to begin a new one
   */
  public static String withSection(String page, List<String> facts, Race race) {
    String head = race.measure().curve() ? HEAD_OF_CURVES : HEAD;
    List<String> parts =
        new ArrayList<>(List.of((page.isBlank() ? head : page).split("(?m)^(?=## )", -1)));
    parts.removeIf(part -> part.startsWith(heading(race.measure())));
    List<String> later =
        Stream.of(Measure.values())
            .filter(each -> each.compareTo(race.measure()) > 0)
            .map(BenchmarkReport::heading)
            .toList();
    long position =
        parts.stream().takeWhile(part -> later.stream().noneMatch(part::startsWith)).count();
    BenchmarkReport report = new BenchmarkReport();
    report.section(race, facts);
    parts.add((int) position, report.text.toString());
    return parts.stream().map(String::strip).collect(Collectors.joining("\n\n", "", "\n"));
  }

  private static String heading(Measure measure) {
    return "## " + measure.title() + "\n";
  }

  private void section(Race race, List<String> facts) {
    line("\n" + heading(race.measure()) + "\n" + race.measure().method() + "\n");
    if (race.measure() == Measure.WHOLE) {
      WholeRunTable.lines(race).forEach(this::line);
    } else {
      table(race);
    }
    processors(race.base()).ifPresent(sentence -> line("\n" + sentence));
    if (!facts.isEmpty()) {
      line("");
      facts.forEach(fact -> line("- " + fact));
    }
  }

  private void table(Race race) {
    List<Column> columns = race.columns().stream().filter(each -> !PARTS.contains(each)).toList();
    List<String> head = new ArrayList<>(List.of(""));
    for (Column column : columns) {
      head.add(column.title());
      if (race.compares(column)) {
        head.add("÷");
      }
    }
    line(row(head));
    line("|" + "---|".repeat(head.size()));
    for (Entry entry : race.entries()) {
      List<String> cells = new ArrayList<>(List.of(name(entry)));
      for (Column column : columns) {
        cells.add(cell(race, entry, column, false));
        if (race.compares(column)) {
          cells.add(cell(race, entry, column, true));
        }
      }
      line(row(cells));
    }
  }

  /** A figure, or its ratio, with what it should be. */
  private static String cell(Race race, Entry entry, Column column, boolean ratio) {
    Optional<Spread> measured = ratio ? race.ratio(entry, column) : entry.spread(column);
    List<String> said = new ArrayList<>();
    DoubleFunction<String> format = ratio ? BenchmarkReport::ratio : column::show;
    measured.map(spread -> show(spread, format)).ifPresent(said::add);
    for (Goal goal : entry.goals()) {
      if (goal.column() == column && goal.kind().ratio() == ratio) {
        said.add(
            switch (race.verdict(entry, goal)) {
              case REACHED -> "goal " + goal.text();
              case MISSED -> "**goal " + goal.text() + "**";
              case UNKNOWN -> "goal " + goal.text() + ": not measured";
            });
      }
    }
    return String.join(", ", said);
  }

  /** What Gleaner's processor time goes to, and what follows for the server that has one thread. */
  private static Optional<String> processors(Entry own) {
    double all = median(own, Column.CPU);
    double redis = median(own, Column.CPU_LEDGER);
    return redis == 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "Share of the first row's CPU time: broker %.0f%%, Redis %.0f%%. Redis would saturate at %,d,000 items/s.",
                100 * median(own, Column.CPU_BROKER) / all,
                100 * redis / all,
                Math.round(MILLIS / redis)));
  }

  private static double median(Entry own, Column column) {
    return own.spread(column).map(Spread::median).orElse(0.0);
  }

  private static String name(Entry entry) {
    return entry.absent() == null ? entry.name() : entry.name() + " (" + entry.absent() + ")";
  }

  static String ratio(double ratio) {
    return String.format(Locale.ROOT, "%.2f", ratio);
  }

  /** The median, and the range unless it would only repeat the median. */
  static String show(Spread spread, DoubleFunction<String> format) {
    String median = format.apply(spread.median());
    String low = format.apply(spread.low());
    String high = format.apply(spread.high());
    return low.equals(high) ? median : median + " (" + low + "–" + high + ")";
  }

  static String row(List<String> cells) {
    return cells.stream().collect(Collectors.joining(" | ", "| ", " |")).replace("\n", " ");
  }

  private void line(String line) {
    text.append(line).append('\n');
  }
}
