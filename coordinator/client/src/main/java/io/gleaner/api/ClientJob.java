package io.gleaner.api;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.session.ItemStates;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.RateChange;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.submitted.BoundedCalls;
import io.gleaner.coordinator.submitted.EndWait;
import io.gleaner.coordinator.submitted.JobRemoval;
import io.gleaner.coordinator.submitted.KnownJob;
import io.gleaner.coordinator.submitted.SubmittedRetry;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A {@link GleanerClient}'s handle on the Job with one uid. It holds no connection, file or lead
 * between its calls.
 */
final class ClientJob implements Job {
  private final GleanerClient client;

  private final KnownJob job;
  private final boolean created;

  ClientJob(GleanerClient client, KnownJob job, boolean created) {
    this.client = client;
    this.job = job;
    this.created = created;
  }

  @Override
  public String name() {
    return job.name().value();
  }

  @Override
  public <T> T parameters(Class<T> type) {
    return Parameters.stored(name(), job.parameters(), client.json()).as(type);
  }

  @Override
  public boolean created() {
    return created;
  }

  @Override
  public JobSummary summary() {
    return new JobSummary(
        ask((session, call) -> session.summary()), job.parameters(), client.json());
  }

  @Override
  public Optional<Standstill> standstill() {
    return ask(
            (session, call) -> {
              var now = session.summary();
              return client.servers().facts(session.calls(), now).diagnose(now);
            })
        .map(Standstill::new);
  }

  @Override
  public Stream<Result> results() {
    throw JobException.of(
        GleanerException.configuration(
            (job.spec().isSubmitted()
                    ? "Job %s was submitted, so it keeps no results. Call failures() for its failed items."
                    : "The results of Job %1$s cannot be read through find(). To read them, call Gleaner.attach(\"%1$s\").")
                .formatted(name())));
  }

  @Override
  public Stream<Result> resultsInOrder() {
    return results();
  }

  @Override
  public Stream<Result> failures() {
    return Failures.stream(name(), job.uid(), page -> ask((session, call) -> session.read(page)));
  }

  @Override
  public JobSummary await() throws InterruptedException {
    return await(new StopSignal()).orElseThrow();
  }

  @Override
  public Optional<JobSummary> await(Duration timeout) throws InterruptedException {
    return await(new StopSignal(timeout));
  }

  @SuppressWarnings("UnusedException") // A StoppedException only says that the wait is over.
  private Optional<JobSummary> await(StopSignal timeout) throws InterruptedException {
    RetryLoop retry =
        new RetryLoop(
            pause -> !client.isClosed() && (pause.isZero() || timeout.pause(pause)),
            Notices.to(notice -> NoticeLog.log(notice, /* hosted= */ false)));
    try (JobSession session = client.servers().session(job, retry)) {
      return Optional.of(new JobSummary(EndWait.await(session), job.parameters(), client.json()));
    } catch (StoppedException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      } else if (client.isClosed()) {
        throw GleanerClient.closedError();
      }
      return Optional.empty();
    } catch (GleanerException e) {
      throw JobException.of(e);
    }
  }

  @Override
  public void suspend() {
    control(
        (session, call) -> {
          if (!session.summary().ended()) {
            session.suspend(true);
          }
        },
        Job::suspend);
  }

  @Override
  public void suspendAfterRunningItems() {
    control((session, call) -> session.drain(), Job::suspendAfterRunningItems);
  }

  @Override
  public void resume() {
    control((session, call) -> session.suspend(false), Job::resume);
  }

  @Override
  public void cancel() {
    control((session, call) -> session.cancel(), Job::cancel);
  }

  @Override
  public void cancelItems(long... indexes) {
    List<Long> checked = RunnerJob.checked(indexes);
    control(
        (session, call) ->
            ItemStates.cancel(session, checked, at -> ItemStates.noSuchItem(session, at)),
        attached -> attached.cancelItems(indexes));
  }

  @Override
  public void setRate(String rate) {
    RateChange change = Checked.argument(() -> RateChange.parse(rate));
    control((session, call) -> change.applyTo(session), attached -> attached.setRate(rate));
  }

  @Override
  public void scale(int parallelism) {
    control(
        (session, call) -> {
          throw GleanerException.configuration(
              "Job %s was submitted, so it has no run to scale. Start more or fewer workers."
                  .formatted(name()));
        },
        attached -> attached.scale(parallelism));
  }

  @Override
  public void retry() {
    control(
        (session, call) ->
            new SubmittedRetry(client.servers(), session, call::progressed).retry(List.of()),
        Job::retry);
  }

  @Override
  public void delete() {
    client
        .call(call -> call.retry().insist(() -> client.servers().read(name())))
        .filter(it -> it.uid().equals(job.uid()))
        .ifPresent(found ->
            control(
                (session, call) ->
                    new JobRemoval(client.servers(), session.calls(), found)
                        .delete(/* waits= */ true, call::progressed),
                Job::delete));
  }

  @Override
  public void close() {}

  /**
   * Another kind of Job may have a run, files or an applied object, which an attached handle knows.
   */
  private void control(
      BiConsumer<JobSession, BoundedCalls.Call> ofSubmitted, Consumer<Job> ofOtherKind) {
    ask((session, call) -> {
      if (job.spec().isSubmitted()) {
        ofSubmitted.accept(session, call);
        return true;
      }
      session.summary();
      try (Job attached =
          new JobBuilder(job.name())
              .servers(client.servers().endpoints())
              .attach("Controlling a Job that was not submitted")) {
        // This throws if the name has passed to a later Job.
        session.summary();
        ofOtherKind.accept(attached);
      }
      return true;
    });
  }

  private <T> T ask(BiFunction<JobSession, BoundedCalls.Call, T> question) {
    return client.call(call -> {
      try (JobSession session = client.servers().session(job, call.retry())) {
        return question.apply(session, call);
      }
    });
  }

  @Override
  public String toString() {
    return "job " + name();
  }
}
