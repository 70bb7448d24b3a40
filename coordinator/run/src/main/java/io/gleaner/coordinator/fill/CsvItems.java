package io.gleaner.coordinator.fill;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.WorkItem;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a table with a header: CSV (RFC 4180), or the same with tabs, ; or |. Values are
 * bytes, so that none is lost where the file is not UTF-8; blank lines are no rows, nor are those
 * of nothing but separators, which spreadsheets write for them.
 */
final class CsvItems implements ItemCursor {
  private static final int LONGEST_FIRST_LINE = 1 << 16;

  private static final String BYTE_ORDER_MARK = Bytes.utf8("\uFEFF").latin1();

  private final InputStream in;
  private final String name;
  private final ItemCut cut;
  private final RowHandler row = new RowHandler();
  private @Nullable Iterator<List<Bytes>> rows;
  private List<String> names = List.of();
  private long index;

  CsvItems(InputStream in, String name, ItemCut cut) {
    this.in = in;
    this.name = name;
    this.cut = cut;
  }

  @Override
  public @Nullable WorkItem next() {
    if (rows == null) {
      rows = open();
      List<Bytes> header = nextRow(rows);
      names = header == null ? List.of() : names(header);
    }
    List<Bytes> values = nextRow(rows);
    while (values != null && values.size() > 1 && values.stream().allMatch(Bytes.EMPTY::equals)) {
      values = nextRow(rows);
    }
    if (values == null) {
      return null;
    }
    if (values.size() != names.size()) {
      throw wrong(
          "has another number of columns than the header: %s, not %s"
              .formatted(values.size(), names.size()));
    }
    return cut.item(index++, new Columns(names, values).item(), "line " + row.line + " of " + name);
  }

  private Iterator<List<Bytes>> open() {
    try {
      BufferedInputStream buffered = new BufferedInputStream(in, LONGEST_FIRST_LINE);
      buffered.mark(LONGEST_FIRST_LINE);
      StringBuilder first = new StringBuilder();
      for (int c = buffered.read();
          c >= 0 && c != '\n' && first.length() < LONGEST_FIRST_LINE - 1;
          c = buffered.read()) {
        first.append((char) c);
      }
      buffered.reset();
      String header = first.toString();
      if (header.startsWith("\u00ff\u00fe") || header.startsWith("\u00fe\u00ff")) {
        throw GleanerException.configuration(name + " is UTF-16. Save it as UTF-8.");
      }
      if (header.startsWith(BYTE_ORDER_MARK)) {
        buffered.skipNBytes(BYTE_ORDER_MARK.length());
      }
      return CsvReader.builder()
          .fieldSeparator(separator(header))
          .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
          .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
          .allowUnclosedQuote(false)
          .build(row, buffered, ISO_8859_1)
          .iterator();
    } catch (IOException e) {
      throw FileErrors.reading(name, e);
    }
  }

  private String separator(String firstLine) {
    String given = cut.separator();
    if (given != null) {
      // The parser's characters are bytes, of UTF-8 or else of Latin-1.
      String utf8 = Bytes.utf8(given).latin1();
      return firstLine.contains(utf8) ? utf8 : given;
    }
    String unquoted = firstLine.replaceAll("\"[^\"]*\"?", "");
    // The first that the header has: a tab is hardly part of a name, a comma more often.
    return Stream.of("\t", ",", ";", "|").filter(unquoted::contains).findFirst().orElse(",");
  }

  private List<String> names(List<Bytes> header) {
    List<String> found = new ArrayList<>();
    for (Bytes cell : header) {
      // Spreadsheets on Windows write other letters: whoever types a name types UTF-8.
      String column = cell.textOrLatin1().strip();
      if (column.isEmpty() && found.isEmpty() && header.size() > 1) {
        // The names of the rows, as pandas and R write them.
        column = "1";
      }
      if (column.isEmpty() || found.contains(column)) {
        throw wrong(
            column.isEmpty()
                ? "is the header, and gives column %s no name".formatted(found.size() + 1)
                : "is the header, and names columns %s and %s both %s"
                    .formatted(found.indexOf(column) + 1, found.size() + 1, column));
      }
      found.add(column);
    }
    return found;
  }

  private @Nullable List<Bytes> nextRow(Iterator<List<Bytes>> from) {
    try {
      return from.hasNext() ? from.next() : null;
    } catch (CsvParseException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw cause instanceof GleanerException known
          ? known
          : wrong(
              "is no CSV in column %s: %s".formatted(row.values.size() + 1, cause.getMessage()));
    } catch (UncheckedIOException e) {
      throw FileErrors.reading(name, Objects.requireNonNull(e.getCause()));
    }
  }

  private GleanerException wrong(String what) {
    return GleanerException.configuration("Line %s of %s %s.".formatted(row.line, name, what));
  }

  /** Takes a row's values from the parser, whose characters are bytes. */
  private static final class RowHandler extends AbstractBaseCsvCallbackHandler<List<Bytes>> {
    private final List<Bytes> values = new ArrayList<>();
    private long line;

    @Override
    protected void handleBegin(long startingLineNumber) {
      line = startingLineNumber;
      values.clear();
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
      values.add(Bytes.latin1(new String(buffer, offset, length)));
    }

    @Override
    protected List<Bytes> buildRecord() {
      return List.copyOf(values);
    }
  }
}
