package io.gleaner.command;

import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a command names, as far as this machine can read it. Refreshes, the mounts of containers and
 * the notices about other machines all use this value.
 *
 * @param code the command itself, followed by its scripts
 * @param files the files that are the same for all items
 * @param onlyRead the templates of the items' paths that the code is known not to change
 * @param functions the texts of the exported bash functions that the command calls, by their names
 */
public record CommandReading(
    List<Code> code,
    List<NamedFile> files,
    List<ItemPath> itemPaths,
    List<String> onlyRead,
    Map<String, String> functions) {
  /** The reading of a command that is not known, or that names nothing. */
  public static final CommandReading NONE =
      new CommandReading(List.of(), List.of(), List.of(), List.of(), Map.of());

  /** Reads a command with valid settings, which starts in this process's working folder. */
  public static CommandReading of(
      HandlerSettings handler, List<Bytes> command, Map<String, String> env) {
    return of(handler, command, env, Path.of("").toAbsolutePath());
  }

  /** Reads a command that starts in the given folder, which must be absolute. */
  public static CommandReading of(
      HandlerSettings handler, List<Bytes> command, Map<String, String> env, Path folder) {
    return new CommandReader(handler, env, folder).read(command);
  }

  /** Returns a value, such as an item, and those of its parts that may be paths. */
  public static List<Bytes> possiblePaths(Bytes value) {
    return Stream.concat(Stream.of(value.latin1()), LooseScan.parts(value.latin1()).stream())
        .filter(CommandReader::mayBePath)
        .distinct()
        .map(Bytes::latin1)
        .toList();
  }

  /** Returns the command and the scripts that it is known to run. */
  public List<Code> certainCode() {
    return code.stream().filter(it -> it.origin().isCertain()).toList();
  }

  /** Returns the command and all scripts of the user's that it may run. */
  public List<Code> ownCode() {
    return code.stream().filter(it -> it.origin() != Code.Origin.INSTALLED).toList();
  }

  /** Returns the variables that the user's code reads, without positional parameters. */
  public List<String> variables() {
    return ownCode().stream()
        .flatMap(it -> it.uses().stream())
        .map(Code.VariableUse::name)
        .filter(name -> Character.isLetter(name.charAt(0)) || name.charAt(0) == '_')
        .distinct()
        .toList();
  }
}
