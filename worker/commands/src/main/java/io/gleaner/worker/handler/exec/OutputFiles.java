package io.gleaner.worker.handler.exec;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FailedOutputs;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.settings.ItemInputs;
import io.gleaner.settings.OutputSettings;
import io.gleaner.transfer.FileArchive;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.output.Outputs;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Implements --output in the worker. Each attempt writes to its own {@linkplain PrivateFile private
 * file}, and the result collector later moves the committed attempt's file to its final name.
 */
public final class OutputFiles {
  static final String MISSING = "exited with %s, but has not written {output}";

  private static final int MAX_FILES_LISTED = 3;
  private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

  private final OutputSettings settings;
  private final Function<WorkItem, List<Path>> inputs;
  private final Outputs outputs;
  private volatile String uid = "";

  /** Creates it for a Job. {@code inputs} finds the files that an item's output must not cost. */
  public OutputFiles(
      OutputSettings settings, Function<WorkItem, List<Path>> inputs, Outputs outputs) {
    this.settings = settings;
    this.inputs = inputs;
    this.outputs = outputs;
  }

  void joined(String jobUid) {
    uid = jobUid;
  }

  /**
   * Runs {@code command}, passing it the path to which it must write the item's output file. Skips
   * the command if the existing file is up to date.
   *
   * @param isFetched says whether an input may exist although this worker does not see it yet
   */
  AttemptOutcome run(
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Predicate<Bytes> isFetched,
      Notices notices,
      Function<Bytes, AttemptOutcome> command) {
    ReplacementValues values =
        new ReplacementValues(assignment.item(), assignment.index(), assignment.slot());
    Bytes name;
    List<Bytes> sources;
    try {
      name = settings.file(values);
      sources = settings.sources(values);
      String problem = findProblem(name, assignment);
      if (problem != null) {
        throw GleanerException.configuration(
            "its --output, '%s', %s".formatted(name.text(), problem));
      }
    } catch (GleanerException e) {
      return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
    }
    Path target = RawPath.of(name);
    if (!settings.planned() && !sources.isEmpty() && Files.exists(target)) {
      List<Bytes> gone = sources.stream().filter(it -> isGone(it) && !isFetched.test(it)).toList();
      List<Bytes> present = sources.stream().filter(it -> !gone.contains(it)).toList();
      if (present.isEmpty() || OutputSettings.isUpToDate(target, present)) {
        gone.forEach(input ->
            notices.say(
                "is skipped and keeps its output, because its input %s is gone"
                    .formatted(input.text())));
        return watch
            .outcome(Kind.DONE, 0, Bytes.EMPTY, "", "")
            .with(OutputFile.at(RawPath.name(target)));
      }
      if (!gone.isEmpty()) {
        String error = "its output is out of date, but its input %s is gone";
        return watch.failed(Kind.FAILED_FOR_GOOD, 1, error.formatted(gone.get(0).text()), "");
      }
    }
    if (!settings.sent()) {
      return attempt(target, name, assignment, watch, stopped, command);
    }
    OwnPath folder;
    try {
      // Other users of this host must not see the output.
      folder = OwnPath.createTempFolder(TEMPORARY, "gleaner-output-");
    } catch (IOException e) {
      return cannotWrite(name, e, watch);
    }
    try {
      return attempt(
          folder.path().resolve(target.getFileName()), name, assignment, watch, stopped, command);
    } finally {
      folder.deleteQuietly();
    }
  }

  private static AttemptOutcome cannotWrite(Bytes name, IOException error, Stopwatch watch) {
    return watch.hostFailed(
        "its --output, '%s', cannot be written: %s"
            .formatted(name.text(), DiskSpace.reason(error)));
  }

  private AttemptOutcome attempt(
      Path target,
      Bytes name,
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Function<Bytes, AttemptOutcome> command) {
    PrivateFile privateFile =
        PrivateFile.of(target, assignment.job(), uid, assignment.index(), assignment.token());
    AttemptOutcome outcome;
    try {

      privateFile.makeFolders();
      outcome =
          finished(
              command.apply(RawPath.name(privateFile.path())),
              privateFile,
              watch,
              (ran, file, archive) ->
                  outputs.deliverFile(
                      ran,
                      archive ? OutputFile.archiveName(name) : name,
                      file,
                      assignment,
                      watch,
                      stopped));
      if (outcome.kind() == Kind.DONE && !settings.sent()) {
        noteInputsInTheWay(privateFile, assignment);
      }
    } catch (IOException e) {
      outcome = cannotWrite(name, e, watch);
    }
    if (!settings.sent() && outcome.kind() != Kind.DONE) {
      if (outcome.kind() != Kind.HOST_FAILED && !stopped.getAsBoolean()) {
        FailedOutputs.of(target, assignment.job()).keep(privateFile, uid);
      }
      privateFile.remove();
      // The collector needs the path to name what is kept, and to remove what lost attempts have
      // left.
      return outcome.with(OutputFile.at(RawPath.name(privateFile.path())));
    }
    return outcome;
  }

  /** A collector that follows a Job of separately started workers does not know their inputs. */
  private void noteInputsInTheWay(PrivateFile written, Assignment assignment) throws IOException {
    List<Path> taken = new ArrayList<>();
    for (Path entry : TreeVersion.entries(written.attemptFolder())) {
      Path place = written.target().resolveSibling(entry.getFileName());
      if (Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
        taken.add(ItemInputs.placeOf(place));
      }
    }
    List<Path> inTheWay =
        taken.isEmpty()
            ? List.of()
            : inputs.apply(assignment.workItem()).stream()
                .filter(input -> taken.stream().anyMatch(input::startsWith))
                .toList();
    if (!inTheWay.isEmpty()) {
      written.noteInputs(inTheWay);
    }
  }

  /** Returns an input of the item that is inside the folder which its output would replace. */
  private Optional<Path> inputInside(Path target, Assignment assignment) {
    try {
      if (!Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
        return Optional.empty();
      }
      Path folder = target.toRealPath();
      return inputs.apply(assignment.workItem()).stream()
          .filter(input -> input.startsWith(folder) && !input.equals(folder))
          .findFirst();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static boolean isGone(Bytes input) {
    return input.latin1().indexOf('\0') < 0 && Files.notExists(RawPath.of(input));
  }

  /** Returns why this name cannot be used for an output file, or null if it can. */
  private @Nullable String findProblem(Bytes name, Assignment assignment) {
    String text = name.latin1();
    if (text.matches("(?s)(.*/)?\\.{0,2}") || text.indexOf('\0') >= 0) {
      return "is not a valid file name";
    }
    Optional<Path> input = inputInside(RawPath.of(name), assignment);
    if (input.isPresent()) {
      return "is a folder that holds its input %s, and would replace it as a whole; name another folder"
          .formatted(input.get());
    }
    if (!settings.sent()) {
      return settings.whenNewer().isEmpty()
              && !settings.planned()
              && isFolderWithContent(RawPath.of(name))
          ? "is a folder that already has content; move it away, or add --when-newer to replace it only if it is out of date"
          : null;
    }
    return text.startsWith("/") || ("/" + text + "/").contains("/../")
        ? "is not below the folder in which results are collected; use a relative path without .."
        : null;
  }

  private static boolean isFolderWithContent(Path path) {
    try (Stream<Path> inside = Files.list(path)) {
      return !Files.isSymbolicLink(path) && inside.findAny().isPresent();
    } catch (IOException e) {
      return Files.isDirectory(path);
    }
  }

  /**
   * Checks the output after the command has ended. The attempt succeeds only if the output exists
   * and has been synced to disk or sent to the collector, with everything beside it.
   */
  private AttemptOutcome finished(
      AttemptOutcome outcome, PrivateFile output, Stopwatch watch, Sender sender)
      throws IOException {
    Path written = output.path();
    if (outcome.kind() != Kind.DONE) {
      return outcome;
    }
    if (!Files.isRegularFile(written)
        && !Files.isDirectory(written)
        && !Files.isSymbolicLink(written)) {
      return watch.rejected(outcome, Kind.FAILED, missing(written, outcome.exitCode()));
    }
    if (settings.sent()) {
      return send(outcome, output, watch, sender);
    }
    if (OutputLinks.wouldLeadToItself(output)) {
      String error =
          "made {output} a symbolic link to %s, which is the output's own name; that file stays as it is";
      return watch.rejected(outcome, Kind.FAILED_FOR_GOOD, error.formatted(output.target()));
    }
    if (!OutputLinks.adjust(output)) {
      String error = "made {output} a symbolic link to %s, which does not exist";
      return watch.rejected(outcome, Kind.FAILED, error.formatted(Files.readSymbolicLink(written)));
    }
    output.sync();
    return outcome.with(OutputFile.at(RawPath.name(written)));
  }

  /** Sends an ordinary file as it is, and anything else in an archive. Links are followed. */
  private static AttemptOutcome send(
      AttemptOutcome outcome, PrivateFile output, Stopwatch watch, Sender sender)
      throws IOException {
    Optional<Path> broken = OutputLinks.broken(output);
    if (broken.isPresent()) {
      String error = "wrote the symbolic link %s, which leads nowhere and so cannot be sent back";
      return watch.rejected(outcome, Kind.FAILED, error.formatted(broken.get()));
    }
    if (Files.isRegularFile(output.path()) && hasDefaultMode(output) && output.others().isEmpty()) {
      try (FileChannel file = FileChannel.open(output.path(), StandardOpenOption.READ)) {
        return sender.send(outcome, file, /* archive= */ false);
      }
    }
    // The open file has no name, so a worker that is killed leaves nothing behind.
    try (FileChannel archive =
        OwnPath.createTempFile(TEMPORARY, "gleaner-output-", "")
            .openAndDelete(file ->
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE))) {
      FileArchive.pack(output.attemptFolder(), Channels.newOutputStream(archive));
      return sender.send(outcome, archive.position(0), /* archive= */ true);
    }
  }

  /**
   * Returns true if the file has the permissions that the umask gives, as its folder shows them.
   */
  private static boolean hasDefaultMode(PrivateFile output) throws IOException {
    int file = (Integer) Files.getAttribute(output.path(), "unix:mode");
    int folder = (Integer) Files.getAttribute(output.attemptFolder(), "unix:mode");
    return (file & 0777) == (folder & 0666);
  }

  /** Adds the content of a file to an outcome. */
  private interface Sender {
    AttemptOutcome send(AttemptOutcome outcome, FileChannel file, boolean archive);
  }

  /**
   * Returns the failure reason for a missing output file. It lists a few files that were written
   * instead, because some programs choose their own names, such as one per page of a document.
   */
  private static String missing(Path written, int exitCode) throws IOException {
    try (Stream<Path> others = Files.list(written.getParent())) {
      Stream<String> names =
          others.limit(MAX_FILES_LISTED).map(each -> String.valueOf(each.getFileName()));
      String existing = names.sorted().collect(Collectors.joining(", "));
      return MISSING.formatted(exitCode)
          + (existing.isEmpty() ? "" : "; instead there is " + existing);
    }
  }
}
