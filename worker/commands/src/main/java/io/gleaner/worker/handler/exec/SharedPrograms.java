package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.SpawnException;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the calls of a Python coroutine function, for all slots in one process. If that process
 * dies, its calls are divided among a few new ones, and so on, until the call at fault is alone.
 * Only that call loses an attempt. Thread-safe.
 */
final class SharedPrograms implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedPrograms.class);

  /** More groups would repeat fewer calls after a crash, but need more memory. */
  private static final int GROUPS_AFTER_CRASH = 4;

  private static final long STOP_POLL_MILLIS = 100;

  private final ExecSettings settings;
  private final StreamLauncher launcher;
  private final StreamOutcomes outcomes;
  private final StderrSink stderr;
  private final Unshared unshared;
  private final Group usual = new Group();
  private final Set<SharedProgram> programs = ConcurrentHashMap.newKeySet();

  /** The items that have taken a process down. Their further attempts run alone. */
  private final Set<Long> atFault = ConcurrentHashMap.newKeySet();

  private volatile boolean isPossible;

  /** Takes over a process that has not accepted the offer to be shared. */
  @FunctionalInterface
  interface Unshared {
    /** Gives it the attempt, and returns the outcome, or null if another process should try. */
    @Nullable AttemptOutcome ask(
        StreamChild child, StreamAttempt attempt, ItemTimeout alarm, int starts);
  }

  SharedPrograms(
      boolean isPossible,
      ExecSettings settings,
      StreamLauncher launcher,
      StreamOutcomes outcomes,
      StderrSink stderr,
      Unshared unshared) {
    this.isPossible = isPossible;
    this.settings = settings;
    this.launcher = launcher;
    this.outcomes = outcomes;
    this.stderr = stderr;
    this.unshared = unshared;
  }

  /** Returns an attempt's outcome, or null if each slot must have its own process. */
  @Nullable AttemptOutcome run(StreamAttempt attempt) throws SpawnException, IOException {
    if (!isPossible) {
      return null;
    }
    boolean alone =
        atFault.contains(attempt.assignment().index()) || attempt.assignment().outOfMemory() > 0;
    Member member = new Member(attempt, alone ? new Group() : usual);
    try {
      AttemptOutcome outcome = null;
      while (outcome == null && isPossible) {
        outcome = outcomes.prevents(attempt) ? attempt.notStarted() : member.tryOnce();
      }
      return outcome;
    } finally {
      member.group.leave();
      attempt.errors().end();
    }
  }

  /** Ends all processes. No attempt may be running. */
  @Override
  public void close() {
    programs.forEach(SharedProgram::retire);
    programs.forEach(SharedProgram::awaitEnd);
  }

  /** The attempts that use one process. */
  private final class Group {
    /** Is held while the process starts. */
    final ReentrantLock starting = new ReentrantLock();

    final AtomicInteger members = new AtomicInteger();
    volatile @Nullable SharedProgram program;

    /** The groups among which the calls of that process are divided if it dies. */
    volatile List<Group> successors = List.of();

    boolean tryLock() {
      try {
        return starting.tryLock(STOP_POLL_MILLIS, TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted while Python was starting", e);
      }
    }

    void leave() {
      SharedProgram last = program;
      if (members.decrementAndGet() == 0 && !equals(usual) && last != null) {
        last.retire();
      }
    }
  }

  /** An attempt on its way through the groups. Only the attempt's own thread uses it. */
  private final class Member {
    private final StreamAttempt attempt;
    private Group group;
    private int starts;

    Member(StreamAttempt attempt, Group group) {
      this.attempt = attempt;
      this.group = group;
      group.members.incrementAndGet();
    }

    void moveTo(Group next) {
      next.members.incrementAndGet();
      group.leave();
      group = next;
    }

    /** Returns the attempt's outcome, or null if it has none yet. */
    @Nullable AttemptOutcome tryOnce() throws SpawnException, IOException {
      if (!group.tryLock()) {
        return null;
      }
      Step step;
      try {
        SharedProgram running = group.program;
        List<Group> successors = group.successors;
        step = running != null && running.takesCalls() ? () -> join(running, successors) : start();
      } finally {
        group.starting.unlock();
      }
      return step.take();
    }

    /** Starts the group's process, and returns what remains to be done without the group's lock. */
    private Step start() throws SpawnException, IOException {
      if (!isPossible || outcomes.prevents(attempt)) {
        return () -> null;
      }
      // The allocator makes an item that has run out of memory wait until no other process runs,
      // which would never happen beside the shared one.
      StreamChild child =
          launcher.start(
              attempt.run(),
              attempt.assignment().withUsualMemory(),
              attempt.watch().startedNanos(),
              List.of(StreamProgram.offerOfSharing()));
      if (child == null) {
        return attempt::notStarted;
      }
      starts++;
      ItemTimeout alarm = attempt.startTimeout(settings, child.program.clock);
      String greeting = child.awaitGreeting(attempt, alarm);
      if (!greeting.equals("shared")) {
        if (greeting.equals("plain")) {
          isPossible = false;
        }
        return () -> unshared.ask(child, attempt, alarm, starts);
      }
      SharedProgram program =
          new SharedProgram(
              child,
              settings.grace(),
              new ItemStderr(stderr, attempt.assignment(), AttemptLogs.NONE));
      SharedCall call = new SharedCall(program, attempt, settings);
      program.start(call);
      programs.removeIf(SharedProgram::hasEnded);
      programs.add(program);
      List<Group> successors = Stream.generate(Group::new).limit(GROUPS_AFTER_CRASH).toList();
      group.program = program;
      group.successors = successors;
      return () -> finish(call, successors);
    }

    private @Nullable AttemptOutcome join(SharedProgram program, List<Group> successors) {
      if (!launcher.turns().awaitSince(attempt.watch().startedNanos(), attempt.run()::stopRequested)
          || outcomes.prevents(attempt)) {
        return attempt.notStarted();
      }
      SharedCall call = new SharedCall(program, attempt, settings);
      return program.add(call) ? finish(call, successors) : null;
    }

    private @Nullable AttemptOutcome finish(SharedCall call, List<Group> successors) {
      SharedCall.Death death = call.await();
      if (death == null) {
        return call.outcome(outcomes);
      }
      if (attempt.run().stopRequested()) {
        return attempt.failed(Math.max(1, death.status().exitCode()), "stopped");
      }
      if (death.calls() == 1 || call.isAtFault()) {
        atFault.add(attempt.assignment().index());
        return call.hasTimedOut()
            ? call.blockedOutcome()
            : outcomes.ofExit(death.child(), death.status(), attempt, starts);
      }
      if (death.position() == 0) {
        LOG.warn(
            "The Python process {} while {} calls were running. They are repeated in smaller groups, and only a call that is at fault loses an attempt.",
            death.describe(),
            death.calls());
      }
      moveTo(successors.get(death.position() % successors.size()));
      return null;
    }
  }

  @FunctionalInterface
  private interface Step {
    /** Returns the attempt's outcome, or null if it has none yet. */
    @Nullable AttemptOutcome take();
  }
}
