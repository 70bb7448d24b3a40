package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.OutputBuffer;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.SignalTarget;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call in a {@link SharedProgram}. Other threads only post events to it, which the attempt's
 * own thread handles in {@link #await}.
 */
final class SharedCall implements SignalTarget {
  /** Bounds the memory for a call that prints or replies faster than that can be stored. */
  private static final int MAX_WAITING_FRAMES = 8;

  /**
   * If the event loop was blocked for more than a quarter of a timeout, another call may be at
   * fault.
   */
  private static final int PARTS_OF_TIMEOUT = 4;

  private static final int SIGNALLED = 128;

  private final SharedProgram program;
  private final StreamAttempt attempt;
  private final ExecSettings settings;
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MAX_WAITING_FRAMES);
  private final ItemTimeout alarm;
  private final long blockedBefore;
  private @Nullable OutputBuffer beginning;
  private byte @Nullable [] line;
  private @Nullable Death death;
  private volatile boolean replying;
  private boolean timedOut;
  private boolean cancelledAtTimeout;

  /**
   * The end of a process that had calls in flight.
   *
   * @param killReason why the worker has killed it, or empty if it has not
   * @param position this call's place among those calls, from 0
   */
  record Death(StreamChild child, ExitStatus status, String killReason, int position, int calls) {
    String describe() {
      return killReason.isEmpty()
          ? "died (" + status.text() + ")"
          : "was killed (" + killReason + ")";
    }
  }

  SharedCall(SharedProgram program, StreamAttempt attempt, ExecSettings settings) {
    this.program = program;
    this.attempt = attempt;
    this.settings = settings.forItem(attempt.assignment());
    this.alarm = attempt.startTimeout(settings, program.clock);
    this.blockedBefore = program.blockedNanos();
  }

  Assignment assignment() {
    return attempt.assignment();
  }

  @Override
  public void signalGroup(int signal) {
    if (signal == Child.KILL) {
      program.kill(this, "a call had to stop at once");
    } else {
      events.add(() -> program.cancel(this));
    }
  }

  @Override
  public boolean hasFinished() {
    return replying;
  }

  /** Posts a frame, and waits while too many are unhandled. */
  void receive(byte kind, byte[] data) {
    if (kind == Frames.PIECE || kind == Frames.REPLY) {
      replying = true;
    }
    room.acquireUninterruptibly();
    events.add(() -> {
      room.release();
      handle(kind, data);
    });
  }

  void receive(Death end) {
    events.add(() -> death = end);
  }

  /** Waits for the reply and returns null, or else returns how the process has ended. */
  @Nullable Death await() {
    attempt.run().attach(this);
    try {
      while (line == null && death == null) {
        int millis = alarm.millisLeft();
        Runnable event = millis < 0 ? events.take() : events.poll(millis, TimeUnit.MILLISECONDS);
        if (event != null) {
          event.run();
        }
        if (line == null && death == null) {
          enforceTimeout();
        }
      }
      return death;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while a call was running", e);
    } finally {
      attempt.run().detach();
      // After an exception, the call must neither go on nor hold up the others.
      program.kill(this, "the worker had an error while it waited for a call");
      room.release(Integer.MAX_VALUE / 2);
      if (beginning != null && (line == null || cancelledAtTimeout)) {
        beginning.close();
      }
    }
  }

  /** Returns the outcome of a call that has been answered. */
  AttemptOutcome outcome(StreamOutcomes outcomes) {
    if (cancelledAtTimeout) {
      return attempt.failed(SIGNALLED + Child.TERM, settings.timedOut());
    }
    StreamReply reply = new StreamReply(settings.outputs(), assignment(), attempt.run());
    reply.parse(beginning, line);
    // The exception with which a cancelled call ends says nothing about its item.
    boolean cancelled = attempt.run().wasInterrupted();
    if (!cancelled) {
      outcomes.observe(reply, attempt);
    }
    AttemptOutcome replied = reply.outcome(attempt.errors().tail(), attempt.watch());
    return cancelled
        ? attempt.failed(SIGNALLED + Child.TERM, "stopped")
        : Objects.requireNonNull(replied);
  }

  boolean hasTimedOut() {
    return timedOut;
  }

  /** Returns whether the call has timed out although no other call has held it up. */
  boolean isAtFault() {
    return cancelledAtTimeout;
  }

  /** Returns the outcome of a call that has timed out, and has ended only with its process. */
  AttemptOutcome blockedOutcome() {
    return attempt.failed(
        SIGNALLED + Child.KILL,
        settings.timedOut()
            + ", and could not be cancelled. The likely cause is a blocking call, such as time.sleep or requests.get, in the async function or in a thread that it waits for");
  }

  private void handle(byte kind, byte[] data) {
    switch (kind) {
      case Frames.LOG -> attempt.errors().accept(data, data.length);
      case Frames.REPLY -> line = data;
      case Frames.PIECE -> {
        if (beginning == null) {
          long limit = StreamChild.maxLineLength(settings.outputs(), /* isRunner= */ true);
          beginning = settings.outputs().scratch(assignment(), limit, attempt.run()::stopRequested);
        }
        beginning.write(data, 0, data.length);
        alarm.postpone(beginning.takeTimeWaited());
      }
      default -> {}
    }
  }

  private void enforceTimeout() {
    int due = alarm.dueSignal();
    if (due == 0) {
      return;
    }
    timedOut = true;
    long timeout = Objects.requireNonNull(settings.timeout()).toNanos();
    if (due == Child.TERM && program.blockedNanos() - blockedBefore <= timeout / PARTS_OF_TIMEOUT) {
      cancelledAtTimeout = true;
      program.cancel(this);
    } else {
      program.kill(this, "a blocking call has outlasted a timeout");
    }
  }
}
