package io.gleaner.faults.servers;

import java.nio.file.Path;

/**
 * The scripts in {@code testing/rigs}, which start SSH hosts, a Slurm cluster and container engines
 * on this machine. Tests find them from their module's folder, and {@code testing/soak} sets the
 * system property {@code gleaner.rigs}.
 */
public final class Rigs {
  private static final Path FOLDER =
      Path.of(System.getProperty("gleaner.rigs", "../rigs")).toAbsolutePath().normalize();

  public static final String HOSTS = FOLDER.resolve("hosts").toString();
  public static final String SLURM = FOLDER.resolve("slurm").toString();

  public static final String ENGINES = FOLDER.resolve("engines").toString();

  private Rigs() {}
}
