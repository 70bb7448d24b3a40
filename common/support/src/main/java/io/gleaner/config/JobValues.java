package io.gleaner.config;

import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the values that describe a Job under the shipped compose file or in a Kubernetes overlay,
 * such as {@code COMMAND} and {@code FILL_OPTIONS}. They come as variables.
 *
 * <p>Compose also splits the values into a service's arguments, but drops backslashes and all that
 * follows an operator. Its words are replaced for such a value, and stand for any other.
 */
public record JobValues(Map<String, String> env) {

  /**
   * Begins the argument with which an overlay's script passes its default options, quoted as for a
   * shell. Unlike a variable, it does not reach a Gleaner that a command or a hook starts.
   */
  private static final String DEFAULTS = "--overlay-defaults=";

  private static final String PREFIX = "GLEANER_COMPOSE_";
  private static final String WORKERS = PREFIX + "WORKERS";
  private static final String OVERLAY = "GLEANER_OVERLAY";
  private static final String POD_NAMESPACE = "GLEANER_POD_NAMESPACE";
  private static final String FILL_OPTIONS = "FILL_OPTIONS";
  private static final String WORKER_OPTIONS = "WORKER_OPTIONS";
  private static final Pattern NUMBERED_COLUMN = Pattern.compile("\\{-?\\d");

  /** Returns whether the compose file has started this process. */
  public boolean isCompose() {
    return env.containsKey(WORKERS);
  }

  /** Returns how advice is worded for whoever has started this process. */
  public FrontEnd frontEnd() {
    if (isCompose()) {
      return FrontEnd.COMPOSE;
    }
    if (!env.containsKey(OVERLAY)) {
      return env.containsKey(POD_NAMESPACE) ? FrontEnd.POD : FrontEnd.RUN;
    }
    return env.get(OVERLAY).equals("nightly") ? FrontEnd.NIGHTLY : FrontEnd.OVERLAY;
  }

  /** Returns the Kubernetes namespace of the manifests that have started this process. */
  public String overlayNamespace() {
    return env.getOrDefault(OVERLAY + "_NAMESPACE", env.getOrDefault(POD_NAMESPACE, "gleaner"));
  }

  /** Returns whether compose has started workers, so that no others are expected. */
  public boolean startsWorkers() {
    return !env.getOrDefault(WORKERS, "0").equals("0");
  }

  /** Returns the name of the image in which the commands run, or an empty text. */
  public String image() {
    return env.getOrDefault("GLEANER_COMMAND_IMAGE", "");
  }

  /** Returns the host's folder in which compose runs the commands, if it is known. */
  public Optional<String> folder() {
    return Optional.of(value("FOLDER"))
        .filter(folder -> !folder.isEmpty())
        .map(folder -> (folder + "/").replaceAll("/(\\.?/)+", "/"));
  }

  /** Returns the digest of the variables that the overlay sets, or an empty text if it has none. */
  public String variablesDigest() {
    return env.getOrDefault(OVERLAY + "_VARIABLES", "");
  }

  /**
   * Returns whether the compose file publishes the page's port although the user has named none.
   */
  public boolean hasDefaultPagePort() {
    return env.containsKey(PREFIX + "PAGE_PORT") && value("PAGE_PORT").isEmpty();
  }

  /** Returns whether the coordinator was given any of these options. */
  public boolean fillsWith(String... options) {
    return OptionWords.of(value(FILL_OPTIONS)).has(options) || startOptions().has(options);
  }

  /** Returns the options that {@code run-job} has set for this start. */
  public OptionWords startOptions() {
    return OptionWords.of(env.getOrDefault("GLEANER_START_OPTIONS", ""));
  }

  /** Returns whether a table or a queue takes the place of the list that compose always names. */
  public boolean replacesList() {
    return isCompose() && fillsWith("--csv", "--from-queue");
  }

  /** Returns whether the command gets columns as from {@code gleaner run}, even if it has {}. */
  public boolean givesColumns() {
    return switch (frontEnd()) {
      case COMPOSE -> fillsWith("--csv");
      case OVERLAY -> fillsWith("--csv", "--colsep", "--header");
      default -> false;
    };
  }

  /** Returns whether the workers of these values pass a batch of lines as one JSON argument. */
  public boolean passesBatchesAsJson() {
    String command = value("COMMAND");
    return (startsWorkers() || (!isCompose() && !command.isEmpty()))
        && !givesColumns()
        && !OptionWords.of(value(WORKER_OPTIONS))
            .has("--columns", "--stdin", "--handler", "--handler-classpath", "--python")
        && (command.contains("{}") || !NUMBERED_COLUMN.matcher(command).find());
  }

  /** Returns the file with the URI of the virtual host to which producers publish. */
  public Optional<String> fromBrokerFile() {
    return Optional.of(value("FROM_BROKER_FILE")).filter(file -> !file.isEmpty());
  }

  /** Returns the default folder of message logs, which without compose is the working folder. */
  public Path messageFolder() {
    return Path.of(value("MESSAGE_FOLDER"));
  }

  /** Returns the arguments of {@code gleaner fill} as the values mean them. */
  public List<String> fillArguments(List<String> given) {
    if (!hasDefaults(given)) {
      return withWholeOptions(given, FILL_OPTIONS);
    }
    return new OptionWords(given.subList(1, given.size()))
        .withStartOptions(startOptions())
        .withDefaults(defaults(given))
        .words();
  }

  /** Returns the arguments of {@code gleaner worker} with the options that the values mean. */
  public List<String> workerArguments(List<String> given) {
    int end = given.contains("--") ? given.indexOf("--") : given.size();
    List<String> command = given.subList(end, given.size());
    if (!hasDefaults(given)) {
      return concat(withWholeOptions(given.subList(0, end), WORKER_OPTIONS), command);
    }
    OptionWords options = new OptionWords(given.subList(1, end)).withDefaults(defaults(given));
    // Only the coordinator has the volume.
    List<String> implied = options.has("--output") ? List.of("--send-output") : List.of();
    return concat(options.withDefaults(implied).words(), command);
  }

  /**
   * Returns {@code COMMAND} if compose has not passed it faithfully: as one word if it is a shell
   * line. Words that do not resemble it come from a compose file that has replaced the command.
   */
  public Optional<List<String>> wholeCommand(List<String> given) {
    String line = value("COMMAND");
    List<String> whole = command();
    boolean isAltered =
        QuotedWords.of(line).operator().isPresent()
            ? letters(whole).startsWith(letters(given))
            : line.contains("\\") && letters(whole).equals(letters(given));
    return isAltered ? Optional.of(whole) : Optional.empty();
  }

  /** Returns the words of {@code WORKER_OPTIONS}. */
  public List<String> workerOptions() {
    return QuotedWords.of(value(WORKER_OPTIONS)).words();
  }

  /** Returns the words of {@code COMMAND}, which is one word if it is a shell line. */
  public List<String> command() {
    String line = value("COMMAND");
    QuotedWords split = QuotedWords.of(line);
    return split.operator().isPresent() ? List.of(line) : split.words();
  }

  /** Throws a configuration error if compose has cut a value other than the command. */
  public void requireWholeOptions() {
    for (String name :
        isCompose() ? List.of("JOB", FILL_OPTIONS, WORKER_OPTIONS) : List.<String>of()) {
      Optional<Character> operator = QuotedWords.of(value(name)).operator();
      if (operator.isPresent()) {
        throw GleanerException.configuration(
            "%s has an unquoted '%s', and compose drops everything from there on. Put quotes around that word, inside the variable's value."
                .formatted(name, operator.get()));
      }
    }
  }

  /** Replaces the last arguments if compose has made them from a value with a backslash. */
  private List<String> withWholeOptions(List<String> given, String name) {
    if (isCompose() && value(name).contains("\\")) {
      List<String> words = QuotedWords.of(value(name)).words();
      for (int start = 0; start < given.size(); start++) {
        if (letters(given.subList(start, given.size())).equals(letters(words))) {
          return concat(given.subList(0, start), words);
        }
      }
    }
    return given;
  }

  private static boolean hasDefaults(List<String> given) {
    return !given.isEmpty() && given.get(0).startsWith(DEFAULTS);
  }

  private static List<String> defaults(List<String> given) {
    return QuotedWords.of(given.get(0).substring(DEFAULTS.length())).words();
  }

  private String value(String name) {
    return env.getOrDefault(PREFIX + name, "");
  }

  /** Returns the characters that no version of compose changes when it splits a text into words. */
  private static String letters(List<String> words) {
    // Some versions turn \n and \t into white space.
    return String.join("", words).replaceAll("[\\Wnt]", "");
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
