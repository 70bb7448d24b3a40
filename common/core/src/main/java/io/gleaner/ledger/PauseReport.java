package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells those who follow a Job why an attempt has asked to wait. These reports have their own
 * stream, because a long wait would otherwise push out every {@link WorkerReport}.
 *
 * @param millis the length of the pause, or of the item's own wait
 * @param item the item's number and name, as messages show them
 * @param error the attempt's error, on one line
 * @param lastLine the last line of the attempt's standard error, or an empty text
 * @param solo true if the item waits {@linkplain SoloWaiters by itself}, and the Job is not paused
 */
public record PauseReport(
    long index, long millis, String item, String error, String lastLine, boolean solo) {
  private static final String STREAM = "reports/pauses";
  private static final int CAPACITY = 16 << 10;
  private static final int MAX_TEXT_LENGTH = 500;
  private static final Pattern LINE =
      Pattern.compile("([0-9]{1,18})\t([0-9]{1,18})\t([^\t]*)\t([^\t]*)\t([^\t]*)(\tsolo)?");

  /** Creates the report of a pause of the whole Job. */
  public PauseReport(long index, long millis, String item, String error, String lastLine) {
    this(index, millis, item, error, lastLine, false);
  }

  /** Describes a commit that has asked to wait, given the ledger's answer to it. */
  public static PauseReport of(Commit commit, CommitOutcome answer, ItemNames names) {
    long index = commit.grant().index();
    return new PauseReport(
        index,
        answer instanceof CommitOutcome.WaitsAlone alone
            ? alone.waitMillis()
            : commit.pauseMillis(),
        names.describe(index, commit.item()),
        OneLine.of(commit.outcome().error(), MAX_TEXT_LENGTH),
        OneLine.last(commit.outcome().errorTail(), MAX_TEXT_LENGTH),
        answer instanceof CommitOutcome.WaitsAlone);
  }

  /** Adds this report to the Job's stream, from which the oldest ones may then be dropped. */
  public CompletionStage<ByteStreams.State> sendTo(ByteStreams streams) {
    StringBuilder line = new StringBuilder(index + "\t" + millis);
    for (String text : List.of(item, error, lastLine)) {
      line.append('\t').append(text.replace('\t', ' '));
    }
    return streams.feed(STREAM, Bytes.utf8(line + (solo ? "\tsolo\n" : "\n")), CAPACITY);
  }

  /** Reads the stream from 0, or from the end of an earlier slice. */
  public static CompletionStage<ByteStreams.Slice> read(ByteStreams streams, long from) {
    return streams.read(STREAM, from, CAPACITY);
  }

  /** Returns the reports in a slice, oldest first. Later versions may append fields to a line. */
  public static List<PauseReport> parse(ByteStreams.Slice slice) {
    return slice
        .bytes()
        .text()
        .lines()
        .map(LINE::matcher)
        .filter(Matcher::lookingAt)
        .map(line ->
            new PauseReport(
                Long.parseLong(line.group(1)),
                Long.parseLong(line.group(2)),
                line.group(3),
                line.group(4),
                line.group(5),
                line.group(6) != null))
        .toList();
  }
}
