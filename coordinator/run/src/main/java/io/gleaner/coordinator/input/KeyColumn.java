package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.util.List;
import java.util.Optional;

/** The column by which an item is known in the next list: its name, or its number from 1. */
public record KeyColumn(String name) {
  /** What an item has there, if it has such a column; all of it, where that is empty. */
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

  /** The same of an item that must have it; a configuration error, if it has not. */
  public Bytes require(WorkItem item) {
    String why = "--key: %s has no column '%s'. Give the name or the number of one that all have.";
    return of(item.body())
        .orElseThrow(() -> GleanerException.configuration(why.formatted(item, name)));
  }
}
