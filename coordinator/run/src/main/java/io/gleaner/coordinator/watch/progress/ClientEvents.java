package io.gleaner.coordinator.watch.progress;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.item.ItemNames;
import io.gleaner.item.TerminalText;
import java.io.PrintStream;
import java.util.Optional;
import java.util.regex.Matcher;

/**
 * Writes what a command has to say as typed events, one JSON object per line, for the Python
 * package. Thread-safe.
 *
 * <p>The option {@code --client-events}, directly after any command, turns the events on. The type
 * is in the member {@code event}. The package ignores unknown types, and takes any other line for a
 * notice, because ssh and the JVM write to standard error too.
 */
public final class ClientEvents {
  /** The option that asks for events. It directly follows the name of any command. */
  public static final String OPTION = "--client-events";

  private final PrintStream err;

  /** Creates a writer to standard error. */
  public ClientEvents(PrintStream err) {
    this.err = err;
  }

  /** Returns the line of an event that has the fields of a JSON object, which must have some. */
  public static String line(String type, String object) {
    return "{\"event\":\"" + type + "\"," + object.substring(1);
  }

  /**
   * Returns the text of an event that has one. A line that is no event, such as the JVM's, is all
   * text.
   */
  public static Optional<String> textOf(String line) {
    try {
      return Optional.ofNullable(new JsonMapper().readTree(line).path("text").textValue());
    } catch (JsonProcessingException e) {
      return Optional.of(line.replaceFirst("^gleaner: ", ""));
    }
  }

  /** Writes an event whose fields are texts, given as names and values in turn. */
  public void write(String type, String... fields) {
    StringBuilder line = new StringBuilder("{\"event\":\"").append(type).append('"');
    for (int at = 0; at < fields.length; at += 2) {
      line.append(",\"").append(fields[at]).append("\":\"");
      JsonStringEncoder.getInstance().quoteAsString(fields[at + 1], line);
      line.append('"');
    }
    err.println(line.append('}'));
  }

  /** Writes a message for the user, or a line that an item has printed. */
  public void message(String text) {
    String clean = TerminalText.clean(text);
    Matcher output = ItemNames.PRINTED_LINE.matcher(clean);
    if (output.matches()) {
      write("output", "item", output.group(1), "label", output.group(2), "text", output.group(3));
    } else {
      write("notice", "text", clean);
    }
  }

  /** Writes the error that ends the command. */
  public void error(String text) {
    write("error", "text", TerminalText.clean(text));
  }

  /** Writes a notice about files that were thrown away, which a client must never hold back. */
  public void loss(String text) {
    write("loss", "text", TerminalText.clean(text));
  }

  /** Writes why a worker cannot start. A later error may refer to that. */
  public void cause(String text) {
    write("cause", "text", TerminalText.clean(text));
  }
}
