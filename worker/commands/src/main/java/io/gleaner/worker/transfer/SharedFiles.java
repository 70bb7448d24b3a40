package io.gleaner.worker.transfer;

import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.transfer.CopyWriter;
import io.gleaner.transfer.FileRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A worker's copies of the files of pickled items. Those files are named after their content and
 * never change, so one copy serves all attempts. Thread-safe.
 *
 * <p>The copies may take a fixed budget, plus twice the most that one item has needed, so that
 * files of any size stay between the calls that share them. Beyond that, the least recently used
 * copies that no attempt holds are removed.
 */
final class SharedFiles {
  private final FileFetcher fetcher;
  private final long budgetBytes;

  /** The least recently used copy comes first. */
  private final Map<SentPath, Copy> copies = new LinkedHashMap<>();

  private long totalBytes;
  private long largestItemBytes;

  SharedFiles(FileFetcher fetcher, long budgetBytes) {
    this.fetcher = fetcher;
    this.budgetBytes = budgetBytes;
  }

  /** Keeps the copies of an attempt's files, present or not, until they are released. */
  synchronized List<Copy> hold(List<Bytes> paths) {
    List<Copy> held =
        paths.stream().map(path -> copies.computeIfAbsent(new SentPath(path), Copy::new)).toList();
    held.forEach(copy -> copy.users++);
    return held;
  }

  /** Returns the path at which this worker can read a held file, after fetching it if necessary. */
  Bytes provide(Copy copy, long itemIndex, Download download) throws IOException {
    Path known = copy.file;
    if (known != null && Files.exists(known)) {
      return RawPath.name(known);
    }
    if (Files.isReadable(copy.original.in(fetcher.folder()))) {
      return copy.original.name();
    }
    Path file = copy.original.copyIn(fetcher.copies("shared"));
    while (!copy.fetching.tryAcquire()) {
      download.pause();
    }
    try {
      Optional<OwnPath> absent = OwnPath.ifAbsent(file);
      if (absent.isPresent()) {
        copy.fetched = absent.get();
        WorkItem wanted = new WorkItem(itemIndex, copy.original.name());
        download.fetch(new FileRequest(wanted, 0, "", false), new CopyWriter(file, _ -> {}));
      }
      arrived(copy, file, Files.size(file));
      return RawPath.name(file);
    } finally {
      copy.fetching.release();
    }
  }

  private synchronized void arrived(Copy copy, Path file, long bytes) {
    totalBytes += bytes - copy.bytes;
    copy.bytes = bytes;
    copy.file = file;
  }

  /** Ends an attempt's use of its copies, and removes those for which there is no room. */
  synchronized void release(List<Copy> held) throws IOException {
    largestItemBytes = Math.max(largestItemBytes, held.stream().mapToLong(it -> it.bytes).sum());
    for (Copy copy : held) {
      copy.users--;
      // Putting a copy back makes it the most recently used one.
      copies.remove(copy.original);
      if (copy.users > 0 || copy.file != null) {
        copies.put(copy.original, copy);
      }
    }
    Iterator<Copy> oldest = copies.values().iterator();
    while (totalBytes > budgetBytes + 2 * largestItemBytes && oldest.hasNext()) {
      Copy copy = oldest.next();
      if (copy.users == 0) {
        OwnPath fetched = copy.fetched;
        if (fetched != null) {
          fetched.deleteFile();
        }
        totalBytes -= copy.bytes;
        oldest.remove();
      }
    }
  }

  /** The copy of one file, which has no path until it has arrived. */
  static final class Copy {
    final SentPath original;
    private final Semaphore fetching = new Semaphore(1);
    private volatile @Nullable Path file;

    /** Is null if another worker on this host has fetched the file, and so will delete it. */
    private volatile @Nullable OwnPath fetched;

    private long bytes;
    private int users;

    private Copy(SentPath original) {
      this.original = original;
    }
  }
}
