package io.gleaner.worker.resources;

import io.gleaner.failure.GleanerException;
import io.gleaner.resources.ResourceLockFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Locks that exclude all of a user's worker processes on this machine. Each is a range of bytes in
 * one empty file, so the system releases it when its process dies. This class is thread-safe.
 */
final class RangeLocks {
  /** The number of bytes in the region of one resource. */
  static final long REGION_SIZE = 1L << 31;

  private static final Logger LOG = LoggerFactory.getLogger(RangeLocks.class);

  private static @Nullable RangeLocks shared;

  /** The open file, or null if the locks only exclude the threads of this process. */
  private final @Nullable FileChannel file;

  private final NavigableMap<Long, Held> held = new TreeMap<>();

  private record Held(long end, @Nullable FileLock lock) {}

  /** The bytes from one offset up to, but not including, another. */
  record Range(long from, long to) {
    long length() {
      return to - from;
    }
  }

  private RangeLocks(@Nullable FileChannel file) {
    this.file = file;
  }

  /**
   * Returns the locks of this process. They are never closed, because closing any descriptor of a
   * file releases all the locks that the process has on it.
   */
  static synchronized RangeLocks shared() {
    if (shared == null) {
      shared = new RangeLocks(open());
    }
    return shared;
  }

  private static @Nullable FileChannel open() {
    try {
      return ResourceLockFile.open();
    } catch (IOException e) {
      LOG.warn(
          "{} cannot be used ({}), so other workers on this machine may hand out the same CPUs, memory and GPUs.",
          ResourceLockFile.path(),
          e.getMessage());
      return null;
    }
  }

  /** Returns the offset of the region that belongs to the resource with this name. */
  static long region(String name) {
    long hash =
        UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    return (hash >>> 33) * REGION_SIZE;
  }

  /** Locks a range, unless somebody has locked any part of it. */
  synchronized boolean tryLock(long offset, long size) {
    Map.Entry<Long, Held> before = held.lowerEntry(offset + size);
    if (before != null && before.getValue().end() > offset) {
      return false;
    }
    try {
      FileLock lock = file == null ? null : file.tryLock(offset, size, false);
      if (file != null && lock == null) {
        return false;
      }
      held.put(offset, new Held(offset + size, lock));
      return true;
    } catch (OverlappingFileLockException e) {
      return false;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns whether nobody has locked this byte. */
  synchronized boolean isFree(long offset) {
    boolean free = tryLock(offset, 1);
    if (free) {
      unlock(offset);
    }
    return free;
  }

  /**
   * Returns the ranges in the first bytes of a region that this process has not locked, the longest
   * first.
   */
  synchronized List<Range> gaps(long region, long size) {
    List<Range> gaps = new ArrayList<>();
    long from = region;
    for (Map.Entry<Long, Held> range : held.subMap(region, region + size).entrySet()) {
      gaps.add(new Range(from, range.getKey()));
      from = range.getValue().end();
    }
    gaps.add(new Range(from, region + size));
    gaps.removeIf(gap -> gap.length() <= 0);
    gaps.sort(Comparator.comparingLong(Range::length).reversed());
    return gaps;
  }

  /** Unlocks the range that begins at this offset. */
  synchronized void unlock(long offset) {
    Held range = held.remove(offset);
    FileLock lock = range == null ? null : range.lock();
    try {
      if (lock != null) {
        lock.release();
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private static GleanerException failure(IOException e) {
    return GleanerException.permanent(
        "Files in the temporary folder cannot be locked (%s).".formatted(e.getMessage()), e);
  }
}
