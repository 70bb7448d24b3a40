package io.gleaner.coordinator.embedded;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.OwnPath;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.ThisHost;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a private redis-server that holds the ledger and the queue of a Job for which the user
 * configured no servers.
 *
 * <p>The server listens on a free loopback port and has a random password. It writes every change
 * to the Job's state folder before it replies, so an interrupted or killed run can resume. If the
 * server exits by itself, as it does when the disk is full, it is restarted with the same port and
 * data once there is space.
 */
public final class EmbeddedServers implements PrivateServers {
  // The logger is created before any thread starts, because a log level is lost if it is set while
  // another thread initializes slf4j.
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServers.class);
  private static final int MAX_START_ATTEMPTS = 10;
  private static final int LINES_SHOWN = 5;
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final StateFolder folder;
  private final StateLock lock;
  private final Path program;
  private final Map<String, String> env;

  private final Thread supervisor =
      DaemonThreads.named("embedded-redis").newThread(this::supervise);
  private RedisConfiguration configuration = RedisConfiguration.create();
  private Compaction compaction = Compaction.NONE;

  /** The current server process. {@link #start} sets it before any use. */
  @SuppressWarnings("NullAway.Init")
  private volatile RedisProcess process;

  private volatile @Nullable RuntimeException fatalError;

  private EmbeddedServers(StateFolder folder, StateLock lock, Map<String, String> env) {
    this.folder = folder;
    this.lock = lock;
    this.program = RedisBinary.forData(folder, env);
    this.env = env;
  }

  /**
   * Starts the server on the folder's data, and waits until it has loaded them. A server left over
   * from an earlier run is stopped first. The caller must close the result, but the server also
   * exits if this process is killed.
   *
   * @param folder the Job's state folder, which is created if necessary
   * @param env the environment, used for its PATH
   * @throws FolderInUseException if another process owns the folder
   * @throws GleanerException a configuration error if the folder or its data cannot be used or no
   *     Redis is installed; a transient error if the process cannot be started or finds no free
   *     port
   */
  public static EmbeddedServers start(StateFolder folder, Map<String, String> env) {
    StateLock lock = StateLock.take(folder.create());
    try {
      EmbeddedServers servers = new EmbeddedServers(folder, lock, env);
      servers.startFirst();
      servers.compaction = Compaction.startIfDue(folder, servers.configuration.uri());
      servers.supervisor.start();
      folder.write(EmbeddedRun.URI_FILE, servers.configuration.uri().toString());
      LOG.debug("The embedded servers are up: {}", servers.endpoints());
      return servers;
    } catch (RuntimeException e) {
      lock.close();
      throw e instanceof GleanerException known && known.kind() == ErrorKind.CONFIGURATION
          ? new NotStartedException(known, folder)
          : e;
    }
  }

  private void startFirst() {
    RedisProcess.stopLeftOver(folder);
    folder.createFolder(RedisData.NAME);
    rotateLog();
    for (int attempt = 1; attempt <= MAX_START_ATTEMPTS; attempt++) {
      configuration.write(folder);
      if (startAndAwaitReady()) {
        return;
      }
      // Another program may have taken the port in the moment between choosing and binding.
      if (!log(folder).contains("Address already in use")) {
        throw notStarted(folder);
      }
      configuration = RedisConfiguration.create();
    }
    throw GleanerException.unreachable("The embedded Redis found no free port to listen on.", null);
  }

  /**
   * Returns the embedded servers of a run of the Job that is in progress on this machine, so that
   * other commands can connect to them.
   *
   * @return empty if no such run is in progress
   * @throws GleanerException a configuration error if the file with their address cannot be read
   */
  public static Optional<Endpoints> find(StateFolder folder) {
    // Only the recorded server accepts the random password, so another program on the same port is
    // not mistaken for it.
    return EmbeddedRun.endpoints(folder)
        .filter(found -> !isOwnedByAnotherHost(folder))
        .filter(found -> RedisAnswer.of(found.ledger()) == RedisAnswer.READY);
  }

  /** The password of another host's server must not be sent to whatever has its port here. */
  private static boolean isOwnedByAnotherHost(StateFolder folder) {
    return Ownership.elsewhere(folder).filter(it -> !it.node().equals(ThisHost.name())).isPresent();
  }

  /** Removes a state folder that is no longer needed, unless a coordinator is using it. */
  public static void forget(StateFolder folder) {
    if (folder.exists()) {
      try (StateLock lock = StateLock.take(folder)) {
        lock.removeFolder();
      } catch (GleanerException e) {
        LOG.debug("Could not remove the folder {}", folder.path(), e);
      }
    }
  }

  @Override
  public Endpoints endpoints() {
    return new Endpoints(configuration.uri(), configuration.uri());
  }

  /**
   * Throws the reason if the server has exited and cannot be restarted. Does not throw while the
   * restart is waiting for disk space.
   */
  @Override
  public void requireUp() {
    RuntimeException reason = fatalError;
    if (reason != null) {
      throw reason;
    }
  }

  /** Returns true, because the server has a new password that no earlier worker knows. */
  @Override
  public boolean openedAlone() {
    return true;
  }

  @Override
  public boolean mayHaveTwin() {
    return new RedisData(folder).isFreshCopy();
  }

  /** Stops the server. Its data stays on disk for the next start. */
  @Override
  public void close() {
    folder.delete(EmbeddedRun.URI_FILE);
    supervisor.interrupt();
    try {
      supervisor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    compaction.await();
    if (!process.stop()) {
      LOG.warn("The embedded Redis (pid {}) did not stop in time and was killed", process.pid());
    }
    try (lock) {
      new RedisData(folder).markUsed();
    }
  }

  private void supervise() {
    try {
      while (true) {
        process.guard().waitFor();
        LOG.debug("The embedded Redis has exited; restarting it");
        if (!DiskSpace.insist(folder.path(), this::restart)) {
          throw notStarted(folder);
        }
      }
    } catch (InterruptedException e) {
      // close() has interrupted this thread.
    } catch (IOException e) {
      fatalError =
          GleanerException.configuration(
              "The embedded Redis has ended, and %s cannot be written: %s."
                  .formatted(folder.path(), e));
    } catch (RuntimeException e) {
      fatalError = e;
    }
  }

  /**
   * Restarts the server on the same port, so that clients can reconnect. Returns false if every
   * attempt fails.
   */
  private boolean restart() throws IOException {
    for (int attempt = 1; attempt <= MAX_START_ATTEMPTS; attempt++) {
      folder.requireNotReplaced();
      // Check before every attempt, because the server may have run out of disk space again.
      DiskSpace.require(folder.path());
      RedisProcess.stopLeftOver(folder);
      if (startAndAwaitReady()) {
        return true;
      }
    }
    DiskSpace.require(folder.path());
    return false;
  }

  /**
   * Starts a server and waits until it has loaded its data. Returns false if it exits or does not
   * answer in time.
   */
  private boolean startAndAwaitReady() {
    process = RedisProcess.start(lock, program, env);
    StopSignal timeout = new StopSignal(START_TIMEOUT);
    do {
      RedisAnswer answer = RedisAnswer.of(configuration.uri());
      if (answer == RedisAnswer.READY) {
        return true;
      }
      if (answer == RedisAnswer.LOADING) {
        timeout = new StopSignal(START_TIMEOUT);
      }
    } while (process.guard().isAlive() && timeout.pause(POLL_INTERVAL));
    process.stop();
    if (Thread.currentThread().isInterrupted()) {
      throw GleanerException.unreachable("Interrupted while the embedded Redis started.", null);
    }
    return false;
  }

  private void rotateLog() {
    OwnPath log = folder.own().child(RedisConfiguration.LOG);
    try {
      log.moveTo(folder.own().child(StateEntry.REDIS_OLD_LOG.fileName()));
    } catch (IOException e) {
      LOG.debug("The old log {} does not exist or could not be renamed", log.path(), e);
    }
  }

  private static String log(StateFolder folder) {
    return folder.note(RedisConfiguration.LOG).orElse("");
  }

  private static GleanerException notStarted(StateFolder folder) {
    List<String> lines = log(folder).lines().filter(line -> !line.isBlank()).toList();
    String last =
        String.join("\n  ", lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()));
    return GleanerException.configuration(
        "The embedded Redis of Job %s did not start; the end of its log %s:\n  %s"
            .formatted(folder.job(), folder.file(RedisConfiguration.LOG), last));
  }

  /** The server cannot be started on the folder's data. */
  public static final class NotStartedException extends GleanerException {
    private static final long serialVersionUID = 1L;

    NotStartedException(GleanerException cause, StateFolder folder) {
      super(cause.kind(), cause.getMessage() + advice(folder), cause);
    }

    private static String advice(StateFolder folder) {
      return folder.names(StateEntry.RESULTS::equals).isEmpty()
          ? ""
          : "\ngleaner results %1$s still prints the stored results, and gleaner delete --force %1$s removes the Job."
              .formatted(folder.job());
    }

    /** Returns the message without advice on how to save the Job's results. */
    public String reason() {
      return String.valueOf(Objects.requireNonNull(getCause()).getMessage());
    }
  }
}
