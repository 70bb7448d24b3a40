package io.gleaner.coordinator.client;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.launch.OpenJob;
import io.gleaner.coordinator.runner.JobRun;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.LedgerCalls;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.StoredJob;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.queue.amqp.QueueType;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one Job, and the ways to its ledger, its queue and its files.
 *
 * @param started those that were started here; null if they are others
 * @param requireUp throws if they have ended and will not come back
 * @param stored the Job as the last connection to its ledger found it
 */
public record JobServers(
    JobName job,
    Endpoints endpoints,
    @Nullable EmbeddedServers started,
    Runnable requireUp,
    Caller caller,
    AtomicReference<@Nullable StoredJob> stored)
    implements AutoCloseable {

  public JobServers(
      JobName job,
      Endpoints endpoints,
      @Nullable EmbeddedServers started,
      Runnable requireUp,
      Caller caller) {
    this(job, endpoints, started, requireUp, caller, new AtomicReference<>());
  }

  /** Whether the servers were started here, and so no worker of an earlier run lives. */
  public boolean own() {
    return started != null;
  }

  /** A sentence to add, on how the Job goes on; none where a run may be there. */
  public String toGoOn() {
    return own() ? " To go on, give its gleaner run again, with --job " + job + "." : "";
  }

  /** Refuses to wait for a Job that nobody works on, and that nobody can resume meanwhile. */
  public void requireRun(JobSummary summary) {
    if (own() && !summary.ended()) {
      throw GleanerException.permanent("Job " + job + " is not running now." + toGoOn());
    }
  }

  /** The objects that were applied to these servers. */
  public ControlPlane control() {
    return ControlPlane.at(endpoints, "cli");
  }

  /** Whether the Job runs because it was applied, and not in the foreground. */
  public boolean haveApplied() {
    try (ControlPlane control = control()) {
      return control.objects().get(ControlPlane.key(job)).isPresent();
    }
  }

  /** Refuses a name that is an applied object's, with the command that was probably meant. */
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

  /** Of a Job that was applied: its coordinator would undo what only the ledger is told. */
  public void suspendApplied(boolean suspended) {
    try (ControlPlane control = control()) {
      control.editor().suspend(ControlPlane.key(job), suspended);
    }
  }

  private LedgerCalls ledger(String role, StopToken stopToken) {
    // Nobody tries again to reach a server that will not come back.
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
    RedisLedger ledger =
        RedisLedgers.connect(endpoints.ledger(), job.value(), name, own(), listener);
    return new LedgerCalls(ledger, own(), whileUp, caller::say);
  }

  private void afterUpgrade(StoredJob upgraded) {
    caller.say(
        "job %s was stored by an older version of Gleaner, and is now upgraded.".formatted(job));
    if (own()) {
      JobFiles files = files(upgraded.uid());
      // The older embedded queue was kept in memory.
      files.mayMissItems(true);
      LastSeen.ofStopped(upgraded).write(files.folder());
    }
  }

  /** The Job in figures; empty if the ledger has none of that name. */
  public Optional<JobSummary> summary(String role, StopToken stopToken) {
    try (LedgerCalls calls = ledger(role, stopToken)) {
      return calls.read(LedgerReading::summary);
    }
  }

  /** Connects to the ledger of a Job that must be there. */
  public JobSession attach(String role) {
    return attach(role, new StopSignal());
  }

  public JobSession attach(String role, StopToken stopToken) {
    return ledger(role, stopToken)
        .handOver(calls -> JobSession.attach(calls, job, caller.holder()));
  }

  /**
   * Creates the Job, or finds it in the ledger, and opens a run of it.
   *
   * @param role names this process's connections on the servers
   * @param newCommand whether an existing Job may continue with another command
   * @param spec chooses what the ledger stores, given what the name already has
   */
  public JobRun openRun(
      String role,
      QueueType type,
      boolean newCommand,
      StopSignal stop,
      Function<EarlierJob, LedgerSpec> spec) {
    Function<QueueAccess, JobSession> opener =
        queue ->
            ledger(role, stop)
                .handOver(
                    calls -> {
                      LedgerSpec chosen =
                          spec.apply(
                              EarlierJob.find(
                                  this, calls.read(LedgerReading::summary), queue, role, stop));
                      queue.createFor(job, calls);
                      return JobSession.open(calls, job, chosen, newCommand, caller.holder());
                    });
    return JobRun.open(queue(type, role), opener, this::locate, own(), stop);
  }

  private OpenJob locate(JobSession session) {
    JobFiles files = files(session.uid()).prepare();
    boolean afterCrash = !session.opened().created() && LastSeen.read(files.folder()).isEmpty();
    return new OpenJob(job, session.uid(), endpoints, files, afterCrash);
  }

  /** Returns the Job's state folder, which need not exist. */
  public StateFolder folder() {
    return StateFolder.of(job, caller.env());
  }

  public QueueAccess queue(String role) {
    return queue(QueueType.QUORUM, role);
  }

  /** Ways to the Job's queue; connects when first used. */
  public QueueAccess queue(QueueType type, String role) {
    return QueueAccess.to(endpoints, job, type, role, caller::say);
  }

  /** What this machine keeps of the Job. */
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
