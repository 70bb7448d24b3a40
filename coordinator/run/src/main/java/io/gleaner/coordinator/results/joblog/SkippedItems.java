package io.gleaner.coordinator.results.joblog;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The items that {@code --resume} leaves out of a new Job because a job log lists them. As in GNU
 * parallel, whose logs work too, an item is known by its position in the input.
 */
public final class SkippedItems {
  private static final Pattern ROW =
      Pattern.compile("([1-9][0-9]{0,8})(?:\t[^\t]*){5}\t(-?[0-9]+)\t([0-9]+)\t");

  private final BitSet skipped;

  /** For each skipped item in order, how many items before it are kept. */
  private final int[] keptBefore;

  private SkippedItems(BitSet skipped) {
    this.skipped = skipped;
    this.keptBefore = skipped.stream().toArray();
    for (int i = 0; i < keptBefore.length; i++) {
      keptBefore[i] -= i;
    }
  }

  /** Reads a job log, which need not exist. With {@code rerunFailed} only successes are skipped. */
  public static SkippedItems listedIn(Path jobLog, boolean rerunFailed) {
    BitSet skipped = new BitSet();
    try (AppendChannel file = new AppendChannel(jobLog)) {
      LineReader lines = file.lines(0);
      for (long number = 1; lines.next(); number++) {
        String line = new String(lines.line(), StandardCharsets.ISO_8859_1);
        if (line.equals(JobLog.HEADER)) {
          continue;
        }
        Matcher row = ROW.matcher(line);
        if (!row.lookingAt()) {
          throw GleanerException.configuration(
              "Cannot resume from %s: line %s is not a line of a job log. Name another file with --joblog."
                  .formatted(jobLog, number));
        }
        if (!rerunFailed || (row.group(2).equals("0") && row.group(3).equals("0"))) {
          skipped.set(Integer.parseInt(row.group(1)) - 1);
        }
      }
    }
    return new SkippedItems(skipped);
  }

  /** Reads what {@link #save} wrote; null if there is no such file. */
  public static @Nullable SkippedItems load(Path note) {
    try {
      return Files.exists(note) ? new SkippedItems(BitSet.valueOf(Files.readAllBytes(note))) : null;
    } catch (IOException e) {
      throw FileErrors.reading(note, e);
    }
  }

  /** Saves them durably: every run of the Job must skip the same items, while the log grows. */
  public void save(Path note) {
    try (DraftFile draft = DraftFile.beside(note);
        AppendChannel out = new AppendChannel(draft.path())) {
      out.append(skipped.toByteArray());
      out.sync();
      draft.commitDurably();
    } catch (IOException e) {
      throw FileErrors.writing(note, e);
    }
  }

  /** Returns how many items are skipped. */
  public int count() {
    return keptBefore.length;
  }

  /** Returns how many skipped items precede the Job's item with this index. */
  public int before(long index) {
    int low = 0;
    int high = keptBefore.length;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (keptBefore[middle] <= index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Returns the other items of an input, indexed from 0. Closing them closes the input. */
  public ItemSource removeFrom(ItemSource input) {
    return new ItemSource() {
      @Override
      public ItemCursor items() {
        return new Remaining(input.items());
      }

      @Override
      public OptionalLong total() {
        OptionalLong all = input.total();
        if (all.isEmpty()) {
          return all;
        }
        int end = (int) Math.min(all.getAsLong(), skipped.length());
        return OptionalLong.of(all.getAsLong() - skipped.get(0, end).cardinality());
      }

      @Override
      public void sync() {
        input.sync();
      }

      @Override
      public void reject() {
        input.reject();
      }

      @Override
      public void close() {
        input.close();
      }
    };
  }

  private final class Remaining implements ItemCursor {
    private final ItemCursor all;
    private long nextIndex;

    Remaining(ItemCursor all) {
      this.all = all;
    }

    @Override
    public @Nullable WorkItem next() {
      WorkItem item = all.next();
      while (item != null && item.index() < skipped.length() && skipped.get((int) item.index())) {
        item = all.next();
      }
      return item == null ? null : new WorkItem(nextIndex++, item.body());
    }

    @Override
    public void close() {
      all.close();
    }
  }
}
