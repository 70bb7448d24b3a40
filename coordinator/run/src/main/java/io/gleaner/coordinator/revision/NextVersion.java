package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.PlanNote;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.plan.Policy;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.LogRewriter;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.OwnPath;
import io.gleaner.disk.RawPath;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.LogCarrier;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * Writes the files of the Job that carries out a {@link Revision}. They are drafts, which count
 * only once {@link JobFiles#leave} has been called and the current Job is deleted.
 */
public final class NextVersion {
  private final Revision revision;
  private final Plan plan;
  private final RecordTable records;
  private final JobFiles draft;
  private final AppendChannel journal;

  /** For each index of the current log whose result is kept, its index in the next log plus 1. */
  private final LongColumn moves = new LongColumn();

  private NextVersion(Revision revision, JobFiles draft, AppendChannel journal) {
    this.revision = revision;
    this.plan = revision.plan;
    this.records = revision.records;
    this.draft = draft;
    this.journal = journal;
  }

  /**
   * Writes the drafts, and returns the description of the next Job's log. The list must have been
   * copied into the folder of the drafts.
   */
  public static EarlierResults write(Revision revision, JobFiles draft) {
    try (AppendChannel journal = new AppendChannel(draft.stamps().file())) {
      NextVersion next = new NextVersion(revision, draft, journal);
      boolean wholeList =
          revision.policy.kind() == Policy.Kind.REFRESH || revision.work.isNumbered();
      Future<PlacedFiles> placed = Background.begin("placed files", next::readPlacedFiles);
      EarlierResults results;
      try {
        results = wholeList ? next.rewriteLog() : next.continueLog();
        next.carryLogs(results);
      } finally {
        // Reading may rewrite that record, which must not go on after this run has given up the
        // Job.
        Background.result(placed);
      }
      next.recordEarlierOutputs(Background.result(placed));
      FingerprintIndex ownFiles = revision.stamps.ownFiles();
      revision.survey.addOwnFilesTo(ownFiles);
      ownFiles.forEachKey(
          path -> journal.append(StampJournal.entry(0, StampJournal.OWN_FILE, path)));
      if (revision.stamps.watchesNamedFiles()) {
        // A fill compares the files only after the update.
        journal.append(StampJournal.entry(0, StampJournal.WATCHES_NAMED_FILES, 1));
      }
      journal.sync();
      draft.keepPlan(
          new PlanNote(revision.list.mark(), revision.policy.strict(), revision.redoMarks));
      return results;
    } catch (IOException e) {
      throw FileErrors.writing(draft.folder().path(), e);
    }
  }

  /** Gives the next Job only the items that are not kept. */
  private EarlierResults continueLog() throws IOException {
    BitSet standing = new BitSet();
    plan.positions(Decision::keeps)
        .forEach(at -> standing.set(records.logIndexOf(plan.recordOf(at))));
    EarlierResults results = revision.log.toNext(revision.files.shownBytes(), standing);
    BitSet superseded = records.superseded();
    for (int record = 0; record < records.size(); record++) {
      int index = records.logIndexOf(record);
      if (standing.get(index) || (plan.isGone(record) && records.isUsable(record))) {
        keep(index, index);
      } else if (records.doneIndexes().get(index)) {
        superseded.set(index);
      }
    }
    superseded.stream()
        .forEach(index -> journal.append(StampJournal.entry(index, StampJournal.SUPERSEDED, 1)));

    Iterator<WorkItem> all = revision.list.items();
    try (Spool spool = new Spool(draft.items())) {
      ItemCursor remaining =
          () -> {
            while (all.hasNext()) {
              WorkItem item = all.next();
              if (!plan.at((int) item.index()).keeps()) {
                guard(item, results.numbering().toLog(spool.count()));
                return new WorkItem(spool.count(), item.body());
              }
            }
            return null;
          };
      spool.record(remaining).bufferedItems().drain();
    }
    return results;
  }

  /**
   * Gives the next Job the whole list, and a log in which each kept result is at its item's
   * position.
   */
  private EarlierResults rewriteLog() throws IOException {
    String uid = revision.log.earlier().uidAfterRewriting();
    long printed = Math.max(revision.files.shownBytes(), revision.log.earlier().shown());
    BitSet standing = new BitSet();
    EarlierResults results;
    try (LogRewriter log = new LogRewriter(draft.results(), revision.log.job(), uid)) {
      int gone = revision.redo.all() || revision.work.isNumbered() ? 0 : writeGone(log);
      long begin = log.length();
      long shown = Long.MAX_VALUE;
      for (Iterator<WorkItem> items = revision.list.items(); items.hasNext(); ) {
        WorkItem item = items.next();
        int position = (int) item.index();
        if (plan.at(position).keeps()) {
          int record = plan.recordOf(position);
          shown = records.offsetOf(record) < printed ? shown : Math.min(shown, log.length());
          records.copy(record, log, item);
          completeStamps(item, records.logIndexOf(record));
          keep(records.logIndexOf(record), position);
          standing.set(position);
        } else {
          guard(item, position);
        }
      }
      log.sync();
      results =
          new EarlierResults(
              uid,
              0,
              begin,
              Math.min(shown, log.length()),
              standing,
              new EarlierResults.Rewritten(plan.size(), gone));
    }
    revision.files.outputPlaces().forEach(place -> carryPlace(place, standing));
    OwnPath.renameToFreeName(revision.list.file(), draft.items());
    return results;
  }

  private int writeGone(LogRewriter log) {
    int gone = 0;
    for (int record = 0; record < records.size(); record++) {
      if (plan.isGone(record) && records.isUsable(record)) {
        ItemResult result = records.resultOf(record);
        int index = plan.size() + gone++;
        log.append(result, new WorkItem(index, result.item()));
        keep(records.logIndexOf(record), index);
      }
    }
    return gone;
  }

  /** Records the files that were judged by their times, so that any later change is noticed. */
  private void completeStamps(WorkItem item, int index) {
    if (!revision.mayLackStamps((int) item.index(), index)) {
      return;
    }
    Stamps stamps = revision.stamps;
    for (Bytes name : revision.work.files().inputs(item)) {
      if (!stamps.has(index, Fingerprint.of(name))) {
        revision
            .survey
            .input(name)
            .version()
            .ifPresent(version -> stamps.put(index, Fingerprint.of(name), version));
      }
    }
    if (revision.work.wantsOutput() && !stamps.has(index, StampJournal.OUTPUT)) {
      revision
          .survey
          .stateOf(item)
          .output()
          .ifPresent(version -> stamps.put(index, StampJournal.OUTPUT, version));
    }
  }

  private PlacedFiles readPlacedFiles() {
    PlacedFiles placed =
        new PlacedFiles(
            revision.files.placedFiles(),
            () -> Optional.of(Path.of("").toAbsolutePath().toString()));
    if (revision.work.wantsOutput() && plan.count(it -> !it.keeps()) > 0) {
      placed.load();
    }
    return placed;
  }

  /**
   * Tells the collector which outputs were edited, where only the stamps of an earlier release show
   * it.
   */
  private void recordEarlierOutputs(PlacedFiles placed) {
    for (Iterator<WorkItem> items = revision.list.items();
        revision.work.wantsOutput() && items.hasNext(); ) {
      WorkItem item = items.next();
      Bytes name = plan.at((int) item.index()).keeps() ? null : revision.work.files().output(item);
      if (name == null) {
        continue;
      }
      Path output = RawPath.of(name);
      int writer = records.writers().peek(StampJournal.fingerprint(output));
      long written =
          writer == FingerprintIndex.ABSENT
              ? ItemRecord.UNKNOWN
              : revision.stamps.get(writer, StampJournal.OUTPUT);
      if ((written < ItemRecord.UNKNOWN || written > ItemRecord.RESULT_LOST)
          && placed.versionOf(output) == TreeVersion.NONE) {
        FileStamp now = FileStamp.of(output);
        // A stamp leaves out hidden folders, so it cannot prove that a folder is unedited.
        if (now != null && (now.version() != written || !now.isFolder())) {
          long version = now.version() == written ? TreeVersion.of(output) : PlacedFiles.EDITED;
          placed.add(
              new PlacedFiles.Placement(
                  "earlier",
                  Fingerprint.of(item.body()),
                  List.of(new PlacedFiles.Placed(output, version))));
        }
      }
    }
  }

  private void keep(int index, int newIndex) {
    revision.stamps.copy(index, journal, newIndex);
    moves.set(index, newIndex + 1L);
  }

  private void guard(WorkItem item, long newIndex) {
    if (plan.at((int) item.index()).action() == Decision.Action.FAIL) {
      journal.append(StampJournal.entry(newIndex, StampJournal.NEEDS_INPUTS, 1));
    }
  }

  /** Notes which of the kept results a terminal or a file has been given. */
  private void carryPlace(String place, BitSet kept) {
    OutputPlace.carry(
        revision.files.shown(place),
        draft.shown(place),
        has -> {
          BitSet given = new BitSet();
          kept.stream()
              .filter(at ->
                  has.covers(
                      records.offsetOf(plan.recordOf(at)), records.logIndexOf(plan.recordOf(at))))
              .forEach(given::set);
          return given;
        });
  }

  private void carryLogs(EarlierResults results) throws IOException {
    EarlierResults.Rewritten rewritten = results.rewritten();
    LogFolder listed = draft.logs();
    LogFolder past = draft.pastLogs();
    LogCarrier logs =
        new LogCarrier(index -> rewritten != null && index < rewritten.listed() ? listed : past);
    ItemNumbering numbering = revision.log.numbering();
    logs.carry(revision.files.pastLogs(), index -> moves.get((int) index) - 1);
    logs.carry(revision.files.logs(), index -> moves.get(numbering.toLog(index)) - 1);
  }
}
