package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.FileState;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.plan.Planner;
import io.gleaner.coordinator.plan.Policy;
import io.gleaner.coordinator.store.DeliveredResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.PrivateFile;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The comparison of a new list with what a Job has recorded. Making it changes nothing.
 *
 * <p>Nothing starts until the whole list has been read. If the list and the files are unchanged, a
 * refresh resumes the Job and adopts the workers that have survived. Otherwise it stops them. Once
 * a Job has been refreshed, its workers neither skip an item nor accept found items, even in later
 * runs without that option.
 *
 * <p>A refresh writes JSON Lines, job logs and folders of results again to match the list. After an
 * update, JSON Lines and job logs keep growing, and the ledger's counts and item numbers cover only
 * the items of that update. {@code run} refuses {@code {#}} in an update, because files that are
 * named after it would be overwritten.
 */
public final class Revision {
  private static final int BATCH_ITEMS = 2_000;
  private static final int BATCH_BYTES = 1 << 20;

  final JobFiles files;
  final ResultLog log;
  final NewList list;
  final Work work;
  final Stamps stamps;
  final RecordTable records;
  final FileSurvey survey;
  final Policy policy;
  final Redo redo;
  final Plan plan;
  private final StaleResults staleResults;

  /** For each position that a refresh runs because of an undeclared file, the first change. */
  final Map<Integer, FileChange> undeclaredChanges = new HashMap<>();

  /** The marks of all redos that the next Job has to complete. */
  final Set<String> redoMarks = new TreeSet<>();

  /**
   * The positions of the items whose inputs differ from those that the current Job has recorded
   * there.
   */
  private final BitSet unlikeStamps = new BitSet();

  /**
   * What is compared with the list.
   *
   * @param uncollected the results that still wait in the ledger, with the indexes of the log
   * @param unstored the indexes of done items whose results an early release did not keep
   * @param begunRedo the marks of the redo that an unfinished run has begun
   * @param repeated the positions that a refresh runs again, because a new message asks for that
   */
  public record Past(
      JobFiles files,
      ResultLog log,
      List<ItemResult> uncollected,
      BitSet unstored,
      Set<String> begunRedo,
      BitSet repeated) {}

  /** What becomes of a result whose item's files have changed, unless the item runs again. */
  public enum ChangedFiles {
    /** It stops a run that does not refresh. */
    REFUSED,
    /** The user accepts it as it is now. */
    ACCEPTED,
    /** It stands, and files that no option declares are not looked at. */
    IGNORED
  }

  /**
   * Reads the records and looks at the files.
   *
   * @param refresh what to redo in a refresh, or null for an update
   */
  public Revision(
      Past past,
      NewList list,
      Work work,
      @Nullable Redo refresh,
      ChangedFiles changedFiles,
      StopToken stop) {
    this.files = past.files;
    this.log = past.log;
    this.list = list;
    this.work = work;
    this.stamps = Stamps.read(files.stamps());
    Map<Bytes, Long> arriving = new HashMap<>();
    List<ItemResult> further = new ArrayList<>(blankResults(past.unstored));
    past.uncollected.forEach(result -> further.add(asCollected(result, arriving)));
    this.records = RecordTable.read(log, stamps, work, further, stop);
    this.survey =
        new FileSurvey(work, List.of(stamps.ownFiles(), records.writers(), list.outputs()));
    this.redo = refresh == null ? Redo.NOTHING : refresh.without(past.begunRedo, list.identities());
    redoMarks.addAll(past.begunRedo);
    redoMarks.addAll(redo.marks(list.identities()));
    this.policy =
        refresh == null
            ? work.updating()
            : work.refreshing(at -> redo.covers(at) || past.repeated.get(at));
    Iterator<WorkItem> items = list.items();
    Deque<FileState> surveyed = new ArrayDeque<>();
    Plan byDeclaredFiles =
        Planner.plan(
            policy,
            records,
            list.identities(),
            () -> {
              if (surveyed.isEmpty()) {
                surveyed.addAll(surveySome(items, arriving, stop));
              }
              return surveyed.remove();
            });
    this.staleResults =
        new StaleResults(
            new Explanation(work, survey, policy), stamps, changedFiles == ChangedFiles.ACCEPTED);
    if (changedFiles != ChangedFiles.IGNORED && byDeclaredFiles.count(Decision::keeps) > 0) {
      checkKeptItems(byDeclaredFiles, stop);
    }
    this.plan =
        undeclaredChanges.isEmpty()
            ? byDeclaredFiles
            : Planner.runAgain(
                byDeclaredFiles,
                at -> Optional.ofNullable(undeclaredChanges.get(at)).map(FileChange::state));
  }

  /** Looks at the undeclared files of the items that a plan keeps. */
  private void checkKeptItems(Plan first, StopToken stop) {
    if (!work.hasFiles()) {
      return;
    }
    UndeclaredFiles undeclared =
        new UndeclaredFiles(files, work, stamps, survey, records.latestEnd());
    for (Iterator<WorkItem> all = list.items(); all.hasNext(); ) {
      stop.goOnOrThrow(Duration.ZERO);
      List<KeptItem> kept =
          nextBatch(all).stream()
              .filter(item -> first.at((int) item.index()).keeps())
              .map(item -> asKept(item, first))
              .toList();
      List<List<FileChange>> changes = undeclared.changesOf(kept);
      if (policy.kind() != Policy.Kind.REFRESH) {
        staleResults.add(kept, changes);
        continue;
      }
      for (int at = 0; at < kept.size(); at++) {
        if (!changes.get(at).isEmpty()) {
          undeclaredChanges.put((int) kept.get(at).item().index(), changes.get(at).get(0));
        }
      }
    }
  }

  private KeptItem asKept(WorkItem item, Plan first) {
    int record = first.recordOf((int) item.index());
    return new KeptItem(
        item, records.get(record), records.endOf(record), first.at((int) item.index()));
  }

  /**
   * Looks at the files of the next items side by side, which matters most on a network file system.
   */
  private List<FileState> surveySome(
      Iterator<WorkItem> items, Map<Bytes, Long> arriving, StopToken stop) {
    return ParallelMap.apply(
        nextBatch(items),
        item -> {
          stop.goOnOrThrow(Duration.ZERO);
          return look(item, arriving);
        });
  }

  private static List<WorkItem> nextBatch(Iterator<WorkItem> items) {
    List<WorkItem> some = new ArrayList<>();
    for (long bytes = 0; items.hasNext() && some.size() < BATCH_ITEMS && bytes < BATCH_BYTES; ) {
      WorkItem item = items.next();
      some.add(item);
      bytes += item.body().size();
    }
    return some;
  }

  private List<ItemResult> blankResults(BitSet indexes) {
    List<ItemResult> blanks = new ArrayList<>();
    for (Iterator<WorkItem> items = list.items(); !indexes.isEmpty() && items.hasNext(); ) {
      WorkItem item = items.next();
      if (indexes.get((int) item.index())) {

        blanks.add(
            new ItemResult(
                0,
                item.index(),
                item.body(),
                /* attempt= */ 1,
                /* worker= */ "",
                /* done= */ true,
                /* exitCode= */ 0,
                DeliveredResults.UNKNOWN_START,
                /* durationMillis= */ 0,
                Bytes.EMPTY,
                /* error= */ "",
                OutputFile.NONE,
                List.of()));
      }
    }
    return blanks;
  }

  /**
   * Returns a waiting result as the log will have it, and notes an output that has yet to be moved
   * into place.
   */
  private ItemResult asCollected(ItemResult result, Map<Bytes, Long> arriving) {
    long position = log.numbering().toLedger(result.index());
    Bytes name = work.files().output(new WorkItem(position, result.item()));
    if (name == null || !result.done() || !result.file().isThere()) {
      return result.with(OutputFile.NONE);
    }
    Optional<PrivateFile> temporary =
        PrivateFile.at(RawPath.of(result.file().path()), log.job(), position);
    if (result.file().isSent() || temporary.filter(file -> Files.exists(file.path())).isPresent()) {
      arriving.put(name, stamps.get((int) result.index(), StampJournal.OUTPUT));
    } else if (temporary.isEmpty()) {
      stamps.put((int) result.index(), StampJournal.OUTPUT, ItemRecord.NOT_WRITTEN);
    }
    return result.with(OutputFile.at(name));
  }

  private FileState look(WorkItem item, Map<Bytes, Long> arriving) {
    FileState state = survey.stateOf(item);
    for (FileState.Input input : state.inputs()) {
      if (input.version().isPresent()
          && !input.isOutputWith(stamps.get((int) item.index(), StampJournal.OUTPUT))
          && input.version().getAsLong() != stamps.get((int) item.index(), input.name())) {
        synchronized (unlikeStamps) {
          unlikeStamps.set((int) item.index());
        }
      }
    }
    Long version = arriving.isEmpty() ? null : arriving.get(work.files().output(item));
    return version == null
        ? state
        : new FileState(state.inputs(), true, OptionalLong.of(version), () -> true);
  }

  /** Returns what has been decided for each item. */
  public Plan plan() {
    return plan;
  }

  /** Returns the kept results that are out of date, of which a refresh has none. */
  public StaleResults staleResults() {
    return staleResults;
  }

  /** Returns how many results of finished items the Job has, whether or not they are listed. */
  public int finished() {
    return records.doneIndexes().cardinality();
  }

  /**
   * Returns what this revision redoes, which leaves out what an unfinished run has begun to redo.
   */
  public Redo redo() {
    return redo;
  }

  /**
   * Returns whether resuming the current Job, if it has this list, would do just what the plan
   * says.
   */
  public boolean isWhatResumingDoes() {
    if (!redo.equals(Redo.NOTHING) || plan.count(it -> it.action() == Decision.Action.FAIL) > 0) {
      return false;
    }
    if (policy.kind() != Policy.Kind.REFRESH) {
      return plan.count(it -> !it.keeps() && it.state().isOutOfDate()) == 0;
    }
    return log.earlier().rewritten() != null
        && unlikeStamps.isEmpty()
        && plan.positions(Decision::keeps)
            .allMatch(at -> records.logIndexOf(plan.recordOf(at)) == at)
        && plan.positions(it -> !it.keeps()).noneMatch(records.doneIndexes()::get);
  }

  /** Records the files that were seen for the first time, for a Job that is resumed. */
  public void saveNewStamps() {
    stamps.saveAdded(files.stamps());
  }

  /** Returns whether a kept item may have an input or an output without a stamp. */
  boolean mayLackStamps(int position, int index) {
    return (work.wantsOutput() && !stamps.has(index, StampJournal.OUTPUT))
        || position != index
        || unlikeStamps.get(position);
  }
}
