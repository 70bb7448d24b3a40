package io.gleaner.coordinator.results.output;

import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import io.gleaner.coordinator.store.ItemOffsets;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.Copies;
import io.gleaner.disk.DraftFile;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.ledger.ItemResult;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the current results of a {@link ResultLog} as a table, with one row for each ended item in
 * the order of the input. The format is CSV (RFC 4180 with Unix line ends) in UTF-8, or
 * tab-separated if the name ends in {@code .tsv}.
 *
 * <p>The columns are {@code number}, {@code status}, {@code exitCode}, {@code seconds} and {@code
 * error}, then the item's columns, then the output, which is split into columns if it is a JSON
 * object. The columns depend on all results, so the table is written at the end.
 *
 * <p>Cells that a spreadsheet would run as formulas are escaped, unless raw cells are asked for.
 */
public final class ResultTable {
  /**
   * The first columns of every table. They also identify an existing file as a table of results.
   */
  private static final List<String> FIRST =
      List.of("number", "status", "exitCode", "seconds", "error");

  private final Path file;
  private final char separator;
  private final boolean rawCells;
  private final TableOwnership ownership;
  private final Function<String, Path> notes;
  private final Notices notices;

  /** Whether the file holds a table that this Job did not write. */
  private boolean foreign;

  /**
   * Creates a table that is not written yet.
   *
   * @param rawCells whether formulas are left as they are
   * @param notes gives the path of a note in the Job's state folder, by the note's name
   * @param notices is told when cells are altered or another Job's table is replaced
   */
  public ResultTable(Path file, boolean rawCells, Function<String, Path> notes, Notices notices) {
    this.file = target(file);
    this.separator = separator(file);
    this.rawCells = rawCells;
    this.ownership = new TableOwnership(this.file, notes);
    this.notes = notes;
    this.notices = notices;
  }

  /** Returns the file to replace. A symbolic link is followed, so that it stays a link. */
  private static Path target(Path file) {
    return Files.exists(file) ? real(file) : file.toAbsolutePath();
  }

  private static char separator(Path file) {
    return ending(file).equals("tsv") ? '\t' : ',';
  }

  private static Path real(Path file) {
    try {
      return file.toRealPath();
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /** Returns whether a file's name ends in .csv or .tsv. */
  public static boolean isMeantBy(Path file) {
    return Set.of("csv", "tsv").contains(ending(file));
  }

  private static String ending(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
  }

  /**
   * Throws a configuration error if the table cannot be written there, or would replace a file that
   * is not a table of results.
   */
  public static void check(Path file) {
    check(target(file), separator(file));
  }

  private static void check(Path file, char separator) {
    Path folder = file.getParent();
    boolean there = Files.exists(file);
    String why = "";
    if (folder == null || !Files.isDirectory(folder)) {
      why = "there is no folder " + folder;
    } else if (!Files.isWritable(folder) || (there && !Files.isWritable(file))) {
      why = "permission denied";
    } else if (there && !Files.isRegularFile(file)) {
      why = "it is not a regular file";
    } else if (there && !isTable(file, separator)) {
      why = "it exists, and is not a table of results";
    }
    GleanerException.refuseIf(
        !why.isEmpty(),
        "Cannot write a table to %s: %s. Name another file with --results.".formatted(file, why));
  }

  private static byte[] header(char separator) {
    return String.join(String.valueOf(separator), FIRST).getBytes(StandardCharsets.US_ASCII);
  }

  private static boolean isTable(Path file, char separator) {
    byte[] ours = header(separator);
    try (InputStream in = Files.newInputStream(file)) {
      byte[] there = in.readNBytes(ours.length);
      return there.length == 0 || Arrays.equals(there, ours);
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /** Gives a notice if the file holds a table that this Job did not write; once for each table. */
  public void announceReplacement(ResultLog log) {
    if (ownership.discoversForeignTable(out -> render(log, new Rows(out, /* raw= */ true)))
        && !hasOnlyRowsOf(log)
        && hasSuccessfulRow()) {
      foreign = true;
      notices.say(
          "%s holds the results of another Job, or was edited: this Job's table replaces it, and the old one is kept as %s if it differs."
              .formatted(file, new Copies(file).first().getFileName()));
    }
  }

  private CsvReader<CsvRecord> openTable() throws IOException {
    return open(file, separator);
  }

  private static CsvReader<CsvRecord> open(Path file, char separator) throws IOException {
    return CsvReader.builder()
        .fieldSeparator(separator)
        .ofCsvRecord(file, StandardCharsets.ISO_8859_1);
  }

  /** Returns whether a file is a table in which a done item has output. */
  public static boolean hasOutput(Path file) {
    try (CsvReader<CsvRecord> table = open(file, separator(file))) {
      Iterator<CsvRecord> rows = table.iterator();
      List<String> names = rows.hasNext() ? rows.next().getFields() : List.of();
      // The last column has that name unless outputs were split into columns of their own.
      int text = names.lastIndexOf("output");
      while (rows.hasNext()) {
        CsvRecord row = rows.next();
        if (row.getField(1).equals("done")
            && (text < names.size() - 1 || !row.getField(text).isEmpty())) {
          return true;
        }
      }
      return false;
    } catch (IOException | RuntimeException e) {
      // The check of the destination says what is wrong with such a file.
      return false;
    }
  }

  /** Returns false only if the file is a sound table in which every item has failed. */
  private boolean hasSuccessfulRow() {
    try (CsvReader<CsvRecord> table = openTable()) {
      return table.stream().skip(1).anyMatch(row -> !row.getField(1).equals("failed"));
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  /** Returns whether the file is an earlier table of this log, as another machine may have left. */
  private boolean hasOnlyRowsOf(ResultLog log) {
    try (BufferedInputStream old = new BufferedInputStream(Files.newInputStream(file))) {
      render(log, new Rows(row -> skipIfNext(old, row), rawCells));
      return old.read() < 0;
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  private void skipIfNext(BufferedInputStream in, byte[] row) {
    try {
      in.mark(row.length);
      if (!Arrays.equals(in.readNBytes(row.length), row)) {
        in.reset();
      }
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /**
   * Writes the table atomically, and reports any cells that it had to alter.
   *
   * @param whole false if results are missing. A table that has any of them then stays as it is.
   */
  void write(ResultLog log, boolean whole) {
    if (!whole && hasRowsBeyond(log)) {
      String name = String.valueOf(file.getFileName());
      int dot = Math.max(0, name.lastIndexOf('.'));
      Path beside =
          file.resolveSibling(
              name.substring(0, dot) + ".partial." + (separator == ',' ? "csv" : "tsv"));
      new ResultTable(beside, rawCells, notes, notices).write(log, /* whole= */ true);
      notices.say(
          "%s has rows that are missing here, so it stays as it is. The results that are here are in %s."
              .formatted(file, beside.getFileName()));
      return;
    }
    try {
      check(file, separator);
      announceReplacement(log);
      Rows rows = replace(log);
      ownership.claim();
      rows.tellAlterations();
    } catch (GleanerException e) {
      throw GleanerException.permanent(
          "%s The results are kept: gleaner results %s --results FILE writes them."
              .formatted(e.getMessage(), log.job()),
          e);
    }
  }

  /** Returns whether the existing table has a result that the log lacks, or cannot be read. */
  private boolean hasRowsBeyond(ResultLog log) {
    BitSet rows = new BitSet();
    BitSet failed = new BitSet();
    try (CsvReader<CsvRecord> table = openTable()) {
      table.stream()
          .skip(1)
          .forEach(row -> {
            int index = Integer.parseInt(row.getField(0)) - 1;
            rows.set(index);
            failed.set(index, !row.getField(1).equals("done"));
          });
      return !log.lacking(rows, failed).isEmpty();
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException | RuntimeException e) {
      return true;
    }
  }

  /**
   * Writes a temporary file and renames it, so that readers see either the old or the new table.
   */
  private Rows replace(ResultLog log) {
    OwnPath own = draftPath();
    Path path = own.path();
    // The channel comes first, because its lock keeps other processes away from the draft.
    try (AppendChannel out = new AppendChannel(path);
        DraftFile draft = new DraftFile(own, file)) {
      out.truncate(0);
      if (Files.exists(file)) {
        keepPermissions(path);
      }
      Rows rows = new Rows(out::append, rawCells);
      render(log, rows);
      rows.largeOutputs.forEach(OutputFolder.beside(file)::keep);
      out.sync();
      if (foreign && Files.exists(file)) {
        new ResultBackups(notices).keepReplacedTable(file, path);
        foreign = false;
      }
      draft.commit();
      return rows;
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /**
   * Returns the first of the draft's names that is free, or that a killed run has left a table in.
   */
  private OwnPath draftPath() {
    for (int number = 0; ; number++) {
      Path path =
          file.resolveSibling(
              "." + file.getFileName() + ".gleaner" + (number == 0 ? "" : "." + number));
      try {
        Optional<OwnPath> own =
            OwnPath.ifBeginsWith(path, header(separator)).or(() -> OwnPath.ifAbsent(path));
        if (own.isPresent()) {
          return own.get();
        }
      } catch (IOException e) {
        // A file that cannot be read is not known to be a draft.
      }
    }
  }

  /**
   * Gives the new table the old one's permissions. They are set only if they differ, because some
   * file systems refuse the call.
   */
  private void keepPermissions(Path draft) throws IOException {
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
    if (!Files.getPosixFilePermissions(draft).equals(before)) {
      Files.setPosixFilePermissions(draft, before);
    }
  }

  private void render(ResultLog log, Rows out) {
    ItemOffsets rows = new ItemOffsets();
    Cells items = new Cells("item", false);
    Cells outputs = new Cells("output", true);
    log.read(
        0,
        entry -> {
          if (log.isNewest(entry)) {
            items.see(entry.outcome().item(), true);
            // A path does not keep other outputs from being split into columns.
            boolean large = entry.outcome().large().isThere();
            outputs.see(output(entry.outcome()), entry.outcome().done() && !large);
            rows.put(entry.outcome().index(), entry.offset());
          }
        });
    Set<String> taken = new HashSet<>(FIRST);
    items.claimName(taken);
    outputs.claimName(taken);
    out.append(FIRST, items.names(taken), outputs.names(taken));
    rows.forEach(index -> {
      ItemResult outcome = log.at(rows.get(index));
      if (!Bytes.utf8(Cells.cell(outcome.output())).equals(outcome.output())) {
        out.binaryOutputs++;
      }

      List<String> first =
          List.of(
              String.valueOf(index + 1),
              outcome.done() ? "done" : "failed",
              String.valueOf(outcome.exitCode()),
              BigDecimal.valueOf(outcome.durationMillis(), 3).toPlainString(),
              outcome.done() ? "" : outcome.error());
      out.append(first, items.cells(outcome.item()), outputs.cells(output(outcome)));
      if (outcome.large().isThere()) {
        out.largeOutputs.add(outcome);
      }
    });
  }

  /** Returns an output, or the path that stands for it if it is large. */
  private Bytes output(ItemResult result) {
    return result.large().isThere()
        ? Bytes.utf8(OutputFolder.beside(file).locate(result).large().name())
        : result.output();
  }

  /** Writes rows, and counts the cells that it alters. */
  private final class Rows {
    private final Consumer<byte[]> out;
    private final boolean raw;
    private final List<ItemResult> largeOutputs = new ArrayList<>();
    private long binaryOutputs;

    private long escapedCells;

    Rows(Consumer<byte[]> out, boolean raw) {
      this.out = out;
      this.raw = raw;
    }

    void append(List<String> first, List<String> items, List<String> outputs) {
      StringWriter line = new StringWriter();
      CsvWriter.builder()
          .fieldSeparator(separator)
          .lineDelimiter(LineDelimiter.LF)
          .bufferSize(0)
          .build(line)
          .writeRecord(
              Stream.of(first, items, outputs).flatMap(List::stream).map(this::asText).toList());
      out.accept(line.toString().getBytes(StandardCharsets.UTF_8));
    }

    private String asText(String cell) {
      if (raw || !SpreadsheetCells.isFormula(cell)) {
        return cell;
      }
      escapedCells++;
      return SpreadsheetCells.escape(cell);
    }

    void tellAlterations() {
      if (!largeOutputs.isEmpty()) {
        notices.say(
            "too large for a cell: %s. The table has the path of each, in %s."
                .formatted(
                    Texts.count(largeOutputs.size(), "output"), OutputFolder.beside(file).path()));
      }
      if (binaryOutputs > 0) {
        notices.say(
            "not text, and so altered in the table: %s. A file of JSON Lines has every byte: --results FILE.jsonl."
                .formatted(Texts.count(binaryOutputs, "output")));
      }
      if (escapedCells > 0) {
        notices.say(
            "added a leading ' to %s of %s that a spreadsheet would run as a formula. --raw-cells writes cells unchanged."
                .formatted(Texts.count(escapedCells, "cell"), file.getFileName()));
      }
    }
  }

  /**
   * Works out the table columns for the items or for the outputs: their own {@link Columns} if
   * every text has some, and otherwise one column with the text. Call {@link #see} for all texts
   * before asking for names or cells.
   */
  private static final class Cells {
    /**
     * The maximum number of columns. With more, the keys are probably data, and the table would be
     * huge and mostly empty.
     */
    private static final int MAX_COUNT = 1_000;

    private final String name;
    private final boolean output;
    private final Set<String> members = new LinkedHashSet<>();
    private boolean split = true;
    private boolean texts;

    /**
     * Creates the columns. Outputs are split only if they are objects, because printed arrays vary
     * in length.
     */
    Cells(String name, boolean output) {
      this.name = name;
      this.output = output;
    }

    /** Takes a text into account. If it {@code matters} and cannot be split, no text is split. */
    void see(Bytes text, boolean matters) {
      if (!split || text.size() == 0) {
        return;
      }
      Map<String, String> own = split(text);
      texts |= own == null;
      members.addAll(own == null ? Set.of() : own.keySet());
      if ((own == null && matters) || members.size() > MAX_COUNT) {
        split = false;
        members.clear();
      }
    }

    /** Returns a text's columns by name, or null if it has none. */
    private @Nullable Map<String, String> split(Bytes text) {
      Columns columns = Columns.of(text);
      List<String> names = columns.names();
      List<Bytes> values = columns.values();
      if (names.isEmpty() && (output ? !values.isEmpty() : values.equals(List.of(text)))) {
        return null;
      }
      Map<String, String> own = new LinkedHashMap<>();
      for (int i = 0; i < values.size(); i++) {
        own.put(names.isEmpty() ? String.valueOf(i + 1) : names.get(i), cell(values.get(i)));
      }
      return own;
    }

    private boolean hasTexts() {
      return texts || members.isEmpty();
    }

    /**
     * Reserves the name of the column for unsplit texts, if there is one, so that no key can take
     * it.
     */
    void claimName(Set<String> taken) {
      if (hasTexts()) {
        taken.add(name);
      }
    }

    /**
     * Returns the column names. A name that is already taken gets a prefix, as in {@code
     * output.number}.
     */
    List<String> names(Set<String> taken) {
      List<String> names = new ArrayList<>();
      for (String member : members) {
        String free = member;
        while (!taken.add(free)) {
          free = name + "." + free;
        }
        names.add(free);
      }
      if (hasTexts()) {
        names.add(name);
      }
      return names;
    }

    List<String> cells(Bytes text) {
      Map<String, String> own = members.isEmpty() ? null : split(text);
      List<String> cells = new ArrayList<>();
      for (String member : members) {
        cells.add(own == null ? "" : own.getOrDefault(member, ""));
      }
      if (hasTexts()) {
        String cell = own == null ? cell(text) : "";
        cells.add(output && cell.endsWith("\n") ? cell.substring(0, cell.length() - 1) : cell);
      }
      return cells;
    }

    /**
     * Converts bytes to a cell. NUL characters are replaced, because many CSV readers reject them.
     */
    private static String cell(Bytes text) {
      return text.textOrLatin1().replace('\0', '\uFFFD');
    }
  }
}
