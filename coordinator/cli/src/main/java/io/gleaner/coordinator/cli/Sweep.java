package io.gleaner.coordinator.cli;

import static io.gleaner.coordinator.cli.CommonOptions.require;

import io.gleaner.coordinator.fill.Combinations;
import io.gleaner.coordinator.fill.FileItemSource;
import io.gleaner.coordinator.fill.ItemCursor;
import io.gleaner.coordinator.fill.ItemCut;
import io.gleaner.coordinator.report.Terminal;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.process.RawArguments;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sources of items on the command line, as GNU parallel takes them: {@code ::: VALUE...} is one,
 * {@code :::: FILE...} one for each file. With a plus behind its sign a source goes along with the
 * one before, value by value, as far as the shorter one.
 *
 * @param sources each a list of rows
 * @param cut how files are cut, and how many values are one item
 */
record Sweep(List<List<List<Bytes>>> sources, ItemCut cut) {
  /** Whether all there is is one file: its items need no memory. */
  static boolean isFile(List<String> words) {
    return words.size() == 2 && words.get(0).startsWith("::::");
  }

  /** Reads the last words of the command line, from the first sign on; refuses an empty source. */
  static Combinations read(List<String> words, ItemCut cut) {
    Sweep sweep = new Sweep(new ArrayList<>(), cut);
    List<Bytes> raw = RawArguments.last(words);
    for (int from = 0; from < words.size(); ) {
      String sign = words.get(from);
      int to = from + 1 + GleanerMain.sweepBegins(words.subList(from + 1, words.size()));
      require(
          to > from + 1,
          "Behind %s there is nothing: give it values, or leave it out.".formatted(sign));
      boolean linked = sign.endsWith("+");
      if (sign.startsWith("::::")) {
        words.subList(from + 1, to).forEach(file -> sweep.add(sweep.lines(file), linked));
      } else {
        sweep.add(raw.subList(from + 1, to), linked);
      }
      from = to;
    }
    return sweep.combinations();
  }

  private List<Bytes> lines(String file) {
    require(
        !file.equals("-") || !Terminal.isStandardInput(),
        ":::: - reads standard input, which is a terminal: pipe the values in.");
    List<Bytes> lines = new ArrayList<>();
    ItemCut plain = new ItemCut(cut.format(), cut.maxItemBytes());
    Path path = Path.of(file.equals("-") ? "/dev/stdin" : file);
    try (ItemCursor items = plain.read(FileItemSource.stream(path), file, first -> {})) {
      for (WorkItem line = items.next(); line != null; line = items.next()) {
        lines.add(line.body());
      }
    }
    require(!lines.isEmpty(), file + " is empty: with it there is no combination.");
    return lines;
  }

  private void add(List<Bytes> values, boolean linked) {
    if (!linked || sources.isEmpty()) {
      sources.add(values.stream().map(List::of).toList());
      return;
    }
    List<List<Bytes>> before = sources.remove(sources.size() - 1);
    sources.add(
        IntStream.range(0, Math.min(before.size(), values.size()))
            .mapToObj(i -> Stream.concat(before.get(i).stream(), Stream.of(values.get(i))).toList())
            .toList());
  }

  private Combinations combinations() {
    boolean single = sources.size() == 1 && sources.get(0).get(0).size() == 1;
    if (cut.together() == 1) {
      return new Combinations(sources, cut, !single);
    }
    require(
        single,
        "-N takes several values of one source for a command, and here are several sources.");
    List<Bytes> values = sources.get(0).stream().flatMap(List::stream).toList();
    List<List<Bytes>> rows = new ArrayList<>();
    for (int i = 0; i < values.size(); i += cut.together()) {
      rows.add(values.subList(i, Math.min(values.size(), i + cut.together())));
    }
    return new Combinations(List.of(rows), cut, true);
  }
}
