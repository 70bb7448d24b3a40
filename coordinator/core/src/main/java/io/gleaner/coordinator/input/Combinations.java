package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerSpec;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** All combinations of some sources' rows, made when asked for. The last source changes fastest. */
public final class Combinations implements ItemSource {
  private final List<Axis> axes = new ArrayList<>();
  private final ItemCut cut;
  private final boolean severalSources;
  private final long total;
  private @Nullable String unequalPair;

  /**
   * Linked sources, which advance together.
   *
   * @param sources the rows of each source, which start again if there are fewer than {@code size}
   */
  private record Axis(List<List<Bytes>> sources, int size) {}

  /**
   * Combines sources. Throws a configuration error if one of several is empty, or if there are more
   * combinations than a Job can have.
   *
   * @param linkAll whether to link all sources and repeat the shorter ones. Otherwise linked
   *     sources end with the shortest.
   */
  public Combinations(List<? extends ValueSource> sources, ItemCut cut, boolean linkAll) {
    this.cut = cut;
    this.severalSources = sources.size() > 1;
    Set<String> names = new HashSet<>();
    for (ValueSource source : sources) {
      List<Bytes> rows = rows(source, names);
      if (axes.isEmpty() || !(linkAll || source.linked())) {
        axes.add(new Axis(List.of(rows), rows.size()));
      } else {
        Axis before = axes.remove(axes.size() - 1);
        List<List<Bytes>> linked = new ArrayList<>(before.sources());
        linked.add(rows);
        if (!linkAll && rows.size() != before.size() && unequalPair == null) {
          unequalPair = "%s and %s".formatted(before.size(), rows.size());
        }
        int size =
            linkAll ? Math.max(before.size(), rows.size()) : Math.min(before.size(), rows.size());
        axes.add(new Axis(linked, size));
      }
    }
    long count = 1;
    for (Axis axis : axes) {
      count *= axis.size();
      if (count > LedgerSpec.MAX_ITEMS) {
        throw GleanerException.configuration(
            "There are more than %s combinations, which is the limit for one job."
                .formatted(LedgerSpec.MAX_ITEMS));
      }
    }
    this.total = count;
  }

  /**
   * Throws a configuration error if sources that are paired with a plus differ in length.
   *
   * @param isStrict returns false for a Job whose pairs end with the shortest source
   */
  public void requireEqualPairs(BooleanSupplier isStrict) {
    if (unequalPair != null && isStrict.getAsBoolean()) {
      throw GleanerException.configuration(
          "The lists that :::+ or ::::+ pairs have %s values, so some would be left out or get the wrong partner. Make their lengths equal, or use --link to repeat the shorter list."
              .formatted(unequalPair));
    }
  }

  /** Reads a source. Of several sources, each row is a JSON array or object. */
  private List<Bytes> rows(ValueSource source, Set<String> names) {
    List<Bytes> rows = new ArrayList<>();
    boolean wrap = severalSources && !cut.rowsHaveColumns();
    try (ItemCursor cursor = source.rows(cut)) {
      for (WorkItem row = cursor.next(); row != null; row = cursor.next()) {
        rows.add(wrap ? new Columns(List.of(), List.of(row.body())).item() : row.body());
      }
    }
    if (severalSources) {
      GleanerException.refuseIf(
          rows.isEmpty(),
          source instanceof ValueSource.Content
              ? source.name() + " is empty: with it there is no combination."
              : "No value is left after one of the ::: signs, so there is no combination.");
      for (String name : Columns.of(rows.get(0)).names()) {
        GleanerException.refuseIf(
            !names.add(name),
            "Two sources have a column named %s. With --header the first value of each source is its name."
                .formatted(name));
      }
    }
    return rows;
  }

  @Override
  public ItemCursor items() {
    PrimitiveIterator.OfLong indexes = LongStream.range(0, total).iterator();
    ItemCursor rows = () -> indexes.hasNext() ? item(indexes.nextLong()) : null;
    return cut.batches(rows, severalSources || cut.rowsHaveColumns(), "the command line");
  }

  private WorkItem item(long index) {
    Bytes first = axes.get(0).sources().get(0).get(severalSources ? 0 : (int) index);
    if (!severalSources) {
      return new WorkItem(index, first);
    }
    // The rows are joined as JSON text: each without its brackets, within one pair of brackets.
    ByteArrayOutputStream json = new ByteArrayOutputStream();
    long rest = total;
    for (Axis axis : axes) {
      rest /= axis.size();
      int position = (int) (index / rest % axis.size());
      for (List<Bytes> rows : axis.sources()) {
        byte[] row = rows.get(position % rows.size()).array();
        json.write(json.size() == 0 ? row[0] : ',');
        json.write(row, 1, row.length - 2);
      }
    }
    json.write(first.array()[first.size() - 1]);
    return cut.item(index, Bytes.wrap(json.toByteArray()), "a combination");
  }

  @Override
  public OptionalLong total() {
    Batching batching = cut.batching();
    return batching.copies() > 0
        ? OptionalLong.empty()
        : OptionalLong.of((total + batching.maxRows() - 1) / batching.maxRows());
  }
}
