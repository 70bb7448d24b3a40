package io.gleaner.worker.transfer;

import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileDigests;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.settings.SendSettings;
import io.gleaner.transfer.CopyWriter;
import io.gleaner.transfer.FileRequest;
import io.gleaner.transfer.TransferWindow;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Makes the files that the user sends available on this worker. A path inside the run's folder gets
 * the same name in the worker's folder. Any other path is used where it is if this machine sees the
 * same files there, and is otherwise copied to a temporary folder.
 *
 * @param folder the folder in which commands run
 * @param temporary the worker's temporary folder, which is removed when the worker ends
 */
public record FileFetcher(SendSettings settings, Path folder, Path temporary) {
  /** NFS remembers for up to a minute that a file does not exist. */
  private static final Duration LATE_FILE_WAIT = Duration.ofSeconds(75);

  /** How long a starting worker waits for a coordinator that sends nothing. */
  private static final Duration START_PATIENCE = Duration.ofMinutes(3);

  /**
   * Fetches the files of {@code --send}, and returns a function that makes a word of the command
   * refer to the copies. Throws a configuration error if the coordinator cannot read one.
   */
  public UnaryOperator<Bytes> fetchCommonFiles(ByteStreams streams) {
    Download download =
        new Download(
            streams, new TransferWindow(), silence -> silence.compareTo(START_PATIENCE) > 0);
    Map<SentPath, Path> moved = new LinkedHashMap<>();
    for (int position = 0; position < settings.files().size(); position++) {
      SentPath path = new SentPath(Bytes.utf8(settings.files().get(position)));
      try {
        if (path.isInside() && settings.sharedFolder()) {
          awaitShared(download, null, position, path);
          continue;
        }
        Path copy = path.isInside() ? path.in(folder) : path.copyIn(copies("common"));
        FileRequest request =
            new FileRequest(null, position, FileDigests.signature(path.in(folder)), false);
        if (download.fetch(request, new CopyWriter(copy, file -> {})) && !path.isInside()) {
          moved.put(path, copy);
        }
      } catch (Download.RefusedException e) {
        throw GleanerException.configuration(
            "--send %s cannot be read: %s.".formatted(path, e.getMessage()), e);
      } catch (InterruptedIOException e) {
        throw GleanerException.permanent(
            "--send %s did not arrive: the run has sent nothing for three minutes.".formatted(path),
            e);
      } catch (IOException e) {
        throw GleanerException.permanent(
            "--send %s cannot be copied to this worker: %s.".formatted(path, DiskSpace.reason(e)),
            e);
      }
    }
    return word -> {
      Bytes result = word;
      for (Map.Entry<SentPath, Path> copy : moved.entrySet()) {
        result = copy.getKey().replaceIn(result, copy.getValue());
      }
      return result;
    };
  }

  /** Returns whether {@code --send} has brought this path already. */
  boolean isCommon(SentPath path) {
    return settings.files().stream()
            .map(file -> new SentPath(Bytes.utf8(file)))
            .anyMatch(sent -> sent.isInside() && path.isWithin(sent))
        && Files.exists(path.in(folder));
  }

  /**
   * Waits until a file in the shared folder is visible here, provided that the coordinator sees it.
   */
  void awaitShared(Download download, @Nullable WorkItem item, int position, SentPath path)
      throws IOException {
    Path file = path.in(folder);
    if (!Files.exists(file)) {
      download.fetch(new FileRequest(item, position, "", true), new CopyWriter(file, _ -> {}));
    }
    long began = System.nanoTime();
    while (!Files.exists(file)) {
      if (System.nanoTime() - began > LATE_FILE_WAIT.toNanos()) {
        throw new IOException("the shared folder does not show it on this machine");
      }
      download.pause();
    }
  }

  /**
   * Creates and returns a private folder for copies of paths that are not inside the run's folder.
   */
  Path copies(String name) throws IOException {
    // The scratch folder is preferred, because it was chosen to have room and to allow programs.
    Path parent = settings.sharedFolder() ? temporary : folder.resolve(".gleaner-copies");
    return Files.createDirectories(
        parent.resolve(name),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }
}
