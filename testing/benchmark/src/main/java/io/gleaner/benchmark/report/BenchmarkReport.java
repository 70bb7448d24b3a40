package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Measure;
import io.gleaner.benchmark.measure.Spread;
import io.gleaner.benchmark.measure.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the report in Markdown, with one section for each measure. */
public final class BenchmarkReport {
  private static final String HEAD =
"""
# Benchmarks

`testing/bench` writes the sections of this page. Gleaner and its peers take turns on the same machine. \
Unless a section says otherwise, each program is timed from its start to its exit, with its default settings, so Gleaner's time includes starting its embedded server.

A figure is the median of the repetitions, with the lowest and highest value in parentheses. \
The ratio is taken for each pair of runs; above 1, Gleaner is faster. \
A figure after > is a lower bound, from a run that was stopped at its time limit. \
A row that names no work compares another peer with the same runs of Gleaner.
""";

  /** Smaller figures get three decimals instead of two. */
  private static final double SMALL_FIGURE = 0.1;

  private BenchmarkReport() {}

  /**
   * Returns a page in which one measure's section is replaced, or added in the order of the
   * measures. Apart from the table of machines, the rest of the page stays as it is.
   *
   * @param page an earlier report, or an empty string to begin a new one
   * @param facts when, how and on which machine the measure was run
   */
  public static String withSection(String page, Measure measure, String table, Facts facts) {
    List<String> parts =
        new ArrayList<>(List.of((page.isBlank() ? HEAD : page).split("(?m)^(?=## )", -1)));
    parts.removeIf(part -> part.startsWith(heading(measure)));
    parts.removeIf(part -> part.startsWith(MachineTable.HEADING));
    MachineTable machines = new MachineTable(page, String.join("", parts));
    String conditions =
        machines.register(facts.machine()) + ", " + String.join(". ", facts.notes()) + ".";
    List<String> later =
        Stream.of(Measure.values())
            .filter(each -> each.compareTo(measure) > 0)
            .map(BenchmarkReport::heading)
            .toList();
    long position =
        parts.stream().takeWhile(part -> later.stream().noneMatch(part::startsWith)).count();
    parts.add(
        (int) position,
        String.join("\n", heading(measure), measure.method(), "", table, "", conditions));
    parts.add(machines.section());
    return parts.stream().map(String::strip).collect(Collectors.joining("\n\n", "", "\n"));
  }

  private static String heading(Measure measure) {
    return "## " + measure.title() + "\n";
  }

  /** Returns the table that compares Gleaner's times with those of its peers. */
  public static String table(Measure measure, List<Race> races) {
    List<String> lines = new ArrayList<>();
    String unit = measure.unit().map(it -> ", " + it).orElse("");
    double unitsPerSecond = measure.unitsPerSecond();
    List<String> head =
        List.of(
            "Work",
            "Peer",
            "Gleaner" + unit,
            (unit.isEmpty() ? "The peer" : "Peer") + unit,
            "Peer's time ÷ Gleaner's",
            "Gleaner's servers, µs",
            "Peer's servers, µs");
    int columns = measure == Measure.SLEEPS ? head.size() : head.size() - 2;
    lines.add(row(columns, head.toArray(String[]::new)));
    lines.add("|---".repeat(columns) + "|");
    for (Race race : races) {
      String work = race.work();
      DoubleUnaryOperator figure =
          seconds -> race.isRate() ? 1 / seconds : seconds * unitsPerSecond;
      String gleaner = time(race.gleaner(), figure);
      String servers = serverMicros(race.gleaner());
      if (race.peers().isEmpty()) {
        lines.add(row(columns, work, "", gleaner, "", "", servers, ""));
      }
      for (Entry peer : race.peers()) {
        String ratio = race.ratio(peer).map(spread -> show(peer, spread)).orElse("");
        String time = time(peer, figure);
        lines.add(
            row(columns, work, peer.name(), gleaner, time, ratio, servers, serverMicros(peer)));
        // Further peers are compared with the same runs of Gleaner.
        work = "";
        gleaner = "";
        servers = "";
      }
    }

    return String.join("\n", lines);
  }

  private static String time(Entry entry, DoubleUnaryOperator figure) {
    return entry.absent() != null
        ? entry.absent()
        : show(
            entry,
            Spread.of(
                entry.timings().stream()
                    .map(each -> figure.applyAsDouble(each.seconds()))
                    .toList()));
  }

  /** Formats the median, and the range unless it would only repeat the median. */
  private static String show(Entry entry, Spread spread) {
    String format = spread.median() < SMALL_FIGURE ? "%.3f" : "%.2f";
    String median = String.format(Locale.ROOT, format, spread.median());
    String low = String.format(Locale.ROOT, format, spread.low());
    String high = String.format(Locale.ROOT, format, spread.high());
    String range = low.equals(high) ? "" : " (" + low + "–" + high + ")";
    return (entry.stopped() ? "> " : "") + median + range;
  }

  /** Formats the median CPU time of the servers for an item, if it was measured. */
  private static String serverMicros(Entry entry) {
    List<Double> measured =
        entry.timings().stream().map(Timing::serverSecondsPerItem).filter(it -> it > 0).toList();
    return measured.isEmpty() ? "" : String.valueOf(Math.round(Spread.of(measured).median() * 1e6));
  }

  private static String row(int columns, String... cells) {
    return ("| " + String.join(" | ", List.of(cells).subList(0, columns)) + " |")
        .replace("\n", " ");
  }
}
