package io.gleaner.worker.handler;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Checkpoint;
import io.gleaner.ledger.AttemptOutcome.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Gives each attempt its item's checkpoint folder, and finds out whether the attempt has changed
 * it.
 *
 * @param attempted receives an item's index after each attempt
 * @param notices receives lines for the user
 */
public record Checkpoints(Places places, LongConsumer attempted, Notices notices) {
  /** Knows where each item's checkpoint is. */
  public interface Places {
    /**
     * Returns the existing or new folder for an item's work as it is now. Throws a configuration
     * error if that work cannot be identified.
     */
    Path open(WorkItem item, BooleanSupplier stopped, Notices notices) throws IOException;

    /** Notes that an attempt has succeeded, so that no later list continues from its state. */
    void finished(long index);
  }

  /** Runs an attempt. If it has saved something and then run out of time, it has not failed. */
  AttemptOutcome run(
      Assignment assignment,
      RunningAttempt attempt,
      Stopwatch watch,
      AttemptLogs logs,
      Function<Assignment, AttemptOutcome> handler) {
    try {
      Path own;
      try {
        own =
            places.open(
                assignment.workItem(),
                attempt::stopRequested,
                Notices.to(text -> notices.say("[" + assignment.describe() + "] " + text)));
      } catch (GleanerException e) {
        return watch.failed(String.valueOf(e.getMessage()));
      }
      Set<String> before = versions(own);
      if (!before.isEmpty()) {
        logs.note(assignment, "continued from a checkpoint");
      }
      AttemptOutcome outcome = handler.apply(assignment.withCheckpoint(own));
      if (outcome.kind() == Kind.DONE) {
        places.finished(assignment.index());
        return outcome;
      }
      if (versions(own).equals(before)) {
        return outcome.leaving(attempt.ranOutOfTime() ? Checkpoint.STUCK : Checkpoint.UNCHANGED);
      }
      if (attempt.addedItems()) {
        notices.say(
            "[%s] the items that this attempt added were dropped, because it did not finish. Keep their list in the checkpoint, and add them all in the attempt that finishes."
                .formatted(assignment.describe()));
      }
      return (attempt.ranOutOfTime() ? outcome.as(Kind.CHECKPOINTED) : outcome)
          .leaving(Checkpoint.CHANGED);
    } catch (InterruptedIOException e) {
      return watch.failed("stopped before it was started");
    } catch (IOException e) {
      String where = e instanceof FileSystemException failed ? " " + failed.getFile() : "";
      return watch.hostFailed(
          "its checkpoint folder%s cannot be used: %s".formatted(where, DiskSpace.reason(e)));
    } finally {
      attempted.accept(assignment.index());
    }
  }

  /** Describes each file below a folder by its path, size, time and inode, without reading it. */
  private static Set<String> versions(Path root) throws IOException {
    Set<String> versions = new HashSet<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
            versions.add(
                file + " " + facts.size() + " " + facts.lastModifiedTime() + " " + facts.fileKey());
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException missingOrUnreadable) {
            return FileVisitResult.CONTINUE;
          }
        });
    return versions;
  }
}
