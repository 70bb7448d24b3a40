package io.gleaner.worker.choice;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.SuccessListener;
import io.gleaner.worker.handler.exec.WrittenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports successes that probably are not what the user wants. It never changes an outcome.
 * Thread-safe.
 */
final class SuccessCheck implements SuccessListener {
  private final WrittenFiles written;
  private final ItemNames names;
  private final BiConsumer<WorkerReport.Kind, String> reports;
  private final AtomicInteger emptyItems = new AtomicInteger();
  private final AtomicBoolean sawTemporaryPath = new AtomicBoolean();

  SuccessCheck(
      WrittenFiles written, ItemNames names, BiConsumer<WorkerReport.Kind, String> reports) {
    this.written = written;
    this.names = names;
    this.reports = reports;
  }

  @Override
  public void succeeded(Assignment attempt, AttemptOutcome outcome, @Nullable Bytes output) {
    if (output != null
        && outcome.output().latin1().contains(output.latin1())
        && !sawTemporaryPath.getAndSet(true)) {
      reports.accept(
          WorkerReport.Kind.TEMPORARY_PATH, names.describe(attempt.index(), attempt.item()));
    }
    if (outcome.exitCode() != 0
        && !outcome.errorTail().isBlank()
        && emptyItems.get() < WorkerReport.MAX_EMPTY_ITEMS
        && hasNoOutput(attempt, outcome, output)) {
      emptyItems.incrementAndGet();
      reports.accept(
          WorkerReport.Kind.ACCEPTED_WITH_MESSAGE,
          attempt.index() + " " + names.describe(attempt.index(), attempt.item()));
    }
  }

  private boolean hasNoOutput(Assignment attempt, AttemptOutcome outcome, @Nullable Bytes output) {
    return output != null
        ? isEmptyFile(RawPath.of(output))
        : outcome.outputSize() == 0
            && written.of(attempt).stream().allMatch(SuccessCheck::isEmptyFile);
  }

  private static boolean isEmptyFile(Path path) {
    try {
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      return file.isRegularFile() && file.size() == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
