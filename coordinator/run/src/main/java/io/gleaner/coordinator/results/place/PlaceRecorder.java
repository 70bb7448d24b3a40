package io.gleaner.coordinator.results.place;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.process.ThisHost;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes sure that the ledger names a log as the newest {@link ResultPlace}. Thread-safe. */
public final class PlaceRecorder {
  private final Path log;
  private final boolean hasEarlier;
  private long lacked;
  private boolean inPodLog;
  private @Nullable ResultPlace recorded;
  private long breaksWhenRecorded;

  /** Creates a recorder for a log that continues these earlier results. */
  public PlaceRecorder(Path log, EarlierResults earlier) {
    this.log = log.toAbsolutePath().normalize();
    this.hasEarlier = earlier.doneOutsideLedger() > 0;
  }

  /** Sets how many results the log lacks. */
  public synchronized void lacks(long results) {
    lacked = results;
  }

  /** Notes that each result is printed to a pod's log before it leaves the ledger. */
  public synchronized void printToPodLog() {
    inPodLog = true;
  }

  public synchronized boolean printsToPodLog() {
    return inPodLog;
  }

  /**
   * Records the place, unless that was done on the current connection. The caller must lead the
   * Job, and must call this before it discards results.
   *
   * @param hasResults whether the log has results already, which may have any output
   * @param addsOutput whether results with a standard output are about to be discarded
   */
  public synchronized void record(JobSession session, boolean hasResults, boolean addsOutput) {
    long breaks = session.calls().breaks();
    ResultPlace known = recorded;
    if (known != null && breaks == breaksWhenRecorded && (known.hasOutput() || !addsOutput)) {
      return;
    }
    List<ResultPlace> places = new ArrayList<>(ResultPlace.of(session));
    Optional<ResultPlace> before = places.stream().filter(it -> it.isAt(log)).findFirst();
    ResultPlace now =
        new ResultPlace(
            ThisHost.name(),
            log,
            Path.of("").toAbsolutePath(),
            before.map(ResultPlace::lacked).orElse(lacked),
            hasEarlier,
            addsOutput || before.map(ResultPlace::hasOutput).orElse(hasResults),
            inPodLog && before.map(ResultPlace::inPodLog).orElse(true));
    if (places.isEmpty() || !places.get(places.size() - 1).equals(now)) {
      before.ifPresent(places::remove);
      places.add(now);
      ResultPlace.store(session, places);
    }
    recorded = now;
    breaksWhenRecorded = breaks;
  }
}
