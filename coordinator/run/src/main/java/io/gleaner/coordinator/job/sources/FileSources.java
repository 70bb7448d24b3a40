package io.gleaner.coordinator.job.sources;

import io.gleaner.command.CommandReading;
import io.gleaner.command.NamedFile;
import io.gleaner.command.NamedFile.Kind;
import io.gleaner.command.SystemFolder;
import io.gleaner.item.Digests;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.IncidentalVariables;
import io.gleaner.settings.PythonHandler;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the files that a command names into sources, unless something else compares them. */
final class FileSources {
  private final boolean isLikeHere;
  private final boolean hasPythonSource;

  /** The declared inputs, which run their items again, and what is compared as a whole. */
  private final List<Path> covered = new ArrayList<>();

  /**
   * Takes the settings of a Job.
   *
   * @param isLikeHere whether its commands get this system's programs and files
   */
  FileSources(HandlerSettings handler, boolean isLikeHere) {
    Optional<String> python = PythonHandler.sourceOfHandler(handler.handler());
    this.isLikeHere = isLikeHere;
    this.hasPythonSource = python.isPresent();
    Stream.of(handler.pathTemplates(), handler.send().files(), python.stream().toList())
        .flatMap(List::stream)
        .forEach(name -> path(name).ifPresent(covered::add));
  }

  List<Source> of(CommandReading reading) {
    List<Path> packages =
        reading.files().stream()
            .filter(it -> it.kind() == Kind.PACKAGE)
            .map(NamedFile::path)
            .toList();
    return reading.files().stream()
        .filter(file ->
            !file.name().endsWith(".py")
                || file.kind() != Kind.SOURCE
                || !isBelow(file.path(), packages))
        .flatMap(file -> of(file).stream())
        .toList();
  }

  private Optional<Source> of(NamedFile file) {
    String name = file.isInCommand() ? file.name() : Source.FILE + file.name();
    Path path = file.path();
    return switch (file.kind()) {
      case PROGRAM -> Source.ofFile(Role.PROGRAM, name, path);
      case PACKAGE -> hasPythonSource ? Optional.empty() : Source.ofPackage(name, path);
      case SYSTEM_PROGRAM ->
          isLikeHere ? Source.ofFile(Role.SYSTEM_PROGRAM, name, path) : Optional.empty();
      case SOURCE ->
          isBelow(path, covered)
              ? Optional.empty()
              : Source.ofFile(Role.SOURCE_FILE, name, path, file.mayBeWritten());
      case DATA ->
          isBelow(path, covered) || isSecret(path) || (!isLikeHere && isSystems(file.name()))
              ? Optional.empty()
              : Source.ofFile(Role.DATA_FILE, name, path, file.mayBeWritten());
      case MISSING ->
          isBelow(path, covered) || isSecret(path) || !isLikeHere
              ? Optional.empty()
              : Optional.of(ofMissing(file, name));
    };
  }

  /** A file that a script seems to write, and that has yet to be made, is not its input. */
  private static Source ofMissing(NamedFile file, String name) {
    return file.mayBeWritten() && !file.isInCommand()
        ? new Source(Role.DATA_FILE, name, Digests.ANY, null)
        : Source.ofMissingFile(name, file.path());
  }

  /** Returns whether a file has a name such as {@code token} or {@code api-key.txt}. */
  private static boolean isSecret(Path file) {
    String stem = String.valueOf(file.getFileName()).replaceAll("^\\.|\\.[^.]*$", "");
    return IncidentalVariables.isSecret(stem.replace('-', '_'));
  }

  private static boolean isSystems(String name) {
    return path(name).map(SystemFolder::of).filter(SystemFolder::hasSystemPrograms).isPresent();
  }

  /** Returns whether a path is one of some others, or below one. */
  static boolean isBelow(Path path, List<Path> others) {
    Path plain = path.toAbsolutePath().normalize();
    return others.stream().anyMatch(other -> plain.startsWith(other.toAbsolutePath().normalize()));
  }

  static Optional<Path> path(String name) {
    try {
      return name.isEmpty() ? Optional.empty() : Optional.of(Path.of(name));
    } catch (InvalidPathException e) {
      return Optional.empty();
    }
  }
}
