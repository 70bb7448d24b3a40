package io.gleaner.coordinator.results.collect;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.CopyReport;
import io.gleaner.coordinator.results.output.OutputRecords;
import io.gleaner.coordinator.results.output.OutputRules;
import io.gleaner.coordinator.results.output.OutputStamps;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FailedOutputs;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.HiddenFiles;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.statefolder.OutputFolders;
import io.gleaner.transfer.FileArchive;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves the output files of items from their temporary names to their final names. It runs after
 * the ledger has durably decided which attempt finished an item, so the file of another attempt
 * never gets the final name. If the process is killed, the next collector finishes the work.
 */
final class OutputFileMover {
  /**
   * Limits how many output folders are remembered for the final cleanup. Few Jobs write to more.
   */
  private static final int MAX_REMEMBERED_FOLDERS = 10_000;

  private static final int MAX_FAILURES_NAMED = 3;

  private final JobSession session;
  private final String job;
  private final ItemNames names;
  private final OutputStamps stamps;
  private final Supplier<OutputRules> rules;
  private final CopyReport copies;
  private final InputGuard inputs;
  private final ClashGuard clashes;
  private final Set<Path> folders = new HashSet<>();
  private long upToDate;
  private @Nullable HiddenFiles hidden;
  private long keptFailures;

  OutputFileMover(JobSession session, ItemNames names, OutputRecords records) {
    this.rules = records::rules;
    this.copies = records.copyReport(session.notices());
    this.stamps = records.stamps();
    this.inputs = new InputGuard(session, records);
    this.clashes = new ClashGuard(session, names, records.owners(), inputs, rules);
    this.session = session;
    this.names = names;
    this.job = session.job().value();
  }

  /** Reads what {@link #place} will need, so that the first result does not wait for that. */
  void prepare() {
    Optional.ofNullable(rules.get().placed()).ifPresent(PlacedFiles::load);
  }

  /**
   * Durably moves the files into place, and returns the results with the final file names. A result
   * that the {@link ClashGuard} turns into a failure is left out. It is safe to repeat until {@link
   * #clean} has been called.
   */
  List<ItemResult> place(List<ItemResult> results) {
    inputs.beginPage();
    List<ItemResult> placed = new ArrayList<>();
    Set<Path> changed = new HashSet<>();
    for (ItemResult result : results) {
      OutputFile file = OutputFile.NONE;
      if (result.done() && result.file().isThere()) {
        Path path = RawPath.of(result.file().path());
        PrivateFile temporary =
            result.file().isSent()
                ? PrivateFile.received(path, job, session.uid(), result.index(), result.number())
                : PrivateFile.at(path, job, result.index()).orElse(null);
        if (temporary == null) {
          if (PrivateFile.isTemporary(path, job, result.index())) {
            throw GleanerException.permanent(
                "Worker %s has written the output of %s to %s, which this version of Gleaner cannot put in place. Collect the results with the worker's version."
                    .formatted(result.worker(), describe(result), path));
          }
          if (!clashes.admitSkipped(result, path)) {
            continue;
          }
          upToDate++;
          stamps.notWritten(result.index());
        } else if (stamps.acceptsLosses()
            && !result.file().isSent()
            && Files.notExists(temporary.attemptFolder())) {
          path = temporary.target();
          stamps.notWritten(result.index());
        } else {
          path = temporary.target();
          OutputPlacement placement = place(result, temporary);
          if (placement == null) {
            continue;
          }
          changed.addAll(placement.changed);
          stamps.placed(result.index(), path, placement.beside);
        }
        file = OutputFile.at(RawPath.name(path));
      } else if (result.file().isThere()) {
        reportFailure(result);
      }
      placed.add(result.with(file));
    }
    changed.forEach(AppendChannel::syncFolder);
    if (folders.size() < MAX_REMEMBERED_FOLDERS) {
      folders.addAll(changed);
    }
    return placed;
  }

  private @Nullable OutputPlacement place(ItemResult result, PrivateFile temporary) {
    Path target = temporary.target();
    try {
      if (result.file().isSent()) {
        receive(result.file(), temporary);
      } else if (!Files.exists(temporary.attemptFolder()) && LateFiles.isOnNetwork(target)) {
        LateFiles.await(
            temporary.attemptFolder(), session.calls().retry().stopToken(), session.notices());
      }
      OutputPlacement placement =
          new OutputPlacement(
              temporary,
              result.file().isSent(),
              rules.get(),
              new WorkItem(result.index(), result.item()));
      boolean isAdmitted = clashes.admit(result, target, placement.plan());
      if (isAdmitted) {
        DiskSpace.insist(target, placement::run)
            .setAside
            .forEach(copy -> copies.add(describe(result), copy));
      }
      if (result.file().isSent()) {
        temporary.remove();
      }
      return isAdmitted ? placement : null;
    } catch (NoSuchFileException e) {
      throw GleanerException.permanent(
          ("Cannot find the file %s that worker %s wrote for %s. Collect the results with gleaner results %s --take-over on"
                  + " a machine that can see its folder, or give each gleaner worker that you start yourself the option --send-output.")
              .formatted(temporary.path(), result.worker(), describe(result), job),
          e);
    } catch (IOException e) {
      throw FileErrors.writing(target, e);
    }
  }

  private String describe(ItemResult result) {
    return names.describe(result.index(), result.item());
  }

  /** Says where the files of a failed item's attempts are, if they wrote any. */
  private void reportFailure(ItemResult result) {
    // The filler has not seen the output of a found item, or of a worker that was started by hand.
    Optional.ofNullable(rules.get().folders()).ifPresent(list -> list.add(target(result)));
    FailedOutputs kept = FailedOutputs.of(target(result), job);
    if (kept.exist() && ++keptFailures <= MAX_FAILURES_NAMED) {
      session.tell(
          "what the failed attempts at %s wrote is kept in %s until the item succeeds or the Job is deleted."
              .formatted(describe(result), kept.path()));
    }
  }

  private Path target(ItemResult result) {
    Path path = RawPath.of(result.file().path());
    return PrivateFile.at(path, job, result.index()).map(PrivateFile::target).orElse(path);
  }

  /** Writes a file that a remote worker has sent. Its path must be inside the current folder. */
  private static void receive(OutputFile file, PrivateFile to) throws IOException {
    if (!to.target().normalize().startsWith(Path.of("").toAbsolutePath())) {
      throw GleanerException.permanent(
          "A worker has sent a file for " + to.target() + ", which is not below this folder.");
    }
    DiskSpace.insist(
        to.target(),
        () -> {
          // An earlier try may have left a part of the files.
          to.remove();
          to.makeFolders();
          if (file.isArchive()) {
            try (InputStream archive =
                file.large().isThere()
                    ? Files.newInputStream(Path.of(file.large().name()))
                    : new ByteArrayInputStream(file.content().array())) {
              FileArchive.unpack(archive, to.attemptFolder());
            }
            to.sync();
            return to.path();
          }
          if (file.large().isThere()) {
            OutputFolder.linkOrCopy(
                Path.of(file.large().name()),
                to.written(to.path()),
                to.written(to.path().resolveSibling(".gleaner-copy")));
            return to.path();
          }
          return Files.write(to.path(), file.content().array(), CREATE, TRUNCATE_EXISTING, DSYNC);
        });
  }

  /**
   * Removes the temporary files of the attempts that led to these results, which must already be
   * logged.
   */
  void clean(List<ItemResult> results) {
    for (ItemResult result : results) {
      if (result.file().isThere()) {
        PrivateFile.at(RawPath.of(result.file().path()), job, result.index())
            .ifPresent(attempt -> removeAttempts(result, attempt));
        if (result.done()) {
          hiddenFiles(/* oldWorker= */ false).removeFailures(target(result));
        }
      }
    }
  }

  private void removeAttempts(ItemResult result, PrivateFile last) {
    HiddenFiles files = hiddenFiles(last.lacksUid());
    if (result.done()) {
      files.removeAttempts(last);
    } else {
      files.removeAttemptsUpTo(last);
    }
  }

  /**
   * Returns what tells this Job's hidden files from others, after noting that a worker is of an old
   * release.
   */
  private HiddenFiles hiddenFiles(boolean oldWorker) {
    OutputFolders list = rules.get().folders();
    if (hidden == null) {
      hidden =
          list == null
              ? new HiddenFiles(job, Set.of(session.uid()), /* hadOldWorkers= */ false)
              : list.hiddenFiles();
    }
    if (oldWorker && !hidden.hadOldWorkers()) {
      Optional.ofNullable(list).ifPresent(OutputFolders::addOldWorkers);
      hidden = new HiddenFiles(job, hidden.uids(), /* hadOldWorkers= */ true);
    }
    return hidden;
  }

  /**
   * Removes the remaining temporary files, unless one of their attempts may still be committed.
   *
   * @param collect collects all waiting results, because one of them may name such a file
   */
  void sweep(Runnable collect) {
    if (!folders.isEmpty()) {
      hiddenFiles(/* oldWorker= */ false).removeAttemptsBelow(folders, () -> mayRemove(collect));
    }
  }

  private boolean mayRemove(Runnable collect) {
    if (session.durably(() -> session.summary().allAttemptsAreOver())) {
      collect.run();
      return true;
    }
    // The files stay, so deleting the Job must find them.
    Optional.ofNullable(rules.get().folders()).ifPresent(list -> folders.forEach(list::addFolder));
    return false;
  }

  /** See {@link InputGuard#settle}. */
  void settleReplacedFiles(Runnable collect) {
    inputs.settle(collect);
  }

  /** Reports how many items were skipped, and which files were kept. */
  void finish() {
    if (upToDate > 0) {
      session.remark(
          "skipped because the --output file is up to date: "
              + Texts.count(upToDate, "item")
              + ".");
    }
    copies.finish();
    inputs.report();
    if (keptFailures > MAX_FAILURES_NAMED) {
      session.tell(
          "the files of %s are kept in the same way."
              .formatted(Texts.count(keptFailures - MAX_FAILURES_NAMED, "more failed item")));
    }
  }
}
