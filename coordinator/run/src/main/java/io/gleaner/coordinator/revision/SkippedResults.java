package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.notation.JobName;
import java.nio.file.Path;
import java.util.List;

/** Keeps the empty results of items that {@code --when-newer} skips from replacing real ones. */
public final class SkippedResults {
  private SkippedResults() {}

  /**
   * Reads the list of a new Job, and throws a configuration error at the first item that a worker
   * would skip.
   *
   * @param place the file or folder that has the earlier results
   * @param updates whether the run has {@code --update}
   */
  public static void refuse(Work work, ItemSource list, Path place, JobName job, boolean updates) {
    FileSurvey survey = new FileSurvey(work, List.of());
    try (ItemCursor items = list.bufferedItems()) {
      for (WorkItem item = items.next(); item != null; item = items.next()) {
        if (survey.stateOf(item).outputIsNewer().getAsBoolean()) {
          throw GleanerException.configuration(
              "%s has results that this run would replace with empty ones, because --when-newer skips items such as %s. To get all results each time, add %s--refresh%s. Otherwise move the earlier results away."
                  .formatted(
                      place,
                      work.names().describe(item.index(), item.body()),
                      job.isGenerated() ? "--job NAME " : "",
                      updates ? " in place of --update" : ""));
        }
      }
    }
  }
}
