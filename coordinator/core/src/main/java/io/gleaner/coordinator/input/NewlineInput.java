package io.gleaner.coordinator.input;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Turns CRLF and CR line ends into LF. CR CR LF, which Windows programs write when they translate a
 * line end twice, is one line end too. A line ends at its first CR, without waiting for more input.
 */
final class NewlineInput extends ChunkedInput {
  private static final String REMOVED = "removed carriage returns";

  private final ChunkedInput in;
  private final InputReport report;
  private final boolean reportCrlf;

  /** How many CRs have just been read. Only the first has been passed on as a line end. */
  private long returns;

  /**
   * Creates the stream.
   *
   * @param reportCrlf false where white space at the end of a line is dropped anyway
   */
  NewlineInput(ChunkedInput in, InputReport report, boolean reportCrlf) {
    this.in = in;
    this.report = report;
    this.reportCrlf = reportCrlf;
  }

  @Override
  byte @Nullable [] nextChunk() throws IOException {
    byte[] chunk = in.readChunk();
    if (chunk == null || (returns == 0 && !hasReturn(chunk))) {
      return chunk;
    }
    if (reportCrlf) {
      report.altered(REMOVED);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream(chunk.length);
    for (byte next : chunk) {
      if (next == '\r') {
        if (returns++ == 0) {
          out.write('\n');
        }
      } else if (returns == 0) {
        out.write(next);
      } else if (next == '\n') {
        returns = 0;
      } else {
        report.altered(REMOVED);
        while (--returns > 0) {
          out.write('\n');
        }
        out.write(next);
      }
    }
    return out.toByteArray();
  }

  private static boolean hasReturn(byte[] chunk) {
    for (byte next : chunk) {
      if (next == '\r') {
        return true;
      }
    }
    return false;
  }
}
