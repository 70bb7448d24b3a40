package io.gleaner.worker.scratch;

import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Keeps left files on an SSH host, in PARENT/JOB/HOST. Hosts may share the parent.
 *
 * <p>Files that are their items' only results replace those of all other Jobs. The files of items
 * that have other results too are <em>extra</em>: they lie in PARENT/JOB.extra/HOST, and take only
 * the room that the first kind leaves. Not thread-safe.
 */
final class KeptFiles {
  static final long MAX_BYTES = 1L << 30;
  private static final String MARKER = ".gleaner-left-files";

  private static final String EXTRA = ".extra";

  private final Path parent;
  private final Path extraOfJob;
  private final Path ofJob;
  private final Path folder;
  private final long maxBytes;
  private long bytes = -1;
  private long extraBytes;
  private long count;

  KeptFiles(Path parent, String job, String host, long maxBytes, boolean extra) {
    this.parent = parent;
    this.extraOfJob = parent.resolve(job + EXTRA);
    this.ofJob = extra ? extraOfJob : parent.resolve(job);
    this.folder = ofJob.resolve(host.replaceAll("[^\\w.-]|^\\.", "_"));
    this.maxBytes = maxBytes;
  }

  Path folder() {
    return folder;
  }

  long count() {
    return count;
  }

  /** Keeps those files for which there is room, each under its relative name. */
  void keep(Map<Path, Path> names) {
    for (Map.Entry<Path, Path> file : names.entrySet()) {
      try {
        long size = Files.size(file.getKey());
        if (size <= maxBytes && size <= maxBytes - bytesKept()) {
          if (bytes + size + extraBytes > maxBytes) {
            remove(extraOfJob);
            extraBytes = 0;
          }
          Path name = file.getValue();
          link(
              file.getKey(),
              folder.resolve(name.startsWith("..") ? name.subpath(1, name.getNameCount()) : name));
          bytes += size;
          count++;
        }
      } catch (IOException | UncheckedIOException e) {
        // The report says how many files were not kept.
      }
    }
  }

  /**
   * Returns the size of the files that must stay. The first call removes those of other Jobs that
   * need not.
   */
  private long bytesKept() throws IOException {
    if (bytes < 0) {
      Files.write(Files.createDirectories(ofJob).resolve(MARKER), new byte[0]);
      long staying = sizeOf(ofJob);
      for (Path other : TreeVersion.entries(parent)) {
        if (other.equals(ofJob) || Files.notExists(other.resolve(MARKER))) {
          continue;
        }
        if (other.equals(extraOfJob)) {
          extraBytes = sizeOf(other);
        } else if (ofJob.equals(extraOfJob) && !other.toString().endsWith(EXTRA)) {
          staying += sizeOf(other);
        } else {
          remove(other);
        }
      }
      bytes = staying;
    }
    return bytes;
  }

  private static void remove(Path ofSomeJob) {
    OwnPath.ifMarked(ofSomeJob, MARKER).ifPresent(OwnPath::deleteQuietly);
  }

  private static long sizeOf(Path top) throws IOException {
    try (Stream<Path> files = Files.walk(top)) {
      return files.filter(Files::isRegularFile).mapToLong(it -> it.toFile().length()).sum();
    }
  }

  /** Gives a file the name. An earlier file of that name gets a number. */
  private static void link(Path file, Path name) throws IOException {
    Files.createDirectories(name.resolveSibling(""));
    Path free = name;
    for (int number = 2; Files.exists(free, LinkOption.NOFOLLOW_LINKS); number++) {
      free = RawPath.of(Bytes.latin1(RawPath.name(name).latin1() + "." + number));
    }
    if (!free.equals(name)) {
      OwnPath.renameToFreeName(name, free);
    }
    try {
      Files.createLink(name, file);
    } catch (IOException noLinks) {
      Files.copy(file, name, StandardCopyOption.COPY_ATTRIBUTES);
    }
  }
}
