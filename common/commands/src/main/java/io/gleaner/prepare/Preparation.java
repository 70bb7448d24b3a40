package io.gleaner.prepare;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.HostException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the steps by which a host prepares for a Job. Each method throws a {@link #failure} if its
 * step fails, and {@link Interrupted} if the thread is interrupted.
 */
public final class Preparation {
  /** The system property by which an agent tells its workers where the host's cache is. */
  public static final String CACHE_PROPERTY = "gleaner.cache";

  /** The name of the cache within the folder that Gleaner has on a host. */
  public static final String CACHE_NAME = "prepared";

  private final Path cache;
  private final Consumer<String> progress;

  /** Makes the content of an entry of the cache. */
  @FunctionalInterface
  public interface Build {
    /** Fills an empty folder, whose path will never change. */
    void into(Path folder) throws IOException;
  }

  /** Thrown when a step was interrupted and has cleaned up. The interrupt status is cleared. */
  public static final class Interrupted extends GleanerException {
    private static final long serialVersionUID = 1L;

    Interrupted(InterruptedException cause) {
      super(ErrorKind.TRANSIENT, "The preparation was interrupted.", cause);
    }
  }

  /** Uses this host's usual cache, and reports progress in sentences for the user. */
  public Preparation(Map<String, String> env, Consumer<String> progress) {
    this(usualCache(env), progress);
  }

  /** Uses the cache in this folder, which is created when it is needed. */
  public Preparation(Path cache, Consumer<String> progress) {
    this.cache = cache.toAbsolutePath();
    this.progress = progress;
  }

  private static Path usualCache(Map<String, String> env) {
    String chosen = System.getProperty(CACHE_PROPERTY);
    if (chosen != null) {
      return Path.of(chosen);
    }
    return UserCache.folder(env).resolve(CACHE_NAME);
  }

  /** Returns a preparation with another cache. */
  public Preparation in(Path otherCache) {
    return new Preparation(otherCache, progress);
  }

  /**
   * Returns the cached folder of this name, and builds it first if it is missing. The folder does
   * not expire while this process lives.
   *
   * @param name a file name that identifies the content
   */
  public Path once(String name, Build build) {
    try {
      HostCache entries = new HostCache(UserCache.trusted(cache));
      Optional<Path> found = entries.use(name);
      entries.removeExpired();
      if (found.isPresent()) {
        return found.get();
      }
      try (PreparationTurn turn = awaitTurn(name)) {
        found = entries.use(name);
        return found.isPresent() ? found.get() : entries.add(name, build);
      }
    } catch (IOException e) {
      throw cacheFailure(e);
    }
  }

  /** Returns the folder that {@link #once} would return, unless it has yet to be built. */
  public Optional<Path> cached(String name) {
    try {
      return new HostCache(UserCache.trusted(cache)).use(name);
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Runs a step after others with the same name have ended. That only saves work: steps may overlap
   * if one of them was frozen for a while.
   */
  public void inTurn(String name, Runnable step) {
    try (PreparationTurn turn = awaitTurn(name)) {
      step.run();
    } catch (IOException e) {
      // The step itself needs no cache, so a full or read-only home must not prevent it.
      step.run();
    }
  }

  private PreparationTurn awaitTurn(String name) throws IOException {
    Path own = UserCache.trusted(cache);
    Files.createDirectories(
        own, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    try {
      // The name has the digest of what is prepared.
      OwnPath file = OwnPath.ifNamedAfter(own.resolve(name + ".turn"), name).orElseThrow();
      return PreparationTurn.await(file, PreparationTurn.MAX_SILENCE, progress);
    } catch (InterruptedException e) {
      throw new Interrupted(e);
    }
  }

  private GleanerException cacheFailure(IOException error) {
    return failure(
        "%s cannot be filled: %s. Free some space there, or choose another folder with XDG_CACHE_HOME, --remote-dir or --slurm-dir."
            .formatted(cache, DiskSpace.reason(error)));
  }

  /**
   * Announces a program, runs it without input, and returns its standard output. The program and
   * its children end with this process, however that ends.
   *
   * @param activity what the program is doing, such as "pulling ubuntu"
   * @param tool gives the command, the folder and the environment
   */
  public String run(String activity, ProcessBuilder tool) {
    progress.accept(activity + ".");
    return ask(activity, tool);
  }

  /** Runs a program as {@link #run} does, but mentions it only if it takes long. */
  public String ask(String activity, ProcessBuilder tool) {
    try {
      return new ToolRun(activity, progress).run(tool);
    } catch (IOException e) {
      throw failure("%s failed: %s".formatted(activity, e.getMessage()));
    } catch (InterruptedException e) {
      throw new Interrupted(e);
    }
  }

  /** Returns the error by which a worker has its host left out of the run. */
  public static GleanerException failure(String reason) {
    return new HostException(ExitCause.UNPREPARED, reason);
  }
}
