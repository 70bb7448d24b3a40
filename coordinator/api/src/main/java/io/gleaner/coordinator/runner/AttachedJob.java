package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.ItemCancellation;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobDeletion;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.LaterRounds;
import io.gleaner.coordinator.control.ResultAccess;
import io.gleaner.coordinator.control.ResultReader;
import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.launch.WorkersElsewhere;
import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.coordinator.spi.JobHandle;
import io.gleaner.coordinator.spi.ResultBatches;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A Job that was started elsewhere. Like the commands of the command line, each call finds the
 * Job's servers anew, so the handle outlives the run and does not keep a later one from starting.
 */
final class AttachedJob implements JobHandle {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  private final JobLocator locator;
  private final JobName name;

  /** Identifies the Job that had the name when this handle was created. */
  private final String uid;

  private final StopSignal closed = new StopSignal();
  private final ResultReader reader;

  /** The calls of {@link #await} that are under way, which closing ends. */
  private final Set<StopSignal> waits = ConcurrentHashMap.newKeySet();

  private @Nullable Task reading;

  AttachedJob(JobLocator locator, JobName name, String uid) {
    this.locator = locator;
    this.uid = uid;
    this.name = name;
    this.reader =
        new ResultReader(
            locator,
            name,
            new ResultAccess.Wish(/* follow= */ true, /* takeOver= */ false),
            ResultReader.Destinations.NONE,
            (servers, session) -> workers());
  }

  static AttachedJob find(JobLocator locator, JobName name) {
    List<String> uids = new ArrayList<>();
    locator.reading().attach(name, "attach", job -> uids.add(job.session().uid()));
    return new AttachedJob(locator, name, uids.getLast());
  }

  @Override
  public String name() {
    return name.value();
  }

  @Override
  public JobSnapshot summary() {
    return ask(job -> job.session().withLaterRound(job.session().summary()));
  }

  @Override
  public Optional<StandstillReport> standstill() {
    requireOpen();
    List<Optional<StandstillReport>> answers = new ArrayList<>();
    // Attaching would wait for a Redis that refuses writes, which is one of the causes.
    locator.reading().use(name, servers -> answers.add(servers.diagnose(closed)));
    return answers.getLast();
  }

  @Override
  public ResultBatches results(boolean inInputOrder) {
    return new LoggedResults(source(), inInputOrder);
  }

  @Override
  public String currentUid() {
    return ask(job -> job.session().uid());
  }

  @Override
  public <T> T read(Function<LedgerReading, T> question) {
    return ask(job -> job.session().read(question));
  }

  private synchronized LoggedResults.Source source() {
    Optional<StartedJob> own = startedHere();
    if (own.isPresent()) {
      return own.get();
    }
    if (reading == null || reading.isDone()) {
      reading = Task.start("gleaner-results-" + name, this::readResults);
    }
    Task task = reading;
    return new LoggedResults.Source() {
      @Override
      public @Nullable ResultLog log() {
        requireOpen();
        return reader.log();
      }

      @Override
      public Map<Long, String> errorOutput(Set<Long> indexes) {
        return ask(job ->
            LoggedResults.errorOutput(
                job.session(), Objects.requireNonNull(reader.log()), indexes));
      }

      @Override
      public Task writer() {
        return task;
      }
    };
  }

  private void readResults() {
    ExitCode code = reader.read(closed);
    reader.gap().ifPresent(StartedJob::requireAllResults);
    Optional<String> otherWork = reader.otherWork().filter(it -> code == ExitCode.COMPLETE);
    GleanerException.refuseIf(otherWork.isPresent(), otherWork.orElse(""));
  }

  @Override
  public Optional<JobSnapshot> await(Duration timeout) throws InterruptedException {
    StopSignal stop = new StopSignal(timeout);
    waits.add(stop);
    try {
      Optional<JobSnapshot> end = follow(stop);
      if (end.isPresent()) {
        return end;
      }
    } catch (GleanerException | CarriedError e) {
      if (!Thread.currentThread().isInterrupted()) {
        requireOpen();
        throw e;
      }
    } finally {
      waits.remove(stop);
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    requireOpen();
    return Optional.empty();
  }

  private Optional<JobSnapshot> follow(StopSignal stop) {
    requireOpen();
    List<JobSnapshot> ends = new ArrayList<>();
    Consumer<JobServers> work =
        servers -> {
          var cancelled = new LaterRounds(servers).await(servers.own() ? closed : stop);
          if (cancelled.isPresent()) {
            ends.add(cancelled.get());
            return;
          }
          try (JobAttachment job = servers.attach("attach", closed)) {
            servers.requireRun(job.session().summary());
            awaitEnd(job, stop).ifPresent(ends::add);
          }
        };

    try {
      locator.reading().follow(name, stop, work);
    } catch (StoppedException e) {
      // The caller finds out whether the time is up, or the handle was closed.
    }

    return ends.stream().findFirst();
  }

  private Optional<JobSnapshot> awaitEnd(JobAttachment job, StopSignal stop) {
    var end = job.watch(workers(), stop, (state, total) -> {});
    if (!end.view().isOver()) {
      return Optional.empty();
    }
    if (locator.configured().isPresent()) {
      // A run's embedded servers may have ended with its Job, and that run checks this itself.
      StartedJob.requireSameWork(job.session(), end);
    }
    try {
      job.awaitFiles(stop);
      return Optional.of(end);
    } catch (StoppedException e) {
      return Optional.empty();
    }
  }

  @Override
  public void suspend() {
    control(JobAttachment::suspend);
  }

  @Override
  public void suspendAfterRunningItems() {
    control(JobAttachment::drain);
  }

  @Override
  public void resume() {
    control(JobAttachment::resume);
  }

  @Override
  public void cancel() {
    control(JobAttachment::cancel);
  }

  @Override
  public void cancelItems(List<Long> indexes) {

    ask(locator, job -> ItemCancellation.of(job.session(), indexes));
  }

  @Override
  public void setRate(RateChange change) {
    control(job -> change.applyTo(job.session()));
  }

  @Override
  public void scale(int parallelism) {
    ask(locator, job -> job.scale(parallelism));
  }

  @Override
  public void retry() {
    startedHere().ifPresentOrElse(StartedJob::retry, () -> control(JobAttachment::retry));
  }

  @Override
  public void delete() {
    startedHere()
        .filter(own -> own.uid().equals(uid))
        .ifPresentOrElse(
            StartedJob::delete, () -> JobDeletion.delete(locator, name, uid, this::close));
    close();
  }

  @Override
  public synchronized void close() {
    closed.request();
    waits.forEach(StopSignal::request);
    if (reading != null && !reading.join(STOP_TIMEOUT)) {
      reading.interrupt();
    }
    reader.close();
  }

  private Optional<StartedJob> startedHere() {
    requireOpen();
    return StartedJob.openIn(locator.folder(name));
  }

  private WorkerPool workers() {
    return new WorkersElsewhere(job -> Optional.empty(), () -> {});
  }

  private void control(Consumer<JobAttachment> action) {
    requireOpen();
    locator.attach(name, "attach", closed, action);
  }

  private <T> T ask(Function<JobAttachment, T> question) {
    return ask(locator.reading(), question);
  }

  private <T> T ask(JobLocator through, Function<JobAttachment, T> question) {
    requireOpen();
    List<T> answers = new ArrayList<>();
    through.attach(name, "attach", closed, job -> answers.add(question.apply(job)));
    return answers.getLast();
  }

  private void requireOpen() {
    if (closed.requested()) {
      throw new IllegalStateException("Job " + name + " is closed.");
    }
  }
}
