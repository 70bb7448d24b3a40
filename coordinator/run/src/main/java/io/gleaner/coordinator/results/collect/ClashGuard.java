package io.gleaner.coordinator.results.collect;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.OutputOwners;
import io.gleaner.coordinator.results.output.OutputRules;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a failed item of a done one whose files would replace those of another item. The file that
 * is in place stays, except that of two messages which have run side by side, the later one fails.
 */
final class ClashGuard {
  private static final long MAX_RECENT_BYTES = 8L << 20;
  private static final int BYTES_PER_RECENT_ITEM = 200;
  private static final String SAME_OUTPUT =
      "its output %s is also that of %s, whose file stays. Put what tells the items apart into --output";
  private static final String SAME_FILE =
      "it has written %s beside its output, as has %s, whose file stays. Give that file a name of its own, such as {output}.log";

  private final JobSession session;
  private final ItemNames names;
  private final OutputOwners owners;
  private final InputGuard inputs;
  private final Supplier<OutputRules> rules;

  /** The latest items whose files were admitted, by index. */
  private final Map<Long, Success> recent = new LinkedHashMap<>();

  private long recentBytes;

  private record Success(WorkItem item, long startedAt) {
    Success(ItemResult result) {
      this(new WorkItem(result.index(), result.item()), result.startedAt());
    }

    long bytes() {
      return item.body().size() + (long) BYTES_PER_RECENT_ITEM;
    }
  }

  ClashGuard(
      JobSession session,
      ItemNames names,
      OutputOwners owners,
      InputGuard inputs,
      Supplier<OutputRules> rules) {
    this.session = session;
    this.names = names;
    this.owners = owners;
    this.inputs = inputs;
    this.rules = rules;
  }

  /**
   * Returns whether an item may have these files. If not, the item has failed durably.
   *
   * @param moves the final path of each file that is still to be moved
   */
  boolean admit(ItemResult result, Path output, Map<Path, Path> moves) throws IOException {
    Success success = new Success(result);
    Map<Success, String> laterMessages = new LinkedHashMap<>();
    for (Map.Entry<Path, Path> move : moves.entrySet()) {
      Path to = move.getValue();
      if (!Files.exists(to, NOFOLLOW_LINKS)) {
        continue;
      }
      OptionalLong owner = otherOwner(to, output, result.item());
      boolean isInput = owner.isEmpty() && inputs.isInputOfOther(to, result.item());
      if ((owner.isEmpty() && !isInput) || losesNothing(move.getKey(), to, output)) {
        continue;
      }
      String error = to.equals(output) ? SAME_OUTPUT : SAME_FILE;
      Success other = isInput ? null : recent.get(owner.getAsLong());
      if (other != null && takesMessages() && other.item.index() > result.index()) {
        laterMessages.put(other, error.formatted(to, describe(success)));
      } else {
        fail(
            success,
            isInput
                ? InputGuard.REPLACES_INPUT.formatted(to)
                : error.formatted(to, describe(other)));
        return false;
      }
    }
    laterMessages.forEach(this::fail);
    for (Map.Entry<Path, Path> move : moves.entrySet()) {
      inputs.keepIfInDoubt(move.getKey(), move.getValue(), result.item());
    }
    // A placement that is repeated after a crash may have moved the output already.
    owners.add(
        result, Stream.concat(moves.values().stream(), Stream.of(output)).distinct().toList());
    remember(success);
    return true;
  }

  /** Judges an item that was skipped because its output seemed to be up to date. */
  boolean admitSkipped(ItemResult result, Path output) {
    OptionalLong owner = otherOwner(output, output, result.item());
    if (owner.isPresent()) {
      fail(
          new Success(result),
          SAME_OUTPUT.formatted(output, describe(recent.get(owner.getAsLong()))));
      return false;
    }
    owners.add(result, List.of(output));
    return true;
  }

  private OptionalLong otherOwner(Path path, Path output, Bytes item) {
    OutputRules known = rules.get();
    PlacedFiles record = known.placed();
    OptionalLong writer =
        record == null || path.equals(output)
            ? OptionalLong.empty()
            : record.otherWriter(path, output);
    // The outputs of a refreshed list were compared before it ran, and a long log is slow to read.
    if (!known.refreshed() || takesMessages() || writer.isPresent()) {
      owners.readLog();
    }
    // The files in a folder that was moved as a whole have the owner of that folder.
    for (Path at = path; at != null && !at.equals(output.getParent()); at = at.getParent()) {
      if (owners.isOwned(at)) {
        return owners.otherOwner(at, item);
      }
    }
    return writer.isPresent() ? owners.otherOwner(writer.getAsLong(), item) : writer;
  }

  private boolean losesNothing(Path from, Path to, Path output) throws IOException {
    return (!to.equals(output) || !owners.knowsUsedCells())
        && TreeVersion.haveEqualContent(from, to);
  }

  private boolean takesMessages() {
    return JobParameters.takesMessages(session.spec());
  }

  private String describe(@Nullable Success other) {
    return other == null ? "another item" : names.describe(other.item.index(), other.item.body());
  }

  private void fail(Success success, String error) {
    session.retract(List.of(new LedgerRequest.Retract(0, success.item, success.startedAt, error)));
  }

  private void remember(Success success) {
    Success replaced = recent.put(success.item.index(), success);
    recentBytes += success.bytes() - (replaced == null ? 0 : replaced.bytes());
    for (Iterator<Success> oldest = recent.values().iterator(); recentBytes > MAX_RECENT_BYTES; ) {
      recentBytes -= oldest.next().bytes();
      oldest.remove();
    }
  }
}
