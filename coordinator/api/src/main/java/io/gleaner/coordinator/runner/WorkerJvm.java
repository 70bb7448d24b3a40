package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.worker.cli.WorkerMain;
import java.io.File;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts workers on the caller's own Java and class path.
 *
 * @param handler the class whose loader may know more of the class path, or null for a command
 * @param options the user's options for the JVM
 */
record WorkerJvm(@Nullable Class<?> handler, List<String> options) {
  private static final List<String> DEFAULT_OPTIONS =
      List.of(
          "-Xmx512m",
          "-XX:-UsePerfData",
          "--enable-native-access=ALL-UNNAMED",
          "-D" + WorkerMain.KEEP_LOGGING_PROPERTY + "=true",
          "-Dslf4j.internal.verbosity=ERROR");

  /** Returns the command line of a worker. The class path goes into a file, as it may be long. */
  WorkerProgram program(OpenJob job) {
    String joined = String.join(File.pathSeparator, classPath());
    String quoted = joined.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    job.files().folder().write(StateEntry.CLASS_PATH.fileName(), "-cp \"" + quoted + "\"\n");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(javaOptions());
    command.addAll(
        List.of(
            "@" + job.files().folder().file(StateEntry.CLASS_PATH.fileName()),
            WorkerMain.class.getName()));
    return new WorkerProgram(command);
  }

  /** Returns the options of a worker's JVM, without its class path. */
  List<String> javaOptions() {
    List<String> command = new ArrayList<>(DEFAULT_OPTIONS);
    if (handler == null) {
      // A worker that only starts commands gains nothing from the optimising compiler.
      command.add("-XX:TieredStopAtLevel=1");
    } else {
      command.addAll(CallerProperties.javaOptions());
    }
    command.addAll(options);
    return command;
  }

  /**
   * Returns the entries of the class path. Build tools and plug-in systems load classes from places
   * that the JVM's own class path lacks.
   */
  List<String> classPath() {
    Set<String> entries = new LinkedHashSet<>();
    addEntries(Objects.requireNonNullElse(handler, WorkerMain.class).getClassLoader(), entries);
    addEntries(WorkerMain.class.getClassLoader(), entries);
    entries.add(locationOf(WorkerMain.class).toString());
    return List.copyOf(entries);
  }

  /** Returns the entries of the class path, except Gleaner's own jars. */
  List<Path> libraries() {
    return ProgramBundle.expand(classPath().stream().map(Path::of).toList()).stream()
        .filter(entry -> !String.valueOf(entry.getFileName()).matches("gleaner-.*\\.jar"))
        .toList();
  }

  private static void addEntries(@Nullable ClassLoader loader, Set<String> entries) {
    if (loader == null) {
      return;
    }
    addEntries(loader.getParent(), entries);
    if (loader instanceof URLClassLoader known) {
      Stream.of(known.getURLs())
          .flatMap(url -> file(url).stream())
          .forEach(path -> entries.add(path.toString()));
    } else if (loader.equals(ClassLoader.getSystemClassLoader())) {
      Stream.of("java.class.path", "jdk.module.path")
          .flatMap(
              property -> Stream.of(System.getProperty(property, "").split(File.pathSeparator, -1)))
          .filter(entry -> !entry.isEmpty())
          .forEach(entries::add);
    }
  }

  /** Returns the jar or folder that a class was loaded from. */
  static Path locationOf(Class<?> type) {
    return Optional.ofNullable(type.getProtectionDomain().getCodeSource())
        .map(CodeSource::getLocation)
        .flatMap(WorkerJvm::file)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "Workers cannot load %s, because it is not in a plain jar or folder. If the program is a jar that contains other jars, unpack it first, as with java -Djarmode=tools -jar app.jar extract."
                    .formatted(type.getName())));
  }

  private static Optional<Path> file(URL url) {
    if (!url.getProtocol().equals("file")) {
      return Optional.empty();
    }
    try {
      return Optional.of(Path.of(url.toURI()));
    } catch (URISyntaxException e) {
      // Some loaders do not escape the spaces in a path.
      return Optional.of(Path.of(url.getPath()));
    }
  }

  /** Refuses a handler class of which a worker could not create an instance. */
  static void requireInstantiable(Class<?> type) {
    int modifiers = type.getModifiers();
    if (!Modifier.isPublic(modifiers)
        || Modifier.isAbstract(modifiers)
        || Stream.of(type.getConstructors()).noneMatch(it -> it.getParameterCount() == 0)) {
      throw new IllegalArgumentException(
          "The handler %s must be a public class, static if it is nested, with a public constructor without parameters."
              .formatted(type.getName()));
    }
  }
}
