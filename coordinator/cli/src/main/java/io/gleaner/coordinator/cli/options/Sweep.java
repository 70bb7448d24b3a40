package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.ValueSource;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sources of items on the command line, as GNU parallel takes them: each {@code -a FILE} is
 * one, {@code ::: VALUE...} is one, and {@code :::: FILE...} is one for each file. A plus after the
 * sign links a source to the previous one.
 */
public final class Sweep {
  private final List<Source> sources = new ArrayList<>();

  /** A file, or else the values themselves. */
  private record Source(@Nullable String file, List<Bytes> values, boolean linked) {}

  private Sweep() {}

  /** Parses the files of {@code -a} and the last words of the command line, from the first sign. */
  static Sweep parse(List<String> files, List<String> words) {
    Sweep sweep = new Sweep();
    files.forEach(file -> sweep.addFile(file, false));
    List<Bytes> raw = words.isEmpty() ? List.of() : RawArguments.last(words);
    for (int from = 0; from < words.size(); ) {
      String sign = words.get(from);
      int to = from + 1 + SweepSigns.indexIn(words.subList(from + 1, words.size()));
      require(
          to > from + 1,
          "Behind %s there is nothing: give it values, or leave it out.".formatted(sign));
      boolean linked = sign.endsWith("+");
      if (sign.startsWith("::::")) {
        words.subList(from + 1, to).forEach(file -> sweep.addFile(file, linked));
      } else {
        sweep.sources.add(new Source(null, raw.subList(from + 1, to), linked));
      }
      from = to;
    }
    return sweep;
  }

  private void addFile(String file, boolean linked) {
    sources.add(new Source(file, List.of(), linked));
  }

  boolean isEmpty() {
    return sources.isEmpty();
  }

  /** Returns the file if it is the only source. Its items need not be held in memory. */
  Optional<String> onlyFile() {
    return sources.size() == 1 ? Optional.ofNullable(sources.get(0).file()) : Optional.empty();
  }

  /** Returns whether a source is standard input or another file that can be read only once. */
  boolean hasPipe() {
    return sources.stream()
        .map(Source::file)
        .anyMatch(file ->
            file != null && (file.equals("-") || !FileItemSource.canReadAgain(Path.of(file))));
  }

  /** Reads all sources into memory. */
  List<ValueSource> read() {
    return sources.stream().map(Sweep::read).toList();
  }

  private static ValueSource read(Source source) {
    String file = source.file();
    if (file == null) {
      return new ValueSource.Arguments(source.values(), source.linked());
    }
    boolean standardInput = file.equals("-");
    require(
        !standardInput || !Terminal.isStandardInput(),
        "The source - is standard input, which is a terminal: pipe the values in.");
    Path path = Path.of(standardInput ? "/dev/stdin" : file);
    return ValueSource.Content.read(
        standardInput ? "standard input" : file, FileItemSource.stream(path), source.linked());
  }
}
