package io.gleaner.coordinator.revision;

import io.gleaner.command.ItemPath.Use;
import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.revision.NamedFileSurvey.Seen;
import io.gleaner.coordinator.revision.NamedFiles.Origin;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.RawPath;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds the kept items whose undeclared inputs have changed since they ended. The versions are
 * recorded like those of declared inputs, so declaring the files runs no further item.
 */
final class NamedFileCheck {
  /** The version of a file that has changed before it was recorded, which no file has. */
  static final long LOST_VERSION = 1;

  /** Allows for rounding, and for the clocks of a worker and a file server. */
  static final long CLOCK_TOLERANCE_MILLIS = 50;

  /**
   * How long before its attempt a file may seem to be written, if a file server's clock is late.
   */
  static final long CLOCK_SKEW_MILLIS = 2_000;

  /** How far a file server's clock may be ahead. */
  private static final long MAX_CLOCK_LEAD_MILLIS = 600_000;

  private final Work work;
  private final Stamps stamps;
  private final FileSurvey survey;
  private final NamedFileSurvey named;
  private final long latestEnd;

  NamedFileCheck(Work work, Stamps stamps, FileSurvey survey, long latestEnd) {
    this.work = work;
    this.stamps = stamps;
    this.survey = survey;
    this.latestEnd = latestEnd;
    this.named = new NamedFileSurvey(work, /* whileItemsRun= */ false);
  }

  /** Returns whether a file was modified after a time that a worker has taken. */
  static boolean isModifiedAfter(Seen seen, long millis) {
    return modifiedAt(seen) > millis + CLOCK_TOLERANCE_MILLIS && !isFromFuture(seen);
  }

  /** Returns whether a file's time is of no use, as after unpacking it in another time zone. */
  static boolean isFromFuture(Seen seen) {
    return modifiedAt(seen) > System.currentTimeMillis() + MAX_CLOCK_LEAD_MILLIS;
  }

  private static long modifiedAt(Seen seen) {
    return TimeUnit.NANOSECONDS.toMillis(seen.version().newest());
  }

  /** Returns the changed inputs of each item, and completes the stamps in memory. */
  List<List<FileChange>> changesOf(List<KeptItem> items) {
    List<List<Seen>> files =
        ParallelMap.apply(items, it -> named.inputs(it.item(), it.startedAt()));
    List<List<FileChange>> changes = new ArrayList<>();
    for (int at = 0; at < items.size(); at++) {
      KeptItem kept = items.get(at);
      changes.add(
          inputsAmong(files.get(at), kept).stream()
              .filter(seen -> hasChanged(kept, seen))
              .map(NamedFileCheck::changeOf)
              .toList());
    }
    return changes;
  }

  private static FileChange changeOf(Seen seen) {
    return new FileChange(
        Decision.State.INPUT_CHANGED,
        "its %s %s has changed"
            .formatted(
                seen.isGroup() && seen.file().origin() != Origin.WILDCARD ? "folder" : "file",
                Explanation.shown(seen.file().name())),
        seen.version().value());
  }

  /**
   * Leaves out what an item has made. A file that it has written still counts if it has no other
   * input, and so edits in place.
   */
  private List<Seen> inputsAmong(List<Seen> files, KeptItem kept) {
    List<Seen> possible = files.stream().filter(seen -> !isProduct(kept, seen)).toList();
    List<Seen> read =
        possible.stream().filter(seen -> seen.isGroup() || !isWritten(kept, seen)).toList();
    return read.isEmpty() && !work.hasInputsOfItems() ? possible : read;
  }

  private boolean isProduct(KeptItem kept, Seen seen) {
    if (seen.isGroup() && stamps.anyHas(StampJournal.made(seen.subject()), StampJournal.MADE)) {
      return true;
    }
    return isWritten(kept, seen)
        && (seen.file().use() == Use.PROBABLE_OUTPUT
            || seen.isShared()
            || (seen.file().origin() == Origin.TEMPLATE && NamedFiles.isLog(seen.file().name()))
            || stamps.severalHave(StampJournal.written(seen.subject())));
  }

  private boolean isWritten(KeptItem kept, Seen seen) {
    return stamps.has(kept.index(), StampJournal.written(seen.subject()));
  }

  private boolean hasChanged(KeptItem kept, Seen seen) {
    long recorded = stamps.get(kept.index(), seen.subject());
    return recorded == ItemRecord.UNKNOWN
        ? judgeByTime(kept, seen)
        : recorded != seen.value(isWritten(kept, seen));
  }

  /**
   * Records what the collector has not, and returns whether it has changed since its item ended.
   */
  private boolean judgeByTime(KeptItem kept, Seen seen) {
    int index = kept.index();
    // Other items may have written into a folder or a log.
    long end = seen.isGroup() || NamedFiles.isLog(seen.file().name()) ? latestEnd : kept.endedAt();
    boolean newer =
        stamps.watchesNamedFiles()
            && seen.file().use() != Use.PROBABLE_OUTPUT
            && isModifiedAfter(seen, end)
            && !survey.isOwn(RawPath.of(seen.file().name()));
    long start = kept.startedAt();
    boolean written =
        !newer && start > 0 && isModifiedAfter(seen, start - 2 * CLOCK_TOLERANCE_MILLIS);
    stamps.add(index, seen.subject(), newer ? LOST_VERSION : seen.value(written));
    if (written) {
      stamps.add(index, StampJournal.written(seen.subject()), seen.version().value());
      if (seen.isShared()) {
        stamps.add(index, StampJournal.made(seen.subject()), StampJournal.MADE);
      }
    }
    return newer;
  }
}
