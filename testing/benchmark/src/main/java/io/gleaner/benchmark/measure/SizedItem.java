package io.gleaner.benchmark.measure;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** A row of a table of items that differ in their CPUs and memory. */
public record SizedItem(int number, int millis, int cpus, int mib) {
  public static final String HEADER = "number,millis,cpus,mib";
  public static final int MAX_CPUS = 16;
  public static final int MAX_MIB = 65_536;

  /**
   * Returns rows with 1 to 16 CPUs and 0.5 to 64 GiB, spread evenly on a logarithmic scale. The
   * sizes are the same each time.
   */
  public static List<String> rows(int count, IntUnaryOperator millisByNumber) {
    Random random = new Random(1);
    List<String> rows = new ArrayList<>();
    for (int number = 0; number < count; number++) {
      int cpus = MAX_CPUS >> random.nextInt(5);
      int mib = (int) (MAX_MIB / Math.pow(2, 7 * random.nextDouble()));
      rows.add("%s,%s,%s,%s".formatted(number, millisByNumber.applyAsInt(number), cpus, mib));
    }
    return rows;
  }

  /** Reads one of the {@link #rows}. */
  public static SizedItem parse(String row) {
    int[] cells = Stream.of(row.split(",", -1)).mapToInt(Integer::parseInt).toArray();
    return new SizedItem(cells[0], cells[1], cells[2], cells[3]);
  }
}
