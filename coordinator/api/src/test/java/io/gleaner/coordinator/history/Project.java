package io.gleaner.coordinator.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The user's folder, with the list, the script, the inputs and the outputs. An item's result is one
 * line with its cells and the versions of the script and of its inputs, so a stale result differs
 * from a fresh one.
 */
public final class Project {
  public static final String LIST = "list.csv";
  public static final String SCRIPT = "work.sh";
  public static final String TABLE = "results.csv";

  /** The version of an input that does not exist. */
  static final String GONE = "gone";

  private final Path root;
  private final Shape shape;

  /** The last content of each input file, also of those that were deleted. */
  private final Map<String, String> inputs = new TreeMap<>();

  private Sheet sheet = Sheet.EMPTY;
  private String script = "";

  Project(Path root, Shape shape) {
    this.root = root;
    this.shape = shape;
  }

  /** Returns the absolute path of a file, which may have placeholders. */
  public Path path(String name) {
    return root.resolve(name);
  }

  /** Returns the form of the command. */
  public Shape shape() {
    return shape;
  }

  /** Returns the words of the command. */
  public List<String> command() {
    List<String> words =
        List.of("sh", path(SCRIPT).toString(), "{name}", "{level}", "{reads}", "{output}");
    return shape.output() ? words : words.subList(0, words.size() - 1);
  }

  /** Returns the value of {@code --output}. */
  public Optional<String> outputTemplate() {
    return Optional.of(path(output("{name}")).toString()).filter(it -> shape.output());
  }

  /** Returns the values of {@code --when-newer}. */
  public List<String> inputTemplates() {
    return declared(new Sample("{name}", "{level}", "{reads}")).stream()
        .map(it -> path(it).toString())
        .toList();
  }

  static String output(String name) {
    return "out/" + name + ".txt";
  }

  List<String> declared(Sample sample) {
    return switch (shape.inputs()) {
      case NONE -> List.of();
      case FILE, FOLDER -> List.of("in/" + sample.reads());
      case TWO_FILES -> List.of("in/" + sample.reads(), "in/" + sample.level());
    };
  }

  /** Returns the file that the script reads for a declared input. */
  String fileOf(String input) {
    return shape.inputs() == Shape.Inputs.FOLDER ? input + "/deep/data" : input;
  }

  List<String> inputVersions(Sample sample) {
    return declared(sample).stream().map(it -> read(fileOf(it)).orElse(GONE)).toList();
  }

  /** Returns whether the script would fail now. */
  boolean fails(Sample sample) {
    return Files.exists(path("broken/" + sample.name())) || inputVersions(sample).contains(GONE);
  }

  /** Returns the line that the script prints in a {@link #freshCopy}, or here if it succeeds. */
  String result(Sample sample) {
    return declared(sample).stream()
        .map(it -> inputs.getOrDefault(it, GONE))
        .collect(Collectors.joining("", sample + " " + script, ";"));
  }

  Sheet sheet() {
    return sheet;
  }

  void setSheet(Sheet next) {
    sheet = next;
    write(LIST, next.csv());
  }

  String script() {
    return script;
  }

  /**
   * Writes the script. It calls the functions of hooks.sh, which a driver that runs it provides.
   */
  void setScript(String version) {
    script = version;
    String files =
        declared(new Sample("$1", "$2", "$3")).stream()
            .map(this::fileOf)
            .collect(Collectors.joining(" "));
    write(
        SCRIPT,
        """
        . ./hooks.sh
        data=$(cat /dev/null %s) && [ ! -e "broken/$1" ] || { started "$1 $2 $3 fails"; exit 9; }
        started "$1 $2 $3 succeeds"
        echo "$1 $2 $3 %s$data;" | tee ${4:+"$4"}
        """
            .formatted(files, version));
  }

  void setInput(String input, String version, Instant modified) {
    inputs.put(input, version);
    write(path(fileOf(input)), version, modified);
  }

  /**
   * Returns a folder with the same list, script and inputs, in which nothing is deleted or fails.
   */
  Project freshCopy(Path folder) {
    Project copy = new Project(folder, shape);
    copy.setSheet(sheet);
    copy.setScript(script);
    inputs.forEach((input, version) -> copy.setInput(input, version, Instant.now()));
    return copy;
  }

  /** Returns the text of a file, if it exists. */
  public Optional<String> read(String name) {
    try {
      return Files.exists(path(name))
          ? Optional.of(Files.readString(path(name)))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates or replaces a file. */
  public void write(String name, String text) {
    write(path(name), text, Instant.now());
  }

  /**
   * Sets the time too, because the file system's clock is too coarse to order a history's steps.
   */
  static void write(Path file, String text, Instant modified) {
    try {
      Files.createDirectories(file.getParent());
      Files.setLastModifiedTime(Files.writeString(file, text), FileTime.from(modified));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a file or a folder, if it exists. */
  public static void delete(Path path) {
    try (Stream<Path> tree = Files.exists(path) ? Files.walk(path) : Stream.empty()) {
      for (Path entry : tree.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(entry);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
