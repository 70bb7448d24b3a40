package io.gleaner.command;

import io.gleaner.item.Bytes;
import io.gleaner.shell.ShellCall;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the command itself or one script contains, outside its comments.
 *
 * @param directives what follows {@code #SBATCH} in each line that {@code sbatch} would read
 * @param calls the words of each shell command
 * @param assigned the variables that get a value which does not come from their own
 * @param paths whatever may be a path, relative to the run's folder unless it is absolute
 * @param pathsOfItems such paths that have placeholders
 * @param fixedPaths the absolute paths that are spelled out. Those in the home folder begin with a
 *     tilde.
 */
public record Code(
    String name,
    Origin origin,
    List<String> directives,
    List<List<String>> calls,
    List<VariableUse> uses,
    Set<String> assigned,
    List<Bytes> paths,
    List<String> pathsOfItems,
    List<String> fixedPaths,
    boolean usesHome) {

  /** How the command leads to a piece of code. */
  public enum Origin {
    /** It is the command's words, with the exported functions that they call. */
    COMMAND,
    /** The command names it. */
    NAMED,
    /** A shell script names its path. */
    CALLED,
    /** A script only has its name, or hands it to {@code sbatch}. */
    GUESSED,
    /** It belongs to an environment or a version manager, and not to the user's project. */
    INSTALLED;

    boolean isCertain() {
      return compareTo(CALLED) <= 0;
    }
  }

  /**
   * A place where code reads a variable.
   *
   * @param context the shell word after quote removal, or the line of another language
   * @param program the program that gets the word as an argument, or an empty text
   */
  public record VariableUse(String name, boolean hasDefault, String context, String program) {}

  /** Returns whether the code reads a variable. */
  public boolean reads(String variable) {
    return uses.stream().anyMatch(use -> use.name.equals(variable));
  }

  /** Returns {@code docker} or {@code podman} if the code starts a container with it. */
  public Optional<String> containerEngine() {
    return calls.stream()
        .map(call -> call.subList(ShellCall.programIndex(call), call.size()))
        .filter(call -> !call.isEmpty() && runsContainer(call))
        .map(call -> Names.base(call.get(0)))
        .findFirst();
  }

  private static boolean runsContainer(List<String> call) {
    return Names.base(call.get(0)).matches("docker|podman")
        && call.stream()
            .skip(1)
            .dropWhile(word -> word.startsWith("--") || word.equals("container"))
            .limit(1)
            .anyMatch("run"::equals);
  }
}
