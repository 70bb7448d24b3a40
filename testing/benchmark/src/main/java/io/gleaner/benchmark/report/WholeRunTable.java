package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The table of whole runs, which has one row for each kind of work and peer. */
final class WholeRunTable {
  private WholeRunTable() {}

  static List<String> lines(Race all) {
    List<String> lines = new ArrayList<>();
    lines.add("| Work | Peer | Gleaner, s | Peer, s | Peer's time ÷ Gleaner's | Target |");
    lines.add("|---|---|---|---|---|---|");
    for (Race race : all.byWork()) {
      race.entries().stream().skip(1).forEach(peer -> lines.add(row(race, peer)));
    }
    return lines;
  }

  private static String row(Race race, Entry peer) {
    String bound = wasStopped(peer) ? "> " : "";
    String ratio =
        race.ratio(peer, Column.RATE)
            .map(spread -> bound + BenchmarkReport.show(spread, BenchmarkReport::ratio))
            .orElse("");
    String target =
        peer.goals().stream()
            .map(goal -> target(race, peer, goal))
            .collect(Collectors.joining(", "));
    return BenchmarkReport.row(
        List.of(
            peer.work(),
            peer.name(),
            seconds(race.base()),
            seconds(peer),
            ratio,
            target.isEmpty() ? "none" : target));
  }

  private static String seconds(Entry entry) {
    if (entry.absent() != null) {
      return entry.absent();
    }
    Column column = wasStopped(entry) ? Column.STOPPED_AFTER : Column.SECONDS;
    return (wasStopped(entry) ? "> " : "")
        + BenchmarkReport.show(entry.spread(column).orElseThrow(), column::show);
  }

  private static String target(Race race, Entry peer, Goal goal) {
    return switch (race.verdict(peer, goal)) {
      case REACHED -> goal.text();
      case MISSED ->
          wasStopped(peer) ? goal.text() + ": undecided" : "**" + goal.text() + ": missed**";
      case UNKNOWN -> goal.text() + ": not measured";
    };
  }

  private static boolean wasStopped(Entry entry) {
    return entry.spread(Column.STOPPED_AFTER).isPresent();
  }
}
