package io.gleaner.prepare;

import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses cache folders that belong to this user, because what they hold is run as this user. */
public final class UserCache {
  private UserCache() {}

  /**
   * Returns Gleaner's folder among the user's caches. For a user without a home, it is a temporary
   * folder.
   */
  public static Path folder(Map<String, String> env) {
    return parent(env)
        .map(caches -> caches.resolve("gleaner"))
        .orElseGet(
            () -> Path.of(System.getProperty("java.io.tmpdir"), "gleaner-cache-" + userName()));
  }

  /** Returns the folder of all the user's caches, or empty if the user has no home. */
  public static Optional<Path> parent(Map<String, String> env) {
    return Stream.of(
            env.getOrDefault("XDG_CACHE_HOME", ""),
            env.getOrDefault("HOME", System.getProperty("user.home")) + "/.cache")
        .filter(folder -> folder.startsWith("/"))
        .findFirst()
        .map(Path::of);
  }

  /**
   * Returns {@code cache}, or a folder beside it if it is another user's, as in a group's folder.
   * Throws if both are.
   */
  static Path trusted(Path cache) throws IOException {
    Path own = cache.resolveSibling(cache.getFileName() + "-" + userName());
    for (Path folder : List.of(cache, own)) {
      if (!isForeign(folder)) {
        return folder;
      }
    }
    throw new IOException("it and %s belong to other users".formatted(own));
  }

  /** Returns whether a folder exists and is another user's. */
  public static boolean isForeign(Path folder) {
    try {
      UserPrincipal owner = Files.getOwner(folder);
      if (owner.getName().equals(System.getProperty("user.name"))) {
        return false;
      }
      // A user may have no name, and some file systems give all files one owner. A new file shows
      // who this user is there.
      OwnPath probe = OwnPath.createTempFolder(folder, ".gleaner-owner-");
      try {
        return !Files.getOwner(probe.path()).equals(owner);
      } finally {
        probe.deleteQuietly();
      }
    } catch (IOException e) {
      return Files.exists(folder);
    }
  }

  private static String userName() {
    return System.getProperty("user.name").replaceAll("[^A-Za-z0-9._-]", "_");
  }
}
