package io.gleaner.coordinator.results.output;

import io.gleaner.item.WorkItem;
import io.gleaner.statefolder.OutputFolders;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the collector knows about the files that a Job's outputs replace, and about the Job's hidden
 * files.
 *
 * @param placed is null for a Job that keeps no records
 * @param refreshed whether the Job is refreshed. Its copies of replaced files are then hidden, so
 *     that a wildcard finds only what a fresh run makes.
 * @param inputs finds the inputs of an item, as far as this process knows them
 * @param editsInPlace whether each output is meant to replace the item's input, which the user may
 *     have edited
 * @param folders is null if the Job has no state folder here
 */
public record OutputRules(
    @Nullable PlacedFiles placed,
    boolean refreshed,
    Function<WorkItem, List<Path>> inputs,
    boolean editsInPlace,
    @Nullable OutputFolders folders) {
  /** Knows nothing. */
  public static final OutputRules NONE =
      new OutputRules(null, false, item -> List.of(), false, null);
}
