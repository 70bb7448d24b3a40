package io.gleaner.worker.checkpoint;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.worker.handler.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker's view of a Job's checkpoints. An item that has none in this version of the list claims
 * one for equal work from an earlier version. It does so by an atomic rename, so two equal rows
 * never get the same one, even on different workers. Thread-safe.
 */
public final class CheckpointStore implements Checkpoints.Places {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointStore.class);

  private final CheckpointFolder job;
  private final CheckpointFolder own;
  private final CheckpointNames names;
  private final List<CheckpointFolder> earlierLists;

  /** The checkpoints of earlier lists, by the prefix for their cells. */
  private final Map<String, List<Path>> earlier = new HashMap<>();

  /** Finds the checkpoints of earlier lists. {@code uid} must be the Job's current version. */
  public CheckpointStore(CheckpointFolder job, String uid, CheckpointNames names) {
    this.job = job;
    this.own = job.ofList(uid);
    this.names = names;
    this.earlierLists = job.lists().stream().filter(list -> !list.equals(own)).toList();
    for (CheckpointFolder list : earlierLists) {
      removeUseless(list);
      list.items().stream()
          .sorted()
          .filter(index -> !Files.exists(finishedMark(list, index)))
          .forEach(index -> offer(list, index));
    }
  }

  /** Returns the folder of the current version of the list. */
  public CheckpointFolder folder() {
    return own;
  }

  private void offer(CheckpointFolder list, long index) {
    for (Path saved : list.checkpoints(index)) {
      String prefix = name(saved).substring(0, name(saved).indexOf('.') + 1);
      try {
        if (prefix.isEmpty()) {
          prefix =
              names.prefix(new WorkItem(index, Bytes.wrap(Files.readAllBytes(list.label(index)))));
        }
        earlier.computeIfAbsent(prefix, cells -> new ArrayList<>()).add(saved);
      } catch (IOException e) {
        LOG.debug("It is not known which item has saved {}", saved, e);
      }
    }
  }

  @Override
  public Path open(WorkItem item, BooleanSupplier stopped, Notices notices) throws IOException {
    Path wanted = own.item(item.index()).resolve(names.of(item, outputs(), stopped));
    Files.createDirectories(own.item(item.index()));
    job.own().below(finishedMark(own, item.index())).deleteFile();
    // Outdated checkpoints are claimed too, so that they are removed when the item succeeds.
    for (Path saved : earlier.getOrDefault(names.prefix(item), List.of())) {
      claim(saved, wanted.resolveSibling(name(saved)));
    }
    claim(wanted.resolveSibling(names.unidentified(item)), wanted);
    if (!Files.isDirectory(wanted)) {
      own.checkpoints(item.index()).forEach(OwnPath::deleteIfEmptyFolder);
      if (!own.checkpoints(item.index()).isEmpty()) {
        notices.say(
            "starts from the beginning, because its checkpoint was saved by another command, in another folder or for an older input");
      }
    }
    return Files.createDirectories(wanted);
  }

  private void claim(Path saved, Path target) throws IOException {
    try {
      if (!Files.exists(target)) {
        job.own().below(saved).moveTo(job.own().below(target));
      }
    } catch (IOException e) {
      // It is no error if there is no such checkpoint, or if an equal item was faster.
      if (!(e instanceof NoSuchFileException) && Files.exists(saved)) {
        throw e;
      }
    }
  }

  @Override
  public void finished(long index) {
    try {
      Files.write(finishedMark(own, index), new byte[0]);
    } catch (IOException e) {
      LOG.debug("Cannot mark {} as finished", own.item(index), e);
    }
  }

  /** Removes everything but the checkpoints of items that have left the list, which is complete. */
  public void removeCompleted() {
    own.items().forEach(own::remove);
    earlierLists.forEach(this::removeUseless);
    OwnPath.deleteIfEmptyFolder(own.path());
    if (job.lists().stream().allMatch(list -> list.items().isEmpty())) {
      new CheckpointFolder(outputs()).remove();
      OwnPath.deleteIfEmptyFolder(job.path());
    }
  }

  /** Removes the empty checkpoints of an earlier list, and those of its finished items. */
  private void removeUseless(CheckpointFolder list) {
    for (long index : list.items()) {
      if (Files.exists(finishedMark(list, index))) {
        // The mark goes last, so that no other worker claims a checkpoint that is half removed.
        list.checkpoints(index).forEach(saved -> new CheckpointFolder(saved).remove());
      }
      list.checkpoints(index).forEach(OwnPath::deleteIfEmptyFolder);
      if (list.checkpoints(index).isEmpty()) {
        list.remove(index);
      }
    }
    if (!list.equals(job)) {
      OwnPath.deleteIfEmptyFolder(list.path());
    }
  }

  /** Returns the file that exists if an item's latest attempt has succeeded. */
  private static Path finishedMark(CheckpointFolder list, long index) {
    return list.item(index).resolve("finished");
  }

  private Path outputs() {
    return job.path().resolve("outputs");
  }

  private static String name(Path saved) {
    return String.valueOf(saved.getFileName());
  }
}
