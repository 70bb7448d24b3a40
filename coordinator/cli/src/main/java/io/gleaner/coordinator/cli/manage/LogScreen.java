package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.cli.context.FullScreen;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.progress.JobScreen;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork.Running;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** The screen of {@code top} that asks for an item, and then follows its log. */
record LogScreen(FullScreen screen, OverviewReader reader) {
  private static final Duration EVERY = Duration.ofMillis(500);
  private static final int MAX_DIGITS = 10;
  private static final char DELETE = 0x7f;

  /** Returns when the user leaves the screen. */
  void show(JobOverview picture) throws IOException {
    long item = ask(picture);
    int back = 0;
    while (item > 0) {
      Terminal.Window window = screen.window();
      List<String> log = JobScreen.wrapped(reader.log(item), window.columns());
      int page = Math.max(1, window.rows() - 2);
      back = Math.max(0, Math.min(back, log.size() - page));
      List<String> shown = log.subList(Math.max(0, log.size() - back - page), log.size() - back);
      String keys =
          "item %s   q back   u d page up, down   p n previous, next item".formatted(item);
      screen.draw(JobScreen.text(shown, window.columns(), window.rows(), keys));
      switch (screen.key(new StopSignal(EVERY))) {
        case 'q' -> item = 0;
        case 'u' -> back += page;
        case 'd' -> back -= page;
        case 'p' -> {
          item = Math.max(1, item - 1);
          back = 0;
        }
        case 'n' -> {
          item++;
          back = 0;
        }
        default -> {
          // Any other key only refreshes the log.
        }
      }
    }
  }

  /** Returns the number of the item that the user chooses, or 0 for none. */
  private long ask(JobOverview picture) throws IOException {
    long suggested = suggestion(picture);
    StringBuilder typed = new StringBuilder();
    while (true) {
      Terminal.Window window = screen.window();
      String question =
          "Show the log of which item? (Enter for %s, q back) %s_".formatted(suggested, typed);
      screen.draw(JobScreen.lines(picture, window.columns(), window.rows(), question));
      char key = screen.key(new StopSignal(EVERY));
      if (key == 'q') {
        return 0;
      } else if (key == '\n' || key == '\r') {
        return typed.isEmpty() ? suggested : Long.parseLong(typed.toString());
      } else if (key >= '0' && key <= '9' && typed.length() < MAX_DIGITS) {
        typed.append(key);
      } else if (key == DELETE || key == '\b') {
        typed.setLength(Math.max(0, typed.length() - 1));
      }
    }
  }

  /** Returns the number of the item that has run longest, or else of one that has failed. */
  private static long suggestion(JobOverview picture) {
    return 1
        + picture.workers().stream()
            .flatMap(worker -> worker.items().stream())
            .max(Comparator.comparingLong(Running::millis))
            .map(Running::index)
            .or(() -> picture.failed().causes().stream().findFirst().map(FailedItems.Cause::first))
            .orElse(0L);
  }
}
