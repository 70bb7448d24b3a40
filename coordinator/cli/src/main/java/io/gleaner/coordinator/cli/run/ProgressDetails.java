package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.progress.JobScreen;
import io.gleaner.coordinator.watch.progress.Progress;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Shows the running and failed items below a run's progress line, as {@code top} does. */
record ProgressDetails(StopSignal over, Thread drawing) implements AutoCloseable {
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final int FEWEST_ROWS = 20;
  private static final int FEWEST_COLUMNS = 70;

  /**
   * Starts showing the details, or returns null without a terminal. Call it before collecting
   * begins.
   */
  static @Nullable ProgressDetails show(Progress progress, JobRun run, Results results) {
    // A program that reads standard output would print over the details.
    if (!progress.isOnTerminal() || Terminal.isStandardOutputPiped()) {
      return null;
    }
    JobHistory history = new JobHistory(results.itemNames(), results.log().earlier().kept());
    results.tell(history);
    OverviewReader reader =
        new OverviewReader(
            run.session(), OptionalLong::empty, () -> history, run.files(), run.standstills());
    StopSignal over = new StopSignal();
    Runnable hide = () -> progress.details(List.of());
    Runnable draw =
        () -> {
          Duration pause = EVERY;
          while (over.pause(pause)) {
            long began = System.nanoTime();
            progress.details(Terminal.isInForeground() ? lines(reader.look()) : List.of());
            // Reading large failed items is slow, so at most a fifth of the time is spent on it.
            pause = EVERY.plusNanos(4 * (System.nanoTime() - began));
          }
        };
    Interruption.aroundCtrlZ(hide, () -> {});
    // Errors of the ledger are reported by the run itself.
    return new ProgressDetails(over, Background.run("details", draw, error -> hide.run()));
  }

  private static List<String> lines(JobOverview picture) {
    Terminal.Window window = Terminal.window();
    boolean room = window.rows() >= FEWEST_ROWS && window.columns() >= FEWEST_COLUMNS;
    // Until the input has ended, the user or the program that writes it may be using the terminal.
    return room && picture.job().total() >= 0
        ? JobScreen.details(picture, window.rows() / 2)
        : List.of();
  }

  @Override
  public void close() {
    over.request();
    Background.join(drawing, EVERY);
  }
}
