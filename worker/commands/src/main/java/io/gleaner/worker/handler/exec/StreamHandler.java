package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.ThreadedHandler;
import io.gleaner.worker.handler.container.Container;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.scratch.LeftFiles;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one program running per slot and sends it items as JSON Lines (see
 * docs/guides/handlers.md). If the program exits, times out or writes an invalid reply, the attempt
 * fails, the program's process group is killed, and the next item starts a new process. If no
 * process has ever replied and the program repeatedly exits without reading its input, the handler
 * reports a {@link #defect}.
 *
 * <p>The calls of a Python coroutine function run in {@link SharedPrograms} instead.
 *
 * <p>A program that writes to standard output between items is replaced. With pipelining, one slow
 * item delays those that were sent after it, cancelling one of them kills the program, and standard
 * error and timings may be attributed to an adjacent item.
 */
public final class StreamHandler extends ThreadedHandler<ProcessAttempt> {
  private static final Logger LOG = LoggerFactory.getLogger(StreamHandler.class);

  private final StreamProgram command;
  private final ExecSettings settings;
  private final StderrSink stderr;
  private final Provisions provisions;
  private final IdlePrograms idle;
  private final StreamLauncher launcher;
  private final StreamOutcomes outcomes;
  private final SharedPrograms shared;

  /** For each slot, the latest items that it has taken and that can be withdrawn. */
  private final Map<Integer, CallsAhead> callsAhead = new ConcurrentHashMap<>();

  /**
   * Creates the handler without starting any process. Placeholders in {@code words} are not
   * expanded.
   */
  public StreamHandler(
      Bytes file,
      List<Bytes> words,
      ExecSettings settings,
      Provisions provisions,
      ProcessGuard guard,
      StderrSink stderr) {
    this(
        new StreamProgram(file, words, StreamProgram.Kind.OWN, /* mayBeShared= */ false),
        settings,
        provisions,
        guard,
        stderr);
  }

  /** Creates the handler for any kind of program, without starting a process. */
  public StreamHandler(
      StreamProgram command,
      ExecSettings settings,
      Provisions provisions,
      ProcessGuard guard,
      StderrSink stderr) {
    super("stream", thread -> {});
    this.command = command;
    this.settings = settings;

    this.stderr = stderr;
    this.provisions = provisions;
    this.idle = new IdlePrograms(provisions.allocator(), settings.grace());
    this.launcher =
        new StreamLauncher(command, settings, provisions, guard, stderr, idle, this::turns);
    this.outcomes = new StreamOutcomes(command, settings);
    this.shared =
        new SharedPrograms(command.mayBeShared(), settings, launcher, outcomes, stderr, this::ask);
  }

  @Override
  public void reportTo(LeftFiles left) {
    super.reportTo(left);
    provisions.reportTo(left);
  }

  @Override
  protected ProcessAttempt attempt(Assignment assignment) {
    if (canWithdraw() && !isAhead(assignment.slot())) {
      takeAhead(assignment);
    }
    return new ProcessAttempt(settings.warning(), assignment, logs(), outsideSignals());
  }

  /**
   * Takes further items for the slot's runner. This happens on the thread that starts the attempt,
   * so that there is no moment at which {@link #withdraw} misses items that have been handed out.
   */
  private void takeAhead(Assignment assignment) {
    int slot = assignment.slot();
    List<Assignment> taken =
        idle.wantsAhead(slot) && allowsPipelining() && !waitsForFiles(assignment.item())
            ? assignment.ahead().get()
            : List.of();
    if (taken.isEmpty()) {
      callsAhead.remove(slot);
    } else {
      callsAhead.put(slot, new CallsAhead(taken, this::waitsForFiles));
    }
  }

  private boolean waitsForFiles(Bytes item) {
    return provisions.inputs() != null && command.hasInputFiles(item);
  }

  @Override
  public boolean canWithdraw() {
    return launcher.usesPermits();
  }

  @Override
  public int withdraw(int slot) {
    CallsAhead calls = callsAhead.get(slot);
    return calls == null ? 0 : calls.withdraw();
  }

  @Override
  public boolean isAhead(int slot) {
    return idle.isAhead(slot);
  }

  @Override
  public void takeBack(int slot) {
    if (isAhead(slot)) {
      Objects.requireNonNull(idle.take(slot)).end();
    }
  }

  @Override
  public @Nullable String defect() {
    return outcomes.defect();
  }

  /**
   * Closes the standard input of each idle program, and kills those that have not exited after the
   * grace period.
   */
  @Override
  public void close() {
    super.close();
    idle.close();
    shared.close();
    provisions.allocator().close();
  }

  /** Sends an item to its slot's program and converts the reply into an outcome. */
  @Override
  protected AttemptOutcome run(ProcessAttempt run, Assignment assignment, Stopwatch watch) {
    InputFiles inputs = provisions.inputs();
    if (inputs == null) {
      return provisions.observed(runWithFiles(run, assignment, watch));
    }
    // An item with files must not be handed over before they have been fetched.
    return provisions.observed(
        command.hasInputFiles(assignment.item())
            ? inputs.run(
                assignment, watch, run::stopRequested, here -> runWithFiles(run, here, watch))
            : runWithFiles(run, assignment.aheadUntil(command::hasInputFiles), watch));
  }

  private AttemptOutcome runWithFiles(ProcessAttempt run, Assignment assignment, Stopwatch watch) {
    StreamAttempt attempt =
        new StreamAttempt(run, assignment, watch, new ItemStderr(stderr, assignment, logs()));
    try {
      AttemptOutcome outcome = shared.run(attempt);
      for (int starts = 1; outcome == null; starts++) {
        outcome = runInSlot(attempt, starts);
      }
      return outcome;
    } catch (SpawnException e) {
      return outcomes.ofFailedStart(e, attempt);
    } catch (IOException e) {
      return watch.hostFailed(Containers.cannotCreate(e));
    }
  }

  /** Runs an attempt in its slot's own process. Returns null if another process should try. */
  private @Nullable AttemptOutcome runInSlot(StreamAttempt attempt, int starts)
      throws SpawnException, IOException {
    Assignment assignment = attempt.assignment();
    if (outcomes.prevents(attempt)) {
      takeBack(assignment.slot());
      return attempt.notStarted();
    }
    StreamChild child = idleProgram(assignment);
    if (child == null) {
      child = launcher.start(attempt.run(), assignment, System.nanoTime(), List.of());
    }
    return child == null
        ? attempt.notStarted()
        : ask(child, attempt, attempt.startTimeout(settings, child.program.clock), starts);
  }

  private @Nullable AttemptOutcome ask(
      StreamChild child, StreamAttempt attempt, ItemTimeout alarm, int starts) {
    ProcessAttempt run = attempt.run();
    StreamReply reply =
        new StreamReply(settings.outputs(), visibleTo(child, attempt.assignment()), run);
    ExitStatus status = null;
    try {
      run.attach(child.program.process);
      if (!child.isAhead()) {
        child.offer(callsAhead.get(attempt.assignment().slot()));
      }
      reply.await(child, attempt.errors(), alarm);
      outcomes.observe(reply, attempt);
      child.replied(reply.wantsAhead());
    } finally {
      run.detach();
      if (reply.isBroken() || run.stopRequested()) {
        status = child.end();
      } else {
        keepOrRetire(child, attempt.assignment(), reply);
      }
      attempt.errors().end();
    }
    AttemptOutcome outcome = reply.outcome(attempt.errors().tail(), attempt.watch());
    if (outcome == null) {
      // Without a reply, the program was ended above.
      return outcomes.ofExit(child, Objects.requireNonNull(status), attempt, starts);
    }
    return child.allocation.limitsMemory() ? outcome.using(StreamOutcomes.peakOf(child)) : outcome;
  }

  private void keepOrRetire(StreamChild child, Assignment assignment, StreamReply reply) {
    if (assignment.outOfMemory() > 0 || reply.isLast()) {
      // Only this item was to get more memory, or the program has asked to be replaced.
      idle.retire(List.of(child));
      return;
    }
    if (!child.isAhead() && child.program.process.enclosure() instanceof Container container) {
      container.lookForLeftFiles();
    }
    idle.put(assignment.slot(), child);
  }

  /**
   * Takes the slot's idle program, or returns null if it has none that this item can use. The
   * caller must end the program or return it to {@link #idle}.
   */
  private @Nullable StreamChild idleProgram(Assignment assignment) {
    StreamChild existing = idle.take(assignment.slot());
    if (existing == null || existing.isAhead()) {
      return existing;
    }
    if (!existing.isReusable()) {
      if (existing.wroteWhileIdle()) {
        LOG.warn(
            "{} wrote to standard output between items and is being restarted. Write log messages to standard error instead.",
            command.name());
      }
      existing.end();
      return null;
    }
    if (assignment.outOfMemory() > 0
        || needsOtherResources(assignment, existing)
        || lacksFiles(assignment, existing)) {
      idle.retire(List.of(existing));
      return null;
    }
    return existing;
  }

  /** Returns whether the program is in a container that lacks a folder which an item needs. */
  private boolean lacksFiles(Assignment assignment, StreamChild child) {
    Containers containers = provisions.containers();
    return containers != null
        && child.program.process.enclosure() instanceof Container container
        && !containers.showsFiles(container, assignment);
  }

  /** Limits pipelining to the items whose files the program can see. */
  private Assignment visibleTo(StreamChild child, Assignment assignment) {
    return provisions.containers() == null
        ? assignment
        : assignment.aheadUntil(item -> lacksFiles(assignment.alone(item), child));
  }

  private static boolean needsOtherResources(Assignment assignment, StreamChild child) {
    return assignment.limits() != null
        && !assignment.limits().size().equals(child.allocation.size());
  }
}
