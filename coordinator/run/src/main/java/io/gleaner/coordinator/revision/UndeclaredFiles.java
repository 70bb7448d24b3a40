package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.files.JobFiles;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the files of kept items that no option declares: their inputs, and what they made. */
final class UndeclaredFiles {
  private final @Nullable NamedFileCheck inputs;
  private final GoneOutputs outputs;

  /**
   * Creates a check, which completes the stamps in memory.
   *
   * @param latestEnd when the Job's last attempt ended
   */
  UndeclaredFiles(JobFiles files, Work work, Stamps stamps, FileSurvey survey, long latestEnd) {
    this.inputs =
        work.watchesNamedFiles() ? new NamedFileCheck(work, stamps, survey, latestEnd) : null;
    this.outputs = new GoneOutputs(work, stamps, files.placedFiles());
  }

  /** Returns the changes of each item. */
  List<List<FileChange>> changesOf(List<KeptItem> items) {
    List<List<FileChange>> gone = outputs.changesOf(items);
    if (inputs == null) {
      return gone;
    }
    List<List<FileChange>> changed = inputs.changesOf(items);
    return IntStream.range(0, items.size())
        .mapToObj(at -> Stream.concat(changed.get(at).stream(), gone.get(at).stream()).toList())
        .toList();
  }
}
