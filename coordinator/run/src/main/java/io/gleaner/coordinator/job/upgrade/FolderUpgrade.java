package io.gleaner.coordinator.job.upgrade;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.upgrade.FrameReader.Frame;
import io.gleaner.coordinator.store.DeliveredResults;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts a Job's files of earlier releases. Most of the work is for release 0.1.0-SNAPSHOT
 * (2026-11-28): the copy of its input, and the outputs that {@code --keep-order} was holding back.
 * Each new file is written under another name and then renamed, so an interrupted conversion simply
 * starts again.
 *
 * <p>Files of results are converted when they are opened, because the user names some of them; see
 * {@code UnnumberedResults}.
 *
 * @param uid the Job's uid as it appears in file names
 */
public record FolderUpgrade(StateFolder folder, String uid) {
  private static final String SPOOL_TITLE = "gleaner-spool 1";
  private static final String HELD_TITLE = "gleaner-held 1";
  private static final String SHOWN_TITLE = "gleaner-shown 1";

  // The kinds of frames.
  private static final char ITEM = 'i';
  private static final char END = 'e';
  private static final char DONE = 'd';

  /**
   * Converts whatever is in an older format. Call it before opening the Job's files, because
   * reading a file gives up this process's lock on it.
   */
  public void run() {
    try {
      if (!hasOldSpool() && !Files.exists(file(StateEntry.OLD_HELD))) {
        return;
      }
      // File locks exclude other processes, but not other threads.
      synchronized (FolderUpgrade.class) {
        try (FileChannel lock =
            FileChannel.open(
                folder.file(StateEntry.UPGRADE_LOCK.fileName()),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
          lock.lock();
          convertSpool();
          convertHeldOutputs();
        }
      }
    } catch (IOException e) {
      throw FileErrors.writing(folder.path(), e);
    }
  }

  /**
   * Takes over the list that the Job with another uid has prepared for this one, if a release
   * before 0.3.0 has left it beside that Job's files instead of among its drafts.
   */
  public void adoptNextList(String earlierUid) {
    Path list = folder.file(StateEntry.NEXT_LIST.fileName("", earlierUid));
    try {
      folder.own().below(list).moveTo(folder.own().below(file(StateEntry.ITEMS)));
    } catch (NoSuchFileException e) {
      // The file never existed, or another process of this Job has already renamed it.
    } catch (IOException e) {
      throw FileErrors.writing(file(StateEntry.ITEMS), e);
    }
  }

  /** Deletes the list that a release before 0.3.0 has prepared for the next Job of this name. */
  public void discardNextList() {
    folder.delete(StateEntry.NEXT_LIST.fileName("", uid));
  }

  /**
   * Returns what release 0.1.0-SNAPSHOT (2026-11-28) had delivered of the Job's results.
   *
   * @param count how many results it had taken from the ledger
   */
  public DeliveredResults delivered(long count) {
    try {
      return readShown(count);
    } catch (IOException e) {
      throw FileErrors.reading(file(StateEntry.OLD_SHOWN), e);
    }
  }

  private boolean hasOldSpool() throws IOException {
    try (FrameReader old = FrameReader.open(file(StateEntry.ITEMS), SPOOL_TITLE)) {
      return old != null;
    }
  }

  /** The old spool has a frame for each item, and a last one if the input's end was seen. */
  private void convertSpool() throws IOException {
    try (FrameReader old = FrameReader.open(file(StateEntry.ITEMS), SPOOL_TITLE)) {
      if (old == null) {
        return;
      }
      try (DraftFile draft = draftOf(StateEntry.ITEMS);
          Spool spool = new Spool(draft.path())) {
        SingleItem input = new SingleItem();
        ItemCursor recording = spool.record(input).items();
        long index = 0;
        for (Frame frame = old.next();
            frame != null && (frame.kind() == ITEM || frame.kind() == END);
            frame = old.next()) {
          input.item = frame.kind() == END ? null : new WorkItem(index++, rest(frame.body()));
          recording.next();
        }
        spool.sync();
        draft.commitDurably();
      }
    }
  }

  /**
   * Copies the outputs that were held back to the start of the Job's result log, because the ledger
   * no longer has them. A frame holds an index, the item's length, the item and the output.
   */
  private void convertHeldOutputs() throws IOException {
    try (FrameReader old = FrameReader.open(file(StateEntry.OLD_HELD), HELD_TITLE)) {
      if (old != null && !Files.exists(file(StateEntry.RESULTS))) {
        DeliveredResults shown = readShown(0);
        try (DraftFile draft = draftOf(StateEntry.RESULTS);
            ResultLog log =
                ResultLog.open(draft.path(), folder.job().value(), EarlierResults.none(uid))) {
          long number = 0;
          for (Frame frame = old.next(); frame != null; frame = old.next()) {
            ItemResult result = heldResult(number, frame);
            int index = Math.toIntExact(result.index());
            // A printed output stayed in the file until that was compacted.
            if (!(result.done() ? shown.printedDone() : shown.printed()).get(index)) {
              log.accept(result);
              number++;
            }
          }
          log.sync();
          draft.commitDurably();
        }
      }
    }
    folder.own().below(file(StateEntry.OLD_HELD)).deleteFile();
  }

  private static ItemResult heldResult(long number, Frame frame) {
    boolean done = frame.kind() == DONE;
    long index = frame.body().getLong();
    byte[] item = new byte[frame.body().getInt()];
    frame.body().get(item);
    return new ItemResult(
        number,
        index,
        Bytes.wrap(item),
        /* attempt= */ 1,
        /* worker= */ "",
        done,
        /* exitCode= */ done ? 0 : -1,
        DeliveredResults.UNKNOWN_START,
        /* durationMillis= */ 0,
        rest(frame.body()),
        /* error= */ "",
        OutputFile.NONE,
        List.of());
  }

  /** A frame of the journal lists ranges of printed items, each as its first index and a count. */
  private DeliveredResults readShown(long count) throws IOException {
    BitSet printed = new BitSet();
    BitSet printedDone = new BitSet();
    try (FrameReader old = FrameReader.open(file(StateEntry.OLD_SHOWN), SHOWN_TITLE)) {
      if (old == null) {
        return new DeliveredResults(count, printed, printedDone);
      }
      for (Frame frame = old.next(); frame != null; frame = old.next()) {
        while (frame.body().hasRemaining()) {
          int from = Math.toIntExact(frame.body().getLong());
          int to = Math.toIntExact(from + frame.body().getLong());
          printed.set(from, to);
          if (frame.kind() == DONE) {
            printedDone.set(from, to);
          }
        }
      }
    }
    return new DeliveredResults(count, printed, printedDone);
  }

  private static Bytes rest(ByteBuffer body) {
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    return Bytes.wrap(bytes);
  }

  private DraftFile draftOf(StateEntry entry) throws IOException {
    return DraftFile.at(folder.own().child("upgrade.new"), file(entry));
  }

  private Path file(StateEntry entry) {
    return folder.file(entry.fileName("", uid));
  }

  /**
   * An input that is fed one item at a time, so that the copy of an incomplete spool is not marked
   * as complete.
   */
  private static final class SingleItem implements ItemCursor {
    private @Nullable WorkItem item;

    @Override
    public @Nullable WorkItem next() {
      return item;
    }
  }
}
