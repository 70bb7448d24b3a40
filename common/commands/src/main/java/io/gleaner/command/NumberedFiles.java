package io.gleaner.command;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Recognizes the files of items that are numbers. If a script writes {@code out/$1}, the number in
 * its {@code exit 1} does not mean the file {@code out/1}.
 */
final class NumberedFiles {
  private static final Pattern COMPUTED = Pattern.compile("[^\\x00-\\xff]+");
  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  private final Project project;

  /** The steps of each path that has a computed part. */
  private final Set<List<String>> templates = new HashSet<>();

  private final Set<String> possibleNames = new HashSet<>();

  NumberedFiles(Project project) {
    this.project = project;
  }

  /** Notes a path that the code writes, or that has a placeholder. */
  void add(String name) {
    // A name that begins with an unknown part may lead to any folder.
    if (!Names.isFixed(name) && name.charAt(0) != Names.UNKNOWN) {
      templates.add(steps(project.relative(project.absolute(name))));
    }
  }

  /**
   * Notes words from which the code may build the name of a shared file, such as the values of a
   * {@code for} loop. A number among them is not taken for an item.
   */
  void addPossibleNames(Collection<String> words) {
    possibleNames.addAll(words);
  }

  /** Returns whether a file matches a noted path, with a number in place of each computed part. */
  boolean contains(Path file) {
    List<String> steps = steps(project.nameOf(file));
    return templates.stream()
        .filter(template -> template.size() == steps.size())
        .anyMatch(template ->
            IntStream.range(0, steps.size()).allMatch(at -> fits(steps.get(at), template.get(at))));
  }

  private boolean fits(String step, String ofTemplate) {
    return COMPUTED.matcher(ofTemplate).matches()
        ? NUMBER.matcher(step).matches() && !possibleNames.contains(step)
        : step.equals(ofTemplate);
  }

  private static List<String> steps(String name) {
    return List.of(name.split("/", -1));
  }
}
