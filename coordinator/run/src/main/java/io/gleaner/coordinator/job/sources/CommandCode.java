package io.gleaner.coordinator.job.sources;

import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.item.Bytes;
import io.gleaner.settings.HandlerSettings;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The code that a Job's command runs, as far as this machine can read it.
 *
 * @param line the command's words, followed by the exported functions that they call
 */
public record CommandCode(String line, List<Script> scripts) {
  private static final Pattern SBATCH = Pattern.compile("(?<![\\w.-])sbatch(?![\\w./-])");

  /**
   * One of the user's own scripts.
   *
   * @param isInCommand false if only another script names it
   */
  public record Script(String name, String text, boolean isInCommand) {
    /** Returns the lines that are neither blank nor comments, without their indentation. */
    public Stream<String> statements() {
      return text.lines().map(String::strip).filter(Script::isStatement);
    }

    /** Returns what follows {@code #SBATCH} in each line that {@code sbatch} would read. */
    public List<String> directives() {
      return text.lines()
          .takeWhile(line -> !isStatement(line.strip()))
          .filter(line -> isInCommand && line.startsWith("#SBATCH"))
          .map(line -> line.substring("#SBATCH".length()).replaceFirst("\\s#.*", "").strip())
          .toList();
    }

    private static boolean isStatement(String line) {
      return !line.isEmpty() && !line.startsWith("#");
    }
  }

  /**
   * Reads the code of a Job that starts its command for each item. There is none for any other
   * handler, or for a command that hands its script to {@code sbatch}.
   */
  public static CommandCode of(JobDescription job, Map<String, String> env) {
    HandlerSettings handler = job.handler();
    List<String> words = job.command().stream().map(Bytes::text).toList();
    if (handler.isStream() || words.isEmpty() || words.stream().anyMatch(CommandCode::submitsJob)) {
      return new CommandCode("", List.of());
    }
    return CommandScan.codeOf(handler, new Variables(env, handler.setup().variables()), words);
  }

  /** Returns whether the command or one of its scripts contains a text. */
  public boolean mentions(String text) {
    return line.contains(text) || scripts.stream().anyMatch(script -> script.text.contains(text));
  }

  static boolean submitsJob(String text) {
    return text.contains("sbatch") && SBATCH.matcher(text).find();
  }
}
