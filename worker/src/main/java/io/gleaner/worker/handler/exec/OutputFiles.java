package io.gleaner.worker.handler.exec;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.CommandWords.ReplacementValues;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.options.OutputSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.output.Outputs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements --output in the worker. Each attempt writes to its own {@linkplain PrivateFile private
 * file}, and the result collector later moves the committed attempt's file to its final name.
 */
public record OutputFiles(OutputSettings settings, Outputs outputs) {
  static final String MISSING = "exited with 0, but has not written {output}";

  private static final int MAX_FILES_LISTED = 3;
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  /**
   * Runs {@code command}, passing it the path to which it must write the item's output file. Skips
   * the command if the existing file is up to date.
   */
  AttemptOutcome run(
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Function<Bytes, AttemptOutcome> command) {
    ReplacementValues values =
        new ReplacementValues(assignment.item(), assignment.index(), assignment.slot());
    Bytes name;
    Bytes source;
    try {
      name = settings.file(values);
      source = settings.source(values);
      String problem = findProblem(name);
      if (problem != null) {
        throw GleanerException.configuration(
            "its --output, '%s', %s".formatted(name.text(), problem));
      }
    } catch (GleanerException e) {
      return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
    }
    Path target = RawPath.of(name);
    if (source != null && isUpToDate(target, source)) {
      OutputFile existing = OutputFile.at(RawPath.name(target));
      return watch.outcome(Kind.DONE, 0, Bytes.EMPTY, "", "").with(existing);
    }
    PrivateFile privateFile =
        PrivateFile.of(
            settings.sent() ? TEMPORARY.resolve(target.getFileName()) : target,
            assignment.job(),
            assignment.index(),
            assignment.token());
    AttemptOutcome outcome;
    try {
      privateFile.makeFolders();
      outcome =
          finished(
              command.apply(RawPath.name(privateFile.path())),
              privateFile.path(),
              watch,
              (ran, file) -> outputs.deliverFile(ran, name, file, assignment, watch, stopped));
    } catch (IOException e) {
      String error = "its --output, '%s', cannot be written: %s";
      outcome = watch.failed(error.formatted(name.text(), DiskSpace.reason(e)));
    }
    if (settings.sent() || outcome.kind() != Kind.DONE) {
      privateFile.remove();
    }
    return outcome;
  }

  /** Returns why this name cannot be used for an output file, or null if it can. */
  private @Nullable String findProblem(Bytes name) {
    String text = name.latin1();
    if (text.isEmpty() || text.endsWith("/") || text.indexOf('\0') >= 0) {
      return "is not a valid file name";
    }
    if (!settings.sent()) {
      return Files.isDirectory(RawPath.of(name)) ? "is a folder" : null;
    }
    return text.startsWith("/") || ("/" + text + "/").contains("/../")
        ? "is not below the folder in which results are collected; use a relative path without .."
        : null;
  }

  /** Returns true if both files exist and the target is not older than the source, as in make. */
  private static boolean isUpToDate(Path target, Bytes source) {
    try {
      return source.latin1().indexOf('\0') < 0
          && Files.getLastModifiedTime(RawPath.of(source))
                  .compareTo(Files.getLastModifiedTime(target))
              <= 0;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Checks the output file after the command has ended. The attempt succeeds only if the file
   * exists and has been synced to disk or sent to the collector.
   */
  private AttemptOutcome finished(
      AttemptOutcome outcome,
      Path written,
      Stopwatch watch,
      BiFunction<AttemptOutcome, FileChannel, AttemptOutcome> sending)
      throws IOException {
    if (outcome.kind() != Kind.DONE) {
      // Report the path even on failure, so that the collector can remove the files that the item's
      // attempts left there.
      return settings.sent() ? outcome : outcome.with(OutputFile.at(RawPath.name(written)));
    }
    if (!Files.isRegularFile(written)) {
      return watch.rejected(outcome, Kind.FAILED, missing(written));
    }
    try (FileChannel file = FileChannel.open(written, StandardOpenOption.READ)) {
      if (!settings.sent()) {
        file.force(true);
        return outcome.with(OutputFile.at(RawPath.name(written)));
      }
      return sending.apply(outcome, file);
    }
  }

  /**
   * Returns the failure reason for a missing output file. It lists a few files that were written
   * instead, because some programs choose their own names, such as one per page of a document.
   */
  private static String missing(Path written) throws IOException {
    try (Stream<Path> others = Files.list(written.getParent())) {
      Stream<String> names =
          others.limit(MAX_FILES_LISTED).map(each -> String.valueOf(each.getFileName()));
      String existing = names.sorted().collect(Collectors.joining(", "));
      return MISSING + (existing.isEmpty() ? "" : "; instead there is " + existing);
    }
  }
}
