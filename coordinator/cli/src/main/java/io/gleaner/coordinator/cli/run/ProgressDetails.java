package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.picture.JobHistory;
import io.gleaner.coordinator.picture.JobPicture;
import io.gleaner.coordinator.report.JobScreen;
import io.gleaner.coordinator.report.Progress;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.JobWatch;
import io.gleaner.coordinator.terminal.Terminal;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What runs and what has failed, as {@code top} shows it, below a run's line of progress. */
record ProgressDetails(StopSignal over, Thread drawing) implements AutoCloseable {
  private static final Duration EVERY = Duration.ofSeconds(1);
  private static final int FEWEST_ROWS = 20;
  private static final int FEWEST_COLUMNS = 70;

  /** Shows them until this is closed, on a terminal; the run has not begun to collect. */
  static @Nullable ProgressDetails show(Progress progress, JobSession session, Results results) {
    // Whoever reads our pipe would write over them.
    if (!progress.isOnTerminal() || Terminal.isStandardOutputPiped()) {
      return null;
    }
    JobHistory history = new JobHistory();
    results.tell(history);
    JobWatch watch = new JobWatch(session, OptionalLong::empty, () -> history);
    StopSignal over = new StopSignal();
    Runnable hide = () -> progress.details(List.of());
    Runnable draw =
        () -> {
          Duration pause = EVERY;
          while (over.pause(pause)) {
            long began = System.nanoTime();
            progress.details(Terminal.isInForeground() ? lines(watch.look()) : List.of());
            // Large items that have failed are dear to look at: a fifth of the time at most.
            pause = EVERY.plusNanos(4 * (System.nanoTime() - began));
          }
        };
    Interruption.aroundCtrlZ(hide, () -> {});
    // What is wrong with the ledger is told by the run.
    return new ProgressDetails(over, Background.run("details", draw, error -> hide.run()));
  }

  private static List<String> lines(JobPicture picture) {
    Terminal.Window window = Terminal.window();
    boolean room = window.rows() >= FEWEST_ROWS && window.columns() >= FEWEST_COLUMNS;
    // Until the input has ended, who types or writes it has the terminal too.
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
