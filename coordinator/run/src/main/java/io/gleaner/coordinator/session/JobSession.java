package io.gleaner.coordinator.session;

import io.gleaner.config.JobName;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * One process's grip on one Job's ledger: it asks until it is answered, leads where it must, and
 * knows the Job by its uid, so that a Job of the same name that came later is never mistaken for
 * it. For several threads.
 *
 * @param calls closed with the session
 * @param spec what was asked for
 * @param opened what the ledger held when the session began: high-water mark, digest and total
 */
public record JobSession(
    LedgerCalls calls,
    JobName job,
    LedgerSpec spec,
    LedgerReply.Opened opened,
    Leadership leadership)
    implements AutoCloseable {
  private JobSession(
      LedgerCalls calls, JobName job, LedgerSpec spec, LedgerReply.Opened opened, String holder) {
    this(calls, job, spec, opened, new Leadership(calls, job.value(), holder));
  }

  /**
   * Opens the Job, or finds it open; either is durable when this returns. What was asked for
   * otherwise before, and does not change the items, is changed, once nobody else leads.
   *
   * @param newCommand whether the command may be another one, too
   * @param holder who this is, for other coordinators to read; unique to this process
   * @throws GleanerException configuration if the name is taken by a Job with another spec; the
   *     sentence says what differs
   */
  public static JobSession open(
      LedgerCalls calls, JobName job, LedgerSpec asked, boolean newCommand, String holder) {
    String uid = UUID.randomUUID().toString();
    LedgerSpec spec = asked;
    LedgerReply reply = openDurably(calls, uid, spec);
    boolean amended = false;
    while (reply instanceof LedgerReply.Taken taken) {
      // A Job from before chunks existed has none, whatever size its command gets by default.
      spec = taken.spec().chunk() == 0 ? withoutChunks(asked) : asked;
      SpecDifference.check(job, taken.spec(), spec, newCommand);
      amended = !taken.spec().equals(spec);
      reply = openDurably(calls, uid, taken.spec());
    }
    if (!(reply instanceof LedgerReply.Opened opened)) {
      throw unexpected(reply);
    }
    JobSession session = new JobSession(calls, job, spec, opened, holder);
    if (amended) {
      session.asLeaderDurably(token -> new LedgerRequest.Amend(token, session.spec()));
    }
    return session;
  }

  private static LedgerSpec withoutChunks(LedgerSpec spec) {
    return new LedgerSpec(
        spec.parameters(),
        spec.leaseMillis(),
        spec.retry(),
        spec.maxFailedItems(),
        spec.tolerateFailedItems(),
        spec.activeDeadlineMillis(),
        spec.maxWaitingResultBytes(),
        spec.speculate(),
        0,
        spec.stepMicros());
  }

  private static LedgerReply openDurably(LedgerCalls calls, String uid, LedgerSpec spec) {
    return calls.durably(() -> calls.send(new LedgerRequest.Open(uid, spec)));
  }

  /**
   * Opens a Job of this identity, or finds it open; a configuration error if it has another. An
   * open Job keeps its stored spec, which an older release may have derived differently from the
   * same manifest.
   */
  public static JobSession openAs(
      LedgerCalls calls, JobName job, String uid, LedgerSpec asked, String holder) {
    LedgerSpec spec =
        calls
            .read(LedgerReading::summary)
            .filter(found -> found.uid().equals(uid))
            .map(JobSummary::spec)
            .orElse(asked);
    if (openDurably(calls, uid, spec) instanceof LedgerReply.Opened opened
        && opened.uid().equals(uid)) {
      return new JobSession(calls, job, spec, opened, holder);
    }
    throw GleanerException.configuration(
        ("The ledger has another job of the name %s, which was not applied: gleaner delete %s"
                + " removes it; or apply this one under another name.")
            .formatted(job, job));
  }

  /** Finds a Job that is there; a configuration error if there is none. */
  public static JobSession attach(LedgerCalls calls, JobName job, String holder) {
    JobSummary found = calls.read(LedgerReading::summary).orElse(null);
    if (found == null) {
      throw GleanerException.configuration(
          "There is no job %s in this ledger: check its name and the ledger's address."
              .formatted(job));
    }
    // Only so does the connection learn the Job's uid; it changes nothing of a Job that is there.
    if (calls.send(new LedgerRequest.Open(found.uid(), found.spec()))
            instanceof LedgerReply.Opened now
        && now.uid().equals(found.uid())) {
      JobSession session = new JobSession(calls, job, found.spec(), now, holder);
      if (!now.created()) {
        return session;
      }
      // Deleted since we looked: what we have opened by mistake must not stay.
      session.asLeader(LedgerRequest.Delete::new);
    }
    throw gone(job);
  }

  /** Returns this session with {@link #opened} read again. Only one of the two is to be closed. */
  public JobSession refreshed() {
    LedgerReply.Opened now = attach(calls, job, leadership.holder).opened;
    if (now.uid().equals(uid())) {
      return new JobSession(calls, job, spec, now, leadership);
    }
    throw gone(job);
  }

  /** The Job's identity. */
  public String uid() {
    return opened.uid();
  }

  /** Waits until this process leads, and keeps the lead; else it is taken when needed. */
  public void lead() {
    if (leadership.acquire() == 0) {
      throw gone(job);
    }
    leadership.keep();
  }

  /**
   * The same for who will collect results. A restart of Redis ends every lead: one that still has
   * the Job's results open is left to take it back, and is waited for again.
   */
  public void lead(JobFiles files) {
    do {
      lead();
    } while (files.resultsAreInUse() && leadership.giveWay());
  }

  /** Sends a request, maybe more than once, once this process leads; throws if the Job is gone. */
  public LedgerReply asLeader(LongFunction<LedgerRequest> request) {
    return present(leadership.send(request));
  }

  /** The same, with a reply that no crash of Redis takes back. */
  public LedgerReply asLeaderDurably(LongFunction<LedgerRequest> request) {
    return durably(() -> asLeader(request));
  }

  /** Suspends the Job or resumes it, durably. A person's wish, for which nobody need lead. */
  public void suspend(boolean suspended) {
    durably(() -> present(calls.send(new LedgerRequest.Suspend(0, suspended))));
  }

  /** Has whoever leads put back what failed for good, durably, within a second or two. */
  public void retry() {
    durably(() -> present(calls.send(new LedgerRequest.Retry(0, List.of()))));
  }

  /** Deletes the Job, durably; one that is gone is what was wanted. */
  public void delete() {
    LedgerReply unused = durably(() -> leadership.send(LedgerRequest.Delete::new));
  }

  /** See {@link LedgerCalls#durably}. */
  public <T> T durably(Supplier<T> question) {
    return calls.durably(question);
  }

  /** The end of the standard error of an item that has failed for good; none if it was put back. */
  public String errorTail(long index) {
    List<NumberedDeadLetter> next = read(ledger -> ledger.deadLetters(index, 1));
    return next.isEmpty() || next.get(0).index() != index ? "" : next.get(0).letter().errorTail();
  }

  /** Reads the ledger until there is an answer. */
  public <T> T read(Function<LedgerReading, T> question) {
    return calls.read(question);
  }

  /** The Job in figures, at a glance; a permanent error if it is gone, or another has its name. */
  public JobSummary summary() {
    return read(LedgerReading::summary)
        .filter(found -> found.uid().equals(uid()))
        .orElseThrow(() -> gone(job));
  }

  /** Makes the ledger check the Job's deadline, as it does only when it is asked for something. */
  public void checkDeadline() {
    present(calls.send(new LedgerRequest.CheckDeadline(0)));
  }

  /** Whether another process led the Job when this was seen. */
  public boolean isLedByAnother(JobSummary seen) {
    return !seen.leader().isEmpty() && !seen.leader().equals(leadership.holder);
  }

  public void tell(String sentence) {
    calls.retry().notices().accept(sentence);
  }

  private static GleanerException gone(JobName job) {
    return GleanerException.permanent(
        "Job %s is gone from the ledger: it was deleted, or Redis has lost its data."
            .formatted(job));
  }

  private LedgerReply present(LedgerReply reply) {
    if (reply instanceof LedgerReply.Absent) {
      throw gone(job);
    }
    return reply;
  }

  /** Gives the lead back and closes the ledger. */
  @Override
  public void close() {
    try (calls) {
      leadership.close();
    }
  }

  public static GleanerException unexpected(LedgerReply reply) {
    return new GleanerException(
        ErrorKind.INVARIANT_BROKEN,
        "The ledger gave an answer that its rules do not allow: "
            + reply.getClass().getSimpleName());
  }
}
