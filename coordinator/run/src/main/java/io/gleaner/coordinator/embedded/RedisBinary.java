package io.gleaner.coordinator.embedded;

import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.launch.process.WorkerProgram;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a redis-server that runs on this machine: one on the PATH, which the system keeps up to
 * date, or else that of a release.
 */
final class RedisBinary {
  private static final List<String> PROGRAMS = List.of("redis-server", "valkey-server");

  /** Where {@code packaging/distribution/release} puts one, below {@code GLEANER_HOME}. */
  private static final String RELEASED = "valkey/bin/valkey-server";

  /** Names the program that a Job's data are of, in its state folder. */
  private static final String PROGRAM = "redis.program";

  /** Older ones have other files, and begin with an empty set where they find these. */
  private static final Version OLDEST = Version.parse("7.0");

  private static final Pattern VERSION = Pattern.compile("\\bv=(\\d+\\.\\d+)");
  private static final long SECONDS_TO_ANSWER = 10;

  private RedisBinary() {}

  /**
   * The server for a Job's data, which are only sure to be understood by the one that wrote them:
   * that one, as long as it is there.
   *
   * @param env for the PATH
   * @throws GleanerException configuration, if there is none, with what to do
   */
  static Path forData(StateFolder folder, Map<String, String> env) {
    Path found =
        Stream.of(
                lastUsed(folder),
                PROGRAMS.stream().flatMap(name -> Executables.onPath(name, env).stream()),
                Stream.ofNullable(env.get(WorkerProgram.HOME_VARIABLE))
                    .map(home -> Path.of(home, RELEASED)))
            .flatMap(programs -> programs)
            .filter(RedisBinary::runs)
            .findFirst()
            .orElseThrow(
                () ->
                    GleanerException.configuration(
                        ("No redis-server or valkey-server %s or later is on the PATH. Install one"
                                + " (Debian and Ubuntu: apt-get install redis-server; macOS: brew"
                                + " install redis), or give --broker and --ledger.")
                            .formatted(OLDEST)));
    folder.write(PROGRAM, found.toString());
    return found;
  }

  private static Stream<Path> lastUsed(StateFolder folder) {
    boolean data = Files.exists(folder.file(RedisConfiguration.DATA));
    return data ? folder.note(PROGRAM).map(Path::of).stream() : Stream.empty();
  }

  private static boolean runs(Path program) {
    try {
      Process process =
          new ProcessBuilder(program.toString(), "--version").redirectErrorStream(true).start();
      process.getOutputStream().close();
      if (!process.waitFor(SECONDS_TO_ANSWER, TimeUnit.SECONDS) || process.exitValue() != 0) {
        if (!process.isAlive() && process.exitValue() == ExitCode.INTERRUPTED.code()) {
          throw GleanerException.unreachable(program + " --version was interrupted.", null);
        }
        process.destroyForcibly();
        return false;
      }
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      Matcher version = VERSION.matcher(said);
      return version.find() && Version.parse(version.group(1)).compareTo(OLDEST) >= 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
