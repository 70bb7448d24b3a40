package io.gleaner.config;

import java.util.Optional;

/** Tells from a Job's state folder whether the process that has its embedded servers is running. */
public final class EmbeddedRun {
  /**
   * The file that holds the pid of the process that has locked the folder. The lock file cannot
   * hold it, because closing any handle of that file would release the lock (fcntl).
   */
  public static final String OWNER_FILE = StateEntry.OWNER_PID.fileName();

  private EmbeddedRun() {}

  /**
   * Returns whether the process that started these servers is still running. They end with that
   * process and never come back. No server is contacted, so one that is merely slow does not count
   * as gone.
   */
  public static boolean remains(StateFolder folder, Endpoints servers) {
    return isAlive(folder) && Endpoints.embedded(folder).filter(servers::equals).isPresent();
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
