package io.gleaner.coordinator.results.output;

import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What is printed along with an item's output.
 *
 * @param heading printed once, before the output
 * @param tag printed before each line of the output, followed by a tab; null for no tag
 */
public record Decoration(Bytes heading, @Nullable Bytes tag) {
  /** Prints the output as it is. */
  public static final Decoration NONE = new Decoration(Bytes.EMPTY, null);

  /** Returns a decorated output that fits in memory. */
  public Bytes apply(Bytes output) {
    if (tag == null && heading.size() == 0) {
      return output;
    }
    if (tag == null) {
      byte[] both = Arrays.copyOf(heading.array(), heading.size() + output.size());
      System.arraycopy(output.array(), 0, both, heading.size(), output.size());
      return Bytes.wrap(both);
    }
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    try {
      begin(all).write(output.array());
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory", e);
    }
    return Bytes.wrap(all.toByteArray());
  }

  /** Writes the heading, and returns the stream to which the output is to be written. */
  OutputStream begin(OutputStream out) throws IOException {
    out.write(heading.array());
    return tag == null ? out : new TaggedLines(out, Bytes.latin1(tag.latin1() + "\t").array());
  }

  private static final class TaggedLines extends OutputStream {
    private final OutputStream out;
    private final byte[] prefix;
    private boolean atLineStart = true;

    TaggedLines(OutputStream out, byte[] prefix) {
      this.out = out;
      this.prefix = prefix;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
      int end = from + count;
      for (int at = from; at < end; ) {
        if (atLineStart) {
          out.write(prefix);
        }
        int start = at;
        do {
          atLineStart = bytes[at++] == '\n';
        } while (at < end && !atLineStart);
        out.write(bytes, start, at - start);
      }
    }
  }
}
