package io.gleaner.coordinator.embedded;

import io.gleaner.config.Endpoints;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a Job has that was given no servers: a redis-server with its ledger and its queue, beside
 * this process, on a free loopback port with a password of its own. Every write is on disk, in the
 * Job's state folder, before it is answered: a run that was interrupted or killed goes on where it
 * was. Where the server ends by itself, as it does when its disk is full, it is started again on
 * the same port and data once there is room.
 */
public final class EmbeddedServers implements AutoCloseable {
  // Made before any thread is: a level that is set while slf4j starts on another thread is lost.
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedServers.class);
  private static final int STARTS_TRIED = 10;
  private static final int LINES_SHOWN = 5;
  private static final Duration SILENCE_ALLOWED = Duration.ofSeconds(30);
  private static final Duration POLL = Duration.ofMillis(5);

  private final StateFolder folder;
  private final StateLock lock;
  private final Path program;
  private final Map<String, String> env;

  private final Thread keeper = DaemonThreads.named("embedded-redis").newThread(this::keepUp);
  private RedisConfiguration configuration = RedisConfiguration.create();

  /** {@link #start} sets it. */
  @SuppressWarnings("NullAway.Init")
  private volatile RedisProcess process;

  private volatile @Nullable RuntimeException lost;

  private EmbeddedServers(StateFolder folder, StateLock lock, Map<String, String> env) {
    this.folder = folder;
    this.lock = lock;
    this.program = RedisBinary.forData(folder, env);
    this.env = env;
  }

  /**
   * Starts the server on the folder's data, new or old, and waits until it has loaded them. One
   * left over from an earlier run is stopped first. The caller must close what it gets; if this
   * process is killed, the server ends with it all the same.
   *
   * @param folder the Job's; made if it is not there
   * @param env the environment, for the PATH
   * @throws FolderInUseException if the Job is already running here
   * @throws GleanerException configuration, if the folder or its data cannot be used or no Redis
   *     runs on this machine; transient, if it does not come up
   */
  public static EmbeddedServers start(StateFolder folder, Map<String, String> env) {
    folder.create();
    StateLock lock = StateLock.take(folder);
    try {
      EmbeddedServers servers = new EmbeddedServers(folder, lock, env);
      servers.startFirst();
      servers.keeper.start();
      folder.write(Endpoints.EMBEDDED_FILE, servers.configuration.uri().toString());
      LOG.debug("The embedded servers are up: {}", servers.endpoints());
      return servers;
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private void startFirst() {
    RedisProcess.stopLeftOver(folder);
    folder.createFolder(RedisConfiguration.DATA);
    keepLastLog();
    for (int attempt = 1; attempt <= STARTS_TRIED; attempt++) {
      configuration.write(folder);
      if (comesUp()) {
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
   * The servers of the Job's coordinator that runs on this machine now, for commands that look at
   * it or take part in it.
   *
   * @return empty if none is running
   * @throws GleanerException configuration, if the folder's record cannot be read
   */
  public static Optional<Endpoints> find(StateFolder folder) {
    // Only the server that was recorded takes its random password.
    return Endpoints.embedded(folder)
        .filter(found -> RedisAnswer.of(found.ledger()) == RedisAnswer.READY);
  }

  /**
   * Whether whoever started these servers still runs: they end with it, and never come back. Asks
   * no server, so that one which only waits for something does not count as gone.
   */
  public static boolean remain(StateFolder folder, Endpoints servers) {
    return StateLock.isTaken(folder)
        && Endpoints.embedded(folder).filter(servers::equals).isPresent();
  }

  /** Removes the folder of a Job that is not worth one, unless a coordinator runs there. */
  public static void forget(StateFolder folder) {
    if (folder.exists()) {
      try {
        StateLock lock = StateLock.take(folder);
        folder.remove(lock::close);
      } catch (GleanerException e) {
        LOG.debug("The folder {} stays", folder.path(), e);
      }
    }
  }

  /** Where the servers are, with their passwords. */
  public Endpoints endpoints() {
    return new Endpoints(configuration.uri(), configuration.uri());
  }

  /** Throws why the server has ended for good, if it has: not while it waits for room on a disk. */
  public void requireUp() {
    RuntimeException reason = lost;
    if (reason != null) {
      throw reason;
    }
  }

  /** Stops the server: what it holds is on disk, and the next start finds it. */
  @Override
  public void close() {
    folder.delete(Endpoints.EMBEDDED_FILE);
    keeper.interrupt();
    try {
      keeper.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!process.stop()) {
      LOG.warn(
          "The embedded Redis (pid {}) did not stop when asked to, and was ended", process.pid());
    }
    lock.close();
  }

  private void keepUp() {
    try {
      while (true) {
        process.guard().waitFor();
        LOG.debug("The embedded Redis has ended; it is started again");
        if (!DiskSpace.insist(folder.path(), this::startAgain)) {
          throw notStarted(folder);
        }
      }
    } catch (InterruptedException e) {
      // Closed.
    } catch (IOException e) {
      lost =
          GleanerException.configuration(
              "The embedded Redis has ended, and %s cannot be written: %s."
                  .formatted(folder.path(), e));
    } catch (RuntimeException e) {
      lost = e;
    }
  }

  /** Clients find it where it was. */
  private boolean startAgain() throws IOException {
    for (int attempt = 1; attempt <= STARTS_TRIED; attempt++) {
      // Each time: it may have ended for want of room again.
      DiskSpace.require(folder.path());
      RedisProcess.stopLeftOver(folder);
      if (comesUp()) {
        return true;
      }
    }
    DiskSpace.require(folder.path());
    return false;
  }

  /** Starts a server, and waits until it has loaded its data; false if it has ended instead. */
  private boolean comesUp() {
    process = RedisProcess.start(folder, program, env);
    StopSignal patience = new StopSignal(SILENCE_ALLOWED);
    do {
      RedisAnswer answer = RedisAnswer.of(configuration.uri());
      if (answer == RedisAnswer.READY) {
        return true;
      }
      if (answer == RedisAnswer.LOADING) {
        patience = new StopSignal(SILENCE_ALLOWED);
      }
    } while (process.guard().isAlive() && patience.pause(POLL));
    process.stop();
    if (Thread.currentThread().isInterrupted()) {
      throw GleanerException.unreachable("Interrupted while the embedded Redis started.", null);
    }
    return false;
  }

  private void keepLastLog() {
    Path log = folder.file(RedisConfiguration.LOG);
    try {
      Files.move(log, folder.file("redis.log.1"), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.debug("There is no old log {}, or it stays", log, e);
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

  /** Another process has servers in a Job's state folder, or is just starting or stopping them. */
  public static final class FolderInUseException extends GleanerException {
    private static final long serialVersionUID = 1L;

    FolderInUseException(String message) {
      super(ErrorKind.CONFIGURATION, message);
    }
  }
}
