package io.gleaner.coordinator.results.collect;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.coordinator.results.output.OutputRules;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.results.output.SetAside;
import io.gleaner.coordinator.results.output.SetAside.Reason;
import io.gleaner.disk.Copies;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.ItemInputs;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves what one attempt has written into place. Every step is an atomic rename, and the output
 * itself goes last, so whoever sees it also finds the files beside it. Whatever the user may still
 * need is first set aside. After an error or a crash, the placement can be repeated.
 *
 * <p>A folder beside the output is merged into an existing one, whereas an output that is a folder
 * is renamed as a whole. Nothing is set aside that equals the new output.
 */
final class OutputPlacement {
  private static final int PERMISSIONS = 0777;
  private static final int READ = 0444;
  private static final int EXECUTE = 0111;
  private static final int OWNER_WRITE = 0200;

  /** What was in the way, and has been kept. */
  final List<SetAside> setAside = new ArrayList<>();

  /** The folders whose entries have changed, and which the caller must sync. */
  final Set<Path> changed = new HashSet<>();

  /** The paths that were written besides the output. */
  final List<Path> beside = new ArrayList<>();

  private final PrivateFile temporary;
  private final boolean sent;
  private final OutputRules rules;
  private final WorkItem item;
  private @Nullable List<Path> inputs;

  /**
   * Creates a placement without starting it.
   *
   * @param sent whether the files are this process's own copies of what a worker has sent
   */
  OutputPlacement(PrivateFile temporary, boolean sent, OutputRules rules, WorkItem item) {
    this.rules = rules;
    this.item = item;
    this.temporary = temporary;
    this.sent = sent;
  }

  /** Moves whatever is still in the attempt's folder. Throws if that folder does not exist. */
  OutputPlacement run() throws IOException {
    List<Path> others = temporary.others();
    Map<Path, Path> moves = planMoves(others);
    changed.add(temporary.target().getParent());
    moves.values().stream().filter(to -> !to.equals(temporary.target())).forEach(beside::add);
    PlacedFiles record = rules.placed();
    boolean repeated = !sent && record != null && isRecorded(record);
    for (Map.Entry<Path, Path> move : moves.entrySet()) {
      Path from = move.getKey();
      Path to = move.getValue();
      makeRoom(
          from,
          to,
          record == null
              ? TreeVersion.NONE
              : repeated ? versionAfterCrash(from, to) : record.versionOf(to));
    }
    // The files are recorded before they move, so that a placement which is repeated after a crash
    // has the whole list.
    if (record != null && !repeated && moves.containsKey(temporary.path())) {
      addTo(record, others);
    }
    moveIntoPlace(moves);
    return this;
  }

  /** Returns the final path for each path that {@link #run} would rename, with the output last. */
  Map<Path, Path> plan() throws IOException {
    return planMoves(temporary.others());
  }

  private Map<Path, Path> planMoves(List<Path> others) throws IOException {
    Path target = temporary.target();
    Map<Path, Path> moves = new LinkedHashMap<>();
    for (Path other : others) {
      merge(other, target.resolveSibling(other.getFileName()), moves);
    }
    if (Files.exists(temporary.path(), NOFOLLOW_LINKS)) {
      moves.put(temporary.path(), target);
    }
    return moves;
  }

  private boolean isRecorded(PlacedFiles record) {
    return record
        .latest(temporary.target())
        .filter(it -> it.attempt().equals(attempt()))
        .isPresent();
  }

  /**
   * Judges a file that an interrupted placement was about to replace. The record no longer has its
   * version, so only its time shows an edit that was made since.
   */
  private static long versionAfterCrash(Path from, Path to) throws IOException {
    boolean newer =
        Files.exists(to, NOFOLLOW_LINKS)
            && Files.getLastModifiedTime(to, NOFOLLOW_LINKS)
                    .compareTo(Files.getLastModifiedTime(from, NOFOLLOW_LINKS))
                > 0;
    return newer ? PlacedFiles.EDITED : TreeVersion.NONE;
  }

  /** Records this attempt's files in place of those that the same output had before. */
  private void addTo(PlacedFiles record, List<Path> others) throws IOException {
    Path target = temporary.target();
    List<PlacedFiles.Placed> files =
        new ArrayList<>(List.of(new PlacedFiles.Placed(target, TreeVersion.of(temporary.path()))));
    for (Path other : others) {
      describe(other, target.resolveSibling(other.getFileName()), files);
    }
    long fingerprint = Fingerprint.of(item.body());
    // Only a refreshed Job is sure to have one item for each output, whatever cells have changed.
    Optional<PlacedFiles.Placement> earlier =
        record.latest(target).filter(it -> rules.refreshed() || it.item() == fingerprint);
    if (earlier.isPresent()) {
      removeNoLongerMade(earlier.get(), files, record);
    }
    record.add(new PlacedFiles.Placement(attempt(), fingerprint, files));
  }

  private void moveIntoPlace(Map<Path, Path> moves) throws IOException {
    for (Path from : moves.keySet()) {
      if (isFolder(from) && !Files.isWritable(from)) {
        // A rename needs to write the entry ".." of a folder.
        Files.setAttribute(from, "unix:mode", number(from, "mode") | OWNER_WRITE);
      }
      temporary.place(from);
    }
  }

  private String attempt() {
    return String.valueOf(temporary.attemptFolder().getFileName());
  }

  /** Adds to an existing folder instead of replacing it, because several items may write to it. */
  private void merge(Path from, Path to, Map<Path, Path> moves) throws IOException {
    if (!isFolder(from) || !isFolder(to)) {
      moves.put(from, to);
      return;
    }
    changed.add(to);
    for (Path entry : TreeVersion.entries(from)) {
      merge(entry, to.resolve(entry.getFileName()), moves);
    }
  }

  /** Lists the files beside the output under their final names, each folder after its entries. */
  private static void describe(Path from, Path to, List<PlacedFiles.Placed> files)
      throws IOException {
    boolean folder = isFolder(from);
    for (Path entry : folder ? TreeVersion.entries(from) : List.<Path>of()) {
      describe(entry, to.resolve(entry.getFileName()), files);
    }
    files.add(new PlacedFiles.Placed(to, folder ? PlacedFiles.FOLDER : TreeVersion.of(from)));
  }

  private void removeNoLongerMade(
      PlacedFiles.Placement earlier, List<PlacedFiles.Placed> made, PlacedFiles record)
      throws IOException {
    Set<Long> stillMade = new HashSet<>();
    made.forEach(file -> stillMade.add(record.key(file.path())));
    for (PlacedFiles.Placed old : earlier.files()) {
      Path path = old.path();
      if (stillMade.contains(record.key(path))
          || record.hasSeveralWriters(path)
          || !Files.exists(path, NOFOLLOW_LINKS)) {
        continue;
      }
      if (old.version() == PlacedFiles.FOLDER) {
        OwnPath.deleteIfEmptyFolder(path);
      } else if (!holdsInput(path)) {
        OwnPath.ifUnchanged(path, old.version()).ifPresent(OwnPath::deleteQuietly);
      }
    }
  }

  /**
   * Sets aside what is at {@code to}, unless a rename may simply replace it.
   *
   * @param recorded the version that the Job has written there, if that is known
   */
  private void makeRoom(Path from, Path to, long recorded) throws IOException {
    if (!Files.exists(to, NOFOLLOW_LINKS)) {
      return;
    }
    keepPermissions(from, to);
    if (isFolder(from) && isFolder(to) && TreeVersion.entries(to).isEmpty()) {
      return;
    }
    boolean unedited = OwnPath.ifUnchanged(to, recorded).isPresent();
    boolean editsInPlace = rules.editsInPlace() && to.equals(temporary.target());
    Reason reason =
        reasonToKeep(from, to, recorded != TreeVersion.NONE && !unedited && !editsInPlace);
    if (reason == null || TreeVersion.haveEqualContent(from, to)) {
      if (isFolder(to)) {
        temporary.discardEqual(to);
      }
    } else {
      Copies copies = new Copies(to);
      boolean forGood = !rules.refreshed() || !unedited;
      Path copy = rules.refreshed() ? copies.moveAsideHidden(forGood) : copies.moveAsideVisibly();
      setAside.add(new SetAside(to, copy, reason, forGood, unedited));
      beside.addAll(List.of(copy, copies.list()));
    }
  }

  private @Nullable Reason reasonToKeep(Path from, Path to, boolean edited) throws IOException {
    if (holdsInput(to)) {
      return Reason.INPUT;
    }
    if (isFolder(from) != isFolder(to) || Files.isSymbolicLink(from) != Files.isSymbolicLink(to)) {
      return Reason.OTHER_KIND;
    }
    return edited ? Reason.EDITED : isFolder(to) ? Reason.FOLDER : null;
  }

  private boolean holdsInput(Path path) throws IOException {
    if (inputs == null) {
      inputs =
          Stream.concat(temporary.notedInputs().stream(), rules.inputs().apply(item).stream())
              .toList();
    }
    Path place = ItemInputs.placeOf(path);
    return inputs.stream().anyMatch(input -> input.startsWith(place));
  }

  /**
   * Gives a new file or folder the permissions and group of the one that it replaces. A new program
   * stays executable. A hard link is left alone, because it may be the command's input.
   */
  private void keepPermissions(Path from, Path to) throws IOException {
    boolean files =
        Files.isRegularFile(from, NOFOLLOW_LINKS)
            && Files.isRegularFile(to, NOFOLLOW_LINKS)
            && (sent || number(from, "nlink") == 1);
    if (!files && !(isFolder(from) && isFolder(to))) {
      return;
    }
    int old = number(to, "mode");
    int own = number(from, "mode");
    int mode = files ? (old & PERMISSIONS) | (own & EXECUTE & ((old & READ) >> 2)) : old;
    try {
      Files.setAttribute(from, "unix:mode", mode);
      Files.setAttribute(from, "unix:gid", number(to, "gid"));
    } catch (FileSystemException e) {
      // The file system has no permissions, or this user does not own the file or lacks the group.
    }
  }

  private static boolean isFolder(Path path) {
    return Files.isDirectory(path, NOFOLLOW_LINKS);
  }

  private static int number(Path path, String name) throws IOException {
    return (Integer) Files.getAttribute(path, "unix:" + name, NOFOLLOW_LINKS);
  }
}
