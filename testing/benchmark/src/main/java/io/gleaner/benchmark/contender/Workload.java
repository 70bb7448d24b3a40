package io.gleaner.benchmark.contender;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One kind of work, and the programs that are timed on it.
 *
 * @param contenders Gleaner, followed by the programs that it is compared with
 * @param isRate whether the report shows how often the measured time fits into a second
 */
public record Workload(String description, List<Contender> contenders, boolean isRate) {
  Workload(String description, List<Contender> contenders) {
    this(description, contenders, /* isRate= */ false);
  }

  /** Returns a workload whose description begins with its number of items. */
  static Workload of(int items, String what, Stream<Contender> gleaners, Contender... peers) {
    return new Workload(
        String.format(Locale.ROOT, "%,d %s", items, what),
        Stream.concat(gleaners, Stream.of(peers)).toList());
  }

  Workload asRate() {
    return new Workload(description, contenders, /* isRate= */ true);
  }

  /** Returns this workload with Gleaner and only those peers whose names match. */
  public Workload withPeers(Predicate<String> name) {
    Stream<Contender> peers = contenders.stream().skip(1).filter(peer -> name.test(peer.name()));
    return new Workload(
        description, Stream.concat(contenders.stream().limit(1), peers).toList(), isRate);
  }
}
