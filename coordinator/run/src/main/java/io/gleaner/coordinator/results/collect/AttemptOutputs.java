package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.AttemptId;
import io.gleaner.item.ItemNames;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.ByteStreams.State;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.LedgerReading.PendingStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Looks after the large outputs of attempts until they are collected. A result names the files of
 * the attempt that was committed. Those of all other attempts are removed once they can no longer
 * be committed.
 */
final class AttemptOutputs {
  /** With more running items than this, files are removed only when their items have ended. */
  private static final int MAX_LEASES = 10_000;

  private final JobSession session;
  private final AttemptFolder folder;
  private final StreamReceiver receiver;
  private final ItemNames itemNames;

  AttemptOutputs(
      JobSession session, AttemptFolder folder, StreamReceiver receiver, ItemNames itemNames) {
    this.session = session;
    this.folder = folder;
    this.receiver = receiver;
    this.itemNames = itemNames;
  }

  /** Returns whether a result refers to a file of its attempt. */
  static boolean areUsedBy(ItemResult result) {
    return result.large().isThere() || result.file().large().isThere();
  }

  /** Returns a result from the ledger with paths in place of the names of its streams. */
  ItemResult locate(ItemResult result) {
    if (!areUsedBy(result)) {
      return result;
    }
    OutputFile file = result.file();
    return result
        .with(locate(result.large(), result))
        .with(new OutputFile(file.name(), file.content(), locate(file.large(), result)));
  }

  private LargeOutput locate(LargeOutput output, ItemResult result) {
    if (!output.isThere()) {
      return output;
    }
    Path file = folder.file(output.name());
    if (file.toFile().length() != output.size()) {
      throw GleanerException.permanent(
          ("The output of %s is missing from %s. Another collector may have received it: collect"
                  + " the results on that machine, and with the same --results file.")
              .formatted(itemNames.describe(result.index(), result.item()), file));
    }
    return output.at(file.toString());
  }

  /** Removes the attempts' files of these results from the ledger, which are durably logged. */
  void clean(List<ItemResult> results) {
    results.stream()
        .flatMap(result -> Stream.of(result.large(), result.file().large()))
        .filter(LargeOutput::isThere)
        .forEach(output -> delete(folder.file(output.name())));
  }

  /**
   * Removes the files and streams of the attempts that can no longer be committed.
   *
   * @param collect collects all waiting results, because one of the attempts may be among them
   */
  void sweep(Runnable collect) {
    Set<String> names = new TreeSet<>(files());
    receiver.streams().stream().map(State::name).forEach(names::add);
    if (names.isEmpty()) {
      return;
    }
    List<String> over = session.durably(() -> over(names));
    if (!over.isEmpty()) {
      collect.run();
    }
    for (String name : over) {
      session.calls().streams(streams -> streams.remove(name));
      delete(folder.file(name));
    }
  }

  /** Returns those of the names whose attempts have been committed or superseded. */
  private List<String> over(Set<String> names) {
    if (session.summary().allAttemptsAreOver()) {
      return List.copyOf(names);
    }
    // The ledger also counts a retried item as settled for a while, although it may be running.
    List<Long> retried = session.read(ledger -> ledger.indexesAwaiting(PendingStep.REPUBLISH));
    BitSet ended = session.read(LedgerReading::settled);
    retried.forEach(index -> ended.clear(Math.toIntExact(index)));
    Map<Long, Long> leasedSince = new HashMap<>();
    for (LeasedItem lease : session.read(ledger -> ledger.leasedItems(MAX_LEASES))) {
      if (!lease.backup()) {
        leasedSince.put(lease.index(), lease.grantedAt());
      }
    }
    return names.stream()
        .filter(name -> {
          AttemptId attempt = AttemptId.of(name).orElseThrow();
          // A token is the time of its grant, in microseconds.
          return ended.get(Math.toIntExact(attempt.index()))
              || leasedSince.getOrDefault(attempt.index(), 0L) > attempt.token() / 1_000;
        })
        .toList();
  }

  private List<String> files() {
    Path outputs = folder.path().resolve(LargeOutput.KIND);
    try (Stream<Path> files = Files.list(outputs)) {
      return files
          .map(file -> LargeOutput.KIND + "/" + file.getFileName())
          .filter(name -> AttemptId.of(name).isPresent())
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.reading(outputs, e);
    }
  }

  /** Removes the folders that are empty, after the Job is over. */
  void finish() {
    OwnPath.deleteIfEmptyFolder(folder.path().resolve(LargeOutput.KIND));
    OwnPath.deleteIfEmptyFolder(folder.path());
  }

  /** If this fails, a later sweep tries again, and what stays goes when the Job is deleted. */
  private void delete(Path file) {
    folder.own().below(file).deleteQuietly();
  }
}
