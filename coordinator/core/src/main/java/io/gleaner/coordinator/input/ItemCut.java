package io.gleaner.coordinator.input;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * How an input becomes items. It is split into records, which are cleaned, then split into columns,
 * and then combined into batches.
 *
 * @param delimiter what ends a record
 * @param blocks set exactly if the format is {@link ItemFormat#BLOCKS}
 */
public record ItemCut(
    ItemFormat format,
    int maxItemBytes,
    Bytes delimiter,
    Cleaning cleaning,
    TableRule table,
    Batching batching,
    @Nullable BlockRule blocks) {
  /** Creates a rule that makes each record an item, and cleans the input without notices. */
  public ItemCut(ItemFormat format, int maxItemBytes) {
    this(
        format,
        maxItemBytes,
        Bytes.latin1(format == ItemFormat.NUL ? "\0" : "\n"),
        Cleaning.of(InputRule.forNewJob(/* cleaned= */ true, 0), new InputNotices()),
        TableRule.DEFAULT,
        Batching.NONE,
        null);
  }

  /** Returns a copy with another cleaning. */
  public ItemCut with(Cleaning other) {
    return new ItemCut(format, maxItemBytes, delimiter, other, table, batching, blocks);
  }

  /** Returns a copy with another rule for columns. */
  public ItemCut with(TableRule other) {
    return new ItemCut(format, maxItemBytes, delimiter, cleaning, other, batching, blocks);
  }

  /** Returns a copy with another batching. */
  public ItemCut with(Batching other) {
    return new ItemCut(format, maxItemBytes, delimiter, cleaning, table, other, blocks);
  }

  /** Whether items are {@link Columns}. */
  public boolean hasColumns() {
    return rowsHaveColumns() || !batching.isNone();
  }

  /** Whether a single row, before any batching, is {@link Columns}. */
  boolean rowsHaveColumns() {
    return format == ItemFormat.CSV || table.separator() != null || table.header();
  }

  /** Returns whether an input can be invalid because of its content, and not only its size. */
  boolean canBeWrong() {
    return format == ItemFormat.JSONL || rowsHaveColumns();
  }

  /**
   * Wraps a stream so that {@code endCheck} is called at its end, with the number of bytes read.
   * The check can throw to reject an input that was cut short.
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

  /**
   * Returns a cursor over a stream's items, which closes the stream. {@code first} is given the
   * first item, and may throw to reject it.
   */
  public ItemCursor read(InputStream in, String name, Consumer<WorkItem> first) {
    InputReport report = new InputReport(name, cleaning.notices());
    ItemCursor items = batches(rows(in, report), rowsHaveColumns(), name);
    return new ItemCursor() {
      @Override
      public @Nullable WorkItem next() {
        WorkItem item = items.next();
        report.flush();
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

  /** Returns the rows for values from the command line, which automatic cleaning leaves alone. */
  ItemCursor rows(List<Bytes> values, String name) {
    InputReport report = new InputReport(name, cleaning.notices());
    Cleaning asked =
        new Cleaning(false, false, 0, cleaning.skipBlank(), cleaning.trim(), cleaning.notices());
    return split(
        new ListCleaner(Records.of(values), asked, report, false, !rowsHaveColumns()), report);
  }

  private ItemCursor rows(InputStream in, InputReport report) {
    if (blocks != null) {
      return new BlockItems(ChunkedInput.of(in), report.name(), blocks, this);
    }
    boolean clean = cleaning.automatic() && format.isText();
    if (format == ItemFormat.CSV) {
      return new CsvItems(clean ? new UnicodeInput(in, report) : ChunkedInput.of(in), report, this);
    }
    boolean wholeItems = format != ItemFormat.JSONL && !rowsHaveColumns();
    InputStream text =
        clean
            ? new NewlineInput(new UnicodeInput(in, report), report, wholeItems || table.header())
            : in;
    Records records = new ItemReader(text, report.name(), delimiter, maxItemBytes);
    // Blank lines are no rows of a table, even if it has only one column.
    boolean skipsBlank =
        table.header() || (clean && cleaning.skipBlankItems() && batching.isNone());
    Cleaning applied = skipsBlank ? cleaning.skippingBlank() : cleaning;
    records = new ListCleaner(records, applied, report, clean, wholeItems);
    return split(
        format == ItemFormat.JSONL ? new JsonLines(records, report.name()) : records, report);
  }

  private ItemCursor split(Records records, InputReport report) {
    if (rowsHaveColumns()) {
      return new ColumnItems(records, report, this);
    }
    return new ItemCursor() {
      private long index;

      @Override
      public @Nullable WorkItem next() {
        Bytes record = records.next();
        return record == null ? null : new WorkItem(index++, record);
      }
    };
  }

  /** Combines rows into batches, if there are to be any. */
  ItemCursor batches(ItemCursor rows, boolean haveColumns, String name) {
    return batching.isNone() ? rows : new BatchItems(rows, haveColumns, name, this);
  }

  /**
   * Creates an item from several values, or throws if it is too large. {@code where} names their
   * place in the input.
   */
  WorkItem item(long index, Bytes body, String where) {
    if (body.size() > maxItemBytes) {
      throw GleanerException.configuration(
          "Item %s (%s) has %s bytes; the limit is %s. Raise it with --max-item."
              .formatted(index + 1, where, body.size(), maxItemBytes));
    }
    return new WorkItem(index, body);
  }
}
