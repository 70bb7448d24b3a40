package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.shell.ShellScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user what outputs have replaced and where it is kept: the first case of each kind at
 * once, and the total at the end.
 */
final class CopyReport {
  private static final int MAX_COPIES_NAMED = 3;

  private final Consumer<String> notices;
  private final Set<OutputPlacement.Reason> told = EnumSet.noneOf(OutputPlacement.Reason.class);
  private final List<Path> unlisted = new ArrayList<>();
  private @Nullable Path list;
  private long count;
  private long originals;
  private long bytes;

  CopyReport(Consumer<String> notices) {
    this.notices = notices;
  }

  void add(String item, OutputPlacement.Copy copy) {
    if (told.add(copy.reason())) {
      notices.accept(
          "%s has replaced %s, %s. The old one is kept as %s until %s."
              .formatted(
                  item,
                  copy.original(),
                  copy.reason().words,
                  copy.path().getFileName(),
                  copy.forGood() ? "you delete it" : "a refresh replaces it again"));
    }
    originals += copy.reason() == OutputPlacement.Reason.FOLDER ? 0 : 1;
    bytes += TreeVersion.size(copy.path());
    unlisted.add(copy.path());
    if (++count > MAX_COPIES_NAMED) {
      writeList();
    }
  }

  /**
   * Adds to a temporary file that names exactly these copies. A pattern of names could match the
   * user's own files.
   */
  private void writeList() {
    try {
      list = list == null ? Files.createTempFile("gleaner-copies-", "") : list;
      for (; !unlisted.isEmpty(); unlisted.remove(0)) {
        Files.write(
            list,
            Bytes.latin1(RawPath.name(unlisted.get(0)).latin1() + "\0").array(),
            StandardOpenOption.APPEND);
      }
    } catch (IOException e) {
      // The last line then names a few of the copies themselves.
    }
  }

  void finish() {
    if (count == 0) {
      return;
    }
    String removal =
        list != null && unlisted.isEmpty()
            ? "xargs -0 rm -r <" + quoted(list)
            : "rm -r "
                + unlisted.stream()
                    .limit(MAX_COPIES_NAMED)
                    .map(CopyReport::quoted)
                    .collect(Collectors.joining(" "));
    notices.accept(
        "kept of what outputs have replaced: %s, %s in all%s. To free that space, run: %s"
            .formatted(
                count == 1 ? "1 copy" : Texts.number(count) + " copies",
                Texts.size(bytes),
                originals == 0
                    ? ""
                    : "; %s may be your only copy of an input or an edit"
                        .formatted(Texts.number(originals)),
                removal));
  }

  private static String quoted(Path path) {
    return ShellScript.quote(path.toString());
  }
}
