package io.gleaner.coordinator.output;

import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.output.OutputPlace.Shown;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes items' outputs to standard output, each whole and byte for byte: a missing last newline
 * stays missing, as with GNU parallel. Small ones are written together.
 */
public final class OutputPrinter implements AutoCloseable {
  private static final int TOGETHER_BYTES = 1 << 16;
  private static final Pattern LINE = Pattern.compile("[^\n]++\n?|\n");

  private final OutputStream out;
  private final boolean tag;
  private final Screen screen;
  private final OutputPlace place;
  private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
  private Shown shown;

  /**
   * Prints to a stream that reports errors, so not to {@code System.out}, which hides them.
   *
   * @param tag put the item and a tab before each line, as {@code parallel --tag} does
   * @param place what the stream leads to; closed with this
   */
  public OutputPrinter(OutputStream out, boolean tag, Screen screen, OutputPlace place) {
    this.out = out;
    this.tag = tag;
    this.screen = screen;
    this.place = place;
    this.shown = place.shown();
  }

  Shown shown() {
    return shown;
  }

  /** Prints an item's output, at the latest with the next flush: then {@code now} is shown. */
  public void print(Bytes item, Bytes output, Shown now) {
    byte[] bytes = (tag ? tagged(name(item), output) : output).array();
    if (waiting.size() + bytes.length > TOGETHER_BYTES) {
      flush();
    }
    if (bytes.length > TOGETHER_BYTES) {
      write(bytes);
      shown = now;
      flush();
    } else {
      waiting.writeBytes(bytes);
      shown = now;
    }
  }

  /** Says that more is shown, without any output. */
  void pass(Shown now) {
    shown = now;
  }

  /** Writes what waits, all of it, before it returns. */
  public void flush() {
    if (waiting.size() > 0) {
      write(waiting.toByteArray());
      waiting.reset();
    }
    place.wrote(shown);
  }

  private void write(byte[] bytes) {
    int there = place.begin(bytes);
    if (there == bytes.length) {
      return;
    }
    try {
      screen.makeRoomFor(
          () -> {
            out.write(bytes, there, bytes.length - there);
            out.flush();
            return bytes[bytes.length - 1] == '\n';
          });
    } catch (IOException e) {
      throw FileErrors.isBrokenPipe(e)
          ? new OutputClosedException(e)
          : FileErrors.writing("standard output", e);
    }
  }

  /** The values of a combination with a space between them, as GNU parallel has it. */
  public static Bytes name(Bytes item) {
    if (item.size() == 0 || item.array()[0] != '[') {
      return item;
    }
    Columns columns = Columns.of(item);
    // Another array is somebody's own JSON.
    return columns.item().equals(item)
        ? Bytes.latin1(String.join(" ", columns.values().stream().map(Bytes::latin1).toList()))
        : item;
  }

  /** Returns an output with a label and a tab before each line. */
  public static Bytes tagged(Bytes label, Bytes output) {
    String tag = Matcher.quoteReplacement(label.latin1() + "\t");
    return Bytes.latin1(LINE.matcher(output.latin1()).replaceAll(tag + "$0"));
  }

  /** Writes nothing more, not even what waits. */
  @Override
  public void close() {
    place.close();
  }

  /** Nobody reads our standard output any more, as behind {@code head}: the run is to stop. */
  public static final class OutputClosedException extends GleanerException {
    private static final long serialVersionUID = 1L;

    OutputClosedException(Throwable cause) {
      super(ErrorKind.PERMANENT, "Standard output was closed by its reader.", cause);
    }
  }

  /** What stands in the way of printing: a progress line on the same terminal. */
  @FunctionalInterface
  public interface Screen {
    /** Nothing stands in the way. */
    Screen NONE = Output::write;

    @FunctionalInterface
    interface Output {
      /** Prints it, from the start of an empty line; returns whether it ended with a newline. */
      boolean write() throws IOException;
    }

    /** Makes room, lets the output be written, and puts back what was there. */
    void makeRoomFor(Output output) throws IOException;
  }
}
