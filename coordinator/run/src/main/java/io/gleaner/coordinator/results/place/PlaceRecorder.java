package io.gleaner.coordinator.results.place;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.platform.ThisHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes sure that the ledger names a log as the newest {@link ResultPlace}. Thread-safe. */
public final class PlaceRecorder {
  private final Path log;
  private final EarlierResults earlier;
  private long lacked;
  private @Nullable LastingOutput output;

  /** The places as this process has last recorded them, with its own at the end. */
  private List<ResultPlace> recorded = List.of();

  private long breaksWhenRecorded;

  /** Creates a recorder for a log that continues these earlier results. */
  public PlaceRecorder(Path log, EarlierResults earlier) {
    this.log = log.toAbsolutePath().normalize();
    this.earlier = earlier;
  }

  /** Sets how many results the log lacks. */
  public synchronized void lacks(long results) {
    lacked = results;
  }

  /** Notes that each result is printed to this output before it leaves the ledger. */
  public synchronized void printTo(LastingOutput lasting) {
    output = lasting;
  }

  public synchronized boolean printsBeforeDiscarding() {
    return output != null;
  }

  /** Returns whether standard output continues one that has all results of another place. */
  public synchronized boolean continuesOutputOf(ResultPlace place) {
    return output != null && output.continues(place.printedTo());
  }

  /**
   * Records the place before it has collected anything. The caller must lead the Job.
   *
   * @param hasResults whether the log has results already, which may have any output
   */
  public void record(JobSession session, boolean hasResults) {
    record(session, hasResults, 0, /* addsOutput= */ false);
  }

  /**
   * Records the place before results are discarded from the ledger.
   *
   * @param hadResults whether the log had results before these, which may have any output
   * @param addsOutput whether any of them has a standard output
   */
  public synchronized void record(
      JobSession session, boolean hadResults, long results, boolean addsOutput) {
    long breaks = session.calls().breaks();
    List<ResultPlace> stored =
        recorded.isEmpty() || breaks != breaksWhenRecorded ? ResultPlace.of(session) : recorded;
    Optional<ResultPlace> before = stored.stream().filter(it -> it.isAt(log)).findFirst();
    boolean hasOutput = addsOutput || before.map(ResultPlace::hasOutput).orElse(hadResults);
    String printedTo =
        results == 0
            ? before.map(ResultPlace::printedTo).orElse(ResultPlace.NOWHERE)
            : output == null ? ResultPlace.NOWHERE : output.mark();
    List<ResultPlace> places = new ArrayList<>(stored);
    before.ifPresent(places::remove);
    places.add(
        new ResultPlace(
            ThisHost.name(),
            log,
            Path.of("").toAbsolutePath(),
            before.map(ResultPlace::lacked).orElse(lacked),
            hasOutput,
            before.map(ResultPlace::collected).orElse(0L)
                + (hasOutput && output == null ? 0 : results),
            printedTo));
    if (!places.equals(stored)) {
      if (before.isEmpty() && !earlier.uid().equals(session.uid())) {
        EarlierRecord.store(session, earlier);
      }
      ResultPlace.store(session, places);
    }
    recorded = places;
    breaksWhenRecorded = breaks;
  }
}
