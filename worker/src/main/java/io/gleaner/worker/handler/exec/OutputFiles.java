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
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has each attempt write its item's file in a {@linkplain PrivateFile place of its own}. Whoever
 * collects the results puts the file of the one that counts in place.
 *
 * @param maxResult how many bytes an item's result may have, with its file where that is sent
 */
public record OutputFiles(OutputSettings settings, int maxResult) {
  static final String MISSING = "exited with 0, but has not written {output}";

  private static final int NAMED = 3;
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  /** Has the command write the item's file by the name that it gets, unless it is up to date. */
  AttemptOutcome run(
      Assignment assignment, Stopwatch watch, Function<Bytes, AttemptOutcome> command) {
    ReplacementValues values =
        new ReplacementValues(assignment.item(), assignment.index(), assignment.slot());
    Bytes name;
    Bytes source;
    try {
      name = settings.file(values);
      source = settings.source(values);
      String wrong = wrong(name);
      if (wrong != null) {
        throw GleanerException.configuration(
            "its --output, '%s', %s".formatted(name.text(), wrong));
      }
    } catch (GleanerException e) {
      return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
    }
    Path target = RawPath.of(name);
    if (source != null && isUpToDate(target, source)) {
      OutputFile there = OutputFile.at(RawPath.name(target));
      return watch.outcome(Kind.DONE, 0, Bytes.EMPTY, "", "").with(there);
    }
    PrivateFile place =
        PrivateFile.of(
            settings.sent() ? TEMPORARY.resolve(target.getFileName()) : target,
            assignment.job(),
            assignment.index(),
            assignment.token());
    AttemptOutcome outcome;
    try {
      place.makeFolders();
      outcome = finished(command.apply(RawPath.name(place.path())), place.path(), name, watch);
    } catch (IOException e) {
      String error = "its --output, '%s', cannot be written: %s";
      outcome = watch.failed(error.formatted(name.text(), DiskSpace.reason(e)));
    }
    if (settings.sent() || outcome.kind() != Kind.DONE) {
      place.remove();
    }
    return outcome;
  }

  /** Why an item cannot have this file; null if it can. */
  private @Nullable String wrong(Bytes name) {
    String text = name.latin1();
    if (text.isEmpty() || text.endsWith("/") || text.indexOf('\0') >= 0) {
      return "is no file's name";
    }
    if (!settings.sent()) {
      return Files.isDirectory(RawPath.of(name)) ? "is a folder" : null;
    }
    return text.startsWith("/") || ("/" + text + "/").contains("/../")
        ? "is not below the folder in which results are collected, where it would come home to"
        : null;
  }

  /** As make has it: not if one of them is missing. */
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

  /** It is done only with a whole file, which survives a crash. */
  private AttemptOutcome finished(AttemptOutcome outcome, Path written, Bytes name, Stopwatch watch)
      throws IOException {
    if (outcome.kind() != Kind.DONE) {
      // Where it was: what earlier attempts have left there goes with the item's result.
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
      long size = file.size() + outcome.output().size();
      if (size > maxResult) {
        String error = "its output and its file have %,d bytes, more than --max-result, %,d";
        error = String.format(Locale.ROOT, error, size, maxResult);
        return watch.rejected(outcome, Kind.FAILED_FOR_GOOD, error);
      }
      Bytes content = Bytes.wrap(Channels.newInputStream(file).readAllBytes());
      return outcome.with(new OutputFile(name, content));
    }
  }

  /** Some programs choose a name of their own, as for each page of a document. */
  private static String missing(Path written) throws IOException {
    try (Stream<Path> others = Files.list(written.getParent())) {
      Stream<String> names = others.limit(NAMED).map(each -> String.valueOf(each.getFileName()));
      String there = names.sorted().collect(Collectors.joining(", "));
      return MISSING + (there.isEmpty() ? "" : "; instead there is " + there);
    }
  }
}
