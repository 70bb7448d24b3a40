package io.gleaner.coordinator.cli.context;

import io.gleaner.item.Bytes;
import io.gleaner.item.SingleQuotes;
import io.gleaner.notation.JobName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Quotes words so that they can be pasted into a shell. */
public final class ShellWords {
  /**
   * Matches a word that needs no quotes. Braces are allowed only as placeholders without a comma,
   * since shells expand others.
   */
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?!=)([A-Za-z0-9_@%+=:,./-]+|([A-Za-z0-9_@%+=:./-]|\\{[A-Za-z0-9_]*(/?\\.?|//)\\})++)");

  /**
   * Matches a word of an expanded command that needs no quotes. Each character stands for a byte,
   * and all non-ASCII bytes are allowed.
   */
  private static final Pattern PLAIN_BYTES = Pattern.compile("[\\w@%+=:,./\\x80-\\xff-]+");

  /** Matches the parts of a URI that may hold a password: the user information and the query. */
  private static final Pattern SECRETS = Pattern.compile("(?<=://)[^/]*(?=@)|(?<=\\?).*");

  /**
   * Returns the command line that resumes a run: the given arguments without passwords, plus the
   * Job's name.
   */
  public static String resume(List<String> given, Optional<JobName> name, List<String> uris) {
    List<String> words = new ArrayList<>(List.of(CliContext.PROGRAM, "run"));
    name.ifPresent(job -> words.addAll(List.of("--job", job.value())));
    words.addAll(
        given.isEmpty() || !given.get(0).equals("run") ? given : given.subList(1, given.size()));
    words.replaceAll(word -> shown(word, uris));
    return quoted(words);
  }

  private static String shown(String word, List<String> uris) {
    return uris.stream().anyMatch(uri -> word.equals(uri) || word.endsWith("=" + uri))
        ? SECRETS.matcher(word).replaceAll("***")
        : word;
  }

  /** Joins words with spaces, and quotes those that need it. */
  public static Bytes line(List<Bytes> words) {
    return Bytes.latin1(
        words.stream()
            .map(word -> quoted(word.latin1(), PLAIN_BYTES))
            .collect(Collectors.joining(" ")));
  }

  public static String quoted(List<String> words) {
    return String.join(" ", words.stream().map(ShellWords::quoted).toList());
  }

  public static String quoted(String word) {
    return quoted(word, PLAIN);
  }

  private static String quoted(String word, Pattern plain) {
    return plain.matcher(word).matches() ? word : SingleQuotes.quote(word);
  }
}
