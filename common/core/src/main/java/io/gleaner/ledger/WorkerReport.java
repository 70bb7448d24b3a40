package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A sentence from a worker for its run, which may not see its standard error. Reports travel as
 * lines of one of the Job's {@link ByteStreams}, so a reader that was disconnected still gets them.
 */
public record WorkerReport(Kind kind, String worker, String sentence) {
  /** How many items one worker reports for having a message and no output. */
  public static final int MAX_EMPTY_ITEMS = 20;

  private static final String STREAM = "reports/workers";
  private static final int CAPACITY = 256 << 10;
  private static final int MAX_SENTENCE_LENGTH = 2_000;

  /** What has happened to the worker. */
  public enum Kind {
    /** It exits because its command or its options are wrong. */
    MISCONFIGURED,
    /** It has discarded an attempt whose lease had ended. */
    DISCARDED,
    /** One of its attempts has succeeded after a warning. It reports only the first. */
    DONE_AFTER_WARNING,
    /**
     * Only 0.7.0 sends this, for a success whose pipe has hidden a failure. The sentence has the
     * item's index and the time at which the attempt started.
     */
    FAILED_PIPE,
    /**
     * An item has succeeded only by a rule for its exit code, with a message and without output.
     * The sentence has its index and its name.
     */
    ACCEPTED_WITH_MESSAGE,
    /**
     * The result of the item that the sentence names has the temporary path of its output. It
     * reports only the first.
     */
    TEMPORARY_PATH,
    /** Its items have left files. The sentence has the fields of a {@link LeftFilesReport}. */
    LEFT_FILES
  }

  /** Adds this report to the Job's stream, from which the oldest ones may then be dropped. */
  public CompletionStage<ByteStreams.State> sendTo(ByteStreams streams) {
    // A usage error may quote a URI from the command line.
    String text = OneLine.of(sentence.replaceAll("://\\S*@", "://"), MAX_SENTENCE_LENGTH);
    return streams.feed(STREAM, Bytes.utf8(kind + " " + worker + " " + text + "\n"), CAPACITY);
  }

  /** Reads the stream from 0, or from the end of an earlier slice. */
  public static CompletionStage<ByteStreams.Slice> read(ByteStreams streams, long from) {
    return streams.read(STREAM, from, CAPACITY);
  }

  /** Returns the reports in a slice, without those of an unknown kind. */
  public static List<WorkerReport> parse(ByteStreams.Slice slice) {
    List<WorkerReport> reports = new ArrayList<>();
    for (String line : slice.bytes().text().lines().toList()) {
      String[] fields = line.split(" ", 3);
      for (Kind kind : Kind.values()) {
        if (fields.length == 3 && fields[0].equals(kind.name())) {
          reports.add(new WorkerReport(kind, fields[1], fields[2]));
        }
      }
    }
    return reports;
  }
}
