package io.gleaner.coordinator.results.joblog;

import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.ItemResult;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A {@link JobLog} under {@code --resume}: it keeps the lines of earlier Jobs, and appends. */
public final class ContinuedJobLog implements ResultSink {
  private static final Pattern IDENTITY = Pattern.compile("(?:[^\t]*\t){4}");

  private final AppendChannel lines;
  private final Function<ItemResult, Bytes> commands;
  private final boolean parallelExitValues;
  private final SkippedItems skipped;
  private final Set<String> listed = new HashSet<>();

  public ContinuedJobLog(
      Path file,
      Function<ItemResult, Bytes> commands,
      boolean parallelExitValues,
      SkippedItems skipped) {
    this.lines = new AppendChannel(file);
    this.commands = commands;
    this.parallelExitValues = parallelExitValues;
    this.skipped = skipped;
  }

  /** Notes the lines that are there, and cuts off a last one that was not written whole. */
  public void readExistingLines() {
    byte[] header = (JobLog.HEADER + "\n").getBytes(StandardCharsets.US_ASCII);
    LineReader found = lines.lines(0);
    boolean begun = found.next();
    GleanerException.refuseIf(
        begun ? !text(found).equals(JobLog.HEADER) : !found.isTorn(header),
        "Cannot append to %s: it is not a job log. Name another file with --joblog."
            .formatted(lines.path()));
    while (begun && found.next()) {
      Matcher identity = IDENTITY.matcher(text(found));
      if (identity.lookingAt()) {
        listed.add(identity.group());
      }
    }
    lines.truncate(found.offset());
    if (!begun) {
      lines.append(header);
    }
  }

  private static String text(LineReader reader) {
    return new String(reader.line(), StandardCharsets.UTF_8);
  }

  @Override
  public void accept(ItemResult outcome) {
    ItemResult inWholeInput = outcome.moved(0, skipped.before(outcome.index()));
    if (!listed.contains(JobLog.identity(inWholeInput))) {
      lines.append(JobLog.line(inWholeInput, commands.apply(outcome), parallelExitValues));
    }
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
