package io.gleaner.worker.transfer;

import io.gleaner.disk.FileDigests;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.PickledItem;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.transfer.CopyWriter;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.TransferWindow;
import io.gleaner.worker.scratch.VisibleFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches an item's {@code --send-input} files before its attempt, and removes the copies
 * afterwards. Those of pickled items stay as {@link SharedFiles}. Thread-safe.
 */
public final class InputCopies {
  private static final Logger LOG = LoggerFactory.getLogger(InputCopies.class);

  private final FileFetcher fetcher;
  private final Supplier<ByteStreams> streams;
  private final SharedFiles sharedFiles;
  private final TransferWindow window = new TransferWindow();

  /** For each copy in the working folder, the number of running attempts that use it. */
  private final Map<Path, Use> users = new HashMap<>();

  private record Use(OwnPath copy, int attempts) {}

  /** Does not call {@code streams} before the first attempt. */
  public InputCopies(FileFetcher fetcher, Supplier<ByteStreams> streams, long sharedBudgetBytes) {
    this.sharedFiles = new SharedFiles(fetcher, sharedBudgetBytes);
    this.fetcher = fetcher;
    this.streams = streams;
  }

  /** Returns whether a file is a copy that a running attempt uses. */
  public synchronized boolean isHeld(Path file) {
    return users.containsKey(file);
  }

  /** Returns whether an item's file may have to be copied before this worker sees it. */
  public boolean mayCopy(WorkItem item, Bytes name) {
    return SentVersions.position(fetcher.settings(), item, name) >= 0;
  }

  /**
   * Records that an attempt uses a file. Returns false for a file that is not a copy of an input,
   * which is never removed.
   */
  private synchronized boolean hold(Path file) {
    Use use = users.get(file);
    Optional<Use> next =
        use == null
            ? OwnPath.ifAbsent(file).map(copy -> new Use(copy, 1))
            : Optional.of(new Use(use.copy, use.attempts + 1));
    next.ifPresent(it -> users.put(file, it));
    return next.isPresent();
  }

  private synchronized void release(Path file) throws IOException {
    Use use = Objects.requireNonNull(users.remove(file));
    if (use.attempts == 1) {
      use.copy.deleteFile();
    } else {
      users.put(file, new Use(use.copy, use.attempts - 1));
    }
  }

  /** Returns the copies of the attempt with this fencing token, which are not fetched yet. */
  public Copies of(WorkItem item, long token, BooleanSupplier stopped) {
    return new Copies(
        item, token, new Download(streams.get(), window, silence -> stopped.getAsBoolean()));
  }

  /** The copies of one attempt. */
  public final class Copies {
    private final WorkItem item;
    private final long token;
    private final Download download;
    private final List<Path> held = new ArrayList<>();
    private final List<Path> outsideFolders = new ArrayList<>();
    private List<SharedFiles.Copy> shared = List.of();
    private @Nullable Path privateFolder;
    private @Nullable SentPath current;

    private Copies(WorkItem item, long token, Download download) {
      this.item = item;
      this.token = token;
      this.download = download;
    }

    /** Fetches the files, and returns the item as the handler should see it. */
    public Bytes fetch() throws IOException {
      return fetcher.settings().pickled() ? fetchShared() : fetchOwn();
    }

    /** Names the file that was last asked for. */
    public String current() {
      return String.valueOf(current);
    }

    private Bytes fetchOwn() throws IOException {
      List<Bytes> names = fetcher.settings().inputsOf(item);
      GleanerException.refuseIf(
          !names.isEmpty() && item.body().size() > FileRequest.MAX_ITEM_BYTES,
          "the item is too long for --send-input");
      Map<SentPath, Boolean> copiedOutside = new LinkedHashMap<>();
      for (int position = 0; position < names.size(); position++) {
        SentPath path = new SentPath(names.get(position));
        begin(path);
        if (!path.isInside()) {
          outsideFolders.add(path.copyIn(privateFolder()).resolveSibling(""));
          FileRequest request =
              new FileRequest(
                  item, position, FileDigests.signature(path.in(fetcher.folder())), false);
          copiedOutside.put(
              path,
              download.fetch(request, new CopyWriter(path.copyIn(privateFolder()), file -> {})));
        } else if (fetcher.settings().sharedFolder()) {
          fetcher.awaitShared(download, item, position, path);
        } else if (!fetcher.isCommon(path)) {
          download.fetch(
              new FileRequest(item, position, "", false),
              new CopyWriter(path.in(fetcher.folder()), this::keep));
        }
      }
      return copiedOutside.containsValue(true) ? redirect(copiedOutside) : item.body();
    }

    /** Does for a pickled item what {@link #fetchOwn} does for others. */
    private Bytes fetchShared() throws IOException {
      PickledItem pickled = PickledItem.parse(item.body());
      shared = sharedFiles.hold(pickled.files());
      List<Bytes> paths = new ArrayList<>();
      for (SharedFiles.Copy copy : shared) {
        begin(copy.original);
        paths.add(sharedFiles.provide(copy, item.index(), download));
      }
      return pickled.withFiles(paths);
    }

    /** Records the copies as they are now. */
    public VisibleFiles visible() {
      List<Path> roots = new ArrayList<>(held);
      roots.addAll(outsideFolders);
      return new VisibleFiles(roots, Set.of());
    }

    /** Returns a relative name for a copy, or for a file beside one. */
    public Path nameOf(Path file) {
      if (privateFolder == null || !file.startsWith(privateFolder)) {
        return fetcher.folder().relativize(file);
      }
      return file.subpath(privateFolder.getNameCount() + 1, file.getNameCount());
    }

    private void begin(SentPath path) {
      current = path;
      GleanerException.refuseIf(
          !path.isValid(), "its --send-input, '%s', is not a valid file name".formatted(path));
    }

    private void keep(Path file) {
      if (hold(file)) {
        held.add(file);
      }
    }

    private Path privateFolder() throws IOException {
      if (privateFolder == null) {
        privateFolder = fetcher.copies(item.index() + "." + token);
      }
      return privateFolder;
    }

    /** Returns the item with the copies' paths in place of the originals. */
    private Bytes redirect(Map<SentPath, Boolean> copied) throws IOException {
      Path folder = privateFolder();
      for (Map.Entry<SentPath, Boolean> path : copied.entrySet()) {
        Path copy = path.getKey().copyIn(folder);
        if (!path.getValue() && !Files.exists(copy)) {
          // A command may look for this file next to one that was copied.
          Files.createDirectories(copy.getParent());
          Files.createSymbolicLink(copy, path.getKey().in(fetcher.folder()));
        }
      }
      boolean hasColumns = fetcher.settings().columns();
      Columns columns =
          hasColumns ? Columns.of(item.body()) : new Columns(List.of(), List.of(item.body()));
      List<Bytes> values =
          columns.values().stream()
              .map(value ->
                  copied.containsKey(new SentPath(value))
                      ? RawPath.name(new SentPath(value).copyIn(folder))
                      : value)
              .toList();
      GleanerException.refuseIf(
          values.equals(columns.values()),
          "its --send-input, '%s', is outside the run's folder, so its copy gets another path, which the command learns only if the item or a column is the whole path; list whole paths, or run in a folder that contains the files"
              .formatted(copied.keySet().iterator().next()));
      return columns.values().equals(List.of(item.body()))
          ? values.get(0)
          : new Columns(columns.names(), values).item();
    }

    /** Removes the copies that no other attempt uses. */
    public void remove() {
      try {
        sharedFiles.release(shared);
        for (Path file : held) {
          release(file);
        }
        if (privateFolder != null) {
          OwnPath.ifNamedAfter(privateFolder, Long.toString(token)).orElseThrow().delete();
        }
      } catch (IOException e) {
        LOG.debug(
            "The input files of item {} stay until the worker's folder is removed",
            item.number(),
            e);
      }
    }
  }
}
