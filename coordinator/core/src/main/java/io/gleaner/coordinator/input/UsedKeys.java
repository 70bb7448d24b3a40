package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.settings.JsonFields;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds which of the names in a command's braces are keys of at least one item. Workers that know
 * these keys fail an item that lacks one, whichever item they see first.
 */
public final class UsedKeys {
  private final Set<String> names;
  private final Set<String> found = new TreeSet<>();

  /** Starts a search for these names. */
  public UsedKeys(Set<String> names) {
    this.names = names;
  }

  /** Returns whether a list of JSON objects has a field that the command names. */
  public static boolean haveAny(JsonFields fields, ItemSource list) {
    JsonFields.Search search = fields.search();
    try (ItemCursor items = list.items()) {
      WorkItem item = items.next();
      while (item != null && search.add(item.body())) {
        item = items.next();
      }
    }
    return search.found();
  }

  /** Returns true while a name has been seen in no item. */
  public boolean isIncomplete() {
    return !CommandWords.withoutKey(names, found).isEmpty();
  }

  /** Notes an item's keys. Returns true if further items are worth looking at. */
  public boolean add(Bytes item) {
    found.addAll(CommandWords.keysAmong(names, item));
    return isIncomplete();
  }

  /** Notes the keys of as many items as it takes to find every name. */
  public void addAll(ItemCursor items) {
    while (isIncomplete()) {
      WorkItem item = items.next();
      if (item == null || !add(item.body())) {
        return;
      }
    }
  }

  /** Returns the keys that were found, as the items spell them. */
  public Set<String> found() {
    return Set.copyOf(found);
  }
}
