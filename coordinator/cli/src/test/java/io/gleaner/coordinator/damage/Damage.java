package io.gleaner.coordinator.damage;

import io.gleaner.statefolder.StateEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * One damage to a state folder.
 *
 * @param path the damaged file or folder, relative to the state folder
 */
record Damage(Kind kind, String path) {
  /** Leaves the folder as it is, to show that the expectations hold for a sound Job. */
  static final Damage NONE = new Damage(Kind.UNDAMAGED, "");

  private static final int PLANTED_BYTES = 64;

  /** What happens to a file. In a folder, halving and zeroing affect every file. */
  enum Kind {
    UNDAMAGED,
    REMOVED,
    EMPTIED,
    HALVED,
    ZEROED,
    PLANTED_EMPTY,
    PLANTED_ZEROS
  }

  void applyTo(Path stateFolder) throws IOException {
    Path target = stateFolder.resolve(path);
    switch (kind) {
      case UNDAMAGED -> {}
      case REMOVED -> Folders.delete(target);
      case EMPTIED -> empty(target);
      case HALVED, ZEROED -> {
        for (Path file : Folders.files(target)) {
          Files.write(file, spoiled(Files.readAllBytes(file)));
        }
      }
      case PLANTED_EMPTY -> Files.write(target, new byte[0]);
      case PLANTED_ZEROS -> Files.write(target, new byte[PLANTED_BYTES]);
    }
  }

  boolean affectsLedger() {
    return Path.of(path).startsWith(StateEntry.REDIS.fileName());
  }

  /** Returns true if Redis starts without any data afterwards. */
  boolean removesLedger() {
    return path.equals(StateEntry.REDIS.fileName())
        && (kind == Kind.REMOVED || kind == Kind.EMPTIED);
  }

  private static void empty(Path target) throws IOException {
    if (Files.isDirectory(target)) {
      for (String name : Folders.names(target)) {
        Folders.delete(target.resolve(name));
      }
    } else {
      Files.write(target, new byte[0]);
    }
  }

  private byte[] spoiled(byte[] bytes) {
    if (kind == Kind.HALVED) {
      return Arrays.copyOf(bytes, bytes.length / 2);
    }
    // The zeros are in the middle, so that a log has sound lines before and after them.
    int from = bytes.length * 2 / 5;
    Arrays.fill(bytes, from, Math.min(bytes.length, from + 1 + bytes.length / 10), (byte) 0);
    return bytes;
  }

  @Override
  public String toString() {
    String name = path.replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "UID");
    return (name + " " + kind.name().toLowerCase(Locale.ROOT).replace('_', ' ')).strip();
  }
}
