package io.gleaner.coordinator.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A set of completion indexes, kept and written as ranges: {@code 0,1,4-7}. Its size depends on the
 * gaps in it, not on the number of indexes.
 *
 * @param ranges in increasing order, neither touching nor overlapping
 */
public record IndexRanges(List<Range> ranges) {
  /** No index. */
  public static final IndexRanges NONE = new IndexRanges(List.of());

  /** All indexes from the first to the last. */
  public record Range(int first, int last) {
    private String text() {
      return first == last ? "" + first : first + (last == first + 1 ? "," : "-") + last;
    }
  }

  /** The given indexes, in any order. */
  public static IndexRanges of(Collection<Integer> indexes) {
    return NONE.with(new IndexRanges(indexes.stream().map(i -> new Range(i, i)).toList()));
  }

  /** What {@link #text} wrote. */
  @JsonCreator
  public static IndexRanges parse(String text) {
    return parse(text, Integer.MAX_VALUE);
  }

  /**
   * The same of what a person wrote. Kubernetes: {@code validateIndexesFormat}.
   *
   * @param completions how many indexes there are
   * @throws IllegalArgumentException in the API server's words, if it is not of that form, or not
   *     in increasing order
   */
  public static IndexRanges parse(String text, int completions) {
    List<Range> ranges = new ArrayList<>();
    int last = -1;
    for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      String[] ends = part.split("-", -1);
      if (ends.length > 2) {
        throw new IllegalArgumentException(
            "the fragment "
                + TextNode.valueOf(part)
                + " violates the requirement that an index interval can have at most two parts"
                + " separated by '-'");
      }
      int first = index(ends[0], completions);
      int end = ends.length == 1 ? first : index(ends[1], completions);
      if (ends.length == 2) {
        requireOrder(first, end);
      }
      requireOrder(last, first);
      ranges.add(new Range(first, end));
      last = end;
    }
    return NONE.with(new IndexRanges(ranges));
  }

  private static void requireOrder(int previous, int current) {
    if (previous >= current) {
      throw new IllegalArgumentException(
          "non-increasing order, previous: %s, current: %s".formatted(previous, current));
    }
  }

  private static int index(String text, int completions) {
    String wrong = "too large index: ";
    try {
      if (Long.parseLong(text) < completions) {
        return Integer.parseInt(text);
      }
    } catch (NumberFormatException e) {
      wrong = "cannot convert string to integer for index: ";
    }
    throw new IllegalArgumentException(wrong + TextNode.valueOf(text));
  }

  /** The indexes of both. */
  public IndexRanges with(IndexRanges other) {
    List<Range> sorted = new ArrayList<>(ranges);
    sorted.addAll(other.ranges);
    sorted.sort(Comparator.comparingInt(Range::first));
    List<Range> merged = new ArrayList<>();
    for (Range next : sorted) {
      int end = merged.size() - 1;
      if (end < 0 || next.first - 1 > merged.get(end).last) {
        merged.add(next);
      } else if (next.last > merged.get(end).last) {
        merged.set(end, new Range(merged.get(end).first, next.last));
      }
    }
    return new IndexRanges(List.copyOf(merged));
  }

  /** Those below a bound. */
  public IndexRanges below(int bound) {
    return new IndexRanges(
        ranges.stream()
            .filter(range -> range.first < bound)
            .map(range -> new Range(range.first, Math.min(range.last, bound - 1)))
            .toList());
  }

  /** How many indexes they are. */
  public int total() {
    return ranges.stream().mapToInt(range -> range.last - range.first + 1).sum();
  }

  /** Whether an index is among them. */
  public boolean has(int index) {
    return ranges.stream().anyMatch(range -> range.first <= index && index <= range.last);
  }

  /** How many indexes are in both. */
  public int overlap(IndexRanges other) {
    return total() + other.total() - with(other).total();
  }

  /** The lowest indexes below a bound that are not among these; {@code count} of them at most. */
  public List<Integer> missing(int count, int bound) {
    List<Integer> missing = new ArrayList<>();
    List<Range> taken = new ArrayList<>(below(bound).ranges);
    taken.add(new Range(bound, bound));
    int candidate = 0;
    for (Range range : taken) {
      for (; candidate < range.first && missing.size() < count; candidate++) {
        missing.add(candidate);
      }
      candidate = range.last + 1;
    }
    return missing;
  }

  /** As Kubernetes writes {@code status.completedIndexes}: two neighbours are no range. */
  public String text() {
    return ranges.stream().map(Range::text).collect(Collectors.joining(","));
  }
}
