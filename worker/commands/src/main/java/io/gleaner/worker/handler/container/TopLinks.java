package io.gleaner.worker.handler.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the links at the top of folders, and reads a large folder only once. Thread-safe. */
final class TopLinks {
  private static final int MAX_ENTRIES = 10_000;
  private static final int MIN_ENTRIES_REMEMBERED = 100;
  private static final int MAX_FOLDERS_REMEMBERED = 256;

  /** The links in these folders belong to other programs and other users. */
  private static final Pattern PUBLIC = Pattern.compile("(/private)?(/var)?/tmp|/dev/shm");

  private final Map<Path, List<Path>> ofLargeFolders = new ConcurrentHashMap<>();

  /** Returns the links among a folder's first entries. */
  List<Path> in(Path folder) {
    List<Path> known = ofLargeFolders.get(folder);
    if (known != null || PUBLIC.matcher(folder.toString()).matches()) {
      return known == null ? List.of() : known;
    }
    try (Stream<Path> listing = Files.list(folder)) {
      List<Path> entries = listing.limit(MAX_ENTRIES).toList();
      List<Path> links = entries.stream().filter(Files::isSymbolicLink).toList();
      if (entries.size() >= MIN_ENTRIES_REMEMBERED) {
        if (ofLargeFolders.size() >= MAX_FOLDERS_REMEMBERED) {
          ofLargeFolders.clear();
        }
        ofLargeFolders.put(folder, links);
      }
      return links;
    } catch (IOException | UncheckedIOException e) {
      // The command reports a folder that it cannot read.
      return List.of();
    }
  }
}
