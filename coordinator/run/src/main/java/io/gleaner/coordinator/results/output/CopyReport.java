package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.failure.Notices;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells the user what outputs have replaced and where it is kept: the first case of each kind at
 * once, and the total at the end.
 */
public final class CopyReport {
  private static final int MAX_COPIES_NAMED = 3;

  private final Notices notices;
  private final Set<SetAside.Reason> told = EnumSet.noneOf(SetAside.Reason.class);
  private final List<Path> unlisted = new ArrayList<>();
  private @Nullable Path list;
  private long count;
  private long reported;
  private long irreplaceable;
  private long bytes;

  /** Creates a report without any copies. */
  public CopyReport(Notices notices) {
    this.notices = notices;
  }

  /** Notes a copy that was made for the item with this name. */
  public void add(String item, SetAside kept) {
    if (told.add(kept.reason())) {
      notices.say(
          "%s has replaced %s, %s. The old one is kept as %s until %s."
              .formatted(
                  item,
                  kept.original(),
                  kept.reason().words,
                  kept.copy().getFileName(),
                  kept.forGood() ? "you delete it" : "a refresh replaces it again"));
    }
    irreplaceable += kept.mayBeIrreplaceable() ? 1 : 0;
    bytes += TreeVersion.size(kept.copy());
    unlisted.add(kept.copy());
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

  /** Gives the total, unless there are no copies or it has been given already. */
  public void finish() {
    if (count == reported) {
      return;
    }
    reported = count;
    String removal =
        list != null && unlisted.isEmpty()
            ? "xargs -0 rm -r <" + quoted(list)
            : "rm -r "
                + unlisted.stream()
                    .limit(MAX_COPIES_NAMED)
                    .map(CopyReport::quoted)
                    .collect(Collectors.joining(" "));
    notices.say(
        "%s kept, %s in all.%s To free that space, run: %s"
            .formatted(
                count == 1
                    ? "1 replaced file or folder is"
                    : Texts.number(count) + " replaced files or folders are",
                Texts.size(bytes),
                warning(),
                removal));
  }

  private String warning() {
    if (irreplaceable == 0) {
      return "";
    }
    return " %s may be the only copy of your own data."
        .formatted(count == 1 ? "It" : Texts.number(irreplaceable) + " of them");
  }

  private static String quoted(Path path) {
    return ShellScript.quote(path.toString());
  }
}
