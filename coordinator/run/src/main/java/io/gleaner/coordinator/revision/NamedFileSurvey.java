package io.gleaner.coordinator.revision;

import io.gleaner.command.SystemFolder;
import io.gleaner.command.Wildcards;
import io.gleaner.coordinator.revision.NamedFiles.Named;
import io.gleaner.coordinator.revision.NamedFiles.Origin;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Looks at the {@link NamedFiles} of items. Thread-safe. */
final class NamedFileSurvey {
  /** A larger folder is watched only if it is declared. */
  private static final int MAX_ENTRIES = 1_000;

  private static final int MAX_REMEMBERED = 1_000;
  private static final Path HERE = Path.of("").toAbsolutePath();

  private final Work work;
  private final Wildcards wildcards;
  private final Set<Path> destinations;

  /** The latest folders and wildcards, which further items may share. */
  private final Map<Bytes, Optional<Version>> groups = new ConcurrentHashMap<>();

  /**
   * The sizes and times of one or more files.
   *
   * @param ofEarlier the value for those of the files that are older than the item's attempt
   * @param newest the latest modification time, in nanoseconds since the epoch
   */
  record Version(long value, long ofEarlier, long newest) {}

  /**
   * An input that exists.
   *
   * @param isGroup whether it is a folder, or the matches of a wildcard
   * @param isShared whether it is a group that an earlier item has too
   */
  record Seen(Named file, Version version, boolean isGroup, boolean isShared) {
    /** Returns the version to compare. What an item writes into its folder is left out. */
    long value(boolean isWritten) {
      return isWritten ? version.ofEarlier : version.value;
    }

    /** Returns the subject of its stamp. That of a single file is the one of a declared input. */
    long subject() {
      return Fingerprint.of(isGroup ? Bytes.latin1(file.name().latin1() + "//") : file.name());
    }
  }

  /**
   * Creates a survey.
   *
   * @param whileItemsRun whether folders may change, so that a large one cannot be listed just once
   */
  NamedFileSurvey(Work work, boolean whileItemsRun) {
    this.work = work;
    this.destinations =
        work.destinations().stream()
            .map(it -> it.toAbsolutePath().normalize())
            .collect(Collectors.toSet());
    this.wildcards = new Wildcards(/* listsLargeFolders= */ !whileItemsRun);
  }

  /**
   * Returns those of an item's possible inputs that exist.
   *
   * @param startMillis when its attempt began
   */
  List<Seen> inputs(WorkItem item, long startMillis) {
    List<Seen> seen = new ArrayList<>(1);
    List<Named> folders = new ArrayList<>(0);
    for (Named file : work.namedFiles().inputs(item)) {
      Path path = RawPath.of(file.name());
      if (file.origin() == Origin.WILDCARD) {
        ofGroup(file, startMillis).ifPresent(seen::add);
      } else if (Files.isRegularFile(path)) {
        FileStamp stamp = FileStamp.of(path);
        if (stamp != null) {
          Version version = new Version(stamp.version(), stamp.version(), stamp.modifiedAt());
          seen.add(new Seen(file, version, false, false));
        }
      } else if (Files.isDirectory(path) && mayBelongToItem(path.normalize())) {
        folders.add(file);
      }
    }
    List<Bytes> own = folders.isEmpty() ? List.of() : namedAfterItem(seen);
    for (Named folder : folders) {
      Path path = RawPath.of(folder.name());
      // A folder in which a file is named after the item has the other items' files too.
      if (own.stream().noneMatch(name -> RawPath.of(name).startsWith(path))) {
        ofGroup(folder, startMillis).ifPresent(seen::add);
      }
    }
    return seen;
  }

  private static boolean mayBelongToItem(Path folder) {
    return !HERE.startsWith(folder)
        && (folder.startsWith(HERE) || !SystemFolder.isOnEveryHost(folder));
  }

  private static List<Bytes> namedAfterItem(List<Seen> seen) {
    return seen.stream().map(Seen::file).filter(Named::isNamedAfterItem).map(Named::name).toList();
  }

  private Optional<Seen> ofGroup(Named group, long startMillis) {
    if (groups.size() > MAX_REMEMBERED) {
      groups.clear();
    }
    Optional<Version> earlier = groups.get(group.name());
    Optional<Version> version = earlier != null ? earlier : walk(group, startMillis);
    groups.put(group.name(), version);
    return version.map(it -> new Seen(group, it, true, earlier != null));
  }

  private Optional<Version> walk(Named group, long startMillis) {
    Path path = RawPath.of(group.name());
    Walk walk = new Walk(destinations);
    walk.start = TimeUnit.MILLISECONDS.toNanos(startMillis - NamedFileCheck.CLOCK_TOLERANCE_MILLIS);
    try {
      for (Path root :
          group.origin() == Origin.WILDCARD
              ? wildcards.expand(RawPath.name(path).latin1())
              : List.of(path)) {
        walk.root = root;
        Files.walkFileTree(root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, walk);
      }
    } catch (IOException e) {
      return Optional.empty();
    }
    return walk.entries > MAX_ENTRIES || walk.newest == Long.MIN_VALUE
        ? Optional.empty()
        : Optional.of(new Version(walk.sum, walk.sumOfEarlier, walk.newest));
  }

  /**
   * Sums up files outside hidden folders, except those to which the run writes. It stops early,
   * without listing all of a large folder.
   */
  private static final class Walk extends SimpleFileVisitor<Path> {
    final Set<Path> destinations;
    Path root = HERE;
    int entries;
    long sum = Fingerprint.EMPTY;
    long sumOfEarlier = Fingerprint.EMPTY;
    long start;
    long newest = Long.MIN_VALUE;

    Walk(Set<Path> destinations) {
      this.destinations = destinations;
    }

    private boolean isDestination(Path path) {
      return !destinations.isEmpty() && destinations.contains(path.toAbsolutePath().normalize());
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
      String name = String.valueOf(folder.getFileName());
      boolean isGenerated =
          name.startsWith(".") || name.equals("__pycache__") || isDestination(folder);
      return isGenerated && !folder.equals(root) ? FileVisitResult.SKIP_SUBTREE : count();
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
      if (isDestination(file)) {
        return count();
      }
      long time = facts.lastModifiedTime().to(TimeUnit.NANOSECONDS);
      Path name = root.resolveSibling("").relativize(file);
      long version =
          Fingerprint.add(
              Fingerprint.add(Fingerprint.of(Bytes.utf8(name.toString())), facts.size()), time);
      sum += version;
      sumOfEarlier += time < start ? version : 0;
      newest = Math.max(newest, time);
      return count();
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException error) {
      return count();
    }

    private FileVisitResult count() {
      return ++entries > MAX_ENTRIES ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
    }
  }
}
