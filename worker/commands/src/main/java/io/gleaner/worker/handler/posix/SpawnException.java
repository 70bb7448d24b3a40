package io.gleaner.worker.handler.posix;

/** Thrown when the system cannot start a process or create the pipes for it. */
public final class SpawnException extends Exception {
  /** The exit code that a shell uses when a program does not exist. */
  public static final int NOT_FOUND = 127;

  private static final int NOT_EXECUTABLE = 126;
  private static final int ENOENT = 2;
  private static final int E2BIG = 7;
  private static final int ENOEXEC = 8;
  private static final int ENOMEM = 12;
  private static final int ENOTDIR = 20;
  private static final int ENFILE = 23;
  private static final int EMFILE = 24;
  private static final long serialVersionUID = 1L;

  private final int errno;

  SpawnException(int errno) {
    super(Libc.strerror(errno));
    this.errno = errno;
  }

  /**
   * Returns the exit code that a shell would use: 127 if the program does not exist, and 126 if it
   * cannot be run.
   */
  public int exitCode() {
    return errno == ENOENT || errno == ENOTDIR ? NOT_FOUND : NOT_EXECUTABLE;
  }

  /** Returns true if the arguments exceed the system's size limit. */
  public boolean isTooLong() {
    return errno == E2BIG;
  }

  /** Returns true if the system is temporarily out of descriptors, processes or memory. */
  public boolean isShortage() {
    return errno == EMFILE || errno == ENFILE || errno == Libc.EAGAIN || errno == ENOMEM;
  }

  /**
   * Returns true if the file has execute permission but the system does not recognize its format.
   */
  boolean isUnknownFormat() {
    return errno == ENOEXEC;
  }
}
