package io.gleaner.worker.scratch;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.disk.TreeVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The files below some paths that may be results, as they were at one moment. Hidden files, links,
 * temporary files and caches are left out. Instances are immutable.
 */
public final class VisibleFiles {

  /** The names that mktemp, common languages and their libraries give to their own files. */
  private static final Pattern NO_RESULT =
      Pattern.compile(
          "(?s)\\..*|tmp(\\.\\w{6,}|-\\d+-.*|[a-z0-9_]{8}(\\.\\w+)?)?|.*\\.(tmp|temp|lock|pid|pyc|swp)"
              + "|(.*[-_.])?caches?|__pycache__|(gleaner|jna|pymp|matplotlib|nccl)-[^.]*|Rtmp\\w{6}|sem\\.\\w+-\\w[^.]*"
              + "|(hsperfdata|joblib_memmapping_folder|torchinductor|__KMP)_.*|psm_[0-9a-f]{8}|torch(_\\d+){2,}");

  /** Limits the time that a large working folder adds to a worker's start. */
  private static final int MAX_RECORDED = 20_000;

  private record Version(long size, FileTime modified) {
    static Version of(BasicFileAttributes facts) {
      return new Version(facts.size(), facts.lastModifiedTime());
    }
  }

  private final List<Path> roots;
  private final Set<Path> skipped;
  private final Map<Path, Version> versions = new HashMap<>();

  /** Records the files at and below {@code roots}, except those at and below {@code skipped}. */
  public VisibleFiles(Collection<Path> roots, Set<Path> skipped) {
    this.roots = List.copyOf(roots);
    this.skipped = new HashSet<>(skipped);
    walk(
        roots,
        path ->
            skipped.contains(path)
                || (versions.size() >= MAX_RECORDED
                    && Files.isDirectory(path)
                    && this.skipped.add(path)),
        (file, facts) -> versions.put(file, Version.of(facts)));
  }

  /** Returns the files that are new or have changed, beginning at the top. */
  public List<Path> changed() {
    Set<Path> changed = new LinkedHashSet<>();
    walk(
        roots,
        skipped::contains,
        (file, facts) -> {
          if (!Version.of(facts).equals(versions.get(file))) {
            changed.add(file);
          }
        });
    return List.copyOf(changed);
  }

  /** Returns whether a file was there at that moment. */
  public boolean had(Path file) {
    return versions.containsKey(file);
  }

  /** Returns the files below a folder. */
  public static List<Path> below(Path folder, Predicate<Path> isSkipped) {
    List<Path> files = new ArrayList<>();
    walk(List.of(folder), isSkipped, (file, facts) -> files.add(file));
    return files;
  }

  /** Returns whether no part of a relative path marks it as hidden, temporary or cached. */
  public static boolean mayBeResult(Path path) {
    for (Path name : path) {
      if (NO_RESULT.matcher(name.toString()).matches()) {
        return false;
      }
    }
    return true;
  }

  private static void walk(
      Collection<Path> roots, Predicate<Path> isSkipped, BiConsumer<Path, BasicFileAttributes> to) {
    Queue<Path> next = new ArrayDeque<>(roots);
    for (Path path = next.poll(); path != null; path = next.poll()) {
      try {
        BasicFileAttributes facts =
            Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
        if (facts.isRegularFile()) {
          to.accept(path, facts);
        } else if (facts.isDirectory()) {
          TreeVersion.entries(path).stream()
              .filter(entry -> mayBeResult(entry.getFileName()) && !isSkipped.test(entry))
              .sorted()
              .forEach(next::add);
        }
      } catch (IOException e) {
        // An item has removed it in the meantime, or has made it unreadable.
      }
    }
  }
}
