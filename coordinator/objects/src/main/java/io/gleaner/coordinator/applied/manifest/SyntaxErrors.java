package io.gleaner.coordinator.applied.manifest;

import io.gleaner.coordinator.applied.manifest.Findings.Position;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Explains the YAML parser's errors in Gleaner's words. The parser's own messages speak of its
 * tokens and quote the file, which may hold a password, so they are only used to pick a sentence.
 */
final class SyntaxErrors {
  private static final String QUOTE_IT = "Put the value in quotation marks.";

  private static final String TEMPLATE =
      "this line seems to be part of a template ({{ ... }}). Render the template first.";

  private static final Pattern MISPLACED_NO_BREAK_SPACE =
      Pattern.compile("^[- ]*+(?:[\\w./-]++:)?\u00a0", Pattern.MULTILINE);

  /**
   * Maps a fragment of the parser's message to an explanation. In the explanation, LINE is replaced
   * with the line on which the faulty construct begins.
   */
  private record Rule(String symptom, String explanation) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "character '`'",
              "a value cannot begin with `. Remove Markdown's code fences, or put the value in quotation marks."),
          new Rule("(TAB)", "a tab cannot be used for indentation. Indent with spaces."),
          new Rule(
              "double-quoted scalar",
              "a backslash in double quotation marks must begin an escape such as \\n. Write \\\\ for a backslash."),
          new Rule("quoted scalar", "the quotation mark in line LINE is never closed."),
          new Rule(
              "flow sequence",
              "the list that begins with [ in line LINE lacks a comma or its closing ]."),
          new Rule(
              "flow mapping",
              "the object that begins with { in line LINE lacks a comma or its closing }."),
          new Rule("flow node", "a value is missing here, or a bracket is never closed."),
          new Rule(
              "mapping values are not allowed",
              "a colon is not expected here. Check the indentation, and put a value that contains ': ' in quotation marks."),
          new Rule(
              "sequence entries are not allowed",
              "a list entry (-) must begin on a line of its own."),
          new Rule(
              "simple key",
              "line LINE has no colon followed by a space. Check its indentation too."),
          new Rule(
              "alias",
              "a value that begins with * refers to an anchor, but there is no such anchor. "
                  + QUOTE_IT),
          new Rule("anchor", "a value cannot begin with &. " + QUOTE_IT),
          new Rule(" tag", "a value cannot begin with !. " + QUOTE_IT),
          new Rule(
              "cannot start any token", "a value cannot begin with this character. " + QUOTE_IT),
          new Rule(
              "block scalar",
              "the text after | or > must begin on the next line, and all of its lines must be indented alike."),
          new Rule(
              "while parsing a block",
              "this does not fit the block that begins in line LINE. Check the indentation and the quotation marks."),
          new Rule(
              "<document start>",
              "there is more text after the end of the object. Separate objects with a line of ---."));

  private SyntaxErrors() {}

  /**
   * Explains an error that the parser found at {@code at}, inside a construct that starts at {@code
   * begun}.
   */
  static String explain(MarkedYamlEngineException error, String text, Position at, Position begun) {
    String symptom = error.getContext() + " " + error.getProblem();
    String explanation =
        isTemplate(text, at)
            ? TEMPLATE
            : RULES.stream()
                .filter(rule -> symptom.contains(rule.symptom()))
                .map(rule -> rule.explanation().replace("LINE", String.valueOf(begun.line())))
                .findFirst()
                .orElse("check the indentation and the punctuation here.");
    return (text.stripLeading().startsWith("{\"") || text.stripLeading().matches("(?s)\\{\\s+\".*")
            ? "invalid JSON: "
            : "invalid YAML: ")
        + explanation;
  }

  /**
   * Explains an error that has no position of its own. {@code near} is the parser's last position.
   */
  static String explain(YamlEngineException error, String text, Position near) {
    if (isTemplate(text, near)) {
      return TEMPLATE;
    }
    return String.valueOf(error.getMessage()).contains("aliases")
        ? "the file has too many aliases. Write their values out."
        : "the file cannot be read as YAML or JSON. Check its keys, which must be plain text, its directives (%) and its merge keys (<<).";
  }

  /**
   * Reports the first no-break space in a place where YAML needs an ordinary space. Text copied
   * from a web page often has them, and the errors that they cause point at other places.
   */
  static void reportNoBreakSpace(String text, Findings findings) {
    Matcher found = MISPLACED_NO_BREAK_SPACE.matcher(text);
    if (found.find()) {
      findings.problem(
          positionAt(found.end() - 1, text),
          "",
          "this is a no-break space (U+00A0), which YAML reads as a letter. Replace each one with an ordinary space.");
    }
  }

  private static boolean isTemplate(String text, Position at) {
    return text.lines().skip(at.line() - 1L).findFirst().orElse("").contains("{{");
  }

  static String forbiddenCharacter(int codePoint) {
    return codePoint == 0
        ? "the file contains NUL bytes, as UTF-16 without a byte order mark does. Save it as UTF-8."
        : "the control character U+%04X is not allowed in a manifest. Remove it."
            .formatted(codePoint);
  }

  /** Returns where a character first occurs. */
  static Position positionOf(int codePoint, String text) {
    return positionAt(Math.max(0, text.indexOf(codePoint)), text);
  }

  private static Position positionAt(int index, String text) {
    String before = text.substring(0, index);
    int line = 1 + (int) before.chars().filter(c -> c == '\n').count();
    return new Position(line, before.length() - before.lastIndexOf('\n'));
  }
}
