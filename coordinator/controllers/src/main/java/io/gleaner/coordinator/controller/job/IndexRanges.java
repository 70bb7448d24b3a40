package io.gleaner.coordinator.controller.job;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A set of completion indexes, stored and printed as ranges such as {@code 0,1,4-7}. Its memory use
 * depends on the number of gaps, not on the number of indexes.
 *
 * @param ranges the ranges in increasing order; no two are adjacent or overlap
 */
public record IndexRanges(List<Range> ranges) {
  /** The empty set. */
  public static final IndexRanges NONE = new IndexRanges(List.of());

  /** The indexes from {@code first} to {@code last}, both inclusive. */
  public record Range(int first, int last) {
    private String text() {
      return first == last ? "" + first : first + (last == first + 1 ? "," : "-") + last;
    }
  }

  /** Returns the set of the given indexes, which may be in any order. */
  public static IndexRanges of(Collection<Integer> indexes) {
    return NONE.with(new IndexRanges(indexes.stream().map(i -> new Range(i, i)).toList()));
  }

  /** Parses the format that {@link #text} produces. */
  @JsonCreator
  public static IndexRanges parse(String text) {
    return parse(text, Integer.MAX_VALUE);
  }

  /**
   * Parses and validates indexes that a user wrote in a manifest, like Kubernetes' {@code
   * validateIndexesFormat}.
   *
   * @param completions the number of indexes in the Job; every index must be below it
   * @throws IllegalArgumentException with the API server's message, if the text is malformed or an
   *     index is too large or out of order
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
    String problem = "too large index: ";
    try {
      if (Long.parseLong(text) < completions) {
        return Integer.parseInt(text);
      }
    } catch (NumberFormatException e) {
      problem = "cannot convert string to integer for index: ";
    }
    throw new IllegalArgumentException(problem + TextNode.valueOf(text));
  }

  /** Returns the union of this set and {@code other}. */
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

  /** Returns the subset of indexes that are less than {@code bound}. */
  public IndexRanges below(int bound) {
    return new IndexRanges(
        ranges.stream()
            .filter(range -> range.first < bound)
            .map(range -> new Range(range.first, Math.min(range.last, bound - 1)))
            .toList());
  }

  /** Returns the number of indexes in this set. */
  public int total() {
    return ranges.stream().mapToInt(range -> range.last - range.first + 1).sum();
  }

  /** Returns whether this set contains the index. */
  public boolean has(int index) {
    return ranges.stream().anyMatch(range -> range.first <= index && index <= range.last);
  }

  /** Returns the number of indexes that are in both this set and {@code other}. */
  public int overlap(IndexRanges other) {
    return total() + other.total() - with(other).total();
  }

  /**
   * Returns the lowest indexes below {@code bound} that are not in this set, at most {@code count}
   * of them.
   */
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

  /**
   * Formats this set like Kubernetes' {@code status.completedIndexes}. A range of two indexes is
   * written as {@code 0,1}, not {@code 0-1}.
   */
  public String text() {
    return ranges.stream().map(Range::text).collect(Collectors.joining(","));
  }
}
