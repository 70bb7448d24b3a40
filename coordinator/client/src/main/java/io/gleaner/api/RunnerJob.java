package io.gleaner.api;

import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.JobHandle;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Shows a Job that was started, filled or attached to with the API's types and exceptions. */
final class RunnerJob implements Job {
  private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

  private final JobHandle job;

  RunnerJob(JobHandle job) {
    this.job = job;
  }

  /** Returns item indexes as a list, or throws if one is negative. */
  static List<Long> checked(long... indexes) {
    if (LongStream.of(indexes).anyMatch(index -> index < 0)) {
      throw new IllegalArgumentException("The index of an item must not be negative.");
    }
    return LongStream.of(indexes).boxed().toList();
  }

  @Override
  public String name() {
    return job.name();
  }

  @Override
  public JobSummary summary() {
    return new JobSummary(JobException.translating(job::summary));
  }

  @Override
  public Optional<Standstill> standstill() {
    return JobException.translating(job::standstill).map(Standstill::new);
  }

  @Override
  public Stream<Result> results() {
    return ResultIterator.stream(
        JobException.translating(() -> job.results(/* inInputOrder= */ false)));
  }

  @Override
  public Stream<Result> resultsInOrder() {
    return ResultIterator.stream(
        JobException.translating(() -> job.results(/* inInputOrder= */ true)));
  }

  @Override
  public Stream<Result> failures() {
    // An attached Job follows its name, but one stream keeps to one Job.
    return Failures.stream(name(), JobException.translating(job::currentUid), job::read);
  }

  @Override
  public JobSummary await() throws InterruptedException {
    return await(FOREVER).orElseThrow();
  }

  @Override
  public Optional<JobSummary> await(Duration timeout) throws InterruptedException {
    try {
      return job.await(timeout).map(JobSummary::new);
    } catch (GleanerException | CarriedError | LinkageError e) {
      throw JobException.of(e);
    }
  }

  @Override
  public void suspend() {
    JobException.translating(job::suspend);
  }

  @Override
  public void suspendAfterRunningItems() {
    JobException.translating(job::suspendAfterRunningItems);
  }

  @Override
  public void resume() {
    JobException.translating(job::resume);
  }

  @Override
  public void cancel() {
    JobException.translating(job::cancel);
  }

  @Override
  public void cancelItems(long... indexes) {
    List<Long> checked = checked(indexes);
    JobException.translating(() -> job.cancelItems(checked));
  }

  @Override
  public void setRate(String rate) {
    RateChange change = Checked.argument(() -> RateChange.parse(rate));
    JobException.translating(() -> job.setRate(change));
  }

  @Override
  public void scale(int parallelism) {
    JobException.translating(() -> job.scale(parallelism));
  }

  @Override
  public void retry() {
    JobException.translating(job::retry);
  }

  @Override
  public void delete() {
    JobException.translating(job::delete);
  }

  @Override
  public void close() {
    JobException.translating(job::close);
  }
}
