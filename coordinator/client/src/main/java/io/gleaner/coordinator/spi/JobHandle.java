package io.gleaner.coordinator.spi;

import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A Job that a {@link JobRunner} has started or found. Each method does what the method of the
 * public {@code Job} with its name does, but uses the ledger's types, and throws the runner's
 * errors.
 */
public interface JobHandle extends AutoCloseable {
  String name();

  JobSnapshot summary();

  Optional<StandstillReport> standstill();

  /** Returns a new reader of all results, from the first one. */
  ResultBatches results(boolean inInputOrder);

  /** Returns the uid of the Job that has the name now. */
  String currentUid();

  /** Asks the ledger a question about the Job. */
  <T> T read(Function<LedgerReading, T> question);

  Optional<JobSnapshot> await(Duration timeout) throws InterruptedException;

  void suspend();

  void suspendAfterRunningItems();

  void resume();

  void cancel();

  void cancelItems(List<Long> indexes);

  void setRate(RateChange change);

  void scale(int parallelism);

  void retry();

  void delete();

  @Override
  void close();
}
