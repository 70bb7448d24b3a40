package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.StreamFeed;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.BlockedFiller;
import io.gleaner.ledger.CollectingRun;
import io.gleaner.ledger.DeadLetterPage;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ThisHost;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One process's connection to one Job in the ledger. It retries requests until they are answered,
 * and becomes the Job's leader (its only active coordinator) when a request requires that. It
 * identifies the Job by uid, so a later Job with the same name is never mistaken for it.
 * Thread-safe.
 */
public final class JobSession implements AutoCloseable {
  /** Limits the time for which one request keeps Redis from serving the workers. */
  public static final int MAX_CANCELLED_PER_REQUEST = 1_000;

  private final LedgerCalls calls;
  private final JobName job;
  private final Leadership leadership;

  /** The settings that this process wants the Job to have, or null if it takes the stored ones. */
  private final @Nullable Wanted wanted;

  private volatile State state;
  private volatile @Nullable MessagePositions positions;
  private volatile boolean hasRetracted;

  /** The settings of a command, and whether they have been stored under its lead. */
  private record Wanted(LedgerSpec spec, boolean newCommand, AtomicBoolean wasApplied) {
    /** Returns the settings to store. Once they were applied, a changed rate is left as it is. */
    LedgerSpec replacing(LedgerSpec stored) {
      return wasApplied.get() ? spec.withStepMicros(stored.stepMicros()) : spec;
    }
  }

  private record State(LedgerSpec spec, LedgerReply.Opened opened) {}

  private JobSession(
      LedgerCalls calls, JobName job, Leadership leadership, @Nullable Wanted wanted, State state) {
    this.calls = calls;
    this.job = job;
    this.leadership = leadership;
    this.wanted = wanted;
    this.state = state;
  }

  private JobSession(
      LedgerCalls calls, JobName job, String holder, @Nullable Wanted wanted, State state) {
    this(calls, job, new Leadership(calls, job.value(), holder), wanted, state);
  }

  /**
   * Durably creates the Job, or opens the existing one. If an existing Job differs only in settings
   * that may change, they are updated once this process is the leader.
   *
   * @param newCommand whether the command may change too
   * @param holder a unique name for this process, which other coordinators show to their users
   * @throws GleanerException a configuration error that lists the differences, if the existing Job
   *     is incompatible
   */
  public static JobSession open(
      LedgerCalls calls, JobName job, LedgerSpec asked, boolean newCommand, String holder) {
    String uid = UUID.randomUUID().toString();
    LedgerSpec spec = asked;
    LedgerReply reply = openDurably(calls, uid, spec);
    boolean amended = false;
    while (reply instanceof LedgerReply.Taken taken) {
      requireNotSubmitted(job, taken.spec());
      // A Job keeps its chunks, or its lack of them. The default is to have none if the Job is from
      // before chunks existed, or if its items have their own sizes, which may change on resuming.
      int chunk = taken.spec().chunk();
      spec =
          chunk == 0 || (asked.chunk() == 0 && !asked.speculate()) ? asked.withChunk(chunk) : asked;
      spec = withInstallation(job, spec, taken.spec());
      SpecDifference.check(job, taken.spec(), spec, newCommand);
      amended = !taken.spec().equals(spec);
      reply = openDurably(calls, uid, taken.spec());
    }
    if (!(reply instanceof LedgerReply.Opened opened)) {
      throw unexpected(reply);
    }
    Wanted wanted = new Wanted(spec, newCommand, new AtomicBoolean());
    JobSession session = new JobSession(calls, job, holder, wanted, new State(spec, opened));
    if (amended && !session.takeLead()) {
      throw gone(job);
    }
    return session;
  }

  /**
   * Refuses a Job that another installation has just created. A process without an installation
   * leaves the Job's as it is.
   */
  private static LedgerSpec withInstallation(JobName job, LedgerSpec asked, LedgerSpec stored) {
    Optional<Installation> here = Installation.of(asked);
    here.ifPresent(it -> it.requireOwn(job.value(), stored));
    return here.or(() -> Installation.of(stored)).map(it -> it.recordIn(asked)).orElse(asked);
  }

  private static LedgerReply openDurably(LedgerCalls calls, String uid, LedgerSpec spec) {
    return calls.durably(() -> calls.send(new LedgerRequest.Open(uid, spec)));
  }

  /**
   * Creates or opens the Job with this uid, and throws a configuration error if the name belongs to
   * a Job with another uid. An existing Job keeps its stored spec, which an older release may have
   * derived differently from the same manifest.
   */
  public static JobSession openAs(
      LedgerCalls calls, JobName job, String uid, LedgerSpec asked, String holder) {
    LedgerSpec spec =
        calls
            .read(LedgerReading::summary)
            .filter(found -> found.uid().equals(uid))
            .map(JobSnapshot::spec)
            .orElse(asked);
    LedgerReply reply = openDurably(calls, uid, spec);
    while (reply instanceof LedgerReply.Taken changed
        && changed.spec().equals(spec.withStepMicros(changed.spec().stepMicros()))) {
      // Somebody has changed the rate since it was read.
      spec = changed.spec();
      reply = openDurably(calls, uid, spec);
    }
    if (reply instanceof LedgerReply.Opened opened && opened.uid().equals(uid)) {
      return new JobSession(calls, job, holder, null, new State(spec, opened));
    }
    throw GleanerException.configuration(
        ("A job named %s already exists and was not created by gleaner apply. Remove"
                + " it with gleaner delete %s, or apply this one under another name.")
            .formatted(job, job));
  }

  /** Returns the request that creates a submitted Job, and leads it for a short while. */
  public static LedgerRequest.Submit submission(
      String uid, LedgerSpec spec, long keepMillis, Bytes parameters, boolean needsCallback) {
    return new LedgerRequest.Submit(
        uid,
        spec,
        newHolder(),
        Leadership.TTL.toMillis(),
        keepMillis,
        parameters,
        needsCallback,
        Optional.empty());
  }

  /** Returns a session for a Job that the ledger has opened, on a ledger that names its uid. */
  public static JobSession of(
      LedgerCalls calls, JobName job, LedgerSpec spec, LedgerReply.Opened opened, String holder) {
    return new JobSession(calls, job, holder, null, new State(spec, opened));
  }

  /**
   * Returns a session for a Job that has been read, on a ledger that already names its uid. It has
   * the digest of the input only once it leads the Job.
   */
  public static JobSession of(LedgerCalls calls, JobSnapshot job, String holder) {
    return of(calls, new JobName(job.job()), job.spec(), opened(job), holder);
  }

  /** Returns what the ledger would reply to the opening of a Job, except for the digest. */
  public static LedgerReply.Opened opened(JobSnapshot job) {
    return new LedgerReply.Opened(
        job.uid(), job.generation(), /* created= */ false, job.mark(), "", job.total(), job.view());
  }

  /** Returns a new name for this process as a Job's leader, which others show to their users. */
  public static String newHolder() {
    String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    return "pid %s on %s (%s)".formatted(ProcessHandle.current().pid(), ThisHost.name(), unique);
  }

  /** Throws a configuration error if a command would seal, fill or replace a submitted Job. */
  public static void requireNotSubmitted(JobName job, LedgerSpec stored) {
    GleanerException.refuseIf(stored.isSubmitted(), refusalOfSubmitted(job));
  }

  /** Returns the message of {@link #requireNotSubmitted}. */
  public static String refusalOfSubmitted(JobName job) {
    return "Job %1$s was submitted by a program, so its list cannot be changed, sealed or run from here. Use another name, or first run: gleaner delete %1$s"
        .formatted(job);
  }

  /** Opens a session for an existing Job, or throws a configuration error if there is none. */
  public static JobSession attach(LedgerCalls calls, JobName job, String holder) {
    JobSnapshot found = calls.read(LedgerReading::summary).orElse(null);
    if (found == null) {
      throw GleanerException.configuration(
          "There is no job %s in this ledger: check its name and the ledger's address."
              .formatted(job));
    }
    // The connection learns the Job's uid only from an Open request, which does not change an
    // existing Job.
    LedgerSpec spec = found.spec();
    LedgerReply reply = calls.send(new LedgerRequest.Open(found.uid(), spec));
    while (reply instanceof LedgerReply.Taken changed) {
      spec = changed.spec();
      reply = calls.send(new LedgerRequest.Open(found.uid(), spec));
    }
    if (reply instanceof LedgerReply.Opened now && now.uid().equals(found.uid())) {
      JobSession session = new JobSession(calls, job, holder, null, new State(spec, now));
      if (!now.created()) {
        return session;
      }
      // The Job was deleted after it was read, so the Open request has recreated it by mistake.
      session.asLeader(LedgerRequest.Delete::new);
    }
    throw gone(job);
  }

  /** Returns this session with {@link #opened} read again. Only one of the two is to be closed. */
  public JobSession refreshed() {
    return new JobSession(calls, job, leadership, wanted, new State(spec(), readState().opened));
  }

  private State readState() {
    while (true) {
      LedgerSpec stored = summary().spec();
      if (present(calls.send(new LedgerRequest.Open(uid(), stored)))
          instanceof LedgerReply.Opened now) {
        if (now.created()) {
          // The Job was deleted after it was read, so the request has recreated it by mistake.
          asLeader(LedgerRequest.Delete::new);
        }
        if (now.created() || !now.uid().equals(uid())) {
          throw gone(job);
        }
        return new State(stored, now);
      }
    }
  }

  /** Returns the ledger connection, which is closed with the session. */
  public LedgerCalls calls() {
    return calls;
  }

  public JobName job() {
    return job;
  }

  /** Returns the Job's settings as they were when the session began, or last took the lead. */
  public LedgerSpec spec() {
    return state.spec;
  }

  /**
   * Returns the Job's high-water mark, input digest and total as they were when the session began,
   * or last took the lead. The Job counts as created only if no other process has led it since.
   */
  public LedgerReply.Opened opened() {
    return state.opened;
  }

  /** Returns the Job's unique id, which distinguishes it from other Jobs that had the same name. */
  public String uid() {
    return opened().uid();
  }

  /**
   * Waits until this process is the Job's leader, reads {@link #opened} and {@link #spec} again,
   * and keeps renewing the leadership. Without this call, leadership is acquired only when a
   * request needs it.
   */
  public void lead() {
    if (!tryToLead()) {
      throw gone(job);
    }
  }

  /** Does what {@link #lead()} does, but does not renew the leadership. */
  public void leadBriefly() {
    if (!takeLead()) {
      throw gone(job);
    }
  }

  /** Gives up a leadership that is not being renewed, until a request needs it again. */
  public void stepDown() {
    leadership.stepDown();
  }

  /** Keeps renewing a lead that {@link #holder} has already. */
  public void keepLead() {
    leadership.keep();
  }

  /** Does what {@link #lead()} does, but returns false if the Job was deleted or replaced. */
  public boolean tryToLead() {
    boolean leads = takeLead();
    if (leads) {
      leadership.keep();
    }
    return leads;
  }

  private boolean takeLead() {
    if (leadership.acquire() == 0) {
      return false;
    }
    State now = readState();
    if (now.opened.total() != opened().total()) {
      // The previous leader may have died before its seal was durable.
      now = durably(this::readState);
    }
    boolean isUntouched =
        opened().created()
            && !leadership.hasWaited()
            && now.opened.mark() == 0
            && now.opened.total() < 0;
    LedgerSpec spec = wanted == null ? now.spec : wanted.replacing(now.spec);
    if (wanted != null) {
      if (!spec.equals(now.spec)) {
        SpecDifference.check(job, now.spec, spec, wanted.newCommand);
        asLeaderDurably(token -> new LedgerRequest.Amend(token, spec));
      }
      wanted.wasApplied.set(true);
    }
    state = new State(spec, isUntouched ? opened() : now.opened);
    return true;
  }

  /** Steps down for a moment, and returns whether another process has taken the lead meanwhile. */
  public boolean giveWay() {
    return leadership.giveWay();
  }

  /** Releases a lock just before this session gives up the lead for good. */
  public void releaseOnClose(Runnable lock) {
    leadership.releaseOnClose(lock);
  }

  /**
   * Waits until this process is the leader, and sends the request, possibly more than once. Throws
   * if the Job no longer exists.
   */
  public LedgerReply asLeader(LongFunction<LedgerRequest> request) {
    return present(leadership.send(request));
  }

  /** Sends a request as the leader, and returns a reply that a crash of Redis cannot undo. */
  public LedgerReply asLeaderDurably(LongFunction<LedgerRequest> request) {
    return durably(() -> asLeader(request));
  }

  /** Durably makes failed items of done ones. This does not require leadership. */
  public void retract(List<LedgerRequest.Retract> requests) {
    hasRetracted = true;
    durably(() -> requests.stream().map(request -> present(calls.send(request))).toList());
  }

  /** Returns a summary, or reads a new one if this session's retractions may have outdated it. */
  public JobSnapshot afterRetractions(JobSnapshot earlier) {
    return hasRetracted ? summary() : earlier;
  }

  /**
   * Durably suspends or resumes the Job. This is a user's request, so it does not require
   * leadership.
   */
  public void suspend(boolean suspended) {
    durably(() -> present(calls.send(new LedgerRequest.Suspend(0, suspended))));
  }

  /** Durably changes the time between two starts, without leadership. 0 lifts the rate limit. */
  public void setRate(long stepMicros) {
    durably(() -> present(calls.send(new LedgerRequest.SetRate(0, stepMicros))));
  }

  /**
   * Durably stops the Job from starting items, and suspends it once the running ones have ended.
   */
  public void drain() {
    durably(() -> present(calls.send(new LedgerRequest.Drain(0))));
  }

  /**
   * Durably fails the Job with the reason {@value JobView#CANCELLED}, unless it has ended. It also
   * lifts a suspension, because a run does not end while its Job is suspended.
   */
  public void cancel() {
    durably(() -> {
      present(calls.send(new LedgerRequest.Fail(0, JobView.CANCELLED)));
      return present(calls.send(new LedgerRequest.Suspend(0, false)));
    });
  }

  /** Durably marks items as cancelled: see {@link LedgerRequest.Cancel}. */
  public LedgerReply.Cancelling cancel(List<Long> indexes) {
    LedgerReply reply = durably(() -> present(calls.send(new LedgerRequest.Cancel(indexes))));
    if (reply instanceof LedgerReply.Cancelling cancelling) {
      return cancelling;
    }
    throw unexpected(reply);
  }

  /** Durably marks items as cancelled, so that they do not start even if the Job is reopened. */
  public void cancelEvenIfEnded(List<Long> indexes) {
    for (int from = 0; from < indexes.size(); from += MAX_CANCELLED_PER_REQUEST) {
      List<Long> some =
          indexes.subList(from, Math.min(indexes.size(), from + MAX_CANCELLED_PER_REQUEST));
      durably(() -> present(calls.send(new LedgerRequest.Cancel(some, /* evenIfEnded= */ true))));
    }
  }

  /**
   * Returns the indexes that a {@link LedgerRequest.Retry} of these items must name. An empty list
   * means all failed and cancelled items, except for the messages that are given up.
   */
  public List<Long> toRetry(List<Long> indexes) {
    if (!indexes.isEmpty() || !JobParameters.takesMessages(spec())) {
      return indexes;
    }
    BitSet givenUp = NumberedNotes.ofGivenUpItems(this).indexes();
    if (givenUp.isEmpty()) {
      return indexes;
    }
    BitSet wanted = failedItems();
    read(ledger -> ledger.indexesAwaiting(LedgerReading.PendingStep.CANCEL))
        .forEach(index -> wanted.set(Math.toIntExact(index)));
    wanted.andNot(givenUp);
    // No item has this index, whereas an empty list would mean all of them.
    return wanted.isEmpty()
        ? List.of(LedgerSpec.MAX_ITEMS)
        : wanted.stream().asLongStream().boxed().toList();
  }

  /**
   * Durably asks the Job's leader to put all failed items back into the queue, which it does within
   * a second or two.
   */
  public void retry() {
    retry(List.of());
  }

  /**
   * Like {@link #retry()}, for the items with these indexes, or all if there are none. Returns the
   * ledger's reply.
   */
  public LedgerReply retry(List<Long> indexes) {
    List<Long> named = toRetry(indexes);
    return durably(() -> present(calls.send(new LedgerRequest.Retry(0, named))));
  }

  /**
   * Ends the leases of a worker that is dead, and returns the ledger's first reply. If there were
   * any, it waits until that is durable, because a restart of Redis would bring extended leases
   * back.
   *
   * @see LedgerRequest.Revoke
   */
  public LedgerReply revoke(String worker, String reason, boolean refund) {
    LedgerRequest request = new LedgerRequest.Revoke(0, worker, reason, refund);
    LedgerReply reply = present(calls.send(request));
    if (reply instanceof LedgerReply.Revoked revoked && !revoked.held().isEmpty()) {
      durably(() -> present(calls.send(request)));
    }
    return reply;
  }

  /**
   * Waits for the lead, and deletes the Job's queues and then, durably, the Job. Queues are named
   * after the Job but have no uid, so they must go while this Job still keeps others from its name.
   * A submitted Job has queues with ids of their own, and is deleted by {@code JobRemoval}.
   *
   * @return false if the Job was gone already, in which case nothing is deleted
   */
  public boolean delete(QueueAccess queue) {
    if (!leadership.acquireAgain()) {
      return false;
    }
    // The broker may take longer than the lead lasts.
    leadership.keep();
    queue.admin().delete();
    durably(() -> leadership.send(LedgerRequest.Delete::new));
    return true;
  }

  /** See {@link LedgerCalls#durably}. */
  public <T> T durably(Supplier<T> question) {
    return calls.durably(question);
  }

  /**
   * Returns the last part of a permanently failed item's standard error, or an empty string if the
   * item was put back for a retry.
   */
  public String errorTail(long index) {
    List<NumberedDeadLetter> found = read(ledger -> ledger.deadLetters(List.of(index)));
    return found.isEmpty() ? "" : found.getFirst().letter().errorTail();
  }

  /** Reads the dead letters among these items, in the given order and one page at a time. */
  public void forEachDeadLetter(List<Long> indexes, Consumer<NumberedDeadLetter> action) {
    DeadLetterPage page = read(ledger -> DeadLetterPage.of(ledger, indexes));
    while (!page.letters().isEmpty()) {
      page.letters().forEach(action);
      page = read(page::next);
    }
  }

  /** Returns the recent logs of workers that do not write to the Job's state folder. */
  public LogFeed logFeed() {
    return new StreamFeed(calls::streams);
  }

  /** Reads from the ledger, retrying after transient errors. */
  public <T> T read(Function<LedgerReading, T> question) {
    return calls.read(question);
  }

  /**
   * Returns the note of one of the Job's streams in the ledger, or an empty text if it has none.
   */
  public String readNote(String stream) {
    return calls().streams(streams -> streams.readNote(stream));
  }

  /** Replaces the note of one of the Job's streams in the ledger. */
  public void writeNote(String stream, String note) {
    calls().streams(streams -> streams.writeNote(stream, note));
  }

  /** Notes that this process, which must lead the Job, collects its results. */
  public void announceCollecting(boolean hasOpenFiles) {
    calls.streams(new CollectingRun(leadership.holder, hasOpenFiles)::storeIn);
  }

  /** Tells those who watch the Job whether the broker blocks this process. It does not wait. */
  public void noteBlocked(boolean blocked) {
    calls.sendAndForget(streams -> BlockedFiller.record(streams, leadership.holder, blocked));
  }

  /** Returns the translation between the Job's indexes and the positions that users see. */
  public MessagePositions positions() {
    MessagePositions known = positions;
    if (known == null || known.isPending()) {
      known =
          JobParameters.takesMessages(spec()) ? readPositions(summary()) : MessagePositions.NONE;
      positions = known;
    }
    return known;
  }

  private MessagePositions readPositions(JobSnapshot seen) {
    return calls.streams(streams -> MessagePositions.read(streams, seen));
  }

  /** Returns the round of messages that follows this Job, if one has begun. */
  public Optional<LaterRound> laterRound() {
    JobSnapshot seen = summary();
    return calls.streams(streams -> LaterRound.read(streams, seen));
  }

  /** Returns a state of this Job as users see it, with any round of messages that follows it. */
  public JobSnapshot withLaterRound(JobSnapshot seen) {
    return LaterRound.mayFollow(seen)
        ? calls.streams(streams -> LaterRound.include(streams, seen))
        : seen;
  }

  /** Returns the record of the work that has made the Job's results. */
  public Provenance provenance() {
    return calls.streams(streams -> Provenance.read(streams, spec()));
  }

  /** Durably lets the results so far, if there are any, count as made by this work. */
  public void acceptWork(Provenance.Work work) {
    if (summary().doneOfList() > 0 || !provenance().makers().isEmpty()) {
      durably(() -> calls.streams(streams -> Provenance.accept(streams, work)));
    }
  }

  /**
   * Returns the Job's current state and counters. Throws a permanent error if the Job was deleted
   * or replaced.
   */
  public JobSnapshot summary() {
    return read(LedgerReading::summary)
        .filter(found -> found.uid().equals(uid()))
        .orElseThrow(() -> gone(job));
  }

  /** Returns the indexes of the items that are done, or have failed and are not being retried. */
  public BitSet endedItems() {
    BitSet ended = read(LedgerReading::settled);
    read(ledger -> ledger.indexesAwaiting(LedgerReading.PendingStep.REPUBLISH))
        .forEach(index -> ended.clear(Math.toIntExact(index)));
    return ended;
  }

  /** Returns the indexes of the dead letters. */
  public BitSet failedItems() {
    BitSet failed = new BitSet();
    read(ledger -> ledger.indexesAwaiting(LedgerReading.PendingStep.RETRY))
        .forEach(index -> failed.set(Math.toIntExact(index)));
    return failed;
  }

  /** Makes the ledger check the Job's deadline, which it does only when it handles a request. */
  public void checkDeadline() {
    present(calls.send(new LedgerRequest.CheckDeadline(0)));
  }

  /** Returns the name under which this process leads the Job. */
  public String holder() {
    return leadership.holder;
  }

  /** Returns whether another process was the Job's leader when this summary was read. */
  public boolean isLedByAnother(JobSnapshot seen) {
    return !seen.leader().isEmpty() && !seen.leader().equals(leadership.holder);
  }

  /** Returns the receiver of this session's sentences for the user. */
  public Notices notices() {
    return calls.retry().notices();
  }

  public void tell(String sentence) {
    notices().say(sentence);
  }

  /** Reports something routine, which a quiet command leaves out. */
  public void remark(String sentence) {
    notices().remark(sentence);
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

  /** Gives up the leadership and closes the ledger connection. */
  @Override
  public void close() {
    try (calls) {
      leadership.close();
    }
  }

  public static GleanerException unexpected(LedgerReply reply) {
    return new GleanerException(
        ErrorKind.INVARIANT_BROKEN,
        "Internal error: the ledger sent an unexpected reply: " + reply.getClass().getSimpleName());
  }

  /** Returns a snapshot of the backlog. This process must hold the lead. */
  public Backlog backlog() {
    LedgerReply reply = asLeader(LedgerRequest.ReadBacklog::new);
    if (reply instanceof LedgerReply.BacklogRead read) {
      return read.backlog();
    }
    throw unexpected(reply);
  }
}
