package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleFunction;
import java.util.stream.Collectors;

/** The report as Markdown: a table for each measure, whose figures stand beside their goals. */
public final class BenchmarkReport {
  private static final String HEAD =
      """
      # Benchmarks

      `testing/bench` writes this page. Gleaner and the other programs take turns on the same servers.
      For whole runs of commands compared with `xargs`, see [Speed and scaling](scaling.md#compared-with-xargs).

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
    facts.forEach(fact -> report.line("- " + fact));
    for (Race race : races) {
      report.race(race);
      processors(race.base()).ifPresent(sentence -> report.line("\n" + sentence));
    }
    return report.text.toString().stripTrailing() + "\n";
  }

  private void race(Race race) {
    line("\n## " + race.measure().title() + "\n\n" + race.measure().method() + "\n");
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

  private static String ratio(double ratio) {
    return String.format(Locale.ROOT, "%.2f", ratio);
  }

  /** The median, and the range unless it would only repeat the median. */
  private static String show(Spread spread, DoubleFunction<String> format) {
    String median = format.apply(spread.median());
    String low = format.apply(spread.low());
    String high = format.apply(spread.high());
    return low.equals(high) ? median : median + " (" + low + "–" + high + ")";
  }

  private static String row(List<String> cells) {
    return cells.stream().collect(Collectors.joining(" | ", "| ", " |")).replace("\n", " ");
  }

  private void line(String line) {
    text.append(line).append('\n');
  }
}
