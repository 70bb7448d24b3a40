package io.gleaner.coordinator.job.sources;

import io.gleaner.command.CommandReading;
import io.gleaner.container.Images;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.item.Digests;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Scripts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.software.Software;
import io.gleaner.software.SoftwareFiles;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a Job's results are made from, besides its items and its command's words, as it
 * is at one moment. Refreshes, plain repeats and the adoption of workers all compare this value.
 */
public final class WorkSources {
  private static WeakReference<@Nullable JobDescription> listedFor = new WeakReference<>(null);
  private static @Nullable SoftwareFiles listed;

  /**
   * An empty set of sources, for a command such as {@code gleaner fill} that does not know what the
   * workers run.
   */
  public static final WorkSources NONE = new WorkSources(Map.of());

  private final Map<String, Source> byName;

  private WorkSources(Map<String, Source> byName) {
    this.byName = byName;
  }

  /** Looks at the sources of a Job whose workers run on this machine. */
  public static WorkSources of(JobDescription job, Map<String, String> env) {
    return of(job, env, Surroundings.LOCAL);
  }

  /** Looks at those sources of a Job that this machine can see. */
  public static WorkSources of(JobDescription job, Map<String, String> env, Surroundings around) {
    HandlerSettings handler = job.handler();
    WorkSources sources = new WorkSources(new LinkedHashMap<>());
    VariableSources variables = new VariableSources(env, handler.setup());
    variables.ofOptions().forEach(sources::add);
    if (handler.get(JobSettings.ARRAY_INDEX)) {
      sources.add(VariableSources.ofArrayIndex());
    }
    sources.addPlace(job, env, around);
    sources.addSentFiles(handler);
    if (handler.classpath() != null) {
      sources.addClassPath(handler.classpathEntries(), around.libraries());
    }
    sources.addOptions(handler, variables, around);
    // The Python package compares its code itself.
    if (!PythonHandler.isPickled(handler.handler())) {
      PythonHandler.sourceOfHandler(handler.handler())
          .ifPresent(name -> sources.addFile(Role.PROGRAM, name));
      CommandReading reading = job.reading(env);
      boolean isLikeHere = around.areLikeOurs() && !handler.usesContainer();
      reading
          .functions()
          .forEach((name, body) -> sources.add(VariableSources.ofFunction(name, body)));
      new FileSources(handler, isLikeHere).of(reading).forEach(sources::add);
      if (isLikeHere) {
        variables.readBy(reading).forEach(sources::add);
      }
    }
    return sources;
  }

  /** Returns a copy without the data files to which the run itself writes, such as its table. */
  public WorkSources without(List<Path> destinations) {
    Map<String, Source> kept = new LinkedHashMap<>(byName);
    kept.values()
        .removeIf(it ->
            it.role() == Role.DATA_FILE
                && it.file() != null
                && FileSources.isBelow(it.file().path(), destinations));
    return new WorkSources(kept);
  }

  /** Of two sources with one name, the first counts, unless only the second is code. */
  private void add(Source source) {
    byName.merge(
        source.name(),
        Source.isSecret(source.name())
            ? new Source(Role.SECRET, source.name(), source.digest(), null)
            : source,
        (first, second) -> first.role().isCode() || !second.role().isCode() ? first : second);
  }

  private void addFile(Role role, String name) {
    FileSources.path(name).flatMap(path -> Source.ofFile(role, name, path)).ifPresent(this::add);
  }

  private void addPlace(JobDescription job, Map<String, String> env, Surroundings around) {
    HandlerSettings handler = job.handler();
    if (handler.usesContainer()) {
      String name = Source.IMAGE + handler.get(JobSettings.CONTAINER);
      Images.digestHere(handler, env)
          .ifPresent(digest -> add(new Source(Role.IMAGE, name, digest, null)));
    }
    String pods = around.image();
    if (pods != null) {
      add(Source.ofText(Role.IMAGE, "the pods' image", pods));
    }
    if (handler.hasSoftware()) {
      SoftwareFiles files = software(job);
      add(
          new Source(
              Role.SOFTWARE,
              Source.SOFTWARE,
              Digests.either(files.releasedDigest(), files.digest()),
              null));
    }
  }

  private void addSentFiles(HandlerSettings handler) {
    List<String> files =
        handler.send().files().stream()
            .filter(file -> !PythonHandler.isOwnFile(handler.handler(), file))
            .toList();
    files.forEach(file -> addFile(Role.SENT_FILE, file));
    if (!files.isEmpty()) {
      add(Source.ofText(Role.OPTION, "the list of files to send", new TreeSet<>(files).toString()));
    }
  }

  /** A whole class path is a source too, so that an entry with a new name is a change. */
  private void addClassPath(List<String> entries, List<Path> libraries) {
    entries.forEach(entry -> addFile(Role.CLASS_PATH, entry));
    addWhole(Role.CLASS_PATH, Source.HANDLER_CLASS_PATH, entries);
    List<String> others = new ArrayList<>();
    for (Path library : libraries) {
      // A folder may be the working folder, with all of the Job's data in it.
      if (!entries.contains(library.toAbsolutePath().normalize().toString())
          && !Path.of("").toAbsolutePath().startsWith(library.toAbsolutePath().normalize())) {
        String name =
            Files.isDirectory(library) ? library.toString() : String.valueOf(library.getFileName());
        Source.ofFile(Role.LIBRARY, name, library).ifPresent(this::add);
        others.add(name);
      }
    }
    if (!libraries.isEmpty()) {
      addWhole(Role.LIBRARY, Source.PROGRAM_CLASS_PATH, others);
    }
  }

  private void addWhole(Role role, String name, List<String> parts) {
    List<String> digests =
        parts.stream()
            .flatMap(part -> Stream.ofNullable(byName.get(part)))
            .map(Source::content)
            .toList();
    // The order of a wildcard's jars differs between file systems.
    add(
        Source.ofText(
            role, name, (role.isCode() ? digests : digests.stream().sorted().toList()).toString()));
  }

  private void addOptions(HandlerSettings handler, VariableSources variables, Surroundings given) {
    Surroundings around =
        given.with(
            Surroundings.Setup.CONTAINER_ARGUMENTS,
            String.join("\0", handler.get(JobSettings.CONTAINER_ARG)));
    if (handler.classpath() != null && given.areLikeOurs()) {
      String options =
          Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
              .map(variables::value)
              .collect(Collectors.joining(" "));
      around = around.withJavaOptions(List.of(options.split("\\s+", -1)));
    }
    for (Surroundings.Setup option : Surroundings.Setup.values()) {
      add(Source.ofText(Role.OPTION, option.label, around.setups().getOrDefault(option, "")));
    }
  }

  /** Returns the change for a recorded name that these sources lack, if its file has gone. */
  Optional<SourceChange> lossOf(String name) {
    if (byName.isEmpty() || !name.startsWith(Source.FILE)) {
      return Optional.empty();
    }
    return FileSources.path(name.substring(Source.FILE.length()))
        .filter(Files::notExists)
        .map(path ->
            new SourceChange(
                Scripts.hasScriptName(name) ? Role.SOURCE_FILE : Role.DATA_FILE, name));
  }

  /** Returns the sources that are recorded, each of which has a name of its own. */
  public Collection<Source> all() {
    return byName.values().stream().filter(it -> it.role() != Role.SECRET).toList();
  }

  /**
   * Returns what a worker that is already running may have in an older version, and what must be
   * the same for its running items to count.
   */
  public List<String> ofRunningWorkers(JobDescription job) {
    String image = job.handler().values().getOrNull(JobSettings.CONTAINER);
    return byName.values().stream()
        .filter(it ->
            it.role().isCode()
                || it.role() == Role.SECRET
                || it.role() == Role.MENTIONED_VARIABLE
                || it.role() == Role.OPTION
                || (it.role() == Role.SOURCE_FILE && job.handler().isStream()))
        // Other hosts have their own copies, so a pull on this one must not cost their running
        // work.
        .filter(it -> it.role() != Role.IMAGE || image == null || Images.isFile(image))
        .map(it -> it.name() + "=" + it.content())
        .toList();
  }

  /**
   * Lists a Job's software. An environment has many thousands of files, so all steps of a run share
   * one listing.
   */
  @SuppressWarnings(
      "ReferenceEquality") // A later run has an equal description, and must look again.
  public static synchronized SoftwareFiles software(JobDescription job) {
    if (listed == null || listedFor.get() != job) {
      listed = SoftwareFiles.of(Software.at(job.handler().get(JobSettings.SOFTWARE)));
      listedFor = new WeakReference<>(job);
    }
    return listed;
  }

  /** Returns the variables and exported bash functions that the user has named for the workers. */
  public static Map<String, String> exported(JobDescription job, Map<String, String> env) {
    Map<String, String> callers = new TreeMap<>(env);
    CallerEnvironment.restore(callers);
    List<String> names =
        job.handler().setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .flatMap(name -> Stream.of(name, "BASH_FUNC_" + name + "%%"))
            .toList();
    callers.keySet().retainAll(names);
    return callers;
  }
}
