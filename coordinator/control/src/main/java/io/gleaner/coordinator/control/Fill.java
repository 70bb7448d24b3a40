package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.FillRequest.Flag;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.PolicyChanges;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.lifecycle.RunOwner;
import io.gleaner.coordinator.lifecycle.notify.EndNotice.EndListener;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.Naming;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One fill of a named Job, for the command line and the Java API alike. It opens the Job, and tells
 * the user what it has found and changed.
 *
 * <p>A fill waits while another coordinator has the Job. Without {@code --update} or {@code
 * --redo-all}, its input must begin with the items that the Job has, and must equal them if the Job
 * is sealed. It replaces the Job's settings with its own or their defaults, except that {@code
 * --missing} keeps those that are not given. A suspension is kept, unless an updated list has
 * nothing to run.
 */
public final class Fill implements AutoCloseable {
  private final FillRequest request;
  private final Refill refill;
  private final JobRun run;
  private @Nullable JobSnapshot found;

  private Fill(FillRequest request, Refill refill, JobRun run) {
    this.request = request;
    this.refill = refill;
    this.run = run;
  }

  /**
   * Creates, continues, updates or replaces the Job. The fill closes the servers.
   *
   * @param listener receives the end notification of a replaced Job, if nobody has sent it
   */
  public static Fill open(
      JobServers servers,
      FillRequest request,
      QueueType type,
      ListInput input,
      @Nullable EndListener listener,
      StopSignal stop) {
    Refill refill = new Refill(servers, request, input, listener, stop);
    try {
      Fill fill =
          new Fill(
              request,
              refill,
              JobRun.openToFill(NamedJobHome.on(servers, refill.request(type)), stop));
      refill.settingsBefore().ifPresent(fill::reportChangesSince);
      return fill;
    } catch (RuntimeException e) {
      try (refill) {
        throw e;
      }
    }
  }

  private void reportChangesSince(LedgerSpec before) {
    JobSession session = run.session();
    Naming naming = request.frontEnd() == FrontEnd.JAVA ? Naming.METHOD : Naming.FLAG;
    List<String> changes = PolicyChanges.between(before, session.spec(), naming);
    if (!changes.isEmpty()) {
      session.tell(
          "this fill changes the settings of job %s: %s.%s"
              .formatted(
                  session.job(),
                  String.join("; ", changes),
                  request.has(Flag.MISSING) ? "" : " To keep a setting, give it again."));
    }
  }

  public JobRun run() {
    return run;
  }

  /** Returns whether opening the Job has consumed the list, and has stored the Job's items. */
  public boolean isPlanned() {
    return refill.isPlanned();
  }

  /** Returns whether this fill continues the redo that an earlier one has begun. */
  public boolean continuesRedo() {
    return refill.continuesRedo();
  }

  /** Returns whether the user keeps the finished results, whatever has changed since. */
  public boolean keepsResults() {
    return request.has(Flag.NEW_COMMAND);
  }

  /** Opens the items for {@link RunOwner#openInput}, unless the owner opens its input itself. */
  public Optional<ItemSource> openInput(JobFiles files) {
    return refill.openInput(run.session(), files);
  }

  /** Waits until this process leads the Job, and returns the filler of the owner's input. */
  public Filler start(RunOwner owner) {
    Filler filler = run.startFilling(owner);
    run.workWatch().beginFill(keepsResults());
    JobSession session = run.session();
    JobSnapshot job = session.summary();
    found = job;
    if (request.has(Flag.FOLLOW) && !job.ended()) {
      new RedoRecord(session).beginFollowing();
    }
    if (refill.continuesRedo()) {
      session.tell(
          "this continues the redo that an earlier fill has begun, so what has been redone is kept."
              + (job.ended() ? "" : " To start over, first run: gleaner cancel " + session.job()));
    }
    if (!job.ended() && job.view().draining()) {
      session.tell(
          "job %1$s is suspended once its running items have ended. To continue it, run: gleaner resume %1$s"
              .formatted(session.job()));
    }
    run.standstills().announceNow(job);
    return filler;
  }

  /** Returns the state in which {@link #start} has found the Job. */
  public JobSnapshot found() {
    return Objects.requireNonNull(found, "the fill has not started");
  }

  /** Returns the notice that nothing ran, if {@link #start} has found an earlier Job ended. */
  public Optional<String> nothingRan() {
    JobSnapshot job = found();
    // Workers that stay may have finished the retried items already.
    if (!job.ended() || run.session().opened().created() || refill.hasReopened(job)) {
      return Optional.empty();
    }
    String fact = "nothing ran, because job %s had already ended.".formatted(job.job());
    return Optional.of(refill.continuesRedo() ? fact : fact + " " + howToRedo());
  }

  /** Returns the sentences that say how finished items can be made to run again. */
  public String howToRedo() {
    return "Finished items do not run again, even if the workers' command has changed. To run them all again, %s."
        .formatted(request.frontEnd().word(Remedy.REDO_ALL));
  }

  @Override
  public void close() {
    try (refill) {
      run.close();
    }
  }
}
