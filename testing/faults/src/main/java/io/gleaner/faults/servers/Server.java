package io.gleaner.faults.servers;

/** A server that keeps its data and its address across restarts. It is not thread-safe. */
public interface Server extends AutoCloseable {
  /** Returns the loopback port on which the server listens. */
  int port();

  /** Starts the server with its existing data, and waits until it answers. */
  void start();

  /** Shuts the server down cleanly, and waits until it has exited. */
  void stop();

  /** Kills the server with SIGKILL, and waits until it has exited. */
  void kill();

  /** Freezes the server. Its connections stay open, but it does not answer. */
  void pause();

  /** Thaws a frozen server. */
  void resume();

  /** Returns the server's name and version. */
  String version();

  /** Kills the server and deletes its data. */
  @Override
  void close();
}
