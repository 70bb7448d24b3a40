package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.results.output.Decoration;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import io.gleaner.process.Signals;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * What {@code --client} changes in {@code run} and {@code attach}, so that the Python package can
 * drive them through their standard streams.
 *
 * <p>The option's value is {@code PROTOCOL:PID}. The streams then carry the following:
 *
 * <ul>
 *   <li>Standard input has one item on each line, and then the byte 4.
 *   <li>Standard output has a frame for each result. Its big-endian header has the index (8 bytes),
 *       and the sizes of the output (8), the error (4, or -1 after a success) and the item (4). The
 *       error, the item and the output follow. The error's last line is {@code hosts:}, a space,
 *       and the hosts of the item's attempts, separated by tabs.
 *   <li>Standard error has the events of {@code ClientEvents}.
 * </ul>
 *
 * <p>{@code ClientReports} and {@code ClientSources} have further hidden options. In addition, the
 * package uses these three:
 *
 * <ul>
 *   <li>{@code run --client-extend} lets the input of a resumed Job go on after the stored items.
 *   <li>{@code delete --keep-client-files} keeps the package's files for a new Job of the same
 *       name.
 *   <li>{@code status --take-over} first replaces a silent owner of the state folder, because the
 *       package is about to run the Job.
 * </ul>
 */
final class ClientProtocol {

  /** Raise this, and {@code PROTOCOL} in the package, when a release changes what they exchange. */
  private static final int VERSION = 2;

  private static final byte END_OF_INPUT = 4;
  private static final int HEADER_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  private ClientProtocol() {}

  /** Returns the pid in the value of {@code --client}, or refuses a package of another release. */
  static long processOf(String client) {
    GleanerException.refuseIf(
        !client.matches(VERSION + ":[0-9]{1,18}"),
        "The Python package and the gleaner program are of different releases. Upgrade both to the same one.");
    return Long.parseLong(client.substring(client.indexOf(':') + 1));
  }

  /**
   * Makes this process stop as on SIGTERM when the client dies. A closed pipe would not show that,
   * because a process that the client has forked keeps the pipe open.
   */
  static void stopWith(long client) {
    Background.repeat(
        "client",
        POLL_INTERVAL,
        new StopSignal(),
        () -> {
          if (!descendsFrom(ProcessHandle.current(), client)) {
            Signals.raise("TERM");
          }
        });
  }

  private static boolean descendsFrom(ProcessHandle process, long ancestor) {
    return process.pid() == ancestor
        || process.parent().filter(parent -> descendsFrom(parent, ancestor)).isPresent();
  }

  /**
   * Returns the input up to its end mark. A pipe that closes without the mark is an error, so that
   * the death of the client never seals the Job with some of its items.
   */
  static InputStream untilEndMark(InputStream pipe) {
    return new FilterInputStream(pipe) {
      private boolean ended;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        if (ended) {
          return -1;
        }
        int count = in.read(buffer, offset, length);
        if (count < 0) {
          throw GleanerException.permanent("The calling program ended before its last item.");
        }
        ended = count > 0 && buffer[offset + count - 1] == END_OF_INPUT;
        if (!ended) {
          return count;
        }
        return count > 1 ? count - 1 : -1;
      }
    };
  }

  /**
   * Returns what precedes an output: the index, the output's size, and the sizes and bytes of the
   * error and the item. A successful result has neither of those, and its error's size is -1.
   */
  static Decoration frame(ItemResult result) {
    Bytes error = result.done() ? Bytes.EMPTY : Bytes.utf8(reason(result));
    Bytes item = result.done() ? Bytes.EMPTY : result.item();
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES + error.size() + item.size())
            .putLong(result.index())
            .putLong(result.outputSize())
            .putInt(result.done() ? -1 : error.size())
            .putInt(item.size())
            .put(error.array())
            .put(item.array());
    return new Decoration(Bytes.wrap(header.array()), null);
  }

  /** Returns the error and a last line with the hosts. */
  private static String reason(ItemResult result) {
    return result.error() + "\nhosts: " + String.join("\t", result.hosts());
  }
}
