package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.settings.OutputSettings;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which finished items {@code --when-newer} runs again.
 *
 * @param numbered whether the Job uses {@code {#}}. Its next version then has every item, so that
 *     they keep their numbers, and the workers skip those that are up to date.
 */
public record StaleOutputs(OutputSettings output, boolean numbered) {
  /** Returns the rule of a Job, or empty if it does not have {@code --when-newer}. */
  public static Optional<StaleOutputs> of(JobDescription job) {
    return Optional.ofNullable(job.handler().output())
        .filter(output -> !output.whenNewer().isEmpty())
        .map(output -> new StaleOutputs(output, usesNumber(job.command(), output)));
  }

  /** Returns whether a command or the paths of its output have the placeholder {@code {#}}. */
  public static boolean usesNumber(List<Bytes> command, @Nullable OutputSettings output) {
    String paths = output == null ? "" : output.file() + " " + output.whenNewer();
    return Stream.concat(command.stream().map(Bytes::text), Stream.of(paths))
        .anyMatch(word -> word.contains("{#}"));
  }

  /** Returns whether the next version of the Job must have this item, although it was done. */
  public boolean mustRepeat(WorkItem item) {
    return numbered || isStale(item);
  }

  /** Returns whether the output of any done item is missing, or older than its input. */
  public boolean anyIn(ResultLog log) {
    long first = log.earlier().count();
    AtomicBoolean found = new AtomicBoolean();
    log.doneWithFiles(
        result -> {
          if (!found.get()
              && isStale(new WorkItem(Math.max(0, result.index() - first), result.item()))) {
            found.set(true);
          }
        });
    return found.get();
  }

  private boolean isStale(WorkItem item) {
    ReplacementValues values = new ReplacementValues(item.body(), item.index(), 1);
    try {
      Bytes file = output.file(values);
      return file.latin1().indexOf('\0') >= 0
          || !OutputSettings.isUpToDate(RawPath.of(file), output.sources(values));
    } catch (GleanerException e) {
      // The item lacks a column, which its worker will report.
      return true;
    }
  }

  /** Returns the items of the current list that have ended, for a run that is given no input. */
  public static ItemCursor listIn(ResultLog log) {
    SortedMap<Integer, Bytes> items = new TreeMap<>();
    log.items(
        0,
        (item, index, done) -> {
          if (log.earlier().stands(index)) {
            items.put(index, item);
          }
        });
    Iterator<Bytes> bodies = items.values().iterator();
    return new ItemCursor() {
      private long index;

      @Override
      public @Nullable WorkItem next() {
        return bodies.hasNext() ? new WorkItem(index++, bodies.next()) : null;
      }

      @Override
      public void close() {}
    };
  }
}
