package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.PlanNote;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.Notices;
import io.gleaner.settings.ItemInputs;
import io.gleaner.statefolder.OutputFolders;
import io.gleaner.statefolder.StateEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What all collectors of one log share about the output files that they put into place. */
public final class OutputRecords {

  private final ItemNumbering numbering;
  private final OutputOwners owners;
  private final ResultLog log;
  private final @Nullable JobFiles files;
  private OutputStamps stamps = OutputStamps.NONE;
  private volatile boolean readsStoredList;
  private volatile OutputRules rules = OutputRules.NONE;
  private volatile @Nullable CopyReport copyReport;

  OutputRecords(ResultLog log, @Nullable JobFiles files) {
    this.numbering = log.numbering();
    this.owners = new OutputOwners(log);
    this.log = log;
    this.files = files;
    if (files == null) {
      return;
    }
    PlacedFiles placed = null;
    if (log.file().equals(files.results())
        && (!files.folder().job().isGenerated() || files.plan().isPresent())) {
      stamps = new OutputStamps(files.stamps(), numbering, /* acceptsLosses= */ false);
      placed = new PlacedFiles(files.placedFiles(), files::workingFolder);
    }
    rules =
        new OutputRules(
            placed,
            files.plan().filter(PlanNote::refreshed).isPresent(),
            OutputRules.NONE.inputs(),
            /* editsInPlace= */ false,
            new OutputFolders(files.folder(), files.uid()));
    files.itemInputs().ifPresent(this::protectInputs);
  }

  /** Returns where the collector records the output files that it puts into place. */
  public OutputStamps stamps() {
    return stamps;
  }

  /** Returns what knows the item to which a file belongs. */
  public OutputOwners owners() {
    return owners;
  }

  /** Returns the log of the results whose files these are. */
  public ResultLog log() {
    return log;
  }

  /**
   * Returns the list of replaced files that may turn out to be inputs, if there is a state folder.
   */
  public Optional<Path> replacedFiles() {
    return Optional.ofNullable(files)
        .map(it -> it.folder().file(StateEntry.REPLACED_FILES.fileName()));
  }

  /**
   * Lets the collector read the stored list. Only a process that never runs the Job may call this,
   * because reading that file would release the process's lock on it.
   */
  public void allowReadingStoredList() {
    readsStoredList = true;
  }

  /** Returns the copy of the Job's list, if the state folder has one that may be read. */
  public Optional<Path> storedList() {
    return Optional.ofNullable(files)
        .map(JobFiles::items)
        .filter(it -> readsStoredList && Files.exists(it));
  }

  /** Returns the report on replaced files, which is finished when the results are closed. */
  public synchronized CopyReport copyReport(Notices notices) {
    CopyReport report = copyReport == null ? new CopyReport(notices) : copyReport;
    copyReport = report;
    return report;
  }

  /** Returns what the collector knows about the files that outputs replace. */
  public OutputRules rules() {
    return rules;
  }

  /**
   * Tells the collector how to find the inputs of an item, which workers that send their outputs
   * cannot see.
   */
  public void protectInputs(ItemInputs inputs) {
    owners.judgeBy(inputs);
    OutputRules old = rules;
    rules =
        new OutputRules(
            old.placed(), old.refreshed(), inputs::of, inputs.editsInPlace(), old.folders());
  }

  /** Lets the collector go on without an output that was deleted before it was put into place. */
  public void acceptLostOutputs() {
    stamps = new OutputStamps(stamps.journal(), numbering, /* acceptsLosses= */ true);
  }

  void finish() {
    Optional.ofNullable(copyReport).ifPresent(CopyReport::finish);
  }
}
