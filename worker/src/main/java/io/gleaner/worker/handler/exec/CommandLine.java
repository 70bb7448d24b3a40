package io.gleaner.worker.handler.exec;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.CommandWords;
import io.gleaner.item.CommandWords.ReplacementValues;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.ProgramSearch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A command as it was given: words with replacement strings, none of which a shell ever sees. Items
 * become arguments byte by byte.
 *
 * @param program the file to execute; null if it depends on the item
 */
public record CommandLine(
    CommandWords words, boolean itemOnStdin, Environment environment, @Nullable Bytes program) {
  /**
   * Reads a command and finds its program, once for all items unless the program's name has a
   * replacement string.
   *
   * @param itemOnStdin whether items are written to its standard input, and not appended
   * @param columns whether words may name an item's columns
   * @throws GleanerException configuration, if there is no command, or none that may be executed
   */
  public static CommandLine resolve(List<Bytes> words, boolean itemOnStdin, boolean columns) {
    GleanerException.refuseIf(words.isEmpty(), "no command was given");
    Environment environment = Environment.ofThisProcess();
    CommandWords commandWords = CommandWords.of(words, itemOnStdin, columns);
    Bytes program =
        commandWords.sameProgram() ? ProgramSearch.find(words.get(0), environment) : null;
    return new CommandLine(commandWords, itemOnStdin, environment, program);
  }

  /** The words for one item; fails if one names a column that the item does not have. */
  List<Bytes> words(Assignment assignment, @Nullable Bytes output) {
    return words.expand(
        new ReplacementValues(assignment.item(), assignment.index(), assignment.slot(), output));
  }

  /** The file to execute, for a command word as {@link #words} made it; fails if there is none. */
  Bytes program(Bytes commandWord) {
    return program != null ? program : ProgramSearch.find(commandWord, environment);
  }
}
