package io.gleaner.coordinator.input;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the beginning of a CSV file to find its header and its separator. What stands above the
 * header is replaced with empty lines, so that the parser skips it and still counts lines
 * correctly. In all strings here, each character is one byte.
 */
final class CsvPreamble {
  /** The separator is detected within this many bytes of the header. */
  private static final int DETECTION_BYTES = (1 << 16) - 1;

  private static final int MAX_ROW_BYTES = 16 << 20;
  static final int MAX_TITLE_ROWS = 50;
  private static final Pattern EXCEL_SEPARATOR = Pattern.compile("(?i)\"?sep=(.)\"?[,;\t| ]*");
  private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9][0-9.,]*");

  private final ChunkedInput in;
  private final TableRule rule;
  private final Cleaning cleaning;
  private final InputReport report;

  /** The rows that have been read ahead, each with its line end. */
  private final List<String> rows = new ArrayList<>();

  private @Nullable String declaredSeparator;
  private long skippedLines;
  private boolean afterReturn;

  CsvPreamble(ChunkedInput in, TableRule rule, Cleaning cleaning, InputReport report) {
    this.in = in;
    this.rule = rule;
    this.cleaning = cleaning;
    this.report = report;
  }

  /**
   * How a table is written.
   *
   * @param spaced whether the header has a space after each separator
   */
  record Dialect(String separator, boolean spaced) {}

  /** Positions the stream at the header and returns the table's dialect. */
  Dialect skip() throws IOException {
    refuseOtherFormats();
    in.skipPrefix(0xEF, 0xBB, 0xBF);
    while (skippedLines < cleaning.skipRows()) {
      String line = readRow(false);
      if (line.isEmpty()) {
        break;
      }
      noteExcelSeparator(line);
      skippedLines++;
    }
    Dialect dialect = cleaning.automatic() ? skipToHeader() : rawDialect();
    in.unread(Bytes.latin1("\n".repeat((int) skippedLines) + String.join("", rows)).array());
    return dialect;
  }

  private void refuseOtherFormats() throws IOException {
    String name = report.name();
    GleanerException.refuseIf(
        in.skipPrefix(0xFF, 0xFE) || in.skipPrefix(0xFE, 0xFF),
        name + " is UTF-16. Save it as UTF-8.");
    GleanerException.refuseIf(
        in.skipPrefix('P', 'K', 3, 4) || in.skipPrefix(0xD0, 0xCF, 0x11, 0xE0),
        name + " is a workbook or a ZIP archive, not text. Save the sheet as CSV.");
    GleanerException.refuseIf(
        in.skipPrefix(0x1F, 0x8B), name + " is compressed. Pipe it through zcat into --csv -.");
  }

  /** Detects the separator exactly as Jobs without cleaning have always done. */
  private Dialect rawDialect() throws IOException {
    finishLineEnd();
    StringBuilder first = new StringBuilder();
    for (int c = in.read(); c >= 0; c = in.read()) {
      first.append((char) c);
      if (c == '\n' || first.length() >= DETECTION_BYTES) {
        break;
      }
    }
    rows.add(first.toString());
    return new Dialect(separator(first.toString()), false);
  }

  private Dialect skipToHeader() throws IOException {
    if (noteExcelSeparator(row(0))) {
      report.altered("followed its sep= line");
      drop(1);
    }
    drop(nextRowWithText(0));
    int header = findHeader();
    if (header > 0) {
      drop(header);
      report.altered("skipped the rows above the header on line " + (skippedLines + 1));
    }
    String text = row(0);
    if (text.chars().filter(c -> c == 0).count() * 3 > text.length()) {
      throw GleanerException.configuration(
          report.name() + " seems to be UTF-16 without a byte order mark. Save it as UTF-8.");
    }
    String separator = separator(text);
    String[] cells = withoutQuoted(text).stripTrailing().split(Pattern.quote(separator), -1);
    boolean spaced =
        cells.length > 1
            && cells[1].startsWith(" ")
            && Stream.of(cells).skip(1).allMatch(cell -> cell.isEmpty() || cell.startsWith(" "));
    return new Dialect(separator, spaced);
  }

  /** Returns the index of the row that names most of the placeholders, or 0 if there is none. */
  private int findHeader() throws IOException {
    Set<String> wanted =
        rule.usedNames().stream().map(CsvPreamble::fold).collect(Collectors.toSet());
    List<String> first = wanted.isEmpty() ? List.of() : cells(row(0));
    long bestMatches = matches(first, wanted);
    if (bestMatches == wanted.size()) {
      return 0;
    }
    // Braces such as awk's {next} need not name a column, so a row that can be the header gives way
    // only to one that has every name and looks like a header itself.
    boolean plausible =
        first.stream().skip(1).noneMatch(String::isEmpty)
            && first.size() >= cells(row(nextRowWithText(1))).size();
    if (plausible && first.size() > 1 && bestMatches == 0 && rule.usesPositions()) {
      return 0;
    }
    int last = plausible && bestMatches > 0 ? nextRowWithText(1) : MAX_TITLE_ROWS;
    int best = 0;
    for (int i = 1; i <= last && bestMatches < wanted.size() && !row(i).isEmpty(); i++) {
      List<String> cells = cells(row(i));
      long matches = matches(cells, wanted);
      boolean convincing =
          !plausible
              || cells.size() > first.size()
              || (matches == wanted.size() && cells.stream().noneMatch(CsvPreamble::isNumber));
      if (matches > bestMatches && convincing) {
        best = i;
        bestMatches = matches;
      }
    }
    return best;
  }

  /** Returns true for a cell that is more likely a value than a column's name. */
  static boolean isNumber(String cell) {
    return NUMBER.matcher(cell).matches();
  }

  private static long matches(List<String> cells, Set<String> wanted) {
    return cells.stream().map(CsvPreamble::fold).filter(wanted::contains).distinct().count();
  }

  private static String fold(String name) {
    return name.toLowerCase(Locale.ROOT);
  }

  /** Returns the cells of a row as text, without the empty ones at its end. */
  private List<String> cells(String row) {
    List<String> cells = new ArrayList<>();
    try {
      CsvReader.builder()
          .fieldSeparator(separator(row))
          .trimWhitespacesAroundQuotes(!separator(row).equals("\t"))
          .build(new CsvRows(), row)
          .stream()
          .limit(1)
          .flatMap(List::stream)
          .forEach(cell -> cells.add(TableHeader.name(cell)));
    } catch (CsvParseException e) {
      // A title need not be valid CSV. If this row is the header, the parser reports it later.
      return List.of();
    }
    while (!cells.isEmpty() && cells.getLast().isEmpty()) {
      cells.remove(cells.size() - 1);
    }
    return cells;
  }

  private int nextRowWithText(int from) throws IOException {
    int index = from;
    while (!row(index).isEmpty()
        && row(index).chars().allMatch(c -> c <= ' ' || c == ',' || c == ';')) {
      index++;
    }
    return index;
  }

  private boolean noteExcelSeparator(String line) {
    Matcher declared = EXCEL_SEPARATOR.matcher(line.replaceFirst("[\r\n]+\\z", ""));
    boolean found = declared.matches() && !declared.group(1).equals("\"");
    if (found) {
      declaredSeparator = declared.group(1);
    }
    return found;
  }

  private String separator(String header) {
    String given = rule.separator();
    String start = header.substring(0, Math.min(header.length(), DETECTION_BYTES));
    if (given != null) {
      // The file may have the character in UTF-8 or in Latin-1.
      String utf8 = Bytes.utf8(given).latin1();
      return start.contains(utf8) ? utf8 : given;
    }
    if (declaredSeparator != null) {
      return declaredSeparator;
    }
    // A tab comes first because it is hardly ever part of a name, while a comma often is.
    String unquoted = withoutQuoted(start);
    return Stream.of("\t", ",", ";", "|").filter(unquoted::contains).findFirst().orElse(",");
  }

  private static String withoutQuoted(String row) {
    return row.replaceAll("\"[^\"]*\"?", "q");
  }

  private void drop(int count) {
    List<String> dropped = rows.subList(0, count);
    skippedLines += dropped.stream().mapToLong(row -> row.lines().count()).sum();
    dropped.clear();
  }

  /** Returns a row with its line end, reading ahead as needed. It is empty past the end. */
  private String row(int index) throws IOException {
    while (rows.size() <= index) {
      rows.add(readRow(true));
    }
    return rows.get(index);
  }

  /** Reads the LF of a CRLF. This is put off so that a row never waits for the byte after it. */
  private void finishLineEnd() throws IOException {
    if (afterReturn && in.skipPrefix('\n') && !rows.isEmpty()) {
      rows.set(rows.size() - 1, rows.getLast() + "\n");
    }
    afterReturn = false;
  }

  private String readRow(boolean quotesSpanLines) throws IOException {
    finishLineEnd();
    StringBuilder row = new StringBuilder();
    boolean quoted = false;
    boolean mayOpen = true;
    for (int c = in.read(); c >= 0; c = in.read()) {
      row.append((char) c);
      if ((!quoted && (c == '\n' || c == '\r')) || row.length() >= MAX_ROW_BYTES) {
        afterReturn = c == '\r';
        break;
      }
      if (c == '"' && quotesSpanLines && (quoted || mayOpen)) {
        quoted = !quoted;
        mayOpen = true;
      } else if (c != ' ') {
        mayOpen = "\t,;|".indexOf(c) >= 0;
      }
    }
    return row.toString();
  }
}
