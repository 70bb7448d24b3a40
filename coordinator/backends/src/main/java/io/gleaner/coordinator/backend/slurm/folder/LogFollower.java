package io.gleaner.coordinator.backend.slurm.folder;

import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes on the lines that a node appends to a file, and keeps a copy of the file. */
public final class LogFollower {
  private static final Logger LOG = LoggerFactory.getLogger(LogFollower.class);
  private static final int MAX_LINE_BYTES = 64 * 1024;

  /** Limits one read, so that a talkative worker cannot hold up the run. */
  private static final int MAX_READ_BYTES = 1024 * 1024;

  private final Path file;
  private final Path copy;
  private final Consumer<String> lines;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private long offset;

  public LogFollower(Path file, Path copy, Consumer<String> lines) {
    this.file = file;
    this.copy = copy;
    this.lines = lines;
    // An earlier run has already passed on what is in the copy.
    this.offset = copy.toFile().length();
  }

  /** Returns whether the file has anything that was not passed on yet. */
  public boolean hasUnread() {
    return file.toFile().length() > offset;
  }

  /** Passes on some of the new lines. Returns true if there may be more. */
  public boolean read() {
    byte[] bytes;
    // The file is opened each time, because only that makes NFS show what another machine wrote.
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      in.skipNBytes(offset);
      bytes = in.readNBytes(MAX_READ_BYTES);
    } catch (IOException e) {
      LOG.debug("{} cannot be read", file, e);
      return false;
    }
    offset += bytes.length;
    keep(bytes);
    for (byte each : bytes) {
      if (each == '\n' || line.size() == MAX_LINE_BYTES) {
        endLine();
      }
      if (each != '\n') {
        line.write(each);
      }
    }
    return bytes.length == MAX_READ_BYTES;
  }

  /** Passes on all that is left, including a last line without a newline. */
  public void finish() {
    boolean more = true;
    while (more) {
      more = read();
    }
    if (line.size() > 0) {
      endLine();
    }
  }

  private void endLine() {
    lines.accept(line.toString(StandardCharsets.UTF_8));
    line.reset();
  }

  private void keep(byte[] bytes) {
    if (bytes.length > 0) {
      try (OutputStream out = new FileOutputStream(copy.toFile(), /* append= */ true)) {
        out.write(bytes);
      } catch (IOException e) {
        LOG.debug("{} cannot be written", copy, e);
      }
    }
  }
}
