package io.gleaner.coordinator.input;

import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** One of the sources whose rows are combined into items. It is held in memory. */
public sealed interface ValueSource {
  /** Returns what messages call this source. */
  String name();

  /** Returns true if its rows are paired with those of the previous source. */
  boolean linked();

  /** Returns its rows, without batching. */
  ItemCursor rows(ItemCut cut);

  /** Values from the command line. */
  record Arguments(List<Bytes> values, boolean linked) implements ValueSource {
    @Override
    public String name() {
      return "the values after :::";
    }

    @Override
    public ItemCursor rows(ItemCut cut) {
      return cut.rows(values, name());
    }
  }

  /** The bytes of a file or a pipe, kept so that they can be cut again under another rule. */
  record Content(String name, Bytes bytes, boolean linked) implements ValueSource {
    /** Reads a stream to its end and closes it. */
    public static Content read(String name, InputStream in, boolean linked) {
      try (in) {
        // The stream's own readAllBytes may ask a pipe for its position, which fails.
        return new Content(name, Bytes.wrap(ChunkedInput.of(in).readAllBytes()), linked);
      } catch (IOException e) {
        throw FileErrors.reading(name, e);
      }
    }

    @Override
    public ItemCursor rows(ItemCut cut) {
      return cut.with(Batching.NONE)
          .with(cut.cleaning().forPartsOfItems())
          .read(new ByteArrayInputStream(bytes.array()), name, it -> {});
    }
  }
}
