package io.gleaner.coordinator.fill;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerSpec;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.stream.LongStream;

/** All combinations of some sources' rows, made when asked for. The last source changes fastest. */
public final class Combinations implements ItemSource {
  /** The rows; of items that are {@link Columns} their part of the JSON text, made once. */
  private final List<List<Bytes>> sources;

  private final ItemCut cut;
  private final boolean columns;
  private final long total;

  /**
   * Combinations of rows, whose values stay together; a configuration error if a Job cannot have as
   * many. Unless items are {@link Columns} there is one source of single values.
   */
  public Combinations(List<List<List<Bytes>>> sources, ItemCut cut, boolean columns) {
    this.sources =
        sources.stream()
            .map(rows -> rows.stream().map(row -> columns ? part(row) : row.get(0)).toList())
            .toList();
    this.cut = cut;
    this.columns = columns;
    long count = 1;
    for (List<List<Bytes>> rows : sources) {
      count *= rows.size();
      if (count > LedgerSpec.MAX_ITEMS) {
        throw GleanerException.configuration(
            "There are more than %s combinations, the most that a job can have."
                .formatted(LedgerSpec.MAX_ITEMS));
      }
    }
    this.total = count;
  }

  @Override
  public ItemCursor items() {
    PrimitiveIterator.OfLong indexes = LongStream.range(0, total).iterator();
    return () -> indexes.hasNext() ? item(indexes.nextLong()) : null;
  }

  /** Whether items are {@link Columns}. */
  public boolean hasColumns() {
    return columns;
  }

  private WorkItem item(long index) {
    if (!columns) {
      return new WorkItem(index, sources.get(0).get((int) index));
    }
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    long rest = total;
    for (List<Bytes> rows : sources) {
      rest /= rows.size();
      json.write(json.size() == 0 ? '[' : ',');
      json.writeBytes(rows.get((int) (index / rest % rows.size())).array());
    }
    json.write(']');
    return cut.item(index, Bytes.wrap(json.toByteArray()), "a combination");
  }

  private static Bytes part(List<Bytes> row) {
    byte[] json = new Columns(List.of(), row).item().array();
    return Bytes.wrap(Arrays.copyOfRange(json, 1, json.length - 1));
  }

  @Override
  public OptionalLong total() {
    return OptionalLong.of(total);
  }
}
