package io.gleaner.coordinator.input;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import io.gleaner.item.Bytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** Receives rows from the CSV parser, whose characters are bytes, and describes the latest one. */
final class CsvRows extends AbstractBaseCsvCallbackHandler<List<Bytes>> {
  private final List<Bytes> values = new ArrayList<>();
  private final BitSet quoted = new BitSet();
  private long line;

  /** Returns the line on which the row begins. */
  long line() {
    return line;
  }

  /** Returns the number, from 1, of the column that the parser is reading. */
  int column() {
    return values.size() + 1;
  }

  boolean isQuoted(int index) {
    return quoted.get(index);
  }

  @Override
  protected void handleBegin(long startingLineNumber) {
    line = startingLineNumber;
    values.clear();
    quoted.clear();
  }

  @Override
  protected void handleField(int index, char[] buffer, int offset, int length, boolean inQuotes) {
    quoted.set(index, inQuotes);
    values.add(Bytes.latin1(new String(buffer, offset, length)));
  }

  @Override
  protected List<Bytes> buildRecord() {
    return List.copyOf(values);
  }
}
