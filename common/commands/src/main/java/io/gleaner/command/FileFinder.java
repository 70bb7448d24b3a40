package io.gleaner.command;

import io.gleaner.command.NamedFile.Kind;
import io.gleaner.process.Scripts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Looks up the names in a command and its scripts, and collects the files that they mean. */
final class FileFinder {
  private static final Pattern PROGRAM_NAME = Pattern.compile("[\\w.+-]+");
  private static final Pattern FILE_NAME = Pattern.compile("[\\w./~+-]*\\w\\.[A-Za-z]\\w*");
  private static final Pattern LOG_NAME = Pattern.compile("(?s).*\\.(log|db|sqlite3?)");
  private static final int MAX_FILES = 1_000;
  private static final int MAX_MISSING = 100;

  private final Project project;
  private final boolean searchesPath;

  /** The files that the command names, by their names. */
  private final Map<String, NamedFile> ofCommand = new LinkedHashMap<>();

  /** The files that only scripts name, by their paths. */
  private final Map<Path, NamedFile> ofScripts = new LinkedHashMap<>();

  private final Map<String, NamedFile> missing = new LinkedHashMap<>();
  private final Set<Path> writtenByCommand = new HashSet<>();
  private final Set<Path> writtenByScripts = new HashSet<>();
  private final Set<String> probablyWritten = new HashSet<>();

  /** A regular file, which may be a script. */
  record Found(String name, Path path) {}

  FileFinder(Project project, boolean searchesPath) {
    this.project = project;
    this.searchesPath = searchesPath;
  }

  /**
   * Notes a file that the code is seen to write, and that is therefore no source. What a script
   * does with its arguments is less certain, so it cannot exclude a file that the command names.
   */
  void addWritten(String name, boolean isInCommand) {
    if (Names.isFixed(name)) {
      (isInCommand ? writtenByCommand : writtenByScripts).add(project.path(name).normalize());
    }
  }

  /** Notes that the code may write any file with this name's last step. */
  void addProbablyWritten(String name) {
    probablyWritten.add(Names.base(name));
  }

  /**
   * Adds what a word of the command means in each folder that was entered, and on the PATH. Returns
   * the files that are not the system's.
   */
  List<Found> addWord(String typed, String value, Scope scope) {
    List<Found> found = new ArrayList<>();
    boolean exists = false;
    for (String folder : scope.folders()) {
      String file = Names.join(folder, value);
      if (project.isFile(file)) {
        exists = true;
        boolean isAsTyped =
            (folder.isEmpty() || value.startsWith("/"))
                && !(scope.hasSourced() && typed.contains("$"));
        String name = isAsTyped ? typed : project.relative(file);
        addFile(new Found(name, project.path(file)), value.contains("/")).ifPresent(found::add);
      }
    }
    if (!exists && scope.folders().size() == 1) {
      addMissing(typed, value, /* isInCommand= */ true);
    }
    String name = exists ? typed + " in the PATH" : typed;
    // Release 0.4.0 did not follow a sourced script, so its record of this name is of another file.
    onPath(value, scope)
        .flatMap(file -> addFromPath(scope.hasSourced() ? file : name, file))
        .ifPresent(found::add);
    return found;
  }

  private Optional<Found> addFile(Found file, boolean mayBeRun) {
    boolean isSystems = project.systemFolderOf(file.path).hasSystemPrograms();
    if (Scripts.isScript(file.path) || (mayBeRun && Files.isExecutable(file.path))) {
      add(isSystems ? Kind.SYSTEM_PROGRAM : Kind.PROGRAM, file.name, file.path);
    } else if (mayBeData(file.path)) {
      add(Kind.DATA, file.name, file.path);
    }
    return isSystems ? Optional.empty() : Optional.of(file);
  }

  private Optional<Found> addFromPath(String name, String file) {
    Path path = project.path(file);
    SystemFolder place = SystemFolder.of(file.startsWith("/") ? path : Path.of(""));
    boolean isScript = Scripts.hasInterpreterLine(path);
    boolean isInstalled =
        place == SystemFolder.LOCAL
            || place == SystemFolder.OPTIONAL
            || project.isInstalled(path.resolveSibling(""));
    if (place.hasSystemPrograms() || (isInstalled && !isScript)) {
      add(Kind.SYSTEM_PROGRAM, name, path);
      return Optional.empty();
    }
    add(Kind.PROGRAM, name, path);
    if (isScript) {
      // Release 0.3.0 has recorded such a script by its whole path.
      add(Kind.PROGRAM, file, path);
    }
    return Optional.of(new Found(name, path));
  }

  private Optional<String> onPath(String program, Scope scope) {
    return searchesPath && PROGRAM_NAME.matcher(program).matches()
        ? scope
            .entries("PATH")
            .map(folder -> (folder.endsWith("/") ? folder : folder + "/") + program)
            .filter(file -> project.isFile(file) && Files.isExecutable(project.path(file)))
            .findFirst()
        : Optional.empty();
  }

  /** Adds the file or package of a Python module, unless that is installed. Returns the file. */
  Optional<Found> addModule(String module, Scope scope) {
    String top = module.split("\\.", 2)[0];
    List<String> names =
        List.of(
            top + "/__init__.py",
            top + "/__main__.py",
            module.replace('.', '/') + ".py",
            top + ".py");
    List<Path> files =
        Stream.concat(scope.folders().stream(), scope.entries("PYTHONPATH"))
            .filter(folder -> top.matches("[\\w\\x80-\\xff]+"))
            .flatMap(folder ->
                names.stream()
                    .map(name -> Names.join(folder, name))
                    .filter(project::isFile)
                    .limit(1))
            .map(project::path)
            .toList();
    if (files.isEmpty()) {
      return Optional.empty();
    }
    Path file = files.get(0);
    boolean isPackage = file.endsWith("__init__.py") || file.endsWith("__main__.py");
    Path path = isPackage ? file.resolveSibling("") : file;
    // Release 0.4.0 may have recorded another of several modules under the short name.
    boolean isAmbiguous = scope.hasSourced() || (scope.folders().size() > 1 && files.size() > 1);
    add(
        isPackage ? Kind.PACKAGE : Kind.PROGRAM,
        isAmbiguous ? project.absolute(project.nameOf(path)) : Names.of(path),
        path);
    return Optional.of(new Found(project.nameOf(file), file));
  }

  /** Of two files with one name, the first counts, unless only the second is a program. */
  private void add(Kind kind, String name, Path path) {
    ofCommand.merge(
        kind == Kind.PACKAGE ? name + "/" : name,
        new NamedFile(kind, Names.decode(name), path, true, false),
        (first, second) -> first.kind() != Kind.PROGRAM && kind == Kind.PROGRAM ? second : first);
  }

  /**
   * Adds what a script's name for a file means in the nearest folder that has it, or on the PATH if
   * it is a program. Returns that file unless it is the system's.
   */
  Optional<Found> addMention(String value, Scope scope, boolean mayBeProgram) {
    Optional<String> nearest =
        scope.folders().stream()
            .map(it -> Names.join(it, value))
            .filter(project::isFile)
            .findFirst();
    Optional<Path> file =
        (mayBeProgram ? onPath(value, scope).or(() -> nearest) : nearest)
            .map(project::path)
            .filter(path -> !project.systemFolderOf(path).hasSystemPrograms());
    file.ifPresent(this::addMention);
    return file.map(path -> new Found(project.nameOf(path), path));
  }

  /** Adds a file that a script names, unless it is installed, temporary or the system's. */
  void addMention(Path file) {
    Path path = file.normalize();
    if (!isFull()
        && !ofScripts.containsKey(path)
        && project.mayBeOwn(path, false)
        && mayBeData(path)) {
      String name = project.nameOf(path);
      boolean isSource = Language.ofFile(name).isPresent() || Scripts.isScript(path);
      ofScripts.put(
          path,
          new NamedFile(
              isSource ? Kind.SOURCE : Kind.DATA, Names.decode(name), path, false, false));
    }
  }

  boolean isFull() {
    return ofScripts.size() >= MAX_FILES;
  }

  /** Adds a script's name that no file has, if it looks like that of a file of the user's. */
  void addMissingMention(String name) {
    if (looksLikeFile(name) && project.mayBeOwn(project.path(name).normalize(), false)) {
      addMissing(project.relative(name), name, /* isInCommand= */ false);
    }
  }

  private void addMissing(String typed, String value, boolean isInCommand) {
    if (looksLikeFile(typed)
        && Names.isFixed(value)
        && mayBeData(project.path(value))
        && !project.isFile(value)) {
      missing.merge(
          typed,
          new NamedFile(Kind.MISSING, typed, project.path(value), isInCommand, false),
          (first, second) -> first.isInCommand() ? first : second);
    }
  }

  private boolean looksLikeFile(String name) {
    return missing.size() < MAX_MISSING
        && name.length() < Names.MAX_LENGTH
        && FILE_NAME.matcher(name).matches();
  }

  private static boolean mayBeData(Path path) {
    return SystemFolder.of(path) != SystemFolder.KERNEL && !path.toString().endsWith(".lock");
  }

  /** Returns the files, each of which has a name of its own. */
  List<NamedFile> files() {
    Map<String, NamedFile> all = new LinkedHashMap<>(ofCommand);
    Set<Path> paths = new HashSet<>();
    ofCommand.values().forEach(file -> paths.add(file.path().normalize()));
    Stream.concat(ofScripts.values().stream(), missing.values().stream())
        .filter(file -> !paths.contains(file.path().normalize()))
        .forEach(file -> all.putIfAbsent(Names.encode(file.name()), file));
    return all.values().stream()
        .filter(file -> !writtenByCommand.contains(file.path().normalize()))
        .filter(file -> file.isInCommand() || !isWrittenByScript(file.path()))
        .map(file ->
            new NamedFile(
                file.kind(), file.name(), file.path(), file.isInCommand(), mayBeWritten(file)))
        .toList();
  }

  private boolean isWrittenByScript(Path file) {
    String name = Names.of(file);
    return writtenByScripts.contains(file.normalize())
        || (name.endsWith(".log") && probablyWritten.contains(name));
  }

  private boolean mayBeWritten(NamedFile file) {
    String name = Names.of(file.path());
    return probablyWritten.contains(name) || LOG_NAME.matcher(name).matches();
  }
}
