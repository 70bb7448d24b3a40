package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.TreeVersion;
import io.gleaner.shell.ShellScript;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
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
  private final List<Path> first = new ArrayList<>();
  private @Nullable Path commonFolder;
  private long count;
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
    count++;
    bytes += TreeVersion.size(copy.path());
    if (first.size() < MAX_COPIES_NAMED) {
      first.add(copy.path());
    }
    Path folder = commonFolder == null ? copy.path().getParent() : commonFolder;
    while (folder != null && !copy.path().startsWith(folder)) {
      folder = folder.getParent();
    }
    commonFolder = folder;
  }

  void finish() {
    if (count == 0) {
      return;
    }
    String total =
        "kept of what outputs have replaced: %s, %s in all. "
            .formatted(count == 1 ? "1 copy" : Texts.number(count) + " copies", Texts.size(bytes));
    notices.accept(
        total
            + (count <= MAX_COPIES_NAMED
                ? "To free that space, run: rm -r "
                    + first.stream().map(CopyReport::quoted).collect(Collectors.joining(" "))
                : "This lists them with any older ones, and removes them if you add -exec rm -r {} +: find %s -name '*.replaced*' -prune"
                    .formatted(quoted(Objects.requireNonNull(commonFolder)))));
  }

  private static String quoted(Path path) {
    return ShellScript.quote(path.toString());
  }
}
