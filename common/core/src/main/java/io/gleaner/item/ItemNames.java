package io.gleaner.item;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Names the items of a Job for people. A row is named by its key columns, or else by its first
 * columns, as in {@code sample=S3 lane=L1}. A pickled item is named by its label, and any other
 * item by its text.
 *
 * @param keyColumns the columns that identify a row, each given by its name or its number from 1
 * @param positions gives the position, from 0, under which users know the item with an index
 */
public record ItemNames(List<String> keyColumns, LongUnaryOperator positions) {
  /** Names the items of a Job that has no key. */
  public static final ItemNames WITHOUT_KEY = new ItemNames(List.of());

  /**
   * Matches a line that an item has printed, as workers relay it, perhaps after the name of a host.
   * The groups are the item's number, its name and the text.
   */
  public static final Pattern PRINTED_LINE =
      Pattern.compile("(?:\\S+ )?\\[item (\\d+) \"(.*?)\"] ?(.*)", Pattern.DOTALL);

  private static final int MAX_LENGTH_IN_MESSAGES = 40;

  /** A row without a key is named by as many whole columns as fit in this length, at least one. */
  private static final int MAX_FIRST_COLUMNS_LENGTH = 32;

  /** Only this much of an item is read, so that naming a large one is cheap. */
  private static final int MAX_READ_BYTES = 16 * 1024;

  /** Copies the list of columns. */
  public ItemNames {
    keyColumns = List.copyOf(keyColumns);
  }

  /** Creates names whose numbers follow the indexes. */
  public ItemNames(List<String> keyColumns) {
    this(keyColumns, LongUnaryOperator.identity());
  }

  /** Returns these names with other {@link #positions}. */
  public ItemNames numberedBy(LongUnaryOperator others) {
    return new ItemNames(keyColumns, others);
  }

  /** Returns an item's number and name for a message, such as {@code item 2 "b.png"}. */
  public String describe(long index, Bytes item) {
    return withNumber(positions.applyAsLong(index), name(item, MAX_LENGTH_IN_MESSAGES));
  }

  /** Describes an item that was done before an update, and so has no number any more. */
  public String describeEarlier(Bytes item) {
    return "earlier item \"" + name(item, MAX_LENGTH_IN_MESSAGES) + '"';
  }

  /**
   * Describes an item whose {@link #name} is already known. Released Python packages parse this
   * form.
   */
  public static String withNumber(long index, String name) {
    return "item " + (index + 1) + " \"" + name + '"';
  }

  /**
   * Returns an item's name, shortened and sanitized as by {@link OneLine#of}.
   *
   * @param item the item, or its beginning as a log keeps it
   */
  public String name(Bytes item, int maxLength) {
    Bytes beginning =
        item.size() > MAX_READ_BYTES
            ? Bytes.wrap(Arrays.copyOf(item.array(), MAX_READ_BYTES))
            : item;
    Columns row = Columns.ofBeginning(beginning);
    String name = row == null ? "" : rowName(row);
    return OneLine.of(name.isBlank() ? PickledItem.label(beginning) : name, maxLength);
  }

  private String rowName(Columns row) {
    List<Integer> key = keyColumns.stream().map(row::indexOf).toList();
    boolean hasKey =
        !key.contains(-1) && key.stream().anyMatch(at -> row.values().get(at).size() > 0);
    return hasKey
        ? key.stream().map(at -> cell(row, at)).collect(Collectors.joining(" "))
        : firstColumns(row);
  }

  private static String firstColumns(Columns row) {
    String name = "";
    for (int at = 0; at < row.values().size(); at++) {
      if (row.values().get(at).size() > 0) {
        String longer = name.isEmpty() ? cell(row, at) : name + " " + cell(row, at);
        if (!name.isEmpty() && longer.length() > MAX_FIRST_COLUMNS_LENGTH) {
          break;
        }
        name = longer;
      }
    }
    return name;
  }

  private static String cell(Columns row, int at) {
    String value = row.values().get(at).text();
    return row.names().isEmpty() ? value : row.names().get(at) + "=" + value;
  }
}
