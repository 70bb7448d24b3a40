package io.gleaner.coordinator.embedded;

import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.Executables;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a Redis server program that works on this machine. One on the PATH is preferred, because
 * the system keeps it up to date. The fallback is the one bundled with a Gleaner release.
 */
final class RedisBinary {
  private static final List<String> PROGRAMS = List.of("redis-server", "valkey-server");

  /**
   * The path, relative to {@code GLEANER_HOME}, at which {@code packaging/distribution/release}
   * bundles a server.
   */
  private static final String BUNDLED_SERVER = "valkey/bin/valkey-server";

  /** The file in a state folder that records which server program wrote the Job's data. */
  static final String PROGRAM_FILE = StateEntry.REDIS_PROGRAM.fileName();

  /**
   * The minimum Redis version. Older versions use another file layout, and would ignore the data
   * and start empty.
   */
  private static final Version MIN_VERSION = Version.parse("7.0");

  private static final Pattern VERSION = Pattern.compile("\\bv=(\\d+\\.\\d+)");
  private static final Duration VERSION_TIMEOUT = Duration.ofSeconds(10);

  private RedisBinary() {}

  /**
   * Returns the server program for a Job's data. The program that wrote the data is used for as
   * long as it exists, because another may not be able to read them.
   *
   * @param env the environment, used for its PATH
   * @throws GleanerException a configuration error with installation advice if no program is found
   */
  static Path forData(StateFolder folder, Map<String, String> env) {
    Path found =
        Stream.of(
                lastUsed(folder),
                PROGRAMS.stream().flatMap(name -> Executables.onPath(name, env).stream()),
                Stream.ofNullable(env.get(Executables.HOME_VARIABLE))
                    .map(home -> Path.of(home, BUNDLED_SERVER)))
            .flatMap(programs -> programs)
            .filter(RedisBinary::isUsable)
            .findFirst()
            .orElseThrow(() ->
                GleanerException.configuration(
                    ("No redis-server or valkey-server %s or later is on the PATH. Install one"
                            + " (Debian and Ubuntu: apt-get install redis-server; Fedora, and RHEL with EPEL:"
                            + " dnf install valkey; Alpine: apk add redis; macOS: brew install redis;"
                            + " without root: conda install -c conda-forge valkey-server), or give --broker and --ledger.")
                        .formatted(MIN_VERSION)));
    folder.write(PROGRAM_FILE, found.toString());
    return found;
  }

  private static Stream<Path> lastUsed(StateFolder folder) {
    boolean data = Files.exists(folder.file(RedisData.NAME));
    return data ? folder.note(PROGRAM_FILE).map(Path::of).stream() : Stream.empty();
  }

  private static boolean isUsable(Path program) {
    ProcessBuilder ask =
        new ProcessBuilder(program.toString(), "--version").redirectErrorStream(true);
    ShortProgram.Result answer = ShortProgram.of(ask, VERSION_TIMEOUT).run();
    if (answer.exitCode() == ExitCode.INTERRUPTED.code()) {
      throw GleanerException.unreachable(program + " --version was interrupted.", null);
    }
    Matcher version = VERSION.matcher(answer.output().text());
    return answer.succeeded()
        && version.find()
        && Version.parse(version.group(1)).compareTo(MIN_VERSION) >= 0;
  }
}
