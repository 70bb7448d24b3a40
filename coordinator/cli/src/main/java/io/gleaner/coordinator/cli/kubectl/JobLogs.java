package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.coordinator.watch.itemlog.LastLinesOutput;
import io.gleaner.coordinator.watch.itemlog.LogOutput;
import io.gleaner.coordinator.watch.itemlog.LogQuery;
import io.gleaner.coordinator.watch.itemlog.LogSource;
import io.gleaner.coordinator.watch.itemlog.LogView;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.notation.JobName;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Prints the logs of a Job's attempts for {@code gleaner logs JOB}. */
final class JobLogs {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int MAX_LEASES = 100_000;

  private final CliContext context;
  private final JobName job;
  private final LogQuery query;
  private final boolean follow;
  private final StandardOutput stdout = new StandardOutput();
  private final LastLinesOutput out;

  /** The view is kept when another process's servers end, so that no line is shown twice. */
  private @Nullable LogView view;

  private String uid = "";
  private boolean shownEarlier;
  private boolean saidItemIsMissing;

  /** Creates a printer that begins with the last {@code tail} lines, or all if that is negative. */
  JobLogs(CliContext context, JobName job, LogQuery query, boolean follow, long tail) {
    this.context = context;
    this.job = job;
    this.query = query;
    this.follow = follow;
    this.out = new LastLinesOutput(stdout, tail);
  }

  void print(JobLocator locator) {
    try {
      locator
          .reading()
          .attach(job, "logs", attached -> print(attached.servers(), attached.session()));
    } catch (JobLocator.ServersEndedException e) {
      if (!job.isGenerated()) {
        throw e;
      }
      stdout.notice("job %s is complete, and was deleted with its logs.".formatted(job));
    } catch (ReaderLeftException e) {
      // The reader of standard output has all that it wants.
    }
  }

  private void print(JobServers servers, JobSession session) {
    JobFiles files = servers.collectedFiles(session.uid());
    MessagePositions positions = session.positions();
    Long number = query.item();
    OptionalLong index = number == null ? OptionalLong.empty() : positions.indexOf(number - 1);
    if (number != null && index.isEmpty()) {
      printEarlierMessage(session, files, number);
      return;
    }
    LogView logs = view(session, files, index);
    StopSignal never = new StopSignal();
    boolean last;
    do {
      // The state is read first, so that nothing which was logged before the end is missed.
      JobSnapshot summary = session.summary();
      requireItem(summary, positions);
      last = !follow || servers.own() || isOver(session, summary, logs, index);
      logs.update(session.logFeed(), () -> leases(servers, session));
      if (last) {
        logs.finish();
      }
      out.release();
      stdout.flush();
    } while (!last && never.pause(POLL_INTERVAL));
    if (!logs.hasShownAny() && !shownEarlier) {
      context.say(nothingFound());
    }
    if (follow && servers.own() && !session.summary().ended()) {
      context.say("job %s is not running now.%s".formatted(job, servers.toGoOn()));
    }
  }

  private LogView view(JobSession session, JobFiles files, OptionalLong index) {
    if (view == null) {
      if (index.isEmpty() || !session.positions().areLogged()) {
        printEarlierItems(files);
      }
      ItemNames names = files.itemNames().numberedBy(at -> session.positions().positionOf(at));
      LogQuery inLedger = index.isEmpty() ? query : query.withItem(index.getAsLong() + 1);
      view = new LogView(LogSource.current(files.logs(), names), inLedger, out);
      uid = files.uid();
    }
    GleanerException.refuseIf(
        !uid.equals(files.uid()),
        "Job " + job + " was replaced by a new job of the same name. Run the command again.");
    return view;
  }

  private void printEarlierItems(JobFiles files) {
    if (files.doneBefore() == 0) {
      return;
    }
    if (query.item() != null) {
      stdout.notice(
          "--item counts only the items of the latest update. Leave it out to see the earlier ones too.");
      return;
    }
    printPast(pastLogs(files));
  }

  /** The logs of earlier rounds have no positions, so a message is found there by its body. */
  private void printEarlierMessage(JobSession session, JobFiles files, long number) {
    new GivenUpMessages(session)
        .loggedAt(number - 1)
        .ifPresent(body -> printPast(pastLogs(files).only(body)));
    out.release();
    stdout.flush();
    if (!shownEarlier) {
      context.say(
          "item %s is not in the current round of job %s, and this machine has no log of it."
              .formatted(number, job));
    }
  }

  private static LogSource pastLogs(JobFiles files) {
    return LogSource.past(files.pastLogs(), files.itemNames(), files.earlier());
  }

  private void printPast(LogSource source) {
    LogView past = new LogView(source, query.withItem(null), out);
    past.update(LogFeed.NONE, List::of);
    past.finish();
    shownEarlier = past.hasShownAny();
  }

  /** The leases of a Job whose run has ended are left over from workers that are gone. */
  private static List<LeasedItem> leases(JobServers servers, JobSession session) {
    return servers.own() ? List.of() : session.read(ledger -> ledger.leasedItems(MAX_LEASES));
  }

  private void requireItem(JobSnapshot summary, MessagePositions positions) {
    Long item = query.item();
    if (item == null
        || summary.total() < 0
        || positions.indexOf(item - 1).orElse(0) < summary.total()) {
      return;
    }
    String total = Texts.count(positions.positionOf(summary.total()), "item");
    // A running item may still add items to its Job.
    GleanerException.refuseIf(
        !follow || summary.ended(),
        "There is no item %s: job %s has %s.".formatted(item, job, total));
    if (!saidItemIsMissing) {
      saidItemIsMissing = true;
      stdout.notice(
          "there is no item %s yet: job %s has %s, numbered from 1. Waiting in case they add more."
              .formatted(item, job, total));
    }
  }

  /** Returns true if no further attempt can match the query, whose item has this index. */
  private boolean isOver(
      JobSession session, JobSnapshot summary, LogView logs, OptionalLong index) {
    if (summary.view().isOver()) {
      return true;
    }
    return index.isPresent()
        && index.getAsLong() < Integer.MAX_VALUE
        && !logs.hasRunningAttempts()
        && session.read(LedgerReading::settled).get((int) index.getAsLong());
  }

  private String nothingFound() {
    String attempts =
        (query.failedOnly() ? "failed " : "")
            + (query.attempt() == null ? "attempt" : "attempt " + query.attempt());
    String where = query.item() == null ? "job " + job : "item " + query.item();
    return "no %s of %s has a log.%s"
        .formatted(
            attempts,
            where,
            query.failedOnly() ? "" : " Attempts that print nothing may not have one.");
  }

  /** Writes the log to standard output in large pieces, and notices to standard error. */
  private final class StandardOutput implements LogOutput {
    private final ByteArrayOutputStream waiting = new ByteArrayOutputStream();

    @Override
    public void write(Bytes text) {
      waiting.writeBytes(text.array());
      if (waiting.size() >= BUFFER_BYTES) {
        flush();
      }
    }

    @Override
    public void notice(String sentence) {
      flush();
      context.sayVerbatim(sentence);
    }

    void flush() {
      byte[] bytes = waiting.toByteArray();
      waiting.reset();
      if (bytes.length > 0 && !context.print(bytes)) {
        throw new ReaderLeftException();
      }
    }
  }

  private static final class ReaderLeftException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
