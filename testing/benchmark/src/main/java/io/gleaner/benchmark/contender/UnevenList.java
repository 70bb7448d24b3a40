package io.gleaner.benchmark.contender;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.Stream;

/** A list of sleeping items with heavy-tailed durations and mixed needs. */
record UnevenList(List<Item> items) {

  static final int MAX_CPUS = 4;
  static final int MAX_GIB = 16;

  private static final List<Integer> CPUS = List.of(1, 1, 1, 1, 1, 1, 2, 2, 2, MAX_CPUS);
  private static final List<Integer> GIB = List.of(1, 1, 2, 2, 2, 2, 4, 4, 8, MAX_GIB);
  private static final double PARETO_SHAPE = 1.3;
  private static final double MIN_SECONDS = 1.05;
  private static final double MAX_SECONDS = 25;

  record Item(double seconds, int cpus, int gib) {}

  record Host(int cpus, int gib) {
    /** Returns how many items run at once if each is sized like the largest. */
    int slotsForLargest() {
      return Math.min(cpus / MAX_CPUS, gib / MAX_GIB);
    }
  }

  private record Started(Item item, int host, double end) {}

  static UnevenList generate(long seed, int count) {
    Random random = new Random(seed);
    return new UnevenList(
        Stream.generate(() ->
                new Item(
                    Math.min(
                        MAX_SECONDS,
                        MIN_SECONDS * Math.pow(1 - random.nextDouble(), -1 / PARETO_SHAPE)),
                    CPUS.get(random.nextInt(CPUS.size())),
                    GIB.get(random.nextInt(GIB.size()))))
            .limit(count)
            .toList());
  }

  /** Returns the lines of a CSV file. */
  List<String> table() {
    return Stream.concat(
            Stream.of("seconds,cpus,memory"),
            items.stream()
                .map(it -> String.format(Locale.ROOT, "%.3f,%d,%dG", it.seconds, it.cpus, it.gib)))
        .toList();
  }

  /**
   * Returns how long the list takes if the longest item that fits anywhere always starts at once.
   */
  double simulatedSeconds(List<Host> hosts) {
    List<Item> waiting = new ArrayList<>(items);
    waiting.sort(Comparator.comparingDouble(Item::seconds).reversed());
    PriorityQueue<Started> running = new PriorityQueue<>(Comparator.comparingDouble(Started::end));
    double now = 0;
    while (!waiting.isEmpty() || !running.isEmpty()) {
      for (Item item : List.copyOf(waiting)) {
        for (int host = 0; host < hosts.size(); host++) {
          if (fits(item, hosts.get(host), itemsOn(host, running))) {
            running.add(new Started(item, host, now + item.seconds));
            waiting.remove(item);
            break;
          }
        }
      }
      now = running.remove().end;
    }
    return now;
  }

  private static List<Item> itemsOn(int host, PriorityQueue<Started> running) {
    return running.stream().filter(it -> it.host == host).map(Started::item).toList();
  }

  private static boolean fits(Item item, Host host, List<Item> others) {
    return item.cpus + others.stream().mapToInt(Item::cpus).sum() <= host.cpus
        && item.gib + others.stream().mapToInt(Item::gib).sum() <= host.gib;
  }
}
