package io.gleaner.coordinator.embedded;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.owner.RedisData;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * A rewrite of the append-only file that earlier runs have left. Redis itself waits until the file
 * has 64 MB, and until then every start would replay all earlier runs.
 *
 * @param replaced the files that Redis deletes when the rewrite is complete
 */
record Compaction(List<File> replaced) {
  static final Compaction NONE = new Compaction(List.of());

  private static final long MIN_BYTES = 16 << 10;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** Starts a rewrite in the background if the logged changes outweigh the last snapshot. */
  static Compaction startIfDue(StateFolder folder, URI server) {
    List<File> changes = files(folder, ".incr.");
    boolean due = bytes(changes) > Math.max(MIN_BYTES, bytes(files(folder, ".base.")));
    return due && RedisAnswer.reply(server, "BGREWRITEAOF").startsWith("+")
        ? new Compaction(changes)
        : NONE;
  }

  /** Waits briefly for the rewrite, which Redis abandons without harm when it is stopped. */
  void await() {
    StopSignal timeout = new StopSignal(TIMEOUT);
    while (replaced.stream().anyMatch(File::exists)) {
      if (!timeout.pause(POLL_INTERVAL)) {
        return;
      }
    }
  }

  private static List<File> files(StateFolder folder, String kind) {
    File parent = folder.file(RedisData.NAME).resolve("appendonlydir").toFile();
    File[] files = parent.listFiles(file -> file.getName().contains(kind));
    return files == null ? List.of() : List.of(files);
  }

  private static long bytes(List<File> files) {
    return files.stream().mapToLong(File::length).sum();
  }
}
