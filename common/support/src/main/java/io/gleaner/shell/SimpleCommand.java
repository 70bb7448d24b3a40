package io.gleaner.shell;

import java.util.List;

/**
 * A simple command of a shell script. The heads of {@code for} and {@code case}, a test in double
 * brackets, an arithmetic command and the list of an array are given as commands too, whose first
 * words are {@code for}, {@code case}, {@code [[}, {@code ((} and {@code (}.
 *
 * @param subshell identifies the subshell that runs it. It begins with those of the outer ones.
 * @param function the name of the function in whose braces it stands, or an empty text
 * @param assignments the words of the form {@code NAME=value} before the program, or after a
 *     builtin such as {@code export}
 */
public record SimpleCommand(
    String subshell,
    String function,
    List<ShellWord> assignments,
    List<ShellWord> words,
    List<Redirection> redirections) {

  /**
   * A redirection. The target of a here-document is its body.
   *
   * @param operator the operator with any descriptor before it, such as {@code 2>>}
   */
  public record Redirection(String operator, ShellWord target) {
    /** Returns whether the target is a file that is written. */
    public boolean writes() {
      return operator.contains(">") && !(operator.endsWith("&") && target.text().matches("\\d*-?"));
    }

    /** Returns whether the target is the input's text, and not a file's name. */
    public boolean isText() {
      return operator.contains("<<");
    }
  }
}
