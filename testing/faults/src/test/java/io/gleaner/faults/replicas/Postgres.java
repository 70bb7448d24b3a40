package io.gleaner.faults.replicas;

import io.gleaner.faults.process.Command;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A running PostgreSQL of the test's own.
 *
 * @param url its JDBC URL, with the login
 */
record Postgres(String folder, String url) implements AutoCloseable {
  private static final String RIG = Path.of("../rigs/postgres").toAbsolutePath().toString();

  /** Starts the server, or skips the test if it is not installed. */
  static Postgres start() throws IOException {
    if (!Files.isDirectory(Path.of("/usr/lib/postgresql"))) {
      Promised.missing("postgres", "PostgreSQL is not installed in /usr/lib/postgresql");
    }
    // PostgreSQL may run as another user, who cannot enter the test's folder.
    String folder = Files.createTempDirectory("gleaner-postgres").toString();
    try {
      return new Postgres(folder, Command.output(List.of(RIG, "start", folder)).strip());
    } catch (IllegalStateException e) {
      stop(folder);
      throw e;
    }
  }

  @Override
  public void close() {
    stop(folder);
  }

  private static void stop(String folder) {
    Command.quietly(List.of(RIG, "stop", folder));
  }
}
