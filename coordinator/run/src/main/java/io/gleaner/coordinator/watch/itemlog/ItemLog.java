package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.item.TerminalText;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogLines;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;

/** Follows the logs of one item's attempts, and keeps their last lines. Not thread-safe. */
public final class ItemLog {
  private static final int MAX_BYTES = 256 << 10;

  private final long number;
  private final LogView view;
  private final Deque<Bytes> lines = new ArrayDeque<>();
  private final LogLines splitter = new LogLines(this::add);
  private int bytes;
  private boolean shortened;

  /** Creates the log of the item with this number, from 1, without reading anything. */
  public ItemLog(LogSource source, long number) {
    this.number = number;
    LogOutput out =
        new LogOutput() {
          @Override
          public void write(Bytes text) {
            splitter.accept(text);
          }

          @Override
          public void notice(String sentence) {
            splitter.finish();
            add(Bytes.utf8("--- " + sentence));
          }
        };
    this.view = new LogView(source, new LogQuery(number, null, false), out);
  }

  /** Returns the item's number. */
  public long number() {
    return number;
  }

  /** Returns the current lines, without control characters. See {@link LogView#update}. */
  public List<String> read(LogFeed feed, Supplier<List<LeasedItem>> leases) {
    view.update(feed, leases);
    if (!view.hasShownAny()) {
      return List.of("This item has printed nothing.");
    }
    List<String> text = new ArrayList<>();
    if (shortened) {
      text.add("--- gleaner logs shows the earlier lines.");
    }
    lines.forEach(line -> text.add(TerminalText.clean(line.text())));
    if (splitter.unfinished().size() > 0) {
      text.add(TerminalText.clean(splitter.unfinished().text()));
    }
    return text;
  }

  private void add(Bytes line) {
    lines.add(line);
    bytes += line.size() + 1;
    while (bytes > MAX_BYTES) {
      bytes -= lines.remove().size() + 1;
      shortened = true;
    }
  }
}
