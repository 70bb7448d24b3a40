package io.gleaner.worker.setup;

import io.gleaner.command.Code;
import io.gleaner.command.CommandReading;
import io.gleaner.command.ItemPath;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.PipeEnd;
import io.gleaner.worker.handler.SuccessListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports successes that probably are not what the user wants. It never changes an outcome.
 * Thread-safe.
 */
final class SuccessCheck implements SuccessListener {
  private static final int MAX_FILES_READ = 16;
  private static final int MAX_BYTES_READ = 16 << 10;

  private final HandlerSettings handler;
  private final List<Bytes> command;
  private final ItemNames names;
  private final BiConsumer<WorkerReport.Kind, String> reports;
  private final AtomicInteger emptyItems = new AtomicInteger();
  private final AtomicBoolean sawTemporaryPath = new AtomicBoolean();
  private @Nullable CommandReading reading;

  SuccessCheck(
      HandlerSettings handler,
      List<Bytes> command,
      ItemNames names,
      BiConsumer<WorkerReport.Kind, String> reports) {
    this.handler = handler;
    this.command = command;
    this.names = names;
    this.reports = reports;
  }

  @Override
  public void succeeded(
      Assignment attempt, AttemptOutcome outcome, @Nullable Bytes output, PipeEnd pipe) {
    if (output != null && !sawTemporaryPath.get()) {
      lookForTemporaryPath(attempt, outcome, output);
    }
    if (outcome.errorTail().isBlank() && pipe != PipeEnd.HIDES_KILL) {
      return;
    }
    if (pipe == PipeEnd.HIDES_FAILURE || pipe == PipeEnd.HIDES_KILL) {
      reports.accept(WorkerReport.Kind.FAILED_PIPE, attempt.index() + " " + outcome.startedAt());
    } else if (emptyItems.get() < WorkerReport.MAX_EMPTY_ITEMS
        && (outcome.exitCode() != 0 || (pipe == PipeEnd.UNKNOWN && pipeMayHideFailure()))
        && hasNoOutput(attempt, outcome, output)) {
      emptyItems.incrementAndGet();
      reports.accept(
          outcome.exitCode() == 0
              ? WorkerReport.Kind.EMPTY_PIPE
              : WorkerReport.Kind.ACCEPTED_WITH_MESSAGE,
          attempt.index() + " " + names.describe(attempt.index(), attempt.item()));
    }
  }

  private void lookForTemporaryPath(Assignment attempt, AttemptOutcome outcome, Bytes output) {
    boolean isInResult = outcome.output().latin1().contains(output.latin1());
    Optional<Path> file = isInResult ? Optional.empty() : fileThatNames(output);
    if ((isInResult || file.isPresent()) && !sawTemporaryPath.getAndSet(true)) {
      String item = names.describe(attempt.index(), attempt.item());
      reports.accept(
          isInResult ? WorkerReport.Kind.TEMPORARY_PATH : WorkerReport.Kind.TEMPORARY_PATH_IN_FILE,
          file.map(it -> it.getFileName() + " of ").orElse("") + item);
    }
  }

  /** Returns a small file beside an output that has the output's path. A log may well have it. */
  private static Optional<Path> fileThatNames(Bytes output) {
    Path written = RawPath.of(output);
    try (Stream<Path> files = Files.list(written.resolveSibling(""))) {
      return files
          .filter(file -> !file.equals(written) && !file.toString().endsWith(".log"))
          .limit(MAX_FILES_READ)
          .filter(file -> smallText(file).contains(output.latin1()))
          .findFirst();
    } catch (IOException | UncheckedIOException e) {
      return Optional.empty();
    }
  }

  /** Returns the content of a small regular file, and otherwise an empty text. */
  private static String smallText(Path path) {
    try {
      BasicFileAttributes file =
          Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return file.isRegularFile() && file.size() <= MAX_BYTES_READ
          ? Files.readString(path, StandardCharsets.ISO_8859_1)
          : "";
    } catch (IOException e) {
      return "";
    }
  }

  private boolean pipeMayHideFailure() {
    Code line = reading().code().get(0);
    return line.pipe() != Code.Pipe.NONE
        && line.calls().stream().noneMatch(call -> call.contains("pipefail"));
  }

  private boolean hasNoOutput(Assignment attempt, AttemptOutcome outcome, @Nullable Bytes output) {
    if (output != null) {
      return isEmptyFile(output);
    }
    List<Bytes> files = filesWrittenBy(attempt);
    boolean isKnown =
        reading().code().get(0).pipe() == Code.Pipe.TO_FILE
            ? !files.isEmpty()
            : outcome.outputSize() == 0;
    return isKnown && files.stream().allMatch(SuccessCheck::isEmptyFile);
  }

  private List<Bytes> filesWrittenBy(Assignment attempt) {
    ReplacementValues values =
        new ReplacementValues(attempt.item(), attempt.index(), attempt.slot());
    return reading().itemPaths().stream()
        .filter(
            path -> path.use() == ItemPath.Use.OUTPUT || path.use() == ItemPath.Use.PROBABLE_OUTPUT)
        .flatMap(
            path -> new PathTemplate(path.template(), handler.columns()).readable(values).stream())
        .toList();
  }

  /** Most commands never print a message, and so are never read. */
  private synchronized CommandReading reading() {
    if (reading == null) {
      reading = CommandReading.of(handler, command, System.getenv());
    }
    return reading;
  }

  private static boolean isEmptyFile(Bytes name) {
    try {
      BasicFileAttributes file = Files.readAttributes(RawPath.of(name), BasicFileAttributes.class);
      return file.isRegularFile() && file.size() == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
