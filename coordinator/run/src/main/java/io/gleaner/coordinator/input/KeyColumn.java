package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.List;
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
    int named = indexIn(columns.names());
    int at = named < 0 && name.matches("[0-9]{1,9}") ? Integer.parseInt(name) - 1 : named;
    boolean there = at >= 0 && at < columns.values().size();
    return there
        ? Optional.of(columns.values().get(at)).map(it -> it.size() > 0 ? it : item)
        : Optional.empty();
  }

  /** Finds the column by its exact name, or else regardless of case if that is unambiguous. */
  private int indexIn(List<String> names) {
    List<String> alike = names.stream().filter(name::equalsIgnoreCase).toList();
    return names.indexOf(alike.size() == 1 ? alike.get(0) : name);
  }

  /** Returns the item's key, or throws a configuration error if it lacks the column. */
  public Bytes require(WorkItem item) {
    String why = "--key: %s has no column '%s'. Give the name or the number of one that all have.";
    return of(item.body())
        .orElseThrow(() -> GleanerException.configuration(why.formatted(item, name)));
  }
}
