package io.gleaner.worker.transfer;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileDigests;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.item.PickledItem;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.transfer.CopyWriter;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.TransferWindow;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.scratch.VisibleFiles;
import java.io.IOException;
import java.io.InterruptedIOException;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches an item's {@code --send-input} files before its attempt, and removes the copies
 * afterwards. Those of pickled items stay as {@link SharedFiles}. Thread-safe.
 */
public final class InputFiles {
  private static final Logger LOG = LoggerFactory.getLogger(InputFiles.class);
  private static final long SHARED_BUDGET_BYTES = 512L << 20;

  private final FileFetcher fetcher;
  private final Supplier<ByteStreams> streams;
  private final SharedFiles sharedFiles;
  private final TransferWindow window = new TransferWindow();

  /** For each copy in the working folder, the number of running attempts that use it. */
  private final Map<Path, Use> users = new HashMap<>();

  private record Use(OwnPath copy, int attempts) {}

  private volatile @Nullable LeftFiles leftFiles;

  /** Creates the fetcher of input files. {@code streams} is not called before the first attempt. */
  public InputFiles(FileFetcher fetcher, Supplier<ByteStreams> streams) {
    this(fetcher, streams, SHARED_BUDGET_BYTES);
  }

  /** Creates a fetcher with another budget for its {@link SharedFiles}. */
  public InputFiles(FileFetcher fetcher, Supplier<ByteStreams> streams, long sharedBudgetBytes) {
    this.sharedFiles = new SharedFiles(fetcher, sharedBudgetBytes);
    this.fetcher = fetcher;
    this.streams = streams;
  }

  /**
   * Reports the copies that later attempts change, and the files that they put beside private ones.
   */
  public void reportTo(LeftFiles left) {
    leftFiles = left;
    left.ignore(this::isHeld);
  }

  private synchronized boolean isHeld(Path file) {
    return users.containsKey(file);
  }

  /** Returns whether an item's file may have to be copied before this worker sees it. */
  public boolean mayCopy(WorkItem item, Bytes name) {
    return SentVersions.position(fetcher.settings(), item, name) >= 0;
  }

  /**
   * Runs an attempt while its files are present.
   *
   * @param stopped says whether the attempt has been asked to stop
   * @param handler runs the attempt; its item names the copies of any files that could not keep
   *     their paths
   */
  public AttemptOutcome run(
      Assignment assignment,
      Stopwatch watch,
      BooleanSupplier stopped,
      Function<Assignment, AttemptOutcome> handler) {
    Copies copies =
        new Copies(
            assignment, new Download(streams.get(), window, silence -> stopped.getAsBoolean()));
    try {
      Bytes item;
      try {
        item = fetcher.settings().pickled() ? copies.fetchShared() : copies.fetch();
      } catch (GleanerException e) {
        return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
      } catch (InterruptedIOException e) {
        return watch.failed("stopped before it was started");
      } catch (Download.RefusedException e) {
        return watch.failed(
            "its --send-input, '%s', cannot be read: %s"
                .formatted(copies.current, DiskSpace.reason(e)));
      } catch (IOException e) {
        return watch.hostFailed(
            "its --send-input, '%s', cannot be copied to the worker: %s"
                .formatted(copies.current, DiskSpace.reason(e)));
      }
      // No items are handed over early, because their files would be missing.
      VisibleFiles fetched = copies.visible();
      AttemptOutcome outcome = handler.apply(assignment.alone(item));
      LeftFiles left = leftFiles;
      if (left != null && outcome.kind() == Kind.DONE) {
        left.losing(fetched, copies::nameOf, outcome);
      }
      return outcome;
    } finally {
      copies.remove();
    }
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

  /** The copies of one attempt. */
  private final class Copies {
    private final Assignment assignment;
    private final Download download;
    private final List<Path> held = new ArrayList<>();
    private final List<Path> outsideFolders = new ArrayList<>();
    private List<SharedFiles.Copy> shared = List.of();
    private @Nullable Path privateFolder;
    private @Nullable SentPath current;

    Copies(Assignment assignment, Download download) {
      this.assignment = assignment;
      this.download = download;
    }

    /** Fetches the files, and returns the item as the handler should see it. */
    Bytes fetch() throws IOException {
      WorkItem item = assignment.workItem();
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

    /** Does for a pickled item what {@link #fetch} does for others. */
    Bytes fetchShared() throws IOException {
      PickledItem item = PickledItem.parse(assignment.item());
      shared = sharedFiles.hold(item.files());
      List<Bytes> paths = new ArrayList<>();
      for (SharedFiles.Copy copy : shared) {
        begin(copy.original);
        paths.add(sharedFiles.provide(copy, assignment.index(), download));
      }
      return item.withFiles(paths);
    }

    VisibleFiles visible() {
      List<Path> roots = new ArrayList<>(held);
      roots.addAll(outsideFolders);
      return new VisibleFiles(roots, Set.of());
    }

    /** Returns a relative name for a copy, or for a file beside one. */
    Path nameOf(Path file) {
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
        privateFolder = fetcher.copies(assignment.index() + "." + assignment.token());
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
          hasColumns
              ? Columns.of(assignment.item())
              : new Columns(List.of(), List.of(assignment.item()));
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
      return columns.values().equals(List.of(assignment.item()))
          ? values.get(0)
          : new Columns(columns.names(), values).item();
    }

    void remove() {
      try {
        sharedFiles.release(shared);
        for (Path file : held) {
          release(file);
        }
        if (privateFolder != null) {
          OwnPath.ifNamedAfter(privateFolder, Long.toString(assignment.token()))
              .orElseThrow()
              .delete();
        }
      } catch (IOException e) {
        LOG.debug(
            "The input files of {} stay until the worker's folder is removed",
            assignment.describe(),
            e);
      }
    }
  }
}
