package io.gleaner.coordinator.results.output;

import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells a table that this Job wrote from any other. A table does not name its Job, so the digest of
 * the last one written is noted in the Job's state folder.
 */
final class TableOwnership {
  private final Path table;
  private final Path note;
  private String reportedDigest = "";

  /** Creates it for a table; {@code notes} gives the path of the Job's note with a given name. */
  TableOwnership(Path table, Function<String, Path> notes) {
    this.table = table;
    byte[] path = table.toString().getBytes(StandardCharsets.UTF_8);
    this.note =
        notes.apply("table-" + HexFormat.of().formatHex(Sha256.newDigest().digest(path), 0, 8));
  }

  /**
   * Returns true, once for each content, if the file holds a table that this Job did not write.
   *
   * @param ownTable writes what an earlier release, which kept no note, would have left there
   */
  boolean discoversForeignTable(Consumer<Consumer<byte[]>> ownTable) {
    try {
      if (!Files.isRegularFile(table) || Files.size(table) == 0) {
        return false;
      }
      String digest = digestOfTable();
      String own =
          Files.exists(note) ? Bytes.wrap(Files.readAllBytes(note)).text() : digestOf(ownTable);
      boolean discovered = !digest.equals(own) && !digest.equals(reportedDigest);
      reportedDigest = digest;
      return discovered;
    } catch (IOException e) {
      throw FileErrors.reading(table, e);
    }
  }

  /** Notes that the table in the file is this Job's. */
  void claim() {
    try {
      Files.writeString(note, digestOfTable());
    } catch (IOException e) {
      // The table is written. Without the note, the next run only prints a needless notice.
    }
  }

  private String digestOfTable() throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (InputStream in = new DigestInputStream(Files.newInputStream(table), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static String digestOf(Consumer<Consumer<byte[]>> content) {
    MessageDigest digest = Sha256.newDigest();
    content.accept(digest::update);
    return HexFormat.of().formatHex(digest.digest());
  }
}
