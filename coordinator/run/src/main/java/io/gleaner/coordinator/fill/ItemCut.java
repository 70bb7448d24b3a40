package io.gleaner.coordinator.fill;

import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How an input is cut into items of some lines each, or rows.
 *
 * @param separator what stands between columns: of lines a regular expression, or null if they have
 *     none; of CSV one character, or null for the one that its header has
 */
public record ItemCut(
    ItemFormat format, @Nullable String separator, int together, int maxItemBytes) {
  /** Each piece is an item. */
  public ItemCut(ItemFormat format, int maxItemBytes) {
    this(format, null, 1, maxItemBytes);
  }

  /** Whether items are {@link Columns}. */
  public boolean hasColumns() {
    return format == ItemFormat.CSV || separator != null || together > 1;
  }

  /** Whether an input may be refused for what is in it, and not only for its size. */
  boolean canBeWrong() {
    return format == ItemFormat.CSV || format == ItemFormat.JSONL || separator != null;
  }

  /**
   * An input whose end is no end, and its last item none, where {@code endCheck} throws, which is
   * told how many bytes there were.
   */
  public static InputStream checked(InputStream in, LongConsumer endCheck) {
    return new FilterInputStream(in) {
      private long bytes;

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = super.read(buffer, offset, length);
        if (count < 0) {
          endCheck.accept(bytes);
        } else {
          bytes += count;
        }
        return count;
      }
    };
  }

  /** Cuts a stream, which the cursor closes; {@code first} may refuse its first item. */
  public ItemCursor read(InputStream in, String name, Consumer<WorkItem> first) {
    boolean csv = format == ItemFormat.CSV;
    ItemCursor rows =
        csv ? new CsvItems(in, name, this) : new ItemReader(in, name, format, maxItemBytes);
    ItemCursor items = !csv && hasColumns() ? new ColumnItems(rows, name, this) : rows;
    return new ItemCursor() {
      @Override
      public @Nullable WorkItem next() {
        WorkItem item = items.next();
        if (item != null && item.index() == 0) {
          first.accept(item);
        }
        return item;
      }

      @Override
      public void close() {
        try {
          in.close();
        } catch (IOException e) {
          throw FileErrors.reading(name, e);
        }
      }
    };
  }

  /** An item that was made of several values; messages say where they are. */
  WorkItem item(long index, Bytes body, String where) {
    if (body.size() > maxItemBytes) {
      throw GleanerException.configuration(
          "Item %s (%s) has %s bytes; the limit is %s. Raise it with --max-item."
              .formatted(index + 1, where, body.size(), maxItemBytes));
    }
    return new WorkItem(index, body);
  }
}
