package io.gleaner.process;

import io.gleaner.placeholder.CommandStyle;
import io.gleaner.shell.ShellScript;
import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether a command must run in a shell although the user did not ask for one. That is the
 * case if the command is a script in a single string, or calls an exported shell function. A
 * command that can run without a shell never gets one.
 */
public final class ImpliedShell {
  private static final Pattern SYNTAX = Pattern.compile("[\\s|&;<>`]|\\$\\(");
  private static final Pattern OPERATOR = Pattern.compile("[|;<>`\\n]|&&|\\$\\(|\\s--?\\w");
  private static final Pattern SPACE = Pattern.compile("\\s");

  private ImpliedShell() {}

  /** Returns whether the command needs a shell on this machine. */
  public static boolean isNeeded(
      List<String> command, CommandStyle style, Map<String, String> env) {
    if (command.isEmpty()) {
      return false;
    }
    String first = command.get(0);
    int assignments = assignments(command, env);
    // In ['A=1 prog', '{}'] the first word is a script, whereas in ['A=1 2', 'prog'] it sets a
    // variable for prog.
    if (assignments > 0
        && SPACE.matcher(first).find()
        && !Executables.exists(command.get(assignments), env)) {
      return true;
    }
    String program = command.get(assignments);
    if (Executables.exists(program, env)) {
      return false;
    }
    return UserShell.isExportedFunction(program, env)
        || (SYNTAX.matcher(program).find() && !mayBePath(program, style, env));
  }

  /**
   * Returns whether the command's syntax alone shows that it needs a shell, regardless of which
   * files exist on the machine.
   */
  public static boolean isCertain(List<String> command) {
    String first = command.isEmpty() ? "" : command.get(0);
    return SYNTAX.matcher(first).find()
        && !(command.size() > 1 && ShellScript.isAssignment(first))
        && (!first.contains("/") || OPERATOR.matcher(first).find());
  }

  /** Returns how many words of the form {@code NAME=value} come before the program. */
  public static int assignments(List<String> command, Map<String, String> env) {
    int count = 0;
    while (count < command.size() - 1
        && ShellScript.isAssignment(command.get(count))
        && !Executables.exists(command.get(count), env)
        && !isInExistingFolder(command.get(count))) {
      count++;
    }
    return count;
  }

  /**
   * Returns whether a word such as {@code rate={}/run} is a path and not an assignment. It is a
   * path if an existing file's name starts with the text before the placeholder.
   */
  private static boolean isInExistingFolder(String word) {
    return word.contains("/")
        && word.contains("{")
        && startsFileName(word.substring(0, word.indexOf('{')));
  }

  /**
   * Returns whether a word that contains spaces or shell operators could be a program's path once
   * its placeholders are replaced.
   */
  private static boolean mayBePath(String word, CommandStyle style, Map<String, String> env) {
    Matcher placeholder = Pattern.compile("\\{|" + Pattern.quote(style.item())).matcher(word);
    if (!placeholder.find() || !(word.contains("/") || word.startsWith("{"))) {
      return false;
    }
    String fixed = word.substring(0, placeholder.start());
    if (SYNTAX.matcher(fixed).find()) {
      return !Executables.exists(SPACE.split(fixed, -1)[0], env) && startsFileName(fixed);
    }
    // Spaces and slashes between braces belong to a placeholder, as in {program name}.
    String outside = word.replaceAll("\\{[^{};]*}", "x");
    return !OPERATOR.matcher(outside).find()
        && !ShellScript.isAssignment(word)
        && (!SYNTAX.matcher(outside).find() || spaceInFileName(word, outside));
  }

  /**
   * Returns whether the space in a word is part of a file name, as in {@code {}/my tool}, and does
   * not separate arguments, as in {@code ./{} input} or {@code {1} {2}}.
   */
  private static boolean spaceInFileName(String word, String outside) {
    return outside.contains("/") && !word.contains("} ") && !word.contains(" {");
  }

  /** Returns whether the path of some file begins with this text. */
  private static boolean startsFileName(String start) {
    int slash = start.lastIndexOf('/');
    String[] names = new File(slash < 0 ? "." : start.substring(0, slash + 1)).list();
    return names != null
        && Stream.of(names).anyMatch(name -> name.startsWith(start.substring(slash + 1)));
  }
}
