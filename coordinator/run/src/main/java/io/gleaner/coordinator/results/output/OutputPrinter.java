package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.results.output.OutputPlace.Shown;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.ledger.ItemResult;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;

/**
 * Writes each item's output to standard output, whole and unchanged. As with GNU parallel, a
 * missing final newline is not added. Small outputs are buffered.
 */
public final class OutputPrinter implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final OutputStream out;
  private final boolean tag;
  private final Screen screen;
  private final OutputPlace place;
  private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();
  private Shown shown;

  /**
   * Creates a printer. The stream must throw on errors, which {@code System.out} does not.
   *
   * @param tag whether to put the item and a tab before each line, as {@code parallel --tag} does
   * @param place the record of what the stream has been given; this printer closes it
   */
  public OutputPrinter(OutputStream out, boolean tag, Screen screen, OutputPlace place) {
    this.out = out;
    this.tag = tag;
    this.screen = screen;
    this.place = place;
    this.shown = place.shown();
  }

  boolean hadBeforeRewriting(long index) {
    return place.hadBeforeRewriting(index);
  }

  Shown shown() {
    return shown;
  }

  /**
   * Prints an item's output, at the latest at the next flush. {@code now} says which results have
   * been shown once it is written.
   */
  public void print(Bytes item, Bytes output, Shown now) {
    byte[] bytes = (tag ? tagged(name(item), output) : output).array();
    if (waiting.size() + bytes.length > BUFFER_BYTES) {
      flush();
    }
    if (bytes.length > BUFFER_BYTES) {
      write(bytes);
      shown = now;
      flush();
    } else {
      waiting.writeBytes(bytes);
      shown = now;
    }
  }

  /**
   * Prints an output that is kept in a file, from the offset {@code from} on, piece by piece and
   * without anything in between.
   */
  void printLarge(ItemResult result, long from, Decoration decoration, Shown now) {
    flush();
    Decoration all = tag ? new Decoration(decoration.heading(), name(result.item())) : decoration;
    show(() -> {
      Pieces pieces = new Pieces();
      OutputStream decorated = all.begin(pieces);
      try (InputStream in = ResultOutput.open(result)) {
        in.skipNBytes(from);
        byte[] bytes = new byte[BUFFER_BYTES];
        for (int count; (count = read(in, bytes, result)) > 0; ) {
          decorated.write(bytes, 0, count);
        }
      }
      return pieces.finish();
    });
    shown = now;
    flush();
  }

  private static int read(InputStream in, byte[] bytes, ItemResult result) {
    try {
      return in.read(bytes);
    } catch (IOException e) {
      throw FileErrors.reading(result.large().name(), e);
    }
  }

  /** Advances the record of shown results without printing anything. */
  void pass(Shown now) {
    shown = now;
  }

  /** Writes all buffered output. */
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
    show(() -> {
      out.write(bytes, there, bytes.length - there);
      out.flush();
      return bytes[bytes.length - 1] == '\n';
    });
  }

  private void show(Screen.Output output) {
    try {
      screen.makeRoomFor(output);
    } catch (IOException e) {
      throw FileErrors.isBrokenPipe(e)
          ? new OutputClosedException(e)
          : FileErrors.writing("standard output", e);
    }
  }

  /**
   * Returns an item's label for {@code --tag}. The values of a combination are joined by spaces, as
   * in GNU parallel.
   */
  public static Bytes name(Bytes item) {
    if (item.size() == 0 || item.array()[0] != '[') {
      return item;
    }
    Columns columns = Columns.of(item);
    // An array that Gleaner did not build is the user's own JSON, and stays as it is.
    return columns.item().equals(item)
        ? Bytes.latin1(String.join(" ", columns.values().stream().map(Bytes::latin1).toList()))
        : item;
  }

  /** Returns an output with a label and a tab before each line. */
  public static Bytes tagged(Bytes label, Bytes output) {
    return new Decoration(Bytes.EMPTY, label).apply(output);
  }

  /** Closes the record, and discards any buffered output. */
  @Override
  public void close() {
    place.close();
  }

  /** Writes one large output in pieces, except for what a killed run has written of it. */
  private final class Pieces extends OutputStream {
    private final byte[] piece = new byte[BUFFER_BYTES];
    private int size;
    private boolean begun;

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      for (int done = 0; done < count; ) {
        if (size == piece.length) {
          send(piece);
        }
        int part = Math.min(count - done, piece.length - size);
        System.arraycopy(bytes, from + done, piece, size, part);
        size += part;
        done += part;
      }
    }

    /** Writes the last piece, and returns whether it ends with a newline. */
    boolean finish() throws IOException {
      boolean endsLine = piece[size - 1] == '\n';
      send(Arrays.copyOf(piece, size));
      out.flush();
      return endsLine;
    }

    private void send(byte[] bytes) throws IOException {
      int there = begun ? place.proceed(bytes) : place.begin(bytes);
      begun = true;
      out.write(bytes, there, bytes.length - there);
      size = 0;
    }
  }

  /** The reader of standard output has gone, as {@code head} does, so the run should stop. */
  public static final class OutputClosedException extends GleanerException {
    private static final long serialVersionUID = 1L;

    OutputClosedException(Throwable cause) {
      super(ErrorKind.PERMANENT, "Standard output was closed by its reader.", cause);
    }
  }

  /** A terminal on which a progress line must be removed while output is printed. */
  @FunctionalInterface
  public interface Screen {
    /** A screen without a progress line. */
    Screen NONE = Output::write;

    @FunctionalInterface
    interface Output {
      /**
       * Writes the output from the start of an empty line, and returns whether it ended with a
       * newline.
       */
      boolean write() throws IOException;
    }

    /** Erases the progress line, writes the output, and draws the line again. */
    void makeRoomFor(Output output) throws IOException;
  }
}
