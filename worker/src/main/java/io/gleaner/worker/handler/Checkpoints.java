package io.gleaner.worker.handler;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Checkpoint;
import io.gleaner.ledger.AttemptOutcome.Kind;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * Gives each attempt its item's checkpoint folder, and finds out whether the attempt has changed
 * it.
 *
 * @param version names what an item's state depends on, such as its command. Each version has its
 *     own folder, so that it never continues from another's state.
 * @param attempted receives an item's index after each attempt
 * @param notices receives lines for the user
 */
public record Checkpoints(
    CheckpointFolder folder,
    Function<Assignment, String> version,
    LongConsumer attempted,
    Consumer<String> notices) {
  /** Runs an attempt. If it has saved something and then run out of time, it has not failed. */
  AttemptOutcome run(
      Assignment assignment,
      RunningAttempt attempt,
      Stopwatch watch,
      Function<Assignment, AttemptOutcome> handler) {
    Path ofItem = folder.item(assignment.index());
    Path own = ofItem.resolve(version.apply(assignment));
    try {
      if (!Files.isDirectory(own) && !versions(ofItem).isEmpty()) {
        notices.accept(
            "[%s] starts from the beginning, because its checkpoint was saved by another command or for an older input"
                .formatted(assignment.describe()));
      }
      Files.createDirectories(own);
      Set<String> before = versions(own);
      AttemptOutcome outcome = handler.apply(assignment.withCheckpoint(own));
      if (outcome.kind() == Kind.DONE) {
        return outcome;
      }
      if (versions(own).equals(before)) {
        return outcome.leaving(attempt.ranOutOfTime() ? Checkpoint.STUCK : Checkpoint.UNCHANGED);
      }
      return (attempt.ranOutOfTime() ? outcome.as(Kind.CHECKPOINTED) : outcome)
          .leaving(Checkpoint.CHANGED);
    } catch (IOException e) {
      return watch.hostFailed(
          "its checkpoint folder %s cannot be used: %s".formatted(own, DiskSpace.reason(e)));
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
