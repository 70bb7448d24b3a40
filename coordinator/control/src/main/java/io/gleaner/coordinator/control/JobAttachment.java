package io.gleaner.coordinator.control;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.backend.leftovers.RemoteLeftovers;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.lifecycle.PollingLoop;
import io.gleaner.coordinator.lifecycle.ScaleClient;
import io.gleaner.coordinator.lifecycle.leftovers.Leftovers;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.submitted.JobRemoval;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.queue.amqp.QueueType;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/**
 * An existing Job, seen and controlled from outside its run, for the command line and the Java API
 * alike. An applied Job is suspended, resumed and scaled by editing its object, because its
 * coordinator would undo a change made only in the ledger.
 */
public record JobAttachment(JobServers servers, JobSession session) implements AutoCloseable {
  /**
   * Waits until the Job is over or {@code stop} fires, and returns its state at that point, which
   * is durable.
   *
   * @param workers watches the workers that some other process keeps running
   * @param progress receives the Job's state several times a second, with the number of items once
   *     it is known
   */
  public JobSnapshot watch(
      WorkerPool workers, StopSignal stop, BiConsumer<JobSnapshot, OptionalLong> progress) {
    try (StandstillWatch standstills = watchForStandstills(servers.caller())) {
      return new PollingLoop(
              session,
              stop,
              (job, total) -> {
                standstills.observe(job);
                progress.accept(job, total);
              },
              Notices.NONE)
          .watch(workers);
    }
  }

  /** Like {@link #watch}, but throws {@link StoppedException} if {@code stop} fires first. */
  public JobSnapshot awaitEnd(
      WorkerPool workers, StopSignal stop, BiConsumer<JobSnapshot, OptionalLong> progress) {
    JobSnapshot end = watch(workers, stop, progress);
    if (!end.view().isOver()) {
      throw new StoppedException();
    }
    return end;
  }

  /** Starts a diagnosis of the Job that lasts until the caller closes it. */
  public StandstillWatch watchForStandstills(Notices notices) {
    return new StandstillWatch(servers.facts(session.calls()), notices).start();
  }

  /**
   * Waits for the tables and output files that a live run is still writing for a Job that has
   * ended, but not for its end notification. Call it last, because the run may take its servers
   * with it. Throws {@link StoppedException} if {@code stop} fires first.
   */
  public void awaitFiles(StopToken stop) {
    new RunWatch(servers, session).awaitFiles(stop);
  }

  /** Returns whether output files wait to be put into place, and no process leads the Job. */
  public boolean hasAbandonedFiles() {
    return Collector.hasAbandonedFiles(session);
  }

  /** Suspends the Job at once, which interrupts its running items. */
  public void suspend() {
    if (servers.haveApplied()) {
      servers.suspendApplied(true);
    } else if (!session.summary().ended()) {
      session.suspend(true);
    }
  }

  /** Starts no more items, and suspends the Job once the running ones have ended. */
  public void drain() {
    if (servers.haveApplied()) {
      servers.drainApplied();
    } else {
      session.drain();
    }
  }

  /** Lets a suspended or draining Job continue. */
  public void resume() {
    if (servers.haveApplied()) {
      servers.suspendApplied(false);
    } else {
      session.suspend(false);
    }
  }

  /** Fails the Job as cancelled, unless it has ended. */
  public void cancel() {
    Installation.of(servers.caller().env())
        .ifPresent(it -> it.requireOwnOrEnded(session.summary()));
    session.cancel();
    stopLeftovers("the Job was cancelled");
    warnOfQueuedRun("It will leave the Job cancelled.");
    if (servers.own()) {
      LastSeen.write(servers.folder(), session);
    }
    try (ControlPlane control = servers.control()) {
      // The coordinator does not read the ledger of a suspended object, and would miss the end.
      ObjectKey key = ControlPlane.key(servers.job());
      control.editor().resumeIfUnfinished(key);
    }
  }

  /**
   * Changes the parallelism of the Job's live run, or that of its object if it was applied. Returns
   * a phrase such as "8 items at once".
   */
  public String scale(int parallelism) {
    if (servers.haveApplied()) {
      GleanerException.refuseIf(parallelism < 0, "The parallelism must not be negative.");
      try (ControlPlane control = servers.control()) {
        control.editor().scale(ControlPlane.key(servers.job()), parallelism);
      }
      return parallelism + (parallelism == 1 ? " worker" : " workers");
    }
    GleanerException.refuseIf(
        parallelism == 0,
        "A run needs a parallelism of at least 1. To pause it, use gleaner suspend %s."
            .formatted(servers.job()));
    JobSnapshot job = session.summary();
    if (!job.ended() && !servers.hasRun(job)) {
      throw GleanerException.permanent(
          "Job %s has no run in progress, so there is nothing to scale.%s"
              .formatted(servers.job(), servers.toGoOn(job.uid())));
    }
    return ScaleClient.of(session).scale(parallelism);
  }

  /**
   * Has all failed items put back. If a run leads the Job, it does not wait for that run to publish
   * them.
   */
  public void retry() {
    JobSnapshot job = session.summary();
    if (job.ended()
        || job.submission().isPresent()
        || !session.isLedByAnother(job)
        || servers.haveApplied()) {
      new JobRetry(servers, QueueType.QUORUM).retry(List.of());
    } else {
      session.retry();
    }
  }

  /**
   * Deletes the Job from its servers, which stops its workers. Its state folder is left to the
   * caller.
   *
   * @param force whether to delete a Job that has registered workers
   * @return false if the Job went away while this process waited for its lead
   */
  public boolean delete(boolean force) {
    if (session.spec().isSubmitted()) {
      requireNoTurn(force);
      deleteSubmitted(/* waits= */ !force);
      return true;
    }
    Installation.of(servers.caller().env())
        .ifPresent(here -> {
          JobSnapshot job = session.summary();
          here.requireOwnOrEnded(job);
          here.notice(job).ifPresent(servers.caller()::say);
        });
    // The Python package deletes a Job without results in order to start it anew.
    GleanerException.refuseIf(
        !force && servers.wasCancelledWhileQueued(session.summary()),
        "Job %1$s was cancelled while this batch job was requeued, so it stays cancelled. To start it anew, run gleaner delete %1$s outside this batch job."
            .formatted(servers.job()));
    Leftovers left = leftovers();
    long workers =
        session.summary().workers().stream().filter(it -> !left.include(it.info().id())).count();
    GleanerException.refuseIf(
        workers > 0 && !force && !servers.own(),
        "Job %s has registered workers (%s): stop them first, or give --force."
            .formatted(servers.job(), workers));
    stopLeftovers("the Job was deleted");
    warnOfQueuedRun("It will start the Job anew.");
    List<ResultPlace> places = ResultPlace.of(session);
    try (QueueAccess queue = servers.queue("delete")) {
      if (!session.delete(queue)) {
        return false;
      }
    }
    JobFiles files = servers.files(session.uid());
    places.forEach(place -> files.deleteHiddenFilesAt(place.log()));
    return true;
  }

  /**
   * Stops the workers that a killed run has left on other machines. Does nothing while the Job has
   * a run.
   *
   * @param cause a clause that says why, such as "the Job was cancelled"
   */
  public void stopLeftovers(String cause) {
    leftovers().stop(session, cause);
  }

  /** A client's worker is registered only during its turns, so it cannot be stopped first. */
  private void requireNoTurn(boolean force) {
    JobSnapshot job = session.summary();
    GleanerException.refuseIf(
        !force && !job.ended() && job.hasLiveWorkers(),
        "Job %1$s has workers that are running it: first run gleaner cancel %1$s, or give --force."
            .formatted(servers.job()));
  }

  /** Cancels and deletes a submitted Job, and may wait in between until no item runs. */
  void deleteSubmitted(boolean waits) {
    try (SharedServers shared = new SharedServers(servers.endpoints(), "delete")) {
      new JobRemoval(shared, session.calls(), session.summary()).delete(waits, () -> {});
    }
  }

  private void warnOfQueuedRun(String outlook) {
    servers
        .queuedRun(session.summary())
        .ifPresent(run ->
            servers
                .caller()
                .say(
                    "%s %s To remove it, run: %s"
                        .formatted(run.waitingSentence(), outlook, run.cancelCommand())));
  }

  private Leftovers leftovers() {
    return servers.hasRun(session.summary())
        ? new Leftovers(List.of())
        : new Leftovers(RemoteLeftovers.in(servers.folder(), servers.caller().env()));
  }

  /** Closes the session, but not the servers. */
  @Override
  public void close() {
    session.close();
  }
}
