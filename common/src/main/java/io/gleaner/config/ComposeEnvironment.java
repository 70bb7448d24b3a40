package io.gleaner.config;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the shipped compose file tells its containers. The Kubernetes component {@code job} sets
 * some of the same variables. They are variables and not options, because an older image would
 * refuse an option that it does not know.
 */
public record ComposeEnvironment(Map<String, String> env) {

  private static final String PREFIX = "GLEANER_COMPOSE_";
  private static final String WORKERS = PREFIX + "WORKERS";
  private static final String OVERLAY = "GLEANER_OVERLAY";
  private static final String IMAGE = "GLEANER_COMMAND_IMAGE";

  /** Returns whether the compose file has started this process. */
  public boolean isPresent() {
    return env.containsKey(WORKERS);
  }

  /** Returns how advice is worded for whoever has started this process. */
  public FrontEnd frontEnd() {
    if (isPresent()) {
      return FrontEnd.COMPOSE;
    }
    return env.containsKey(OVERLAY) ? FrontEnd.OVERLAY : FrontEnd.RUN;
  }

  /** Returns the Kubernetes namespace of the overlay that has started this coordinator. */
  public String overlayNamespace() {
    return env.getOrDefault(OVERLAY + "_NAMESPACE", "gleaner");
  }

  /** Returns whether compose has started workers, so that no others are expected. */
  public boolean startsWorkers() {
    return !env.getOrDefault(WORKERS, "0").equals("0");
  }

  /** Returns the name of the image in which the commands run, or an empty text. */
  public String image() {
    return env.getOrDefault(IMAGE, "");
  }

  /** Returns whether the coordinator was given this option in {@code FILL_OPTIONS}. */
  public boolean fillsWith(String option) {
    return Stream.of(value("FILL_OPTIONS").split("\\s+", -1))
        .anyMatch(word -> word.equals(option) || word.startsWith(option + "="));
  }

  /**
   * Returns whether the items are the rows of a table, which then takes the place of {@code ITEMS}.
   */
  public boolean hasTable() {
    return isPresent() && fillsWith("--csv");
  }

  /**
   * Returns whether the items are the messages of a queue, which takes the place of {@code ITEMS}.
   */
  public boolean hasQueue() {
    return isPresent() && fillsWith("--from-queue");
  }

  /** Returns the file with the URI of the virtual host to which producers publish. */
  public Optional<String> fromBrokerFile() {
    return Optional.of(value("FROM_BROKER_FILE")).filter(file -> !file.isEmpty());
  }

  /** Returns the default folder of message logs, which without compose is the working folder. */
  public Path messageFolder() {
    return Path.of(value("MESSAGE_FOLDER"));
  }

  /**
   * Returns {@code COMMAND} if it is a shell line, of which compose has passed only these words.
   * Other words come from a compose file of the user's, which has replaced the command.
   */
  public Optional<String> shellLine(List<String> words) {
    String line = value("COMMAND");
    return operatorIn(line)
        .filter(operator -> letters(line).startsWith(letters(String.join("", words))))
        .map(operator -> line);
  }

  /**
   * Throws a configuration error if compose has dropped a part of a variable other than the
   * command.
   */
  public void requireWholeOptions() {
    for (String name :
        isPresent() ? List.of("JOB", "FILL_OPTIONS", "WORKER_OPTIONS") : List.<String>of()) {
      Optional<Character> operator = operatorIn(value(name));
      if (operator.isPresent()) {
        throw GleanerException.configuration(
            "%s has an unquoted '%s', and compose drops everything from there on. Put quotes around that word, inside the variable's value."
                .formatted(name, operator.get()));
      }
    }
  }

  private String value(String name) {
    return env.getOrDefault(PREFIX + name, "");
  }

  /** Returns the first unquoted character at which compose stops splitting a text into words. */
  private static Optional<Character> operatorIn(String text) {
    char quote = 0;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\\' && quote != '\'') {
        i++;
      } else if (quote != 0) {
        quote = next == quote ? 0 : quote;
      } else if (next == '\'' || next == '"') {
        quote = next;
      } else if (";&|<>".indexOf(next) >= 0) {
        return Optional.of(next);
      }
    }
    return Optional.empty();
  }

  /** Returns the characters that no version of compose changes when it splits a text into words. */
  private static String letters(String text) {
    // Some versions turn \n and \t into white space.
    return text.replaceAll("[\\Wnt]", "");
  }
}
