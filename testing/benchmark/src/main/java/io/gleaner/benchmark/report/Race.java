package io.gleaner.benchmark.report;

import io.gleaner.benchmark.measure.Spread;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The results of all contenders on one workload.
 *
 * @param work the description of the workload
 * @param entries Gleaner's results, followed by those of its peers
 * @param isRate whether the report shows how often a measured time fits into a second
 */
public record Race(String work, List<Entry> entries, boolean isRate) {
  /** Creates a race whose times are shown as they are. */
  public Race(String work, List<Entry> entries) {
    this(work, entries, /* isRate= */ false);
  }

  Entry gleaner() {
    return entries.get(0);
  }

  List<Entry> peers() {
    return entries.subList(1, entries.size());
  }

  /**
   * Divides a peer's time by Gleaner's in each repetition. Pairing the runs cancels slow changes of
   * the machine's speed. Returns nothing if no repetition has both times.
   */
  Optional<Spread> ratio(Entry peer) {
    List<Double> ratios =
        IntStream.range(0, Math.min(gleaner().timings().size(), peer.timings().size()))
            .mapToObj(i -> peer.timings().get(i).seconds() / gleaner().timings().get(i).seconds())
            .toList();
    return ratios.isEmpty() ? Optional.empty() : Optional.of(Spread.of(ratios));
  }
}
