package io.gleaner.placeholder;

import io.gleaner.item.Bytes;
import io.gleaner.shell.ShellCall;
import io.gleaner.shell.ShellScript;
import io.gleaner.shell.ShellSyntax;
import io.gleaner.shell.ShellWord;
import io.gleaner.shell.SimpleCommand;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Judges the names in braces that match no column by their place in a command. In a program for jq,
 * awk, Perl or Python, braces usually belong to the language. Anywhere else, a near miss of a
 * column is a mistake.
 */
final class UnknownNames {
  /** Stands for one occurrence of a name, so that it can be found again in the parsed command. */
  private static final Pattern TAG = Pattern.compile("\uE001([0-9]+)\uE001");

  private static final Pattern PROGRAM_AS_OPERAND = Pattern.compile("(.*/)?(jq|[gmn]?awk)");
  private static final Pattern PROGRAM_AS_OPTION = Pattern.compile("(.*/)?(perl|python)[0-9.]*");
  private static final Pattern PROGRAM_OPTION = Pattern.compile("-\\w*[ceE]");

  /** The options of jq and awk that are followed by values, and the numbers of these. */
  private static final Map<String, Integer> VALUE_COUNTS =
      Map.of(
          "-F",
          1,
          "-v",
          1,
          "-L",
          1,
          "--indent",
          1,
          "--arg",
          2,
          "--argjson",
          2,
          "--rawfile",
          2,
          "--slurpfile",
          2);

  private final Expansion expansion;

  /** Each occurrence of a name, with its braces. */
  private final List<String> occurrences = new ArrayList<>();

  private final BitSet inPrograms = new BitSet();

  /** Finds the names by marking the command's words with an expansion that is still unused. */
  UnknownNames(CommandWords command, Expansion expansion) {
    this.expansion = expansion;
    List<MarkedText> marked = command.words().stream().map(expansion::markWord).toList();
    if (expansion.unknownColumns().isEmpty()) {
      return;
    }
    List<String> words = marked.stream().map(word -> tagged(word.text())).toList();
    // A command of one word gets a shell whenever it needs one.
    if (!command.style().quote() && (command.style().shell() || words.size() == 1)) {
      readScript(String.join(" ", words));
    } else {
      readWords(words);
    }
  }

  /** Returns the names to warn of, or refuses a near miss outside a program. */
  List<String> check(BooleanSupplier isStrict) {
    List<String> doubtful = new ArrayList<>();
    for (int i = 0; i < occurrences.size(); i++) {
      String typed = occurrences.get(i);
      Optional<String> meant = expansion.nearMiss(typed);
      if (meant.isPresent() && !inPrograms.get(i) && isStrict.getAsBoolean()) {
        throw expansion.noColumn(
            typed,
            " Did you mean {%s}? If the command is to get these braces as they are, move that text into a script."
                .formatted(meant.get()));
      }
      if (meant.isPresent() || !inPrograms.get(i)) {
        doubtful.add(Bytes.latin1(typed).text());
      }
    }
    return doubtful.stream().distinct().toList();
  }

  private String tagged(String word) {
    return Expansion.BRACES
        .matcher(word)
        .replaceAll(braces -> {
          if (word.startsWith("$", braces.start() - 1)
              || !expansion.unknownColumns().contains(braces.group())) {
            return Matcher.quoteReplacement(braces.group());
          }
          // Curl has %{name}, and templates have {{name}}.
          inPrograms.set(
              occurrences.size(),
              word.startsWith("%", braces.start() - 1)
                  || (word.startsWith("{", braces.start() - 1)
                      && word.startsWith("}", braces.end())));
          occurrences.add(braces.group());
          return "\uE001" + (occurrences.size() - 1) + "\uE001";
        })
        .replace(ShellScript.MARKER, 'x');
  }

  private void readScript(String script) {
    for (SimpleCommand command : ShellSyntax.parse(script)) {
      readWords(command.words().stream().map(ShellWord::text).toList());
    }
  }

  private void readWords(List<String> words) {
    int script = ShellCall.scriptIndex(words);
    if (script >= 0) {
      readScript(words.get(script));
    }
    boolean takesProgramOption = false;
    for (int i = 0; i + 1 < words.size(); i++) {
      String word = words.get(i);
      takesProgramOption |= PROGRAM_AS_OPTION.matcher(word).matches();
      if (takesProgramOption && PROGRAM_OPTION.matcher(word).matches()) {
        noteProgram(words.get(i + 1));
      } else if (PROGRAM_AS_OPERAND.matcher(word).matches()) {
        noteProgram(firstOperand(words, i + 1));
      }
    }
  }

  /** Returns the program of jq or awk, or an empty string if that is in a file. */
  private static String firstOperand(List<String> words, int from) {
    int at = from;
    while (at < words.size() && words.get(at).startsWith("-")) {
      if (words.get(at).matches("-f|--file|--from-file")) {
        return "";
      }
      at += 1 + VALUE_COUNTS.getOrDefault(words.get(at), 0);
    }
    return at < words.size() ? words.get(at) : "";
  }

  private void noteProgram(String word) {
    TAG.matcher(word).results().forEach(tag -> inPrograms.set(Integer.parseInt(tag.group(1))));
  }
}
