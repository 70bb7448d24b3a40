package io.gleaner.disk;

import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;

/** Converts file system exceptions into errors with readable messages. */
public final class FileErrors {
  private FileErrors() {}

  /**
   * Returns a permanent error for a failure to write {@code what}, such as a missing permission.
   */
  public static GleanerException writing(Object what, IOException cause) {
    return GleanerException.permanent(
        "Cannot write " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }

  /**
   * Returns whether a write failed because the reader closed the pipe. Java shows this only through
   * the C library's message text.
   */
  public static boolean isBrokenPipe(IOException error) {
    String text = String.valueOf(error.getMessage());
    return text.contains("Broken pipe") || text.equals(brokenPipeMessage());
  }

  /** Provokes a broken pipe to learn the C library's message for it in the current locale. */
  public static String brokenPipeMessage() {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        while (true) {
          // A child process that is just starting may briefly hold the read end, so keep writing
          // until the write fails.
          sink.write(ByteBuffer.allocate(1 << 16));
        }
      }
    } catch (IOException broken) {
      return String.valueOf(broken.getMessage());
    }
  }

  /** Returns a permanent error for a failure to read {@code what} after it was opened. */
  public static GleanerException reading(Object what, IOException cause) {
    return GleanerException.permanent(
        "Cannot read " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }

  /**
   * Returns a configuration error for a failure to open {@code what}, which usually means a wrong
   * path or a missing permission.
   */
  public static GleanerException opening(Object what, IOException cause) {
    return GleanerException.configuration(
        "Cannot open " + what + ": " + DiskSpace.reason(cause) + ".", cause);
  }
}
