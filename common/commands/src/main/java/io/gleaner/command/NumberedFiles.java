package io.gleaner.command;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes the files and folders that are named after items which are numbers. If a script writes
 * {@code out/$1}, the number in its {@code exit 1} does not mean the file {@code out/1}.
 */
final class NumberedFiles {
  /** Matches a fixed folder that is followed by a step which is wholly computed. */
  private static final Pattern COMPUTED_STEP =
      Pattern.compile("(?s)([\\x01-\\xff]+)/[^\\x00-\\xff]+(/.*)?");

  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private final Project project;
  private final Set<Path> folders = new HashSet<>();

  NumberedFiles(Project project) {
    this.project = project;
  }

  /** Notes a path that the code writes, or that has a placeholder. */
  void add(String name) {
    Matcher path = COMPUTED_STEP.matcher(project.absolute(name));
    if (path.matches()) {
      folders.add(project.path(path.group(1)).normalize());
    }
  }

  /** Returns whether the name of a file or folder is a number in the place of a computed step. */
  boolean contains(Path entry) {
    return NUMBER.matcher(Names.of(entry)).matches()
        && folders.contains(entry.resolveSibling("").normalize());
  }
}
