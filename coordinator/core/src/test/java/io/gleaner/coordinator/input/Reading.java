package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The items and the notices that come of reading an input named "in". */
@NullMarked
record Reading(List<String> items, List<String> notices) {
  static Reading of(ItemCut cut, String input) {
    return of(cut, Bytes.utf8(input).array());
  }

  /** Reads the input at once, and checks that it gives the same items when it comes bytewise. */
  static Reading of(ItemCut cut, byte[] input) {
    Reading whole = of(cut, new ByteArrayInputStream(input));
    Reading bytewise = of(cut, trickle(input, false));
    if (!whole.items.equals(bytewise.items)) {
      throw new AssertionError("At once: " + whole + ". Byte by byte: " + bytewise);
    }
    return whole;
  }

  private static Reading of(ItemCut cut, InputStream in) {
    List<String> said = new ArrayList<>();
    InputNotices notices = new InputNotices();
    notices.deliverTo(said::add);
    Cleaning asked = cut.cleaning();
    Cleaning heard =
        new Cleaning(
            asked.automatic(),
            asked.skipBlankItems(),
            asked.skipRows(),
            asked.skipBlank(),
            asked.trim(),
            notices);
    List<Bytes> items = Inputs.drain(cut.with(heard).read(in, "in", first -> {}));
    return new Reading(items.stream().map(Bytes::text).toList(), said);
  }

  /** Returns the first item of a pipe that has delivered these bytes and would now block. */
  static String firstOfSlowPipe(ItemCut cut, byte[] arrived) {
    List<String> first = new ArrayList<>();
    cut.read(trickle(arrived, true), "in", item -> first.add(item.body().text())).next();
    return first.get(0);
  }

  private static InputStream trickle(byte[] input, boolean staysOpen) {
    return new ChunkedInput() {
      private int position;

      @Override
      byte @Nullable [] nextChunk() {
        if (position == input.length && staysOpen) {
          throw new AssertionError("The reader waits for input that it does not need.");
        }
        return position == input.length ? null : new byte[] {input[position++]};
      }
    };
  }
}
