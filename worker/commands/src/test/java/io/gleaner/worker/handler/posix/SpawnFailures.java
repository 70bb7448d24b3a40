package io.gleaner.worker.handler.posix;

/** Creates the errors that the system reports when a process cannot be started. */
public final class SpawnFailures {
  private SpawnFailures() {}

  /** Returns the exception for the name of an {@code errno} value, such as {@code EMFILE}. */
  public static SpawnException named(String name) {
    return new SpawnException(
        switch (name) {
          case "ENOENT" -> 2;
          case "E2BIG" -> 7;
          case "EAGAIN" -> Libc.EAGAIN;
          case "ENOMEM" -> 12;
          case "EACCES" -> 13;
          case "ENFILE" -> 23;
          case "EMFILE" -> 24;
          default -> throw new IllegalArgumentException(name);
        });
  }
}
