package io.gleaner.coordinator.control;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.kubernetes.server.ClusterServers;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.embedded.CopiedServers;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.coordinator.embedded.PrivateServers;
import io.gleaner.coordinator.job.files.UnknownResults;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.Owner;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Spelling;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the servers of a Job, or starts them.
 *
 * @param configured the servers that the user named; empty for embedded ones
 * @param awaitServers how long to wait for configured servers that do not answer yet
 * @param onlyReads whether the caller leaves the Job as it is, and so must not replace a silent
 *     owner
 */
public record JobLocator(
    Caller caller, Optional<Endpoints> configured, Duration awaitServers, boolean onlyReads) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /**
   * How long a command tries to get at a Job's servers. A run that is starting or ending locks its
   * folder for some seconds while its server does not answer.
   */
  private static final Duration COMMAND_LOCK_TIMEOUT = Duration.ofSeconds(10);

  /**
   * How long a run tries to lock its state folder. That outlasts a command that inspects the Job
   * for a second or two, but not another run.
   */
  private static final Duration RUN_LOCK_TIMEOUT = Duration.ofSeconds(3);

  /** How long a run that Slurm has just started again may take to open its port. */
  private static final Duration RETURN_TIMEOUT = Duration.ofMinutes(5);

  /** Creates a locator for a caller that may run or change Jobs. */
  public JobLocator(Caller caller, Optional<Endpoints> configured, Duration awaitServers) {
    this(caller, configured, awaitServers, /* onlyReads= */ false);
  }

  /**
   * Returns a locator for a caller that changes nothing. If a Job's owner is silent, it gets
   * servers on a copy of the data.
   */
  public JobLocator reading() {
    return new JobLocator(caller, configured, awaitServers, /* onlyReads= */ true);
  }

  /**
   * Does some work with the servers of an existing Job. If they belong to a run that ends
   * meanwhile, the work is repeated with servers that are started on the data it has left.
   */
  public void use(JobName job, Consumer<JobServers> work) {
    while (true) {
      try (JobServers servers = awaitAccess(job)) {
        try {
          work.accept(servers);
          return;
        } catch (GleanerException e) {
          if (e.kind() == ErrorKind.TRANSIENT) {
            // Some calls are not retried, so they do not notice that the servers have ended.
            servers.requireUp().run();
          }
          throw e;
        }
      } catch (ServersEndedException e) {
        if (!hasEmbeddedData(folder(job))) {
          throw e;
        }
      }
    }
  }

  /**
   * Like {@link #use}, for work that waits for the Job's end. While the Job's run is in Slurm's
   * queue, this waits for it, and then repeats the work. Throws {@link StoppedException} if {@code
   * stop} fires meanwhile.
   */
  public void follow(JobName job, StopToken stop, Consumer<JobServers> work) {
    StopSignal returning = null;
    while (true) {
      try {
        use(job, work);
        return;
      } catch (RunQueuedException e) {
        caller.say(String.valueOf(e.getMessage()));
        e.awaitChange(caller.env(), stop);
        returning = new StopSignal(RETURN_TIMEOUT);
      } catch (RunElsewhereException e) {
        if (returning == null || returning.requested() || e.progress().isPresent()) {
          throw e;
        }
        stop.goOnOrThrow(POLL_INTERVAL);
      }
    }
  }

  /** Attaches to an existing Job and does some work with it, which {@link #use} may repeat. */
  public void attach(JobName job, String role, Consumer<JobAttachment> work) {
    attach(job, role, new StopSignal(), work);
  }

  /** Like {@link #attach(JobName, String, Consumer)}, with a token that ends its waits. */
  public void attach(JobName job, String role, StopToken stop, Consumer<JobAttachment> work) {
    use(
        job,
        servers -> {
          try (JobAttachment attached = servers.attach(role, stop)) {
            work.accept(attached);
          }
        });
  }

  /**
   * Returns the configured servers, or else starts private ones for a run of the Job. They are in
   * the cluster if its workers are, and otherwise wherever the Job's data already is.
   *
   * @param backend a backend that has been prepared
   */
  JobServers forRun(JobName job, WorkerBackend backend, StopToken stop) {
    if (configured.isPresent()) {
      return shared(job);
    }
    return retryWhileLocked(
        RUN_LOCK_TIMEOUT,
        owner -> false,
        () -> ClusterServers.areNeededBy(backend) ? deploy(job, backend, stop) : start(job, stop));
  }

  /**
   * Removes a discarded Job's state folder and its server in a cluster, unless a run is using them.
   * If that server cannot be deleted, the folder is kept and the user is told. What belongs to a
   * Job of the same name in another ledger stays.
   */
  void forget(JobName job) {
    StateFolder folder = folder(job);
    try {
      if (configured.isEmpty()) {
        ClusterServers.forget(folder, clusters());
      }
      if (!new UnknownResults(folder).exist()) {
        EmbeddedServers.forget(folder);
        return;
      }
      Set<StateEntry> kept =
          configured.isEmpty()
              ? Set.of(StateEntry.SET_ASIDE)
              : Set.of(
                  StateEntry.SET_ASIDE,
                  StateEntry.REDIS,
                  StateEntry.REDIS_PROGRAM,
                  StateEntry.CLUSTER_SERVER);
      try (StateLock lock = StateLock.take(folder)) {
        lock.removeAllBut(kept::contains);
      }
    } catch (GleanerException e) {
      caller.say(
          "%s Run gleaner delete %s later to remove what is left.".formatted(e.getMessage(), job));
    }
  }

  /**
   * Deletes a Job whose private server is in a cluster, without starting that server. Returns false
   * for any other Job. The state folder is left to the caller.
   *
   * @param force whether to delete a Job that is still running
   */
  public boolean deleteFromCluster(JobName job, boolean force) {
    boolean inCluster = ClusterServers.areNotedIn(folder(job));
    if (inCluster) {
      ClusterServers.delete(folder(job), clusters(), force);
    }
    return inCluster;
  }

  /** Returns the configured servers, or those of the Job's run on this machine. Starts none. */
  public JobServers shared(JobName job) {
    return configured
        .or(() -> EmbeddedServers.find(folder(job)))
        .map(endpoints -> remote(job, endpoints))
        .orElseThrow(() ->
            GleanerException.configuration(
                "No servers are configured: give --broker and --ledger, or set GLEANER_BROKER and"
                    + " GLEANER_LEDGER. (Only gleaner run starts servers of its own.)"));
  }

  /** Returns the Job's state folder, which need not exist. */
  public StateFolder folder(JobName job) {
    return StateFolder.of(job, caller.env());
  }

  /** Returns whether a run in this folder has had private servers, here or in a cluster. */
  public static boolean hasEmbeddedData(StateFolder folder) {
    return hasLocalData(folder) || ClusterServers.areNotedIn(folder);
  }

  private static boolean hasLocalData(StateFolder folder) {
    return new RedisData(folder).exists();
  }

  private JobServers awaitAccess(JobName job) {
    try {
      return retryWhileLocked(
          COMMAND_LOCK_TIMEOUT,
          owner -> new RemoteRun(folder(job)).staysOutOfReach(owner),
          () -> find(job));
    } catch (FolderInUseException e) {
      throw new RunElsewhereException(folder(job), e.elsewhere().orElseThrow(() -> e), e);
    }
  }

  /**
   * Gives up after the timeout, or at once for an owner on another node that is {@code lasting}.
   */
  private static JobServers retryWhileLocked(
      Duration timeout, Predicate<Owner> lasting, Supplier<JobServers> open) {
    StopSignal deadline = null;
    while (true) {
      try {
        return open.get();
      } catch (FolderInUseException e) {
        if (e.elsewhere().filter(lasting).isPresent()) {
          throw e;
        }
        if (deadline == null) {
          // The first try does not count, because it may have waited for a silent owner.
          deadline = new StopSignal(timeout);
        } else if (deadline.requested()) {
          throw e;
        }
        new StopSignal().goOnOrThrow(POLL_INTERVAL);
      }
    }
  }

  /**
   * Returns the first of: the configured servers, those of the Job's run here or on another node,
   * those of the local coordinator if the Job was applied to it, and new ones on an earlier run's
   * data.
   */
  private JobServers find(JobName job) {
    StateFolder folder = folder(job);
    if (configured.isPresent() && !onlyReads) {
      StateLock.evictSilentOwner(folder, new StopSignal(), caller);
    }
    return configured
        .map(endpoints -> remote(job, endpoints))
        .or(() -> running(job, folder))
        .or(() -> new RemoteRun(folder).reach(caller))
        .or(() ->
            running(job, ControlPlane.folder(caller.env()))
                .filter(found -> !hasEmbeddedData(folder) || found.haveApplied()))
        .or(() ->
            hasEmbeddedData(folder) ? Optional.of(start(job, new StopSignal())) : Optional.empty())
        .orElseThrow(() -> unknown(folder));
  }

  private static GleanerException unknown(StateFolder folder) {
    String job = folder.job().value();
    List<String> others =
        Stream.ofNullable(folder.path().resolveSibling("").toFile().list())
            .flatMap(Stream::of)
            .filter(name -> !name.equals(job))
            .toList();
    String stored =
        new UnknownResults(folder)
            .latest()
            .map(files ->
                " The results that it has stored are in %s, as JSON Lines, and gleaner delete --force %s removes them."
                    .formatted(files.results(), job))
            .orElse("");
    return GleanerException.configuration(
        ("Job %s is not known on this machine; gleaner status lists the known jobs.%s A"
                    + " job run without --job is removed once it is complete. If the job is on other"
                    + " servers, give --broker and --ledger, or set GLEANER_BROKER and"
                    + " GLEANER_LEDGER. If it was applied, start gleaner coordinator.")
                .formatted(job, Spelling.nearest(job, others))
            + stored);
  }

  private JobServers remote(JobName job, Endpoints endpoints) {
    if (!awaitServers.isZero()) {
      ServerWait wait = new ServerWait(awaitServers, caller);
      AmqpConnections.await(endpoints, wait);
      wait.connect(() -> RedisLedgers.peek(endpoints.ledger(), job.value(), "gleaner-wait"));
    }
    return new JobServers(job, endpoints, null, () -> {}, caller);
  }

  /** Returns another process's embedded servers. They are not waited for once it has ended. */
  private Optional<JobServers> running(JobName job, StateFolder folder) {
    return EmbeddedServers.find(folder)
        .map(endpoints -> {
          Runnable requireUp =
              () -> {
                if (!EmbeddedRun.remains(folder, endpoints)) {
                  throw new ServersEndedException(job);
                }
              };
          return new JobServers(job, endpoints, null, requireUp, caller);
        });
  }

  private JobServers start(JobName job, StopToken stop) {
    StateFolder folder = folder(job);
    if (onlyReads) {
      Optional<Owner> silent = Ownership.silent(folder);
      if (silent.isPresent()) {
        return opened(job, readBeside(silent.get(), folder, stop));
      }
    } else {
      StateLock.evictSilentOwner(folder, stop, caller);
    }
    return opened(
        job,
        ClusterServers.areNotedIn(folder)
            ? ClusterServers.reopen(folder, clusters(), stop, caller)
            : EmbeddedServers.start(folder, caller.env()));
  }

  private PrivateServers readBeside(Owner silent, StateFolder folder, StopToken stop) {
    caller.say(
        "job %s belongs to %s, which is silent: it has died or is paused."
            .formatted(folder.job(), silent.describe()));
    return ClusterServers.areNotedIn(folder)
        ? ClusterServers.visit(folder, clusters(), stop, caller)
        : CopiedServers.start(folder, caller.env());
  }

  private JobServers deploy(JobName job, WorkerBackend backend, StopToken stop) {
    GleanerException.refuseIf(
        hasLocalData(folder(job)),
        "Job %s keeps its data on this machine, which pods cannot reach. Continue it without Kubernetes, or choose another name."
            .formatted(job));
    StateLock.evictSilentOwner(folder(job), stop, caller);
    return opened(job, ClusterServers.deploy(folder(job), backend, clusters(), stop, caller));
  }

  private JobServers opened(JobName job, PrivateServers own) {
    return new JobServers(job, own.endpoints(), own, own::requireUp, caller);
  }

  private ClusterServers.Connector clusters() {
    return ClusterServers.connector(caller.env(), caller);
  }

  /** The servers of a Job belonged to another process, and have ended with it. */
  public static final class ServersEndedException extends GleanerException {
    private static final long serialVersionUID = 1L;

    ServersEndedException(JobName job) {
      // It is permanent because a retry with the same servers cannot succeed.
      super(
          ErrorKind.PERMANENT,
          "Job %s is not running any more: the process that ran it has exited, and its embedded servers have stopped."
              .formatted(job));
    }
  }
}
