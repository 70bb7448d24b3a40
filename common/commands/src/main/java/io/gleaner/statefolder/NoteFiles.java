package io.gleaner.statefolder;

import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Reads and writes the small text files of a {@link StateFolder}. A note with a checksum begins
 * with a line that has the word {@code gleaner-note} and the CRC-32C of the rest.
 *
 * <p>Releases before 0.4.0 wrote no checksums. A Job therefore lists the checked notes that it has
 * written in {@code notes-UID}, and a listed note that is absent or has no checksum is damaged.
 */
final class NoteFiles {
  private static final String TITLE = "gleaner-note ";

  private NoteFiles() {}

  static Note read(Path file) {
    String text;
    try {
      text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (NoSuchFileException e) {
      return new Note.Absent();
    } catch (IOException e) {
      return new Note.Damaged(file);
    }
    if (!text.startsWith(TITLE)) {
      return text.startsWith("\0") ? new Note.Damaged(file) : new Note.Present(text, false);
    }
    String content = text.substring(text.indexOf('\n') + 1);
    return text.equals(withChecksum(content))
        ? new Note.Present(content, true)
        : new Note.Damaged(file);
  }

  private static String withChecksum(String content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.getBytes(StandardCharsets.UTF_8));
    return TITLE + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n" + content;
  }

  /**
   * Writes a draft of each note, syncs those that are declared durable, renames them in the order
   * of the map, and then syncs the folder once.
   */
  static Path write(Path folder, Map<String, String> notes) throws IOException {
    List<DraftFile> drafts = new ArrayList<>();
    try {
      List<Path> toSync = new ArrayList<>();
      for (Map.Entry<String, String> note : notes.entrySet()) {
        StateEntry.Durability durability =
            StateEntry.of(note.getKey())
                .map(StateEntry::durability)
                .orElse(StateEntry.Durability.HINT);
        // A temporary file gives access only to the owner.
        Path target = folder.resolve(note.getKey());
        OwnPath draft =
            OwnPath.createTempFile(
                Objects.requireNonNull(target.getParent()),
                String.valueOf(target.getFileName()),
                StateEntry.DRAFT.fileName());
        drafts.add(new DraftFile(draft, target));
        String text = note.getValue();
        Files.writeString(draft.path(), durability.hasChecksum() ? withChecksum(text) : text);
        if (durability.isSynced()) {
          toSync.add(draft.path());
        }
      }
      // With all drafts written, a journaling file system commits them with the first sync.
      for (Path draft : toSync) {
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.WRITE)) {
          channel.force(false);
        }
      }
      for (DraftFile draft : drafts) {
        draft.commit();
      }
      if (!toSync.isEmpty()) {
        BulkFile.syncFolder(folder);
      }
      return folder;
    } finally {
      for (DraftFile draft : drafts) {
        draft.close();
      }
    }
  }
}
