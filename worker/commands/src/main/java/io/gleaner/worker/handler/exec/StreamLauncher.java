package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.Turns;
import io.gleaner.worker.handler.container.Container;
import io.gleaner.worker.handler.container.Containers;
import io.gleaner.worker.handler.memory.WatchedAllocation;
import io.gleaner.worker.handler.memory.WatchedAllocator;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.PermitPipe;
import io.gleaner.worker.handler.posix.Pipes;
import io.gleaner.worker.handler.posix.ProcessGuard;
import io.gleaner.worker.handler.posix.SpawnException;
import io.gleaner.worker.handler.posix.Spawner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts the processes of a stream handler. Thread-safe. */
final class StreamLauncher {
  private final StreamProgram command;
  private final ExecSettings settings;
  private final Provisions provisions;
  private final ProcessGuard guard;
  private final StderrSink stderr;
  private final IdlePrograms idle;
  private final Supplier<Turns> turns;
  private final Spawner spawner;
  private final boolean usesPermits;
  private final Shortage shortage = new Shortage();

  StreamLauncher(
      StreamProgram command,
      ExecSettings settings,
      Provisions provisions,
      ProcessGuard guard,
      StderrSink stderr,
      IdlePrograms idle,
      Supplier<Turns> turns) {
    this.command = command;
    this.settings = settings;
    this.provisions = provisions;
    this.guard = guard;
    this.stderr = stderr;
    this.idle = idle;
    this.turns = turns;
    this.spawner =
        Spawner.forCommands(
            provisions.variables().without(new AttemptVariables(settings).inherited()),
            /* onlyOldCalls= */ false);
    Containers containers = provisions.containers();
    this.usesPermits =
        command.isRunner()
            && PermitPipe.isSupported()
            && (containers == null || containers.shareKernel());
  }

  /** Returns whether the programs need a permit to begin an item that was sent ahead. */
  boolean usesPermits() {
    return usesPermits;
  }

  /** Returns what paces the attempts that have been delayed. */
  Turns turns() {
    return turns.get();
  }

  /**
   * Waits for resources and starts a program. Returns null if the attempt is stopped first.
   *
   * @param further additional entries for its environment
   */
  @Nullable StreamChild start(
      ProcessAttempt run, Assignment assignment, long waitingSince, List<Bytes> further)
      throws SpawnException, IOException {
    WatchedAllocation allocation = allocate(run, assignment);
    if (allocation == null) {
      return null;
    }
    if (!turns().awaitSince(waitingSince, run::stopRequested)) {
      allocation.close();
      return null;
    }
    Consumer<String> warning = text -> stderr.line(assignment, text);
    PermitPipe permits = null;
    try {
      List<Bytes> variables = provisions.variables().of(assignment, null, allocation);
      variables.addAll(new AttemptVariables(settings).ofStream(assignment.job()));
      variables.addAll(command.variables());
      variables.addAll(further);
      Pipes pipes = PipedProgram.newPipes();
      Containers containers = provisions.containers();
      Container container;
      if (containers == null) {
        container = null;
        if (usesPermits) {
          permits = shortage.retry(run, warning, PermitPipe::create);
          variables.add(StreamProgram.permitsAt(permits.address()));
        }
      } else {
        Path folder = containers.newFolder();
        Path pipe = folder.resolve("permits");
        if (usesPermits) {
          variables.add(StreamProgram.permitsAt(PermitPipe.addressOf(pipe)));
        }
        container =
            containers.create(folder, assignment, command.words(), variables, null, allocation);
        permits = usesPermits ? namedPermits(pipe) : null;
      }
      PipedProgram program =
          shortage.retry(
              run,
              warning,
              () ->
                  container != null
                      ? PipedProgram.start(container, guard, pipes, true)
                      : PipedProgram.start(
                          spawner, guard, pipes, command.file(), command.words(), variables, true));
      allocation.watch(program.process);
      return new StreamChild(program, allocation, settings, command.isRunner(), permits);
    } catch (SpawnException | IOException | RuntimeException e) {
      if (permits != null) {
        permits.close();
      }
      allocation.close();
      throw e;
    }
  }

  /** Returns null if the file cannot be a pipe. The runner then asks for nothing ahead. */
  private static @Nullable PermitPipe namedPermits(Path file) {
    try {
      return PermitPipe.createAt(file);
    } catch (SpawnException unsupported) {
      return null;
    }
  }

  /**
   * Waits for an item's resources. If items differ, idle programs may have the room that the worker
   * has counted as free, so they give way at once.
   */
  private @Nullable WatchedAllocation allocate(ProcessAttempt run, Assignment assignment) {
    WatchedAllocator allocator = provisions.allocator();
    if (assignment.limits() != null) {
      do {
        WatchedAllocation free = allocator.allocate(assignment, () -> true);
        if (free != null) {
          return free;
        }
      } while (!run.stopRequested() && idle.retireLast());
    }
    return allocator.allocate(assignment, run::stopRequested);
  }
}
