package io.gleaner.worker.handler.posix;

import io.gleaner.disk.OwnPath;
import io.gleaner.prepare.UserCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Chooses where JNA unpacks its native library. It prefers the user's caches, because /tmp may
 * forbid programs, but it cannot start if they are full, and takes "?" for the home of a user who
 * has none.
 */
public final class NativeLibraryFolder {
  private static final String PROPERTY = "jna.tmpdir";
  private static final int LIBRARY_BYTES = 256 << 10;
  private static boolean chosen;

  private NativeLibraryFolder() {}

  /**
   * Gives JNA a private temporary folder if the user's caches have no room. Call it before JNA's
   * first use.
   */
  public static synchronized void choose() {
    if (chosen || System.getProperty(PROPERTY) != null || Boolean.getBoolean("jna.nounpack")) {
      return;
    }
    chosen = true;
    Optional<Path> cache =
        UserCache.parent(System.getenv())
            .map(caches -> caches.resolve("JNA/temp"))
            .filter(NativeLibraryFolder::hasRoom);
    try {
      Path folder = cache.isPresent() ? cache.get() : temporaryFolder();
      System.setProperty(PROPERTY, folder.toString());
    } catch (IOException e) {
      // JNA tries its own folders, and reports their error.
    }
  }

  private static Path temporaryFolder() throws IOException {
    OwnPath folder = OwnPath.createTempFolder("gleaner-jna-");
    // JNA deletes the library as soon as it has loaded it.
    folder.deleteOnExit();
    return folder.path();
  }

  /** Only writing shows whether a quota is used up. */
  private static boolean hasRoom(Path folder) {
    try {
      OwnPath probe = OwnPath.createTempFolder(Files.createDirectories(folder), "gleaner-");
      try {
        Files.write(probe.path().resolve("probe"), new byte[LIBRARY_BYTES]);
        return true;
      } finally {
        probe.deleteQuietly();
      }
    } catch (IOException e) {
      return false;
    }
  }
}
