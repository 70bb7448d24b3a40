package io.gleaner.worker.handler.exec;

import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.InputSupply;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.scratch.VisibleFiles;
import io.gleaner.worker.transfer.Download;
import io.gleaner.worker.transfer.FileFetcher;
import io.gleaner.worker.transfer.InputCopies;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs each attempt while the copies of its {@code --send-input} files are present. Thread-safe.
 */
public final class InputFiles implements InputSupply {
  private static final long SHARED_BUDGET_BYTES = 512L << 20;

  private final InputCopies files;
  private volatile @Nullable LeftFiles leftFiles;

  /** Creates the fetcher of input files. {@code streams} is not called before the first attempt. */
  public InputFiles(FileFetcher fetcher, Supplier<ByteStreams> streams) {
    this(fetcher, streams, SHARED_BUDGET_BYTES);
  }

  /** Creates a fetcher with another budget for the files that pickled items share. */
  public InputFiles(FileFetcher fetcher, Supplier<ByteStreams> streams, long sharedBudgetBytes) {
    this.files = new InputCopies(fetcher, streams, sharedBudgetBytes);
  }

  @Override
  public void reportTo(LeftFiles left) {
    leftFiles = left;
    left.ignore(files::isHeld);
  }

  /** Returns whether an item's file may have to be copied before this worker sees it. */
  boolean mayCopy(WorkItem item, Bytes name) {
    return files.mayCopy(item, name);
  }

  @Override
  public AttemptOutcome run(
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Function<Assignment, AttemptOutcome> handler) {
    InputCopies.Copies copies = files.of(assignment.workItem(), assignment.token(), stopped);
    try {
      Bytes item;
      try {
        item = copies.fetch();
      } catch (GleanerException e) {
        return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
      } catch (InterruptedIOException e) {
        return watch.failed("stopped before it was started");
      } catch (Download.RefusedException e) {
        return watch.failed(
            "its --send-input, '%s', cannot be read: %s"
                .formatted(copies.current(), DiskSpace.reason(e)));
      } catch (IOException e) {
        return watch.hostFailed(
            "its --send-input, '%s', cannot be copied to the worker: %s"
                .formatted(copies.current(), DiskSpace.reason(e)));
      }
      // No items are handed over early, because their files would be missing.
      VisibleFiles fetched = copies.visible();
      AttemptOutcome outcome = handler.apply(assignment.alone(item));
      LeftFiles left = leftFiles;
      if (left != null && outcome.kind() == Kind.DONE) {
        left.losing(fetched, copies::nameOf, outcome);
      }
      return outcome;
    } finally {
      copies.remove();
    }
  }
}
