package io.gleaner.worker.handler.exec;

import static io.gleaner.worker.handler.exec.PipedProgram.STDERR;
import static io.gleaner.worker.handler.exec.PipedProgram.STDIN;
import static io.gleaner.worker.handler.exec.PipedProgram.STDOUT;

import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.Pipes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One Python process that runs many calls at once. A thread writes its requests, and another passes
 * its {@link Frames} on to the calls. Thread-safe.
 */
final class SharedProgram {
  private static final int POLL_MILLIS = 100;

  /**
   * An event loop that has sent no beat for this long is blocked; see BEAT_SECONDS in sharing.py.
   */
  private static final long MAX_SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /** A process that has left the group could keep the pipes busy for ever. */
  private static final int MAX_READS_AFTER_EXIT = 64;

  /** The time in nanoseconds, which stands still while the guard has paused the process. */
  final LongSupplier clock;

  private final StreamChild child;
  private final Duration grace;
  private final ItemStderr idleErrors;
  private final Frames frames = new Frames(this::dispatch);
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /** An empty request ends the input. */
  private final BlockingQueue<byte[]> requests = new LinkedBlockingQueue<>();

  /** The calls in flight by slot, oldest first. */
  private final Map<Integer, SharedCall> calls = new LinkedHashMap<>();

  private boolean takesCalls = true;
  private String killReason = "";
  private long heardAt;
  private long blockedNanos;

  /** Takes over a process, and gives what it prints between calls to {@code idleErrors}. */
  SharedProgram(StreamChild child, Duration grace, ItemStderr idleErrors) {
    this.child = child;
    this.grace = grace;
    this.idleErrors = idleErrors;
    this.clock = child.program.clock;
    this.heardAt = clock.getAsLong();
  }

  /** Starts the threads. The first call learns of the process's end, however soon that comes. */
  void start(SharedCall first) {
    add(first);
    Pipes input = child.program.pipes.moveWriteEnd(STDIN);
    try {
      DaemonThreads.start("python-requests", () -> write(input));
      DaemonThreads.start("python-replies", this::read);
    } catch (OutOfMemoryError noThread) {
      end();
      throw noThread;
    }
  }

  synchronized boolean takesCalls() {
    return takesCalls;
  }

  /** Sends a call's item, or returns false if the process takes no more. */
  boolean add(SharedCall call) {
    Assignment assignment = call.assignment();
    byte[] request = RunnerLines.request(assignment, List.of());
    byte[] slot = Bytes.utf8(assignment.slot() + " ").array();
    byte[] line = ByteBuffer.allocate(slot.length + request.length).put(slot).put(request).array();
    synchronized (this) {
      if (takesCalls) {
        calls.put(assignment.slot(), call);
        requests.add(line);
      }
      return takesCalls;
    }
  }

  /** Cancels a call's task. The call still gets a reply, once its work has ended. */
  void cancel(SharedCall call) {
    requests.add(Bytes.utf8(call.assignment().slot() + " cancel\n").array());
  }

  /** Kills the process, unless the call has already been answered. */
  synchronized void kill(SharedCall call, String reason) {
    if (call.equals(calls.get(call.assignment().slot()))) {
      takesCalls = false;
      killReason = killReason.isEmpty() ? reason : killReason;
      child.program.process.signalGroup(Child.KILL);
    }
  }

  /** Returns for how long in total the event loop has been blocked. */
  synchronized long blockedNanos() {
    long silence = clock.getAsLong() - heardAt;
    return blockedNanos + (silence > MAX_SILENCE_NANOS ? silence : 0);
  }

  /** Lets the process exit if it has no calls, and kills it after the grace period. */
  synchronized void retire() {
    if (calls.isEmpty() && takesCalls) {
      takesCalls = false;
      requests.add(new byte[0]);
      CompletableFuture.delayedExecutor(grace.toNanos(), TimeUnit.NANOSECONDS)
          .execute(() -> child.program.process.signalGroup(Child.KILL));
    }
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  void awaitEnd() {
    ended.join();
  }

  private void write(Pipes input) {
    try {
      for (byte[] line = requests.take(); line.length > 0; line = requests.take()) {
        int written = 0;
        while (written < line.length && input.descriptor(0) != Pipes.NONE && !hasEnded()) {
          input.await(POLL_MILLIS);
          written = input.write(0, line, written);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      input.close(0);
    }
  }

  private void read() {
    PipedProgram program = child.program;
    try {
      do {
        program.await(-1);
        readOnce();
      } while (!program.ended());
      int reads = 0;
      do {
        program.await(0);
      } while (readOnce() && ++reads < MAX_READS_AFTER_EXIT);
    } finally {
      end();
    }
  }

  private boolean readOnce() {
    Pipes pipes = child.program.pipes;
    int printed = pipes.read(STDERR);
    if (printed > 0) {
      // Nothing says which call has made C code or a child process print this.
      SharedCall oldest = oldestCall();
      if (oldest == null) {
        idleErrors.accept(pipes.bytes(), printed);
      } else {
        oldest.receive(Frames.LOG, Arrays.copyOf(pipes.bytes(), printed));
      }
    }
    int count = pipes.read(STDOUT);
    frames.add(pipes.bytes(), count);
    return printed + count > 0;
  }

  private synchronized @Nullable SharedCall oldestCall() {
    return calls.values().stream().findFirst().orElse(null);
  }

  private void dispatch(byte kind, int slot, byte[] data) {
    SharedCall call;
    synchronized (this) {
      // Sending a large result holds the loop up too, but is no fault of the function.
      if (kind == Frames.BEAT || kind == Frames.PIECE) {
        blockedNanos = blockedNanos();
        heardAt = clock.getAsLong();
      }
      call = kind == Frames.REPLY ? calls.remove(slot) : calls.get(slot);
    }
    if (call != null) {
      call.receive(kind, data);
    }
  }

  private void end() {
    List<SharedCall> unanswered;
    String reason;
    synchronized (this) {
      takesCalls = false;
      unanswered = List.copyOf(calls.values());
      calls.clear();
      reason = killReason;
    }
    requests.add(new byte[0]);
    ExitStatus status = child.end();
    idleErrors.end();
    for (int position = 0; position < unanswered.size(); position++) {
      unanswered
          .get(position)
          .receive(new SharedCall.Death(child, status, reason, position, unanswered.size()));
    }
    ended.complete(true);
  }
}
