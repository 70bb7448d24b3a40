package io.gleaner.faults.terminal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * What the shell has recorded about one command.
 *
 * @param began when the command started, as the machine's uptime in milliseconds
 * @param ended when the prompt returned, or -1
 * @param codes the exit code of each part of the pipeline; if a part was killed by Ctrl-C, the
 *     shell reports only one code, 130
 */
public record Marked(long began, long ended, List<Integer> codes) {
  private static final long NOT_YET = -1;

  /** Returns true if the prompt has returned. */
  public boolean over() {
    return ended != NOT_YET;
  }

  /** Reads all commands of a terminal, in order. A prompt that follows no command is ignored. */
  static List<Marked> all(Path marks) {
    List<Marked> all = new ArrayList<>();
    for (String line : lines(marks)) {
      List<String> words = Arrays.asList(line.split(" ", -1));
      long at = Math.round(Double.parseDouble(words.get(0)) * 1000);
      int last = all.size() - 1;
      if (words.get(1).equals("began")) {
        all.add(new Marked(at, NOT_YET, List.of()));
      } else if (last >= 0 && !all.get(last).over()) {
        List<Integer> codes =
            words.subList(2, words.size()).stream().map(Integer::valueOf).toList();
        all.set(last, new Marked(all.get(last).began(), at, codes));
      }
    }
    return all;
  }

  private static List<String> lines(Path marks) {
    try {
      if (!Files.exists(marks)) {
        return List.of();
      }
      String text = Files.readString(marks);
      // Ignore a last line that is still being written.
      return text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + marks, e);
    }
  }
}
