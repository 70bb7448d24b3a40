package io.gleaner.command;

import java.nio.file.Path;

/**
 * A file that a command or one of its scripts names for all items.
 *
 * @param name the word that names it in the command, or else its path from the run's folder. Jobs
 *     store digests under this name, so the same command must keep giving the same one.
 * @param isInCommand false if only a script names it
 * @param mayBeWritten whether its name or the code around it suggests that the items write it
 */
public record NamedFile(
    Kind kind, String name, Path path, boolean isInCommand, boolean mayBeWritten) {
  /** What a file is to the command. */
  public enum Kind {
    /** A script or program of the user's that the command names. */
    PROGRAM,
    /** The folder of a Python package that the command names. */
    PACKAGE,
    SYSTEM_PROGRAM,
    /** A source file that a script names. */
    SOURCE,
    DATA,
    /** A name that looks like that of a data file, but belongs to none. */
    MISSING
  }
}
