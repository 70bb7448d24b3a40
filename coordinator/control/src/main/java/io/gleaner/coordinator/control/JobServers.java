package io.gleaner.coordinator.control;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.backend.kubernetes.server.ClusterServers;
import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.embedded.CopiedServers;
import io.gleaner.coordinator.embedded.PrivateServers;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.lifecycle.EarlierLocalWorkers;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.FactReader;
import io.gleaner.coordinator.standstill.QueueState;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.redis.StoredJob;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.statefolder.StateFolder;
import java.util.EnumSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one Job, with access to its ledger, its queue and its files.
 *
 * @param started the private servers that this process started, or null if it started none
 * @param requireUp throws if the servers have ended permanently
 * @param stored the Job as the latest ledger connection found it
 */
public record JobServers(
    JobName job,
    Endpoints endpoints,
    @Nullable PrivateServers started,
    Runnable requireUp,
    Caller caller,
    AtomicReference<@Nullable StoredJob> stored)
    implements AutoCloseable {

  public JobServers(
      JobName job,
      Endpoints endpoints,
      @Nullable PrivateServers started,
      Runnable requireUp,
      Caller caller) {
    this(job, endpoints, started, requireUp, caller, new AtomicReference<>());
  }

  /** Returns whether this process started the servers, so that no run is using them. */
  public boolean own() {
    return started != null && started.openedAlone();
  }

  /**
   * Returns whether the servers have only a temporary copy of the data, because the Job's owner is
   * silent.
   */
  public boolean areCopied() {
    return started instanceof CopiedServers;
  }

  /**
   * Returns a sentence, with a leading space, on how to start the Job's run again. It is empty if
   * the Job has ended, has a run, or may be served by workers that the user starts.
   */
  public String toGoOn() {
    return summary("status", new StopSignal())
        .filter(found -> !found.ended() && !hasRun(found))
        .map(found -> toGoOn(found.uid()))
        .orElse("");
  }

  /** Returns a sentence like {@link #toGoOn()}, for a Job that is known to have no run. */
  public String toGoOn(String uid) {
    Optional<BatchRun> batch = BatchRun.read(folder());
    if (batch.isPresent()) {
      return batch.get().isQueued(caller.env())
          ? " " + batch.get().waitingSentence()
          : " To continue, " + batch.get().resubmission() + ".";
    }
    if (StoredRun.read(folder(), uid).filter(run -> run.obstacle().isEmpty()).isPresent()) {
      return " To continue, run: gleaner resume " + job + " --run";
    }
    return own() ? " To continue, repeat its gleaner run command with --job " + job + "." : "";
  }

  /**
   * Throws if waiting for the Job would never end: it is unfinished, and no run can resume it while
   * this process holds its servers.
   */
  public void requireRun(JobSnapshot summary) {
    if (own() && !summary.ended()) {
      throw notRunning(summary);
    }
  }

  /**
   * Returns the error for a Job that has no run. {@link JobLocator#follow} waits out a queued one.
   */
  public GleanerException notRunning(JobSnapshot summary) {
    Optional<BatchRun> queued = queuedRun(summary);
    return queued.isPresent()
        ? new RunQueuedException(queued.get())
        : GleanerException.permanent("Job " + job + " is not running now." + toGoOn(summary.uid()));
  }

  /**
   * Returns whether this process belongs to a requeued batch job, and finds the Job cancelled. Its
   * script was written before the cancellation, and so must not undo it.
   */
  boolean wasCancelledWhileQueued(JobSnapshot summary) {
    return summary.view().reason().equals(JobView.CANCELLED)
        && BatchRun.read(folder()).filter(run -> run.isContinuedBy(caller.env())).isPresent();
  }

  /** Returns the Job's run if that is a batch job which Slurm is going to start again. */
  public Optional<BatchRun> queuedRun(JobSnapshot summary) {
    return hasRun(summary) ? Optional.empty() : BatchRun.queued(folder(), caller.env());
  }

  /**
   * Returns whether another process is running or filling the Job. A killed one keeps the lead for
   * some seconds, and is recognized only if it ran on this machine.
   */
  public boolean hasRun(JobSnapshot summary) {
    return !own() && !summary.leader().isEmpty() && !Caller.hasExited(summary.leader());
  }

  /** Connects to the store of objects that were applied to these servers. */
  public ControlPlane control() {
    return ControlPlane.at(endpoints, "cli");
  }

  /**
   * Returns whether the Job was created with {@code gleaner apply}, rather than by a foreground
   * run.
   */
  public boolean haveApplied() {
    return caller.connector().isApplied(this);
  }

  /**
   * Throws a configuration error if the name belongs to an applied object. The message suggests the
   * command that the user probably meant.
   */
  public void requireNotApplied(String command, Kind... kinds) {
    try (ControlPlane control = control()) {
      for (Kind kind : kinds) {
        String object = kind.singular() + "/" + job;
        GleanerException.refuseIf(
            control.objects().get(new ObjectKey(kind, job.value())).isPresent(),
            "%s was applied: use gleaner %s %s.".formatted(job, command, object));
      }
    }
  }

  /**
   * Suspends or resumes an applied Job by editing its object. Its coordinator would undo a change
   * made only in the ledger.
   */
  public void suspendApplied(boolean suspended) {
    try (ControlPlane control = control()) {
      control.editor().suspend(ControlPlane.key(job), suspended);
    }
  }

  /** Suspends an applied Job once its running items have ended. */
  public void drainApplied() {
    try (ControlPlane control = control()) {
      control.editor().drain(ControlPlane.key(job));
    }
  }

  public LedgerCalls ledger(String role, StopToken stopToken) {
    // Stop retrying once the servers have ended permanently.
    StopToken whileUp =
        duration -> {
          if (!duration.isZero()) {
            requireUp.run();
          }
          return stopToken.pause(duration);
        };
    String name = "gleaner-" + role + "-" + job.value();
    UpgradeListener listener =
        new UpgradeListener() {
          @Override
          public void waiting(String sentence) {
            caller.say(sentence);
          }

          @Override
          public void found(StoredJob found, boolean upgraded) {
            stored.set(found);
            if (upgraded) {
              afterUpgrade(found);
            }
          }
        };
    Supplier<LedgerCalls> connect = () -> caller.connector().ledger(this, name, whileUp, listener);
    // A Redis that this process has started on this machine is there, however slowly it answers.
    boolean isLocal = started != null && !(started instanceof ClusterServers);
    LedgerCalls calls = isLocal ? new RetryLoop(whileUp, caller).insist(connect) : connect.get();
    return calls.aloneOnlyIf(found ->
        (started == null || !started.mayHaveTwin())
            && new EarlierLocalWorkers(folder()).areTheOnlyOnes(found));
  }

  private void afterUpgrade(StoredJob upgraded) {
    caller.say(
        "job %s was stored by an older version of Gleaner, and is now upgraded.".formatted(job));
    if (own() && !areCopied()) {
      JobFiles files = files(upgraded.uid());
      // The older embedded queue was kept in memory.
      files.mayMissItems(true);
      LastSeen.ofStopped(upgraded).write(files.folder());
    }
  }

  /** Returns the Job's state and counters, or empty if the ledger has no Job of this name. */
  public Optional<JobSnapshot> summary(String role, StopToken stopToken) {
    try (LedgerCalls calls = ledger(role, stopToken)) {
      return calls.read(LedgerReading::summary);
    }
  }

  /** Attaches to the existing Job, or throws a configuration error if there is none. */
  public JobAttachment attach(String role) {
    return attach(role, new StopSignal());
  }

  public JobAttachment attach(String role, StopToken stopToken) {
    return new JobAttachment(this, session(role, stopToken));
  }

  JobSession session(String role, StopToken stopToken) {
    return open(
        role, stopToken, calls -> clearKilledRun(JobSession.attach(calls, job, caller.holder())));
  }

  /**
   * Opens a session on a new connection. That writes to the ledger, so the caller is told if it has
   * to wait because Redis refuses writes.
   */
  JobSession open(String role, StopToken stopToken, Function<LedgerCalls, JobSession> opener) {
    LedgerCalls calls = ledger(role, stopToken);
    try (StandstillWatch watch =
        new StandstillWatch(facts(calls, () -> new QueueState.NotRead()), caller)) {
      watch.keepQuietAbout(EnumSet.complementOf(Cause.ofRedis()));
      watch.start();
      return calls.handOver(opener);
    }
  }

  /**
   * Ends the lead and the local leases of a run that was killed here, so that nobody waits for
   * them.
   */
  JobSession clearKilledRun(JobSession session) {
    EarlierLocalWorkers earlier = new EarlierLocalWorkers(folder());
    JobSnapshot found = session.summary();
    if (!hasRun(found) && !areCopied() && Ownership.elsewhere(folder()).isEmpty()) {
      boolean killedHere = Caller.hasExited(found.leader()) && earlier.anyHasExited();
      earlier.freeItems(session, found);
      if (killedHere) {
        session.calls().send(new LedgerRequest.StepDown(0));
      }
    }
    return session;
  }

  /** Returns the Job's state folder, which need not exist. */
  public StateFolder folder() {
    return StateFolder.of(job, caller.env());
  }

  public QueueAccess queue(String role) {
    return queue(QueueType.QUORUM, role);
  }

  /** Returns what the queue of a Job of any kind holds. */
  public QueueState queueState(JobSnapshot found, String role) {
    return found
        .queueSuffix()
        .map(suffix -> QueueState.read(() -> queue(suffix, role)))
        .orElseGet(QueueState.NotRead::new);
  }

  /** Returns access to the queue that has a {@link JobSnapshot#queueSuffix}. */
  public QueueAccess queue(String suffix, String role) {
    return suffix.isEmpty()
        ? queue(role)
        : QueueAccess.to(endpoints, job, suffix, QueueType.QUORUM, role, caller);
  }

  /** Returns why the Job stands still now, without writing to a Redis that may refuse that. */
  public Optional<StandstillReport> diagnose(StopToken stopToken) {
    try (LedgerCalls calls = ledger("status", stopToken)) {
      return calls.read(LedgerReading::summary).flatMap(facts(calls)::diagnose);
    }
  }

  /** Returns a reader of the facts that explain why the Job stands still. */
  FactReader facts(LedgerCalls ledger) {
    return facts(
        ledger,
        () ->
            (own() ? Optional.<JobSnapshot>empty() : ledger.reading().summary())
                .map(found -> queueState(found, "watch"))
                .orElseGet(QueueState.NotRead::new));
  }

  /** Returns a reader of facts for a caller that looks at the queue itself. */
  public FactReader facts(LedgerCalls ledger, Supplier<QueueState> queue) {
    return new FactReader(ledger, queue, found -> hasRun(found) ? "" : toGoOn(found.uid()));
  }

  /** Returns access to the Job's queue, which connects on first use. */
  public QueueAccess queue(QueueType type, String role) {
    return caller.connector().queue(this, type, role);
  }

  /**
   * Returns the files into which the Job is collected. Those of an applied Job are in its
   * coordinator's folder.
   */
  public JobFiles collectedFiles(String uid) {
    try (ControlPlane control = control()) {
      return control
          .objects()
          .get(ControlPlane.key(job))
          .map(ControlPlane::files)
          .filter(found -> found.uid().equals(uid))
          .orElseGet(() -> files(uid));
    }
  }

  /** Returns the Job's files on this machine. */
  public JobFiles files(String uid) {
    StoredJob found = stored.get();
    return new JobFiles(
        folder(),
        uid,
        found != null && found.uid().equals(uid)
            ? found.deliveredBeforeUpgrade()
            : OptionalLong.empty());
  }

  @Override
  public void close() {
    if (started != null) {
      started.close();
    }
  }
}
