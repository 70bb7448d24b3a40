package io.gleaner.coordinator.collect;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.gleaner.coordinator.durable.AppendChannel;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Puts the files that items have written in place. By then it is known for good which attempt has
 * ended its item: no other one's file gets the name. Killed at any point, the next collector does
 * the rest.
 */
final class OutputFileMover {
  /** Of folders, to be swept in the end: few Jobs write to more. */
  private static final int MOST_REMEMBERED = 10_000;

  private final JobSession session;
  private final String job;
  private final Set<Path> folders = new HashSet<>();
  private long openedAt = -1;
  private long upToDate;
  private long replaced;

  OutputFileMover(JobSession session) {
    this.session = session;
    this.job = session.job().value();
  }

  /** Durably puts files in place and names them in the results; again until {@link #clean}. */
  List<ItemResult> place(List<ItemResult> results) {
    List<ItemResult> placed = new ArrayList<>();
    Set<Path> changed = new HashSet<>();
    for (ItemResult result : results) {
      OutputFile file = OutputFile.NONE;
      if (result.done() && result.file().isThere()) {
        Path path = RawPath.of(result.file().name());
        PrivateFile waiting =
            result.file().isSent()
                ? PrivateFile.of(path, job, result.index(), result.number())
                : PrivateFile.at(path, job, result.index()).orElse(null);
        if (waiting == null) {
          upToDate++;
        } else {
          path = waiting.target();
          place(result, waiting);
          changed.add(path.getParent());
        }
        file = OutputFile.at(RawPath.name(path));
      }
      placed.add(result.with(file));
    }
    changed.forEach(AppendChannel::syncFolder);
    if (folders.size() < MOST_REMEMBERED) {
      folders.addAll(changed);
    }
    return placed;
  }

  private void place(ItemResult result, PrivateFile waiting) {
    Path target = waiting.target();
    try {
      boolean second = isOfThisJob(target);
      if (result.file().isSent()) {
        receive(result.file(), waiting);
      }
      if (DiskSpace.insist(target, waiting::moveHome) && second && ++replaced == 1) {
        session.tell(
            "%s has replaced %s, which was written while the job ran: do several items have that --output?"
                .formatted(new WorkItem(result.index(), result.item()), target));
      }
      if (result.file().isSent()) {
        waiting.remove();
      }
    } catch (NoSuchFileException e) {
      throw GleanerException.permanent(
          ("The file %s, which worker %s has written for %s, is not here: collect the results where"
                  + " its folder is seen, or start workers with --send-output.")
              .formatted(
                  waiting.path(), result.worker(), new WorkItem(result.index(), result.item())),
          e);
    } catch (IOException e) {
      throw FileErrors.writing(target, e);
    }
  }

  /** A worker elsewhere may only name what is below the current folder. */
  private static void receive(OutputFile file, PrivateFile to) throws IOException {
    if (!to.target().normalize().startsWith(Path.of("").toAbsolutePath())) {
      throw GleanerException.permanent(
          "A worker has sent a file for " + to.target() + ", which is not below this folder.");
    }
    DiskSpace.insist(
        to.target(),
        () -> {
          to.makeFolders();
          return Files.write(to.path(), file.content().array(), CREATE, TRUNCATE_EXISTING, DSYNC);
        });
  }

  /** Whether a file was written since the Job began: by another item, as far as can be known. */
  private boolean isOfThisJob(Path target) throws IOException {
    if (!Files.exists(target)) {
      return false;
    }
    openedAt = openedAt < 0 ? session.summary().openedAt() : openedAt;
    return Files.getLastModifiedTime(target).toMillis() >= openedAt;
  }

  /** Removes what attempts at items have left whose results are kept. */
  void clean(List<ItemResult> results) {
    for (ItemResult result : results) {
      if (result.file().isThere()) {
        PrivateFile.at(RawPath.of(result.file().name()), job, result.index())
            .ifPresent(PrivateFile::removeAll);
      }
    }
  }

  /** Says what is to be said in the end; if the Job is {@code over}, nothing of it stays. */
  void finish(boolean over) {
    if (upToDate > 0) {
      session.tell("up to date, and so not run: " + Texts.count(upToDate, "item") + ".");
    }
    if (replaced > 0) {
      session.tell("overwritten by other items' --output: " + Texts.count(replaced, "file") + ".");
    }
    if (over) {
      folders.forEach(folder -> PrivateFile.removeAll(folder, job));
    }
  }
}
