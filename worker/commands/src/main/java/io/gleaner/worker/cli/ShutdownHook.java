package io.gleaner.worker.cli;

/** A shutdown hook that is removed again, so that a worker that stays does not collect them. */
record ShutdownHook(Thread thread) implements AutoCloseable {
  static ShutdownHook add(String name, Runnable action) {
    Thread thread = new Thread(action, name);
    Runtime.getRuntime().addShutdownHook(thread);
    return new ShutdownHook(thread);
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException e) {
      // The hook is running.
    }
  }
}
