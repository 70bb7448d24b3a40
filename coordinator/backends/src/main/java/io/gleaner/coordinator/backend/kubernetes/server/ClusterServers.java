package io.gleaner.coordinator.backend.kubernetes.server;

import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.ClusterConnector;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Forward;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Login;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer.Workers;
import io.gleaner.coordinator.backend.kubernetes.KubernetesBackend;
import io.gleaner.coordinator.backend.kubernetes.ProgressDeadline;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.embedded.PrivateServers;
import io.gleaner.coordinator.embedded.RedisAnswer;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Advice;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens a Job's private Redis in a Kubernetes namespace, and makes it look like an embedded one:
 * the state folder is locked, and names a loopback port at which other commands find the server.
 *
 * <p>The server runs while a process has it open or workers need it. Its data stays until the Job
 * is deleted.
 */
public final class ClusterServers implements PrivateServers {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(10);
  private static final Duration START_POLL_INTERVAL = Duration.ofMillis(400);
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(5);

  /** Shorter problems are not reported, because every pod waits a moment for its volume. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(10);

  /**
   * Tells how to find an unnamed Job again. It is printed in advance, because a killed run cannot
   * print it and the same command would start another Job.
   */
  private static final String UNNAMED_JOB_NOTICE =
      "if this run is killed, its server and pods stay in namespace %2$s. Then add --job %1$s to the same command to reattach, or run gleaner delete --force %1$s to remove them.";

  private final StateFolder folder;

  /** Null if the server is only visited. */
  private final @Nullable StateLock lock;

  private final ClusterServerNote note;
  private final Cluster cluster;
  private final ClusterServer server;
  private final Notices notices;
  private final InstantSource clock;
  private final StopSignal closed = new StopSignal();
  private final ProgressDeadline lastingProblem = new ProgressDeadline(QUIET_PERIOD);
  private final Set<String> reported = new HashSet<>();
  private @Nullable Forward forward;
  private boolean started;
  private boolean ready;
  private boolean alone;
  private volatile ClusterServer.State state = new ClusterServer.State(true, false, List.of());

  private ClusterServers(
      StateFolder folder,
      @Nullable StateLock lock,
      ClusterServerNote note,
      Cluster cluster,
      Notices notices) {
    this.folder = folder;
    this.lock = lock;
    this.note = note;
    this.cluster = cluster;
    this.server = cluster.runs().server(folder.job(), note.login());
    this.notices = notices;
    long origin = System.nanoTime();
    this.clock = () -> Instant.EPOCH.plusNanos(System.nanoTime() - origin);
  }

  /** Connects to the cluster at an address. */
  @FunctionalInterface
  public interface Connector {
    Cluster connect(Cluster.ClusterAddress address);
  }

  /** Returns a connector whose requests wait out an outage for a minute in all. */
  public static Connector connector(Map<String, String> env, Notices notices) {
    return address ->
        ClusterConnector.find(env)
            .connect(address, new RetryLoop(ClusterConnector.forAMinute(), notices));
  }

  /** Returns whether a backend's workers can reach a private server only in their cluster. */
  public static boolean areNeededBy(WorkerBackend backend) {
    return backend instanceof KubernetesBackend;
  }

  /** Returns whether the Job of this folder has a private server in a cluster. */
  public static boolean areNotedIn(StateFolder folder) {
    return ClusterServerNote.isIn(folder);
  }

  /** Returns a sentence on what the Job of this folder keeps in a cluster, if it keeps anything. */
  public static Optional<String> whatIsKept(StateFolder folder) {
    return Optional.of(folder)
        .filter(ClusterServerNote::isIn)
        .map(ClusterServerNote::read)
        .map(note ->
            "the job's data stays in namespace %s until you run gleaner delete %s."
                .formatted(note.address().namespace(), folder.job()));
  }

  /**
   * Creates or restarts the server for a run on the backend's cluster, and waits until it answers.
   *
   * @param prepared a backend that has been prepared, and that {@link #areNeededBy} accepts
   * @throws FolderInUseException if another process owns the folder
   */
  public static ClusterServers deploy(
      StateFolder folder,
      WorkerBackend prepared,
      Connector connector,
      StopToken stop,
      Notices notices) {
    KubernetesBackend backend = (KubernetesBackend) prepared;
    Cluster.ClusterAddress address = backend.address();
    return open(
        folder,
        () -> noteFor(folder, address),
        connector,
        notices,
        servers -> {
          if (ClusterServerNote.isIn(folder) && !servers.server.look().exists()) {
            notices.say(servers.goneSentence() + " The job starts from the beginning.");
          }
          boolean isNew = !ClusterServerNote.isIn(folder);
          // The note comes first, so that gleaner delete finds whatever is created.
          servers.note.write(folder);
          servers.started = true;
          backend.deploy(servers.server, folder.job(), notices);
          if (isNew && folder.job().isGenerated()) {
            notices.say(UNNAMED_JOB_NOTICE.formatted(folder.job(), address.namespace()));
          }
          servers.awaitReady(stop);
        });
  }

  private static ClusterServerNote noteFor(StateFolder folder, Cluster.ClusterAddress address) {
    if (!ClusterServerNote.isIn(folder)) {
      return new ClusterServerNote(address, Login.random());
    }
    ClusterServerNote earlier = ClusterServerNote.read(folder);
    if (!earlier.isAt(address)) {
      throw GleanerException.configuration(
          Advice.of(
              "Job %s keeps its data in %s: run it there, or %s.",
              folder.job(), earlier.place(), Remedy.ANOTHER_NAME));
    }
    return new ClusterServerNote(address, earlier.login());
  }

  /**
   * Restarts the server that an earlier run has left, and waits until it answers.
   *
   * @throws FolderInUseException if another process owns the folder
   */
  public static ClusterServers reopen(
      StateFolder folder, Connector connector, StopToken stop, Notices notices) {
    return open(
        folder,
        () -> ClusterServerNote.read(folder),
        connector,
        notices,
        servers -> {
          servers.look();
          servers.requireUp();
          servers.started = true;
          servers.server.start();
          servers.awaitReady(stop);
        });
  }

  /**
   * Connects to the server that a silent owner has left running, without taking or changing the
   * state folder.
   */
  public static ClusterServers visit(
      StateFolder folder, Connector connector, StopToken stop, Notices notices) {
    ClusterServerNote note = ClusterServerNote.read(folder);
    ClusterServers servers =
        new ClusterServers(folder, null, note, connector.connect(note.address()), notices);
    try {
      servers.look();
      servers.requireUp();
      GleanerException.refuseIf(
          !servers.state.running(),
          "The server of job %1$s is not running. To take the Job over, run: gleaner resume %1$s"
              .formatted(folder.job()));
      servers.awaitReady(stop);
      Background.repeat("cluster-server", WATCH_INTERVAL, servers.closed, servers::watch);
      return servers;
    } catch (RuntimeException e) {
      try (servers) {
        throw e;
      }
    }
  }

  private static ClusterServers open(
      StateFolder folder,
      Supplier<ClusterServerNote> findNote,
      Connector connector,
      Notices notices,
      Consumer<ClusterServers> start) {
    StateLock lock = StateLock.take(folder.create());
    ClusterServers servers;
    try {
      ClusterServerNote note = findNote.get();
      servers = new ClusterServers(folder, lock, note, connector.connect(note.address()), notices);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
    try {
      start.accept(servers);
      // A pod that was deleted by force may still run, so LedgerCalls also asks the ledger.
      servers.alone = servers.server.workers() == Workers.NONE;
      folder.write(EmbeddedRun.URI_FILE, servers.uri().toString());
      Background.repeat("cluster-server", WATCH_INTERVAL, servers.closed, servers::watch);
      return servers;
    } catch (RuntimeException e) {
      try (servers) {
        throw e;
      }
    }
  }

  /**
   * Deletes a Job's server with its data, and its workers. The server need not be able to start.
   * The state folder is left to the caller.
   *
   * @param force whether to delete a Job that is still running
   */
  public static void delete(StateFolder folder, Connector connector, boolean force) {
    ClusterServerNote note = ClusterServerNote.read(folder);
    try (Cluster cluster = connector.connect(note.address())) {
      ClusterServer server = cluster.runs().server(folder.job(), note.login());
      GleanerException.refuseIf(
          !force && (hasOwner(folder) || server.workers() == Workers.ACTIVE),
          "Job %s is still running in %s: stop it first, or give --force."
              .formatted(folder.job(), note.place()));
      server.delete();
    }
  }

  /** Deletes a Job's server if it has one, unless a run is using it. */
  public static void forget(StateFolder folder, Connector connector) {
    if (areNotedIn(folder) && !hasOwner(folder)) {
      delete(folder, connector, /* force= */ true);
    }
  }

  private static boolean hasOwner(StateFolder folder) {
    return EmbeddedRun.isAlive(folder) || Ownership.elsewhere(folder).isPresent();
  }

  private void awaitReady(StopToken stop) {
    Forward opened = server.forward();
    forward = opened;
    ProgressDeadline slow = new ProgressDeadline(QUIET_PERIOD);
    ProgressDeadline timeout = new ProgressDeadline(START_TIMEOUT);
    while (true) {
      watch();
      requireUp();
      // An earlier run may have left the report of a problem that has been fixed since.
      if (lastingProblem.exceeded(!state.problems().isEmpty(), clock.instant())) {
        WorkerProblem.throwIfFatal(state.problems());
      }
      RedisAnswer answer = state.running() ? RedisAnswer.of(uri()) : RedisAnswer.NONE;
      if (answer == RedisAnswer.READY) {
        ready = true;
        return;
      }
      if (slow.exceeded(true, clock.instant()) && reported.add("slow")) {
        notices.remark(
            "waiting for the server of job %s to start in %s."
                .formatted(folder.job(), note.place()));
      }
      GleanerException.refuseIf(
          timeout.exceeded(answer == RedisAnswer.NONE, clock.instant()),
          "The server of job %s in %s has not answered for %s minutes. %s"
              .formatted(
                  folder.job(),
                  note.place(),
                  START_TIMEOUT.toMinutes(),
                  opened.failure().orElse("See kubectl get pods.")));
      stop.goOnOrThrow(START_POLL_INTERVAL);
    }
  }

  private void watch() {
    try {
      look();
    } catch (GleanerException e) {
      // The server's clients report an outage, but cannot tell that a login has expired.
      if (e.kind() != ErrorKind.TRANSIENT && !closed.requested() && reported.add("refused")) {
        notices.say(String.valueOf(e.getMessage()));
      }
    }
  }

  private void look() {
    state = server.look();
    if (lastingProblem.exceeded(!state.problems().isEmpty(), clock.instant())) {
      state.problems().stream()
          // While the server starts, a fatal problem becomes the error of the command.
          .filter(problem -> (ready || !problem.fatal()) && reported.add(problem.key()))
          .map(WorkerProblem::sentence)
          .forEach(notices::say);
    }
  }

  private URI uri() {
    int port = Objects.requireNonNull(forward, "the server is not open").port();
    return URI.create("redis://:%s@127.0.0.1:%s".formatted(note.login().password(), port));
  }

  private String goneSentence() {
    return "The server of job %s in %s has been deleted, and the job's data with it."
        .formatted(folder.job(), note.place());
  }

  @Override
  public Endpoints endpoints() {
    return new Endpoints(uri(), uri());
  }

  @Override
  public void requireUp() {
    if (!state.exists()) {
      throw GleanerException.permanent(
          "%s Run gleaner delete %s to forget the job.".formatted(goneSentence(), folder.job()));
    }
  }

  @Override
  public boolean openedAlone() {
    return alone;
  }

  /** Stops the server, unless the workers of a run that was killed still need it. */
  @Override
  public void close() {
    closed.request();
    try (lock;
        cluster;
        Forward closing = forward) {
      if (lock == null || folder.isReplaced()) {
        return;
      }
      folder.delete(EmbeddedRun.URI_FILE);
      if (started && server.workers() != Workers.ACTIVE) {
        server.stop();
      }
    } catch (GleanerException e) {
      notices.say(
          "the server of job %s could not be stopped: %s".formatted(folder.job(), e.getMessage()));
    }
  }
}
