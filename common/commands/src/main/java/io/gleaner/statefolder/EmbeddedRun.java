package io.gleaner.statefolder;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Reads from a Job's state folder where its embedded servers are, and whether they are running. */
public final class EmbeddedRun {
  /**
   * The file that holds the pid of the process that has locked the folder. The lock file cannot
   * hold it, because closing any handle of that file would release the lock (fcntl).
   */
  public static final String OWNER_FILE = StateEntry.OWNER_PID.fileName();

  /**
   * The name of the file in a Job's state folder that holds the embedded Redis server's URI,
   * including the password. A coordinator that is killed leaves the file behind, so its presence
   * does not prove that the server is running.
   */
  public static final String URI_FILE = StateEntry.REDIS_URI.fileName();

  private EmbeddedRun() {}

  /**
   * Returns the endpoints of the Job's embedded server as recorded in {@link #URI_FILE}, or empty
   * if that file does not exist.
   */
  // The cause of a syntax error is dropped because it may quote the file, which contains a
  // password.
  @SuppressWarnings("UnusedException")
  public static Optional<Endpoints> endpoints(StateFolder folder) {
    Path file = folder.file(URI_FILE);
    try {
      String redis = Files.readString(file);
      return Optional.of(Endpoints.of(redis, redis));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (GleanerException e) {
      throw GleanerException.configuration("The file %s is damaged: remove it.".formatted(file));
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The file %s cannot be read: it belongs to the user who started the Job."
              .formatted(file));
    }
  }

  /**
   * Returns whether the process that started these servers is still running. They end with that
   * process and never come back. No server is contacted, so one that is merely slow does not count
   * as gone.
   */
  public static boolean remains(StateFolder folder, Endpoints servers) {
    return isAlive(folder) && endpoints(folder).filter(servers::equals).isPresent();
  }

  /** Returns whether the process that has locked the folder is still running. */
  public static boolean isAlive(StateFolder folder) {
    return process(folder, OWNER_FILE).filter(ProcessHandle::isAlive).isPresent();
  }

  /** Returns the process whose pid is stored in a file of the folder, if that process exists. */
  public static Optional<ProcessHandle> process(StateFolder folder, String file) {
    Optional<String> pid = folder.note(file).filter(text -> text.matches("[0-9]{1,18}"));
    return pid.map(Long::parseLong).flatMap(ProcessHandle::of);
  }
}
