package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.process.Executables;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The worker program as it is sent to pods whose image does not contain it.
 *
 * @param classPath finds the program's jars and class folders on this machine
 * @param javaOptions the options of the worker's JVM
 * @param runtime is sent along if the image has no suitable Java
 * @param handler the entry of the class path that holds the caller's own handler, or null if there
 *     is none; since no image contains such a handler, the program is then always sent
 */
public record PodProgram(
    Supplier<List<Path>> classPath,
    List<String> javaOptions,
    JavaRuntime runtime,
    @Nullable Path handler) {

  /** As in Gleaner's own image, the heap may grow to a quarter of the container's memory. */
  private static final String JAVA_OPTIONS =
      """
      -XX:+UseSerialGC -XX:-UseG1GC -XX:-UseParallelGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
      -Xms32m --enable-native-access=ALL-UNNAMED -Djna.platform.library.path=/lib
      -Dio.netty.jfr.enabled=false -Dio.lettuce.core.jfr=false
      """;

  /** Returns the worker program of the installation that the environment names. */
  public static PodProgram ofInstallation(Map<String, String> env, boolean javaHandler) {
    Path home = Path.of(env.getOrDefault(Executables.HOME_VARIABLE, ""));
    return new PodProgram(
        () -> List.of(WorkerProgram.jarIn(home)),
        List.of(JAVA_OPTIONS.strip().split("\\s+")),
        new JavaRuntime(env, /* allModules= */ javaHandler),
        /* handler= */ null);
  }
}
