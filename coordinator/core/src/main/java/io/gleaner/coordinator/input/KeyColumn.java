package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.Optional;

/**
 * The column that identifies an item for {@code --update}, given by its name or by its number from
 * 1.
 */
public record KeyColumn(String name) {
  /**
   * Returns the item's value in this column, or the whole item if that value is empty. Returns
   * nothing if there is no such column.
   */
  public Optional<Bytes> of(Bytes item) {
    Columns columns = Columns.of(item);
    int at = columns.indexOf(name);
    return at >= 0
        ? Optional.of(columns.values().get(at)).map(it -> it.size() > 0 ? it : item)
        : Optional.empty();
  }

  /** Returns the item's key, or throws a configuration error if it lacks the column. */
  public Bytes require(WorkItem item) {
    String why = "--key: %s has no column '%s'. Give the name or the number of one that all have.";
    return of(item.body())
        .orElseThrow(() -> GleanerException.configuration(why.formatted(item, name)));
  }
}
