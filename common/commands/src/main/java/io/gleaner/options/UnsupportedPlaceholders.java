package io.gleaner.options;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.OneLine;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rejects the placeholders of GNU parallel that Gleaner does not support. */
final class UnsupportedPlaceholders {
  private static final Pattern PERL = Pattern.compile("(?s)(?<!\\{)\\{=.+?=}");
  private static final Pattern PERL_CODE = Pattern.compile("\\$\\w|\\b(s|y|tr)[/:|#,]|\\w\\(");
  private static final Pattern PLUS =
      Pattern.compile(
          "(?<!\\$)\\{[0-9]*(/?\\.{2,3}|\\+/|\\+\\.{1,3}|##|0[#%]|choose_k|uniq"
              + "|(:-|%%?|##?)[\\w.][\\w.*-]*|:[0-9]+:[0-9]+)}");

  private UnsupportedPlaceholders() {}

  /**
   * Throws a configuration error if the command uses an unsupported placeholder. Without a shell,
   * such braces may be meant for the program itself, so only obvious Perl code is rejected.
   */
  static void refuse(List<String> words, boolean shell) {
    String line = String.join(" ", words);
    Matcher perl = PERL.matcher(line);
    if (perl.find() && (shell || PERL_CODE.matcher(perl.group()).find())) {
      throw GleanerException.configuration(
          "Perl expressions such as %s are not supported. A command in one quoted string can do the same: 'f={}; echo \"${f%%.txt}\"'."
              .formatted(OneLine.of(perl.group(), 80)));
    }
    Matcher plus = PLUS.matcher(line);
    if (shell && plus.find()) {
      throw GleanerException.configuration(
          "The placeholder %s of parallel's --plus is not supported. The shell can do the same: 'f={}; echo \"${f%%.*.*}\"'."
              .formatted(plus.group()));
    }
  }
}
