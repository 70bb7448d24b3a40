package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.CrowdFigures;
import io.gleaner.benchmark.measure.Growth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Writes the tables of the measures that have no peer. */
public final class ServerTables {
  private ServerTables() {}

  /**
   * Returns the table of runs with many workers. The first run of each kind is the base of the
   * ratios.
   */
  public static String workers(List<CrowdFigures> runs) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "| Workers | Resource requests | Items a second | Slots busy | Redis' CPU for an item, ms | ÷ that with the fewest workers | After a tenth is killed |");
    lines.add("|--:|---|--:|--:|--:|--:|---|");
    for (CrowdFigures run : runs) {
      CrowdFigures base =
          runs.stream().filter(it -> it.sizes() == run.sizes()).findFirst().orElseThrow();
      lines.add(
          String.format(
              Locale.ROOT,
              "| %,d | %s | %.0f | %.1f %% | %.2f | %.2f | %s |",
              run.workers(),
              run.sizes() ? "yes" : "no",
              run.itemsPerSecond(),
              100 * run.busyShare(),
              run.redisMillis(),
              run.redisMillis() / base.redisMillis(),
              run.afterKill()));
    }
    return String.join("\n", lines);
  }

  /** Returns the table of figures that were measured at two sizes. */
  public static String growth(List<Growth> rows) {
    List<String> lines = new ArrayList<>();
    lines.add("| Work | At that size | At ten times that size | Ratio |");
    lines.add("|---|--:|--:|--:|");
    for (Growth row : rows) {
      lines.add(
          String.format(
              Locale.ROOT,
              "| %s | %,.1f | %,.1f | %.1f |",
              row.work(),
              row.ordinary(),
              row.larger(),
              row.larger() / row.ordinary()));
    }
    return String.join("\n", lines);
  }

  /** Returns the table of a quiet run's Redis commands a second. */
  public static String quiet(double plain, double withSizes) {
    return String.format(
        Locale.ROOT,
        """
        | Redis commands a second, without resource requests | With resource requests | Ratio |
        |--:|--:|--:|
        | %,.0f | %,.0f | %.2f |\
        """,
        plain,
        withSizes,
        withSizes / plain);
  }
}
