package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.cli.jobs.JobList;
import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.ServerWait;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.embedded.EmbeddedServers.FolderInUseException;
import io.gleaner.coordinator.session.JobFiles;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.LedgerCalls;
import io.gleaner.coordinator.session.QueueAccess;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.StoredJob;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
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
    CliContext context,
    AtomicReference<@Nullable StoredJob> stored)
    implements AutoCloseable {
  private static final Duration LOOK = Duration.ofMillis(100);
  private static final int MOST_LOOKS = 100;

  /** A command that only looks at a Job has its folder for a second or two, a run for long. */
  private static final int LOOKS_OF_A_RUN = 30;

  public JobServers(
      JobName job,
      Endpoints endpoints,
      @Nullable EmbeddedServers started,
      Runnable requireUp,
      CliContext context) {
    this(job, endpoints, started, requireUp, context, new AtomicReference<>());
  }

  /** Works with the servers that {@link #find} finds; if they end meanwhile, again with our own. */
  public static void use(JobName job, CommonOptions options, Consumer<JobServers> work) {
    while (true) {
      // A run that starts or ends just now: soon its servers are there, or ours can be.
      try (JobServers servers = patiently(MOST_LOOKS, () -> find(job, options))) {
        try {
          work.accept(servers);
          return;
        } catch (GleanerException e) {
          if (e.kind() == ErrorKind.TRANSIENT) {
            // It may be one of the calls that nobody repeats.
            servers.requireUp.run();
          }
          throw e;
        }
      } catch (ServersEndedException e) {
        if (!wereStarted(options.folder(job))) {
          throw e;
        }
      }
    }
  }

  private static JobServers patiently(int mostLooks, Supplier<JobServers> way) {
    for (int looks = 1; ; looks++) {
      try {
        return way.get();
      } catch (FolderInUseException e) {
        if (looks == mostLooks) {
          throw e;
        }
        new StopSignal().goOnOrThrow(LOOK);
      }
    }
  }

  /**
   * The servers that were configured; else those of the Job's run on this machine; else those of
   * the coordinator that runs here, if the Job was applied to it; else, if the Job was run here
   * before, they are started for as long as this is open. If nothing is known of it, it is refused.
   */
  private static JobServers find(JobName job, CommonOptions options) {
    StateFolder folder = options.folder(job);
    StateFolder coordinator = ControlPlane.folder(options.context.env());
    return options
        .endpoints()
        .map(configured -> remote(job, configured, options))
        .or(() -> running(job, folder, options.context))
        .or(
            () ->
                running(job, coordinator, options.context)
                    .filter(found -> !wereStarted(folder) || found.haveApplied()))
        .or(
            () ->
                Optional.of(folder).filter(JobServers::wereStarted).map(own -> start(job, options)))
        .orElseThrow(
            CommonOptions.refusal(
                ("Job %s is not known on this machine: gleaner status lists those that are; one without"
                        + " --job goes once it is complete. If it is on servers, give --broker and --ledger, or set"
                        + " GLEANER_BROKER and GLEANER_LEDGER. If it was applied, start gleaner coordinator.")
                    .formatted(job)));
  }

  /** The servers that were configured, or those of a run on this machine. */
  public static JobServers configured(JobName job, CommonOptions options) {
    return options
        .endpoints()
        .or(() -> EmbeddedServers.find(options.folder(job)))
        .map(endpoints -> remote(job, endpoints, options))
        .orElseThrow(
            CommonOptions.refusal(
                "No servers are configured: give --broker and --ledger, or set GLEANER_BROKER and"
                    + " GLEANER_LEDGER. (Only gleaner run starts servers of its own.)"));
  }

  /** Others' servers; waits for them if that was asked for. */
  private static JobServers remote(JobName job, Endpoints endpoints, CommonOptions options) {
    if (!options.awaitServers().isZero()) {
      ServerWait wait = new ServerWait(options.awaitServers(), options.context::say);
      AmqpConnections.await(endpoints, wait);
      var unused =
          wait.connect(() -> RedisLedgers.peek(endpoints.ledger(), job.value(), "gleaner-wait"));
    }
    return new JobServers(job, endpoints, null, () -> {}, options.context);
  }

  /** Embedded servers of another process, which nobody waits for once that has ended. */
  private static Optional<JobServers> running(JobName job, StateFolder folder, CliContext context) {
    return EmbeddedServers.find(folder)
        .map(
            endpoints -> {
              Runnable requireUp =
                  () -> {
                    if (!EmbeddedServers.remain(folder, endpoints)) {
                      throw new ServersEndedException(job);
                    }
                  };
              return new JobServers(job, endpoints, null, requireUp, context);
            });
  }

  /** Servers of the Job's own for a run, started now. */
  public static JobServers embedded(JobName job, CommonOptions options) {
    return patiently(LOOKS_OF_A_RUN, () -> start(job, options));
  }

  private static JobServers start(JobName job, CommonOptions options) {
    EmbeddedServers own = EmbeddedServers.start(options.folder(job), options.context.env());
    return new JobServers(job, own.endpoints(), own, own::requireUp, options.context);
  }

  /** Whether a run has had servers of its own in this folder. */
  public static boolean wereStarted(StateFolder folder) {
    return folder.file("redis").toFile().isDirectory();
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
            context.say(sentence);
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
    return new LedgerCalls(ledger, own(), whileUp, context::say);
  }

  private void afterUpgrade(StoredJob upgraded) {
    context.say(
        "job %s was stored by an older version of Gleaner, and is now upgraded.".formatted(job));
    if (own()) {
      JobFiles files = files(upgraded.uid());
      // The older embedded queue was kept in memory.
      files.mayMissItems(true);
      JobList.LastSeen.ofStopped(upgraded).write(files.folder());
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
        .handOver(calls -> JobSession.attach(calls, job, context.holder()));
  }

  /** Opens the Job, or finds it open; with {@code newCommand} it may get another command. */
  public JobSession open(
      String role, LedgerSpec spec, boolean newCommand, StopToken stopToken, QueueAccess queue) {
    return open(role, existing -> spec, newCommand, stopToken, queue);
  }

  /** Opens the Job with a spec that depends on the Job of that name, if the ledger has one. */
  JobSession open(
      String role,
      Function<Optional<JobSummary>, LedgerSpec> choice,
      boolean newCommand,
      StopToken stopToken,
      QueueAccess queue) {
    return ledger(role, stopToken)
        .handOver(
            calls -> {
              LedgerSpec spec = choice.apply(calls.read(LedgerReading::summary));
              queue.createFor(job, calls);
              return JobSession.open(calls, job, spec, newCommand, context.holder());
            });
  }

  public QueueAccess queue(String role) {
    return queue(QueueType.QUORUM, role);
  }

  /** Ways to the Job's queue; connects when first used. */
  public QueueAccess queue(QueueType type, String role) {
    return QueueAccess.to(endpoints, job, type, role, context::say);
  }

  /** What this machine keeps of the Job. */
  public JobFiles files(String uid) {
    StoredJob found = stored.get();
    return new JobFiles(
        StateFolder.of(job, context.env()),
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

  /** The servers of a Job were those of another process, and have ended with it. */
  public static final class ServersEndedException extends GleanerException {
    private static final long serialVersionUID = 1L;

    ServersEndedException(JobName job) {
      // Not transient: nobody is to try again with the same servers.
      super(
          ErrorKind.PERMANENT,
          "Job %s is not running any more: what ran it has ended, and its servers with it."
              .formatted(job));
    }
  }
}
