package io.gleaner.worker.handler.posix;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FileActionTest {
  private static final List<Integer> CANDIDATES = List.of(3, 4, 5, 6, 7, 9, 63, 251);

  @Test
  void anyChoiceOfDescriptorsSurvivesUnderItsOwnNumbersInAFewSteps() {
    for (int choice = 0; choice < 1 << CANDIDATES.size(); choice++) {
      int bits = choice;
      List<Integer> kept =
          IntStream.range(0, CANDIDATES.size())
              .filter(at -> (bits >> at & 1) == 1)
              .mapToObj(CANDIDATES::get)
              .toList();
      List<FileAction> actions = FileAction.keepingOnly(kept);

      Map<Integer, Integer> files = apply(actions);

      assertThat(files.keySet())
          .containsExactlyElementsOf(Stream.concat(Stream.of(0, 1, 2), kept.stream()).toList())
          .containsExactlyElementsOf(files.values());
      assertThat(actions).hasSizeLessThanOrEqualTo(1 + 3 * kept.size());
    }
  }

  /** Returns the file behind each descriptor of a process that had file N open as descriptor N. */
  private static Map<Integer, Integer> apply(List<FileAction> actions) {
    TreeMap<Integer, Integer> files = new TreeMap<>();
    IntStream.range(0, 300).forEach(number -> files.put(number, number));
    for (FileAction action : actions) {
      if (action instanceof FileAction.Duplicate copy) {
        files.put(copy.to(), Objects.requireNonNull(files.get(copy.from())));
      } else if (action instanceof FileAction.Close close) {
        files.remove(close.descriptor());
      } else if (action instanceof FileAction.CloseFrom rest) {
        files.tailMap(rest.descriptor()).clear();
      }
    }
    return files;
  }
}
