package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.coordinator.watch.statistics.WorkerAtWork;
import io.gleaner.coordinator.watch.statistics.WorkerAtWork.Running;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogLines;
import io.gleaner.itemlog.LogListener;
import io.gleaner.itemlog.LogReader;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Follows the logs to find the text and the last line of each running item. Not thread-safe. */
public final class LastLines {
  private static final int MAX_LENGTH = 200;

  /** The logs are not read while all items are quicker than this, as nobody could read along. */
  private static final long MIN_RUNNING_MILLIS = 500;

  private final LogReader reader;
  private final ItemNames names;
  private final Map<Key, Attempt> running = new HashMap<>();

  /** Creates a follower that has not read anything. */
  public LastLines(LogFolder folder, ItemNames names) {
    this.names = names;
    reader =
        new LogReader(
            folder,
            id -> {
              Attempt attempt = new Attempt(id);
              running.put(attempt.key, attempt);
              return attempt;
            });
  }

  /**
   * Returns the workers with the text and the last line of their items, as far as those are known.
   */
  public List<WorkerAtWork> addTo(List<WorkerAtWork> workers, LogFeed feed) {
    if (workers.stream()
        .flatMap(worker -> worker.items().stream())
        .allMatch(item -> item.count() > 1 || item.millis() < MIN_RUNNING_MILLIS)) {
      return workers;
    }
    reader.poll(feed);
    return workers.stream()
        .map(it ->
            new WorkerAtWork(
                it.id(),
                it.host(),
                it.pid(),
                it.state(),
                it.silent(),
                it.items().stream().map(item -> addTo(item, it.id())).toList()))
        .toList();
  }

  private Running addTo(Running item, String worker) {
    Attempt attempt = item.count() > 1 ? null : running.get(new Key(worker, item.index()));
    return attempt == null
        ? item
        : item.with(names.name(attempt.item, MAX_LENGTH), attempt.lastLine());
  }

  private record Key(String worker, long index) {}

  private final class Attempt implements LogListener {
    private final Key key;
    private final Bytes item;
    private final LogLines stdout = new LogLines(this::keep);
    private final LogLines stderr = new LogLines(this::keep);
    private LogLines latest = stdout;
    private Bytes lastWholeLine = Bytes.EMPTY;

    Attempt(LoggedAttempt id) {
      key = new Key(id.worker(), id.index());
      item = id.item();
    }

    String lastLine() {
      String unfinished = OneLine.last(latest.unfinished().text(), MAX_LENGTH);
      return unfinished.isEmpty() ? OneLine.last(lastWholeLine.text(), MAX_LENGTH) : unfinished;
    }

    @Override
    public void output(LogStream stream, Bytes bytes) {
      latest = lines(stream);
      latest.accept(bytes);
    }

    @Override
    public void skipped(LogStream stream, long count) {
      lines(stream).finish();
    }

    @Override
    public void ended(Ending ending) {
      running.remove(key, this);
    }

    private LogLines lines(LogStream stream) {
      return stream == LogStream.STDOUT ? stdout : stderr;
    }

    private void keep(Bytes line) {
      if (line.size() > 0) {
        lastWholeLine = line;
      }
    }
  }
}
