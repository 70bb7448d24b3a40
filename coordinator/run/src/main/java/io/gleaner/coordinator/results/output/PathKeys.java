package io.gleaner.coordinator.results.output;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives each path a fingerprint that all its names share, also those through a linked folder. Not
 * thread-safe.
 */
public final class PathKeys {
  private static final int MAX_REMEMBERED_FOLDERS = 1_000;

  /** The real names of folders, each with a slash at its end. */
  private final Map<String, String> realFolders = new HashMap<>();

  /** Returns the fingerprint of a path, which need not exist. */
  public long of(Path path) {
    return ofName(RawPath.name(path.toAbsolutePath()).latin1());
  }

  /** Works on a name, because creating a path for each line of a long record takes too long. */
  long ofName(String name) {
    int start = name.lastIndexOf('/') + 1;
    String folder = name.substring(0, start);
    String real = realFolders.get(folder);
    if (real == null) {
      if (realFolders.size() >= MAX_REMEMBERED_FOLDERS) {
        realFolders.clear();
      }
      Path parent = realPath(RawPath.of(Bytes.latin1(folder + "."))).normalize();
      real = RawPath.name(parent).latin1() + (parent.getParent() == null ? "" : "/");
      realFolders.put(folder, real);
    }
    return Fingerprint.of(Bytes.latin1(real.concat(name.substring(start))));
  }

  /** Resolves the links in as much of a path as exists. */
  private static Path realPath(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      Path parent = path.getParent();
      return parent == null ? path : realPath(parent).resolve(path.getFileName());
    }
  }
}
