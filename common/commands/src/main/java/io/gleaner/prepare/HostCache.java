package io.gleaner.prepare;

import io.gleaner.disk.OwnPath;
import io.gleaner.disk.TreeVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The folders that a host has prepared. Several hosts may share them, without any lock.
 *
 * <p>Each copy is built in {@code NAME.copy-RANDOM/files} and never moves, because environments
 * embed their path. The link {@code NAME} publishes a complete copy, and the first link wins.
 * Whoever builds or uses a copy keeps renewing its file {@code used}.
 */
final class HostCache {
  /** How long a published copy stays after its last use. */
  static final Duration UNUSED_LIFETIME = Duration.ofDays(14);

  /** How long a copy without a link stays, such as one whose builder was killed. */
  static final Duration ABANDONED_LIFETIME = Duration.ofHours(1);

  private static final Duration BEAT_INTERVAL = Duration.ofMinutes(1);
  private static final String COPY = ".copy-";
  private static final String FILES = "files";
  private static final String USED = "used";

  /** Proves that a copy is Gleaner's, because the cache may be in a folder of the user's. */
  private static final String MARKER = ".gleaner-cache";

  /** Lists some of a copy's files, to notice when a cleaner of scratch folders has been at work. */
  private static final String SAMPLE = "sample";

  private static final int SAMPLE_SIZE = 200;
  private static final Map<Path, Heartbeat> IN_USE = new ConcurrentHashMap<>();

  private final Path root;

  HostCache(Path root) {
    this.root = root;
  }

  /** Returns the published folder of this name, and keeps it for as long as this process lives. */
  Optional<Path> use(String name) throws IOException {
    Path copy = published(name).orElse(null);
    if (copy == null) {
      return Optional.empty();
    }
    Heartbeat.beat(copy.resolve(USED));
    if (!isIntact(copy)) {
      withdraw(name, copy);
    }
    // A remover withdraws the link and then reads the time, so one of the two notices the other.
    if (!published(name).equals(Optional.of(copy))) {
      return Optional.empty();
    }
    IN_USE.computeIfAbsent(copy.resolve(USED), used -> Heartbeat.start(used, BEAT_INTERVAL));
    return Optional.of(copy.resolve(FILES));
  }

  /** Builds and publishes a copy. Returns its folder, or that of a process that was quicker. */
  Path add(String name, Preparation.Build build) throws IOException {
    Path copy = root.resolve(name + COPY + UUID.randomUUID().toString().substring(0, 8));
    Files.createFile(Files.createDirectory(copy).resolve(MARKER));
    try (Heartbeat building =
        Heartbeat.start(Files.createFile(copy.resolve(USED)), BEAT_INTERVAL)) {
      build.into(Files.createDirectory(copy.resolve(FILES)));
      writeSample(copy);
      flush(copy);
      publish(name, copy);
    } finally {
      if (!published(name).equals(Optional.of(copy))) {
        remove(copy);
      }
    }
    return use(name).orElseThrow(() -> new IOException("another process has removed " + name));
  }

  private void publish(String name, Path copy) throws IOException {
    try {
      Files.createSymbolicLink(root.resolve(name), root.relativize(copy));
    } catch (FileAlreadyExistsException e) {
      // Another process was quicker, and its copy is as good.
    }
  }

  private Optional<Path> published(String name) throws IOException {
    try {
      return Optional.of(root.resolve(Files.readSymbolicLink(root.resolve(name))));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private void withdraw(String name, Path copy) throws IOException {
    Optional<OwnPath> link =
        OwnPath.ifUnchanged(root.resolve(name), TreeVersion.ofLinkTo(root.relativize(copy)));
    if (link.isPresent()) {
      link.get().deleteFile();
    }
  }

  private static void writeSample(Path copy) throws IOException {
    try (Stream<Path> files =
        Files.find(copy.resolve(FILES), Integer.MAX_VALUE, (file, it) -> it.isRegularFile())) {
      List<String> names =
          files
              .map(file -> copy.relativize(file).toString())
              .filter(name -> name.matches("[ -~]+") && !name.endsWith(".pyc"))
              .collect(Collectors.toCollection(ArrayList::new));
      Collections.shuffle(names);
      Files.write(copy.resolve(SAMPLE), names.subList(0, Math.min(names.size(), SAMPLE_SIZE)));
    } catch (UncheckedIOException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static boolean isIntact(Path copy) throws IOException {
    try {
      return Stream.concat(
              Stream.of(USED, FILES), Files.readAllLines(copy.resolve(SAMPLE)).stream())
          .allMatch(name -> Files.exists(copy.resolve(name)));
    } catch (NoSuchFileException e) {
      return false;
    }
  }

  /** Without this, a power failure could leave a link to files that are empty. */
  private void flush(Path copy) {
    ProcessBuilder sync =
        new ProcessBuilder("/bin/sh", "-c", "sync -f \"$0\" || true", copy.toString());
    new Preparation(root, sentence -> {}).ask("writing to the disk", sync);
  }

  /** Removes the copies that nobody has used for their lifetime, as far as that is possible. */
  void removeExpired() {
    try (DirectoryStream<Path> copies = Files.newDirectoryStream(root, "*" + COPY + "*")) {
      Instant now = fileSystemTime();
      for (Path copy : copies) {
        HostCacheUpgrade.markOldCopy(copy, MARKER);
        if (OwnPath.ifMarked(copy, MARKER).isEmpty()) {
          continue;
        }
        String folder = String.valueOf(copy.getFileName());
        String name = folder.substring(0, folder.lastIndexOf(COPY));
        if (lastUse(copy).plus(UNUSED_LIFETIME).isBefore(now)) {
          withdraw(name, copy);
        }
        if (!published(name).equals(Optional.of(copy))
            && lastUse(copy).plus(ABANDONED_LIFETIME).isBefore(now)) {
          remove(copy);
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // The cache does not exist yet, or another process is removing the same copies.
    }
  }

  private Instant fileSystemTime() {
    try {
      OwnPath clock = OwnPath.createTempFolder(root, ".clock-");
      try {
        return Files.getLastModifiedTime(clock.path()).toInstant();
      } finally {
        clock.deleteQuietly();
      }
    } catch (IOException full) {
      return Instant.now();
    }
  }

  private static Instant lastUse(Path copy) throws IOException {
    Path used = copy.resolve(USED);
    return Files.getLastModifiedTime(Files.exists(used) ? used : copy).toInstant();
  }

  private static void remove(Path copy) {
    OwnPath.ifMarked(copy, MARKER)
        .ifPresent(own -> {
          // This goes first, so that a builder that was only frozen cannot use what remains.
          own.child(USED).deleteQuietly();
          try (Stream<Path> folders =
              Files.find(copy, Integer.MAX_VALUE, (file, it) -> it.isDirectory())) {
            folders.forEach(folder -> folder.toFile().setWritable(true));
          } catch (IOException | UncheckedIOException e) {
            // What cannot be listed cannot be deleted either.
          }
          own.child(FILES).deleteQuietly();
          // What remains keeps its marker and has no link, so a later process tries again.
          if (Files.notExists(copy.resolve(FILES))) {
            own.deleteQuietly();
          }
        });
  }
}
