package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.CrowdFigures;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;

/** Draws throughput against workers as an SVG image. */
public final class ThroughputPlot {
  /** The image's name in the report's folder. */
  public static final String FILE = "throughput.svg";

  private static final int LEFT = 70;
  private static final int RIGHT = 600;
  private static final int TOP = 30;
  private static final int BOTTOM = 310;
  private static final int TICKS = 5;

  private final StringBuilder svg = new StringBuilder();
  private final double maxWorkers;
  private final double maxRate;
  private int legendY = TOP;

  private ThroughputPlot(double maxWorkers) {
    this.maxWorkers = maxWorkers;
    this.maxRate = maxWorkers / CrowdFigures.ITEM_SECONDS;
  }

  /** Returns the image of runs that are in ascending order of their workers. */
  public static String of(List<CrowdFigures> runs) {
    ThroughputPlot plot =
        new ThroughputPlot(runs.stream().mapToInt(CrowdFigures::workers).max().orElseThrow());
    plot.axes();
    plot.line(LEFT, BOTTOM, RIGHT, TOP, "#888");
    plot.legend("every slot always busy", "#888");
    // The second series has smaller dots, so that both show where they coincide.
    plot.series(
        "without resource requests",
        "#0072b2",
        7,
        runs.stream().filter(run -> !run.sizes()).toList());
    plot.series(
        "with resource requests", "#e69f00", 4, runs.stream().filter(CrowdFigures::sizes).toList());
    return """
    <svg xmlns='http://www.w3.org/2000/svg' width='640' height='365' font-family='sans-serif' font-size='13'>
    <title>Throughput against workers</title>
    <rect width='640' height='365' fill='white'/>
    %s</svg>
    """
        .formatted(plot.svg);
  }

  private void axes() {
    NumberFormat numbers = NumberFormat.getInstance(Locale.ROOT);
    for (int tick = 0; tick <= TICKS; tick++) {
      double workers = maxWorkers * tick / TICKS;
      double rate = maxRate * tick / TICKS;
      line(LEFT, y(rate), RIGHT, y(rate), "#e4e4e4");
      text(LEFT - 8, y(rate) + 4, "end", numbers.format(rate));
      text(x(workers), BOTTOM + 20, "middle", numbers.format(workers));
    }
    text(10, TOP - 14, "start", "Items a second");
    text((LEFT + RIGHT) / 2, BOTTOM + 44, "middle", "Workers");
  }

  private void series(String name, String colour, int radius, List<CrowdFigures> runs) {
    CrowdFigures previous = runs.get(0);
    for (CrowdFigures run : runs) {
      int x = x(run.workers());
      int y = y(run.itemsPerSecond());
      line(x(previous.workers()), y(previous.itemsPerSecond()), x, y, colour);
      svg.append("<circle cx='%s' cy='%s' r='%s' fill='%s'/>\n".formatted(x, y, radius, colour));
      previous = run;
    }
    legend(name, colour);
  }

  private void legend(String name, String colour) {
    legendY += 15;
    line(LEFT + 10, legendY, LEFT + 34, legendY, colour);
    text(LEFT + 42, legendY + 4, "start", name);
  }

  private void line(int x1, int y1, int x2, int y2, String colour) {
    svg.append(
        "<path d='M%s %sL%s %s' stroke='%s' stroke-width='1.5'/>\n"
            .formatted(x1, y1, x2, y2, colour));
  }

  private void text(int x, int y, String anchor, String text) {
    svg.append("<text x='%s' y='%s' text-anchor='%s'>%s</text>\n".formatted(x, y, anchor, text));
  }

  private int x(double workers) {
    return LEFT + (int) Math.round((RIGHT - LEFT) * workers / maxWorkers);
  }

  private int y(double rate) {
    return BOTTOM - (int) Math.round((BOTTOM - TOP) * rate / maxRate);
  }
}
