package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.SpecDifference;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out the facts that {@link RerunDecision} asks for, until it has decided. It then holds what
 * it has taken on the way, such as the Job's lead, until it is closed. Not thread-safe.
 */
final class RerunInquiry implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** How long a process that has deleted a Job may take to create its successor. */
  private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(5);

  private final JobServers servers;
  private final String role;
  private final Set<RerunFact> command;
  private final Function<Optional<LedgerSpec>, RerunOptions> optionsFor;
  private final ListInput input;
  private final StopToken stop;
  private final Set<RerunFact> facts = EnumSet.noneOf(RerunFact.class);
  private RerunOptions options;
  private @Nullable JobSnapshot job;
  private @Nullable JobSession session;
  private @Nullable ReplacedJob existing;
  private @Nullable WholeList list;

  /**
   * Prepares the inquiry of one command.
   *
   * @param command the facts about the command that its options do not show
   * @param optionsFor returns the command's options, given the settings of the Job once it is led
   */
  RerunInquiry(
      JobServers servers,
      String role,
      Set<RerunFact> command,
      Function<Optional<LedgerSpec>, RerunOptions> optionsFor,
      ListInput input,
      StopToken stop) {
    this.servers = servers;
    this.role = role;
    this.command = command;
    this.optionsFor = optionsFor;
    this.input = input;
    this.stop = stop;
    this.options = optionsFor.apply(Optional.empty());
  }

  /** Returns a decision that is no question. */
  RerunDecision decide(EarlierJob first) {
    EarlierJob earlier = MessageList.lock(input, servers, first, options.frontEnd(), role, stop);
    boolean wasRunning = false;
    while (true) {
      job = earlier.storedOrCompleted(servers, options.asked(), stop).orElse(null);
      if (job == null) {
        return RerunDecision.CREATE;
      }
      MessageList.requireSameKind(job, input, options.frontEnd());
      if (command.contains(RerunFact.FILL)) {
        requireReplaceable();
      }
      readFacts(wasRunning || !job.ended());
      RerunDecision decision = answerQuestions();
      if (decision != RerunDecision.TAKE_LEAD) {
        return decision;
      }
      // The process that this one has waited for has replaced the Job, or someone has deleted it.
      wasRunning = true;
      earlier = EarlierJob.find(servers, awaitSuccessor(), earlier.queue(), role, stop);
    }
  }

  private void readFacts(boolean wasRunning) {
    facts.clear();
    facts.addAll(command);
    facts.addAll(RerunFact.of(options, input, servers.job()));
    facts.addAll(RerunFact.of(job()));
    RerunFact.WAS_RUNNING.addTo(facts, wasRunning);
    RerunFact.CANCELLED_IN_QUEUE.addTo(facts, servers.wasCancelledWhileQueued(job()));
  }

  /** Returns {@link RerunDecision#TAKE_LEAD} if the Job has gone before its lead was free. */
  private RerunDecision answerQuestions() {
    while (true) {
      RerunDecision decision = RerunDecision.of(facts);
      switch (decision) {
        case TAKE_LEAD -> {
          if (!lead()) {
            return decision;
          }
        }
        case COMPARE_LIST ->
            facts.add(
                read(rule()).continues(existing()) ? RerunFact.SAME_LIST : RerunFact.OTHER_LIST);
        case FIND_STORED_LIST ->
            facts.add(
                Spool.hasEnd(existing().files().items())
                    ? RerunFact.LIST_STORED
                    : RerunFact.LIST_NOT_STORED);
        case COMPARE_TIMES ->
            facts.add(existing().hasItemsToRemake() ? RerunFact.OUTDATED : RerunFact.UP_TO_DATE);
        case DECIDE_ROUND -> {
          MessageList messages = input.messages().orElseThrow();
          boolean keepsJob =
              messages.decide(job(), options.asked(), RerunDecision.beginsRedo(facts)).keepsJob();
          facts.add(keepsJob ? RerunFact.ROUND_KEEPS_JOB : RerunFact.ROUND_REPLACES_JOB);
        }
        default -> {
          return decision;
        }
      }
    }
  }

  /** Refuses what need not wait for the lead, which a run or a follower holds until the end. */
  private void requireReplaceable() {
    boolean isFill = command.contains(RerunFact.FILL);
    if (!isFill
        || command.contains(RerunFact.REDO_ALL)
        || options.mode() == RerunOptions.Mode.UPDATE) {
      ReplacedJob.requireNotApplied(servers, options);
    }
    ReplacedJob.requireSameCommand(servers, job().spec(), options);
  }

  /** Waits for the lead, and returns false if the Job has gone meanwhile. */
  private boolean lead() {
    boolean isRun = !command.contains(RerunFact.FILL);
    if (isRun) {
      requireReplaceable();
    }
    if (!tryToLead()) {
      close();
      return false;
    }
    JobSession led = Objects.requireNonNull(session);
    options = optionsFor.apply(Optional.of(led.spec()));
    if (isRun) {
      existing();
    }
    boolean replacesJob = facts.contains(RerunFact.ROUND_REPLACES_JOB);
    boolean isSuccessor = !led.uid().equals(job().uid());
    job = led.summary();
    readFacts(facts.contains(RerunFact.WAS_RUNNING) || isSuccessor);
    facts.add(RerunFact.LEADS);
    RerunFact.ROUND_REPLACES_JOB.addTo(facts, replacesJob);
    RerunFact.OTHER_SETTINGS.addTo(
        facts,
        isRun
            && !(SpecDifference.isNone(led.spec(), options.specFor(rule()))
                && options.changedSources(led.spec(), existing().files()).isEmpty()));
    RerunFact.UNDELIVERED.addTo(
        facts, facts.contains(RerunFact.FOLLOW) && new RedoRecord(led).isUndelivered());
    return true;
  }

  private boolean tryToLead() {
    try {
      session = servers.session(role, stop);
    } catch (GleanerException e) {
      if (servers.summary(role, stop).filter(it -> it.uid().equals(job().uid())).isPresent()) {
        throw e;
      }
      return false;
    }
    return session.tryToLead();
  }

  private Optional<JobSnapshot> awaitSuccessor() {
    StopSignal timeout = new StopSignal(SUCCESSOR_TIMEOUT);
    Optional<JobSnapshot> found = servers.summary(role, stop);
    while (found.isEmpty() && !timeout.requested()) {
      stop.goOnOrThrow(POLL_INTERVAL);
      found = servers.summary(role, stop);
    }
    return found;
  }

  /** Returns the Job as it was when the decision was made. */
  JobSnapshot job() {
    return Objects.requireNonNull(job, "the name has no Job");
  }

  /** Returns the rule by which that Job reads its input. */
  InputRule rule() {
    return JobParameters.inputRule(job().spec().parameters());
  }

  RerunOptions options() {
    return options;
  }

  /** Returns whether {@code --when-newer} has been asked, and wants no result made again. */
  boolean hasFoundUpToDate() {
    return facts.contains(RerunFact.UP_TO_DATE);
  }

  boolean continuesRedo() {
    return job != null && RerunDecision.continuesRedo(facts);
  }

  /** Returns the Job that this process leads, with its files. */
  ReplacedJob existing() {
    if (existing == null) {
      existing = ReplacedJob.lead(servers, Objects.requireNonNull(session), options, stop);
    }
    return existing;
  }

  /** Reads the whole list by this rule. */
  WholeList read(InputRule rule) {
    WholeList read = WholeList.read(input, rule, existing(), stop);
    list = read;
    return read;
  }

  boolean hasReadList() {
    return list != null;
  }

  /** Hands over the list that has been read, which the caller must close. */
  WholeList takeList() {
    WholeList taken = Objects.requireNonNull(list, "the list has not been read");
    list = null;
    return taken;
  }

  /** Returns the error for a decision that is a refusal. */
  GleanerException refusal(RerunDecision decision) {
    String anew = options.frontEnd().word(Remedy.REDO_ALL);
    return switch (decision) {
      case REFUSE_WORKERS -> ReplacedJob.hasWorkers(job());
      case REFUSE_OTHER_RESULTS ->
          GleanerException.configuration(
              "Job %s was started %s --discard-results. Give the same options to continue it. To start it anew, %s."
                  .formatted(
                      servers.job(), job().spec().discardsResults() ? "with" : "without", anew));
      case REFUSE_OTHER_LIST ->
          GleanerException.configuration(
              "The list of job %s has changed, and Gleaner cannot tell which of its items are done, because --discard-results keeps no record of them. To run all of them, %s."
                  .formatted(servers.job(), anew));
      default -> throw new IllegalArgumentException(decision + " is no refusal");
    };
  }

  @Override
  public void close() {
    try (JobSession led = session;
        ReplacedJob opened = existing;
        WholeList read = list) {
      session = null;
      existing = null;
      list = null;
    }
  }
}
