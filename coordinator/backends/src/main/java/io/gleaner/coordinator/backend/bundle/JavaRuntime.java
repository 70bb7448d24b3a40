package io.gleaner.coordinator.backend.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.platform.ShortProgram;
import io.gleaner.prepare.UserCache;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Java that runs this process, packed for machines that have none. The bundle's program is
 * {@code bin/java}.
 *
 * <p>A release has a small runtime, which is packed as it is. From a JDK, jlink makes a small one,
 * which is kept in the user's cache folder. If that is not possible, the whole runtime is packed.
 */
public final class JavaRuntime {
  private static final Logger LOG = LoggerFactory.getLogger(JavaRuntime.class);

  /** The modules that a worker needs. packaging/images/small-java adds some for Java handlers. */
  private static final String MODULES =
      "java.logging,java.naming,java.security.sasl,jdk.httpserver,jdk.unsupported";

  /**
   * Makes a runtime with jlink ($1) that appears whole or not at all ($2). It is a script so that
   * it also finishes and cleans up when the run ends first.
   */
  private static final String LINK =
      """
      mkdir -p "${2%/*}" && work=$(mktemp -d "${2%/*}/.jlink-XXXXXX") || exit
      trap 'rm -rf "$work"' EXIT
      trap 'exit 1' HUP INT TERM
      "$1" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC --add-modules "$3" --output "$work/${2##*/}" \\
        --strip-java-debug-attributes --no-header-files --no-man-pages && mv "$work/${2##*/}" "${2%/*}/"
      """;

  /** Large files that only a compiler, a debugger or a very large heap needs. */
  private static final List<String> NOT_NEEDED = List.of("src.zip", "ct.sym", "_nocoops.jsa");

  private final Path home = Path.of(System.getProperty("java.home"));
  private final Map<String, String> env;
  private final boolean allModules;
  private @Nullable Bundle files;

  /**
   * Creates a runtime that is packed when it is first needed.
   *
   * @param env locates the cache folder
   * @param allModules whether the user's own Java code runs in the worker, and may need any module
   */
  public JavaRuntime(Map<String, String> env, boolean allModules) {
    this.env = env;
    this.allModules = allModules;
  }

  /** Returns the system that this runtime is built for, such as {@code Linux-x86_64}. */
  public static String platform() {
    String system = System.getProperty("os.name");
    return platform(system.startsWith("Mac") ? "Darwin" : system, System.getProperty("os.arch"));
  }

  /** Returns the platform of a machine, given what {@code uname -s} and {@code uname -m} print. */
  public static String platform(String system, String machine) {
    return system
        + "-"
        + switch (machine) {
          case "amd64" -> "x86_64";
          case "arm64" -> "aarch64";
          default -> machine;
        };
  }

  /** Returns the files to unpack. The first call may take several seconds. */
  public synchronized Bundle files() {
    if (files == null) {
      Path runtime = allModules ? home : linked().orElse(home);
      files =
          Bundle.of(
              Stream.of("bin/java", "conf", "lib", "release")
                  .filter(part -> Files.exists(runtime.resolve(part)))
                  .flatMap(part -> Bundle.list(runtime.resolve(part), part).stream())
                  .filter(entry -> Files.isReadable(entry.source()))
                  .filter(entry -> NOT_NEEDED.stream().noneMatch(entry.name()::endsWith))
                  .toList());
    }
    return files;
  }

  private Optional<Path> linked() {
    Path jlink = home.resolve("bin/jlink");
    Path cache = UserCache.folder(env);
    if (UserCache.isForeign(cache)) {
      return Optional.empty();
    }
    String identity = home + " " + Runtime.version() + " " + MODULES;
    Path linked = cache.resolve("jlink-" + UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)));
    if (Files.isExecutable(jlink) && !Files.isDirectory(linked)) {
      link(jlink, linked);
    }
    return Optional.of(linked).filter(folder -> Files.isExecutable(folder.resolve("bin/java")));
  }

  private static void link(Path jlink, Path target) {
    ProcessBuilder link =
        new ProcessBuilder(
                "/bin/sh",
                "-c",
                LINK,
                "gleaner-jlink",
                jlink.toString(),
                target.toString(),
                MODULES)
            .redirectErrorStream(true);
    ShortProgram.Result result =
        ShortProgram.of(link, Duration.ofMinutes(10)).uninterruptible().run();
    if (!result.succeeded()) {
      LOG.debug("jlink {}: {}", result.problem(), result.output().text());
    }
  }
}
