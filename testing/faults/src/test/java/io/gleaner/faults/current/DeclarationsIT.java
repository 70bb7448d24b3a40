package io.gleaner.faults.current;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Fails for an option or a method that is neither a part of the work nor excused.
 *
 * <p>The resource declarations.txt records, for every option of {@code run} and every method of the
 * Java builders, whether changing it makes results stale.
 */
class DeclarationsIT {
  /** Another test keeps this page equal to what the program's options say. */
  private static final Path REFERENCE = Path.of("../../docs/reference/commands.md");

  private static final Pattern OPTION_OF_RUN =
      Pattern.compile(
          "(?m)^- `(?:-\\w, )?(-[\\w-]+)[^`]*` \\((?:all commands|(?:[^)]*, )?run[,)])");

  @Test
  void everyOptionAndMethodIsDeclaredOnce() throws IOException, ClassNotFoundException {
    Set<String> existing = new TreeSet<>(builderMethods());
    OPTION_OF_RUN
        .matcher(Files.readString(REFERENCE))
        .results()
        .forEach(option -> existing.add(option.group(1)));

    assertThat(Declaration.all().stream().flatMap(it -> it.names().stream()))
        .containsExactlyInAnyOrderElementsOf(existing);
  }

  @Test
  void whatCountsHasATrial() {
    assertThat(Declaration.all())
        .filteredOn(it -> it.effect() != Declaration.Effect.EXCUSED)
        .allSatisfy(it -> assertThat(it.trials()).as(it.reason()).isNotEmpty());
  }

  private static List<String> builderMethods() throws IOException, ClassNotFoundException {
    Path program = Path.of(System.getProperty("gleaner.program")).toRealPath();
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(program.resolveSibling("../lib"))) {
      for (Path jar : files.filter(it -> it.toString().endsWith(".jar")).toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    List<String> methods = new ArrayList<>();
    try (URLClassLoader loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      for (String type : List.of("JobBuilder", "SshWorkers", "SlurmWorkers", "KubernetesWorkers")) {
        Stream.of(loader.loadClass("io.gleaner.api." + type).getDeclaredMethods())
            .filter(method -> Modifier.isPublic(method.getModifiers()))
            .map(method -> (type + "." + method.getName() + "()").replace("JobBuilder.", ""))
            .forEach(methods::add);
      }
    }
    return methods;
  }
}
