package io.gleaner.coordinator.report;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import io.gleaner.coordinator.durable.AppendChannel;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The newest outcomes of a {@link ResultLog} as a table for spreadsheets and data frames: one row
 * an item that has ended, in the order of the input. It is CSV (RFC 4180, but lines end as on Unix)
 * in UTF-8, or has tabs for commas where its name ends in {@code .tsv}.
 *
 * <p>Its columns are {@code number}, {@code status}, {@code exitCode}, {@code seconds} and {@code
 * error}, then what the item consists of, then the output, with columns of its own if it is JSON.
 * As they are known only when all outcomes are, the table is written at the end.
 */
public final class ResultTable {
  /** A table begins with them: so one of an earlier run is known from a file of something else. */
  private static final List<String> FIRST =
      List.of("number", "status", "exitCode", "seconds", "error");

  private final Path file;
  private final char separator;

  ResultTable(Path file) {
    // A link stays one.
    this.file = Files.exists(file) ? real(file) : file.toAbsolutePath();
    this.separator = ending(file).equals("tsv") ? '\t' : ',';
  }

  private static Path real(Path file) {
    try {
      return file.toRealPath();
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /** Whether a file is to be a table: whether its name ends in .csv or .tsv. */
  public static boolean isMeantBy(Path file) {
    return Set.of("csv", "tsv").contains(ending(file));
  }

  private static String ending(Path file) {
    String name = String.valueOf(file.getFileName());
    return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
  }

  /**
   * Refuses, as a configuration error, a place where no table can be written, and a file that is
   * anything but a table of an earlier run: that one is replaced.
   */
  public static void check(Path file) {
    new ResultTable(file).check();
  }

  private void check() {
    Path folder = file.getParent();
    boolean there = Files.exists(file);
    String why = "";
    if (folder == null || !Files.isDirectory(folder)) {
      why = "there is no folder " + folder;
    } else if (!Files.isWritable(folder) || (there && !Files.isWritable(file))) {
      why = "permission denied";
    } else if (there && !Files.isRegularFile(file)) {
      why = "it is no regular file";
    } else if (there && !isOurs()) {
      why = "it exists, and is no table of results";
    }
    GleanerException.refuseIf(
        !why.isEmpty(),
        "Cannot write a table to %s: %s. Name another file with --results.".formatted(file, why));
  }

  private boolean isOurs() {
    byte[] ours = String.join(String.valueOf(separator), FIRST).getBytes(StandardCharsets.US_ASCII);
    try (InputStream in = Files.newInputStream(file)) {
      byte[] there = in.readNBytes(ours.length);
      return there.length == 0 || Arrays.equals(there, ours);
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  /** Writes all that there is, whole or not at all; returns how many outputs it had to alter. */
  long write(ResultLog log) {
    try {
      check();
      return replace(log);
    } catch (GleanerException e) {
      throw GleanerException.permanent(
          "%s The results are kept: gleaner results %s --results FILE writes them."
              .formatted(e.getMessage(), log.job()),
          e);
    }
  }

  /** Readers see the old table or the new one; what a kill leaves is written over next time. */
  private long replace(ResultLog log) {
    Path draft = file.resolveSibling("." + file.getFileName() + ".gleaner");
    try (AppendChannel out = new AppendChannel(draft)) {
      try {
        out.truncate(0);
        if (Files.exists(file)) {
          keepPermissions(draft);
        }
        long altered = write(log, out);
        out.sync();
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        return altered;
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** What was private stays so. Some file systems know no permissions, and refuse to set any. */
  private void keepPermissions(Path draft) throws IOException {
    Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
    if (!Files.getPosixFilePermissions(draft).equals(before)) {
      Files.setPosixFilePermissions(draft, before);
    }
  }

  private long write(ResultLog log, AppendChannel out) {
    ItemOffsets rows = new ItemOffsets();
    Cells items = new Cells("item", false);
    Cells outputs = new Cells("output", true);
    long unused =
        log.read(
            0,
            entry -> {
              if (log.isNewest(entry)) {
                items.see(entry.outcome().item(), true);
                outputs.see(entry.outcome().output(), entry.outcome().done());
                long unusedBefore = rows.put(entry.outcome().index(), entry.offset());
              }
            });
    Set<String> taken = new HashSet<>(FIRST);
    items.claimName(taken);
    outputs.claimName(taken);
    append(out, FIRST, items.names(taken), outputs.names(taken));
    AtomicLong altered = new AtomicLong();
    rows.forEach(
        index -> {
          ItemResult outcome = log.at(rows.get(index));
          if (!Bytes.utf8(Cells.cell(outcome.output())).equals(outcome.output())) {
            altered.incrementAndGet();
          }
          List<String> first =
              List.of(
                  String.valueOf(index + 1),
                  outcome.done() ? "done" : "failed",
                  String.valueOf(outcome.exitCode()),
                  BigDecimal.valueOf(outcome.durationMillis(), 3).toPlainString(),
                  outcome.done() ? "" : outcome.error());
          append(out, first, items.cells(outcome.item()), outputs.cells(outcome.output()));
        });
    return altered.get();
  }

  private void append(
      AppendChannel out, List<String> first, List<String> items, List<String> outputs) {
    StringWriter line = new StringWriter();
    CsvWriter.builder()
        .fieldSeparator(separator)
        .lineDelimiter(LineDelimiter.LF)
        .bufferSize(0)
        .build(line)
        .writeRecord(Stream.of(first, items, outputs).flatMap(List::stream).toList());
    out.append(line.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * The columns that have the items, or their outputs: one with the text, or where every text has
   * {@link Columns} of its own, these. All texts are seen first; then there are names and cells.
   */
  private static final class Cells {
    /** With more, the names are data: a table would be mostly empty, and of any size. */
    private static final int MOST = 1_000;

    private final String name;
    private final boolean output;
    private final Set<String> members = new LinkedHashSet<>();
    private boolean split = true;
    private boolean texts;

    /** Of outputs only objects have columns of their own: printed lists differ in their length. */
    Cells(String name, boolean output) {
      this.name = name;
      this.output = output;
    }

    /** Takes a text into account. If it {@code matters} and cannot be split, none is. */
    void see(Bytes text, boolean matters) {
      if (!split || text.size() == 0) {
        return;
      }
      Map<String, String> own = split(text);
      texts |= own == null;
      members.addAll(own == null ? Set.of() : own.keySet());
      if ((own == null && matters) || members.size() > MOST) {
        split = false;
        members.clear();
      }
    }

    /** A text's own columns; null if it has none. */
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

    /** Takes the name of the column with texts, if there is one: it always means that. */
    void claimName(Set<String> taken) {
      if (hasTexts()) {
        taken.add(name);
      }
    }

    /** Those of the columns. A taken one begins with what it is about, as {@code output.number}. */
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

    /** Readers of tables stumble over NUL characters. */
    private static String cell(Bytes text) {
      return text.textOrLatin1().replace('\0', '\uFFFD');
    }
  }
}
