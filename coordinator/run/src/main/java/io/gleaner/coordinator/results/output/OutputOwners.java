package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.ledger.ItemResult;
import io.gleaner.settings.ItemInputs;
import java.nio.file.Path;
import java.util.Collection;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Knows which item of the current list has made each output, and which files its items read. Items
 * with the same used cells count as one. Indexes are those of the ledger. Thread-safe.
 */
public final class OutputOwners {
  private final ResultLog log;
  private final PathKeys keys = new PathKeys();

  /** For each path, its item's index in the log. */
  private final FingerprintIndex owners = new FingerprintIndex();

  private final LongColumn identities = new LongColumn();
  private @Nullable ItemInputs inputs;
  private @Nullable ListedInputs listed;
  private boolean hasReadLog;

  OutputOwners(ResultLog log) {
    this.log = log;
  }

  /** Tells which cells the command uses. Call it before anything is added. */
  synchronized void judgeBy(ItemInputs known) {
    inputs = known;
  }

  /** Sets where the inputs of the list's items are found. */
  public synchronized void protect(ListedInputs list) {
    listed = list;
  }

  /** Notes the paths of a done item, in place of any earlier owner. */
  public synchronized void add(ItemResult result, Collection<Path> paths) {
    int index = log.numbering().toLog(result.index());
    identities.set(index, identity(inputs, result.item()));
    paths.forEach(path -> owners.add(keys.of(path), index));
  }

  /** Adds the outputs of the logged results that still count, unless that has been done. */
  public synchronized void readLog() {
    if (hasReadLog) {
      return;
    }
    hasReadLog = true;
    log.doneResults(
        /* onlyWithFiles= */ true,
        result -> {
          if (result.file().isThere()) {
            long key = keys.of(RawPath.of(result.file().path()));
            if (owners.peek(key) == FingerprintIndex.ABSENT) {
              int index = Math.toIntExact(result.index());
              identities.set(index, identity(inputs, result.item()));
              owners.add(key, index);
            }
          }
        });
  }

  /** Returns whether any item is known to have made a path. */
  public synchronized boolean isOwned(Path path) {
    return owners.peek(keys.of(path)) != FingerprintIndex.ABSENT;
  }

  /** Returns the item that has made a path, if its work differs from that of the given item. */
  public synchronized OptionalLong otherOwner(Path path, Bytes item) {
    return otherOwner(keys.of(path), item);
  }

  /** Returns the other owner of the path that has this {@linkplain PathKeys key}. */
  public synchronized OptionalLong otherOwner(long key, Bytes item) {
    int index = owners.peek(key);
    return index == FingerprintIndex.ABSENT || identities.get(index) == identity(inputs, item)
        ? OptionalLong.empty()
        : OptionalLong.of(log.numbering().toLedger(index));
  }

  /** Returns whether a path is the input of a listed item whose work differs from this item's. */
  public synchronized boolean isInputOfOther(Path path, Bytes item) {
    return listed != null && listed.isInputOfOther(path, item);
  }

  /** Returns whether this process reads the Job's list. */
  public synchronized boolean hasList() {
    return listed != null;
  }

  /** Returns whether {@link #isInputOfOther} knows every item of the list. */
  public synchronized boolean knowsWholeList() {
    return listed != null && listed.isWhole();
  }

  /** Returns an empty index for the inputs of this Job's items. */
  public synchronized InputIndex newInputIndex() {
    return new InputIndex(inputs);
  }

  /** Returns false if items that seem to differ may do so only in cells that nothing uses. */
  public synchronized boolean knowsUsedCells() {
    return inputs != null;
  }

  static long identity(@Nullable ItemInputs inputs, Bytes item) {
    return inputs == null ? Fingerprint.of(item) : inputs.cells().fingerprint(item);
  }
}
