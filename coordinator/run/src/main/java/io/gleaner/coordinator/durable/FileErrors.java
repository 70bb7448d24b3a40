package io.gleaner.coordinator.durable;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;

/** Turns a file system's exceptions into sentences for a person. */
public final class FileErrors {
  private FileErrors() {}

  /** An error while writing {@code what}, as a missing permission; nothing mends itself. */
  public static GleanerException writing(Object what, IOException cause) {
    return GleanerException.permanent(
        "Cannot write " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }

  /** Whether nobody reads any more. The text is the C library's; Java has no other sign of it. */
  public static boolean isBrokenPipe(IOException error) {
    String text = String.valueOf(error.getMessage());
    try (Pipe.SinkChannel unread = unreadPipe()) {
      unread.write(ByteBuffer.allocate(1));
    } catch (IOException broken) {
      // The C library may speak another language.
      if (text.equals(broken.getMessage())) {
        return true;
      }
    }
    return text.contains("Broken pipe");
  }

  private static Pipe.SinkChannel unreadPipe() throws IOException {
    Pipe pipe = Pipe.open();
    pipe.source().close();
    return pipe.sink();
  }

  /** An error while reading {@code what}, after it could be opened. */
  public static GleanerException reading(Object what, IOException cause) {
    return GleanerException.permanent(
        "Cannot read " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }

  /** {@code what} cannot even be opened: the person named the wrong thing or lacks a permission. */
  public static GleanerException opening(Object what, IOException cause) {
    return GleanerException.configuration(
        "Cannot open " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }
}
