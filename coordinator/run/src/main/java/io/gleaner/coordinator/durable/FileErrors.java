package io.gleaner.coordinator.durable;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import org.jspecify.annotations.Nullable;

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
    return text.contains("Broken pipe") || text.equals(ofBrokenPipe());
  }

  /** In the language that the C library speaks here. */
  private static @Nullable String ofBrokenPipe() {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        while (true) {
          // A command that is just being started has the other end for a moment.
          sink.write(ByteBuffer.allocate(1 << 16));
        }
      }
    } catch (IOException broken) {
      return broken.getMessage();
    }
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
