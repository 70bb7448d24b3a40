package io.gleaner.coordinator.results.joblog;

import io.gleaner.coordinator.store.DeliveredResults;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import io.gleaner.report.ReleasedTexts;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The file of {@code --joblog}, in GNU parallel's columns: Seq (index + 1), Host (or the worker, if
 * the host is unknown), Starttime (seconds since 1970), JobRuntime (seconds), Send (always 0),
 * Receive (bytes of output), Exitval, Signal, Command (newlines as NUL bytes).
 *
 * <p>Exitval is 0 for done items only: -1 for one that failed although its command exited with 0.
 * For a command ended by a signal, Exitval is 128 + Signal. With {@code parallelExitValues} it is 0
 * as in parallel, or -1 after a timeout.
 */
public final class JobLog implements ResultSink {
  static final String HEADER =
      "Seq\tHost\tStarttime\tJobRuntime\tSend\tReceive\tExitval\tSignal\tCommand";

  private static final Pattern LINE = Pattern.compile("[0-9]+\t[^\t]+\t[0-9]+\\.[0-9]{3}\t");

  private static final Pattern SEQ = Pattern.compile("[1-9][0-9]{0,8}");

  /** A prefix that no line has. */
  private static final String NOTHING = "\0";

  private final AppendChannel lines;
  private final Function<ItemResult, Bytes> commands;
  private final boolean parallelExitValues;

  /**
   * Whether a line of this Job has been found. Without one, the log belongs to another Job and is
   * replaced.
   */
  private boolean ours;

  private boolean mayRewrite;

  /** The reader of the lines that earlier runs wrote, or null once all are read. */
  private @Nullable LineReader earlier;

  /** The leading columns of the existing lines that are kept in their own order. */
  private final Set<String> listed = new HashSet<>();

  private boolean keepsLines;

  /** The indexes of the items that those lines are for. */
  private final BitSet listedItems = new BitSet();

  /** Opens or creates a job log. Call {@link #goOn} or {@link #keepAll} next. */
  public JobLog(Path file, Function<ItemResult, Bytes> commands, boolean parallelExitValues) {
    this.lines = new AppendChannel(file);
    this.commands = commands;
    this.parallelExitValues = parallelExitValues;
    this.earlier = lines.lines(0);
  }

  /**
   * Continues after the lines of earlier runs. Throws a configuration error if the file is not a
   * job log.
   *
   * @param outcomes passes all of the Job's results so far to this log
   */
  public void goOn(Runnable outcomes) {
    if (!isThere(HEADER)) {
      lines.append((HEADER + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    outcomes.run();
    isThere(NOTHING);
  }

  /**
   * Keeps all lines that are there, for a log of results that may lack some of them, or have them
   * without their start times. Replaces {@link #goOn}.
   */
  public void keepAll() {
    LineReader found = earlier;
    if (found != null && isThere(HEADER)) {
      keepRest(found);
    } else {
      lines.append((HEADER + "\n").getBytes(StandardCharsets.US_ASCII));
    }
  }

  private void keepRest(LineReader found) {
    while (found.next()) {
      String[] columns = new String(found.line(), StandardCharsets.UTF_8).split("\t", -1);
      listed.add(Stream.of(columns).limit(4).collect(Collectors.joining("\t", "", "\t")));
      if (SEQ.matcher(columns[0]).matches()) {
        listedItems.set(Integer.parseInt(columns[0]) - 1);
      }
    }
    lines.truncate(found.offset());
    earlier = null;
    keepsLines = true;
  }

  /** Returns whether the lines that other collectors have written cover all these items. */
  public boolean hasKeptLinesFor(BitSet items) {
    return items.stream().allMatch(listedItems::get);
  }

  /**
   * Lets {@link #goOn} replace the lines from the first that differs, because items have new
   * numbers.
   */
  public void allowRewriting() {
    mayRewrite = true;
  }

  @Override
  public void accept(ItemResult outcome) {
    String identity = identity(outcome);
    boolean kept =
        keepsLines
            && (outcome.startedAt() == DeliveredResults.UNKNOWN_START || listed.contains(identity));
    if (!kept && !isThere(identity)) {
      lines.append(line(outcome, commands.apply(outcome), parallelExitValues));
    }
  }

  /**
   * Returns whether an earlier run wrote the next line, and checks that the line has the expected
   * prefix.
   */
  private boolean isThere(String beginning) {
    LineReader found = earlier;
    if (found == null) {
      return false;
    }
    boolean whole = found.next();
    String line = new String(found.line(), StandardCharsets.UTF_8);
    byte[] expected = beginning.getBytes(StandardCharsets.UTF_8);
    if (whole ? !line.startsWith(beginning) : !found.isTorn(expected)) {
      if (!LINE.matcher(line).lookingAt()) {
        throw GleanerException.configuration(
            "Cannot append to the job log %s: it is not this job's. Name another file with --joblog, or move this one away."
                .formatted(lines.path()));
      }
      if (ours && !mayRewrite) {
        // Another collector has written these lines, from a log with another order.
        found.seek(found.offset());
        keepRest(found);
        return listed.contains(beginning);
      }
      whole = false;
    }
    if (!whole) {
      lines.truncate(found.offset());
      earlier = null;
    }
    ours = whole && found.offset() > 0;
    return whole;
  }

  /** Returns the line of an outcome, with its newline. */
  static byte[] line(ItemResult outcome, Bytes command, boolean parallelExitValues) {
    int code = outcome.exitCode();
    boolean timedOut = ReleasedTexts.hasTimedOut(outcome.error());
    // A command that exits with 137 has the same code as one that SIGKILL ended.
    boolean signalled =
        code > 128 && (timedOut || ReleasedTexts.wasKilledBySignal(outcome.error()));
    int exitValue = code == 0 && !outcome.done() ? -1 : code;
    if (signalled && parallelExitValues) {
      exitValue = timedOut ? -1 : 0;
    }
    int signal = signalled ? code - 128 : 0;
    String figures = "0\t" + outcome.outputSize() + "\t" + exitValue + "\t" + signal + "\t";
    String text = command.latin1().replace('\n', '\0');
    return Bytes.latin1(Bytes.utf8(identity(outcome) + figures).latin1() + text + "\n").array();
  }

  /** Returns the leading columns of a result's line, which are unique to that result. */
  static String identity(ItemResult outcome) {
    String runtime = seconds(outcome.durationMillis());
    String padded = " ".repeat(Math.max(0, 10 - runtime.length())) + runtime;
    String started = seconds(outcome.startedAt());
    String host = outcome.host().isEmpty() ? outcome.worker() : outcome.host();
    return (outcome.index() + 1) + "\t" + host + "\t" + started + "\t" + padded + "\t";
  }

  private static String seconds(long millis) {
    return BigDecimal.valueOf(millis, 3).toString();
  }

  @Override
  public void sync() {
    lines.sync();
  }

  @Override
  public void close() {
    lines.close();
  }
}
