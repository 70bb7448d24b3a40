package io.gleaner.coordinator.watch.progress;

import io.gleaner.coordinator.items.fill.StaleOutputs;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.RawPath;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSummary;
import io.gleaner.settings.OutputSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the results and output files of done items that have disappeared since an earlier run. */
public final class MissingResults {
  private long stored;
  private long files;
  private String firstFile = "";

  private MissingResults() {}

  /** Returns a notice for each kind of result that is missing. */
  public static List<String> of(ResultLog log, JobSummary job, @Nullable OutputSettings output) {
    MissingResults missing = new MissingResults();
    missing.stored = notLogged(log, job);
    log.doneWithFiles(missing::check);
    List<String> notices = new ArrayList<>();
    if (output != null && !output.whenNewer().isEmpty()) {
      if (new StaleOutputs(output, /* numbered= */ false).anyIn(log)) {
        notices.add(
            "the --output of some finished items is missing or out of date. To make it again, repeat the command once the Job is complete, or add --update.");
      }
    } else if (missing.files > 0) {
      notices.add(
          "%s of finished items %s missing, such as %s. Those items do not run again unless you add --when-newer."
              .formatted(
                  Texts.count(missing.files, "--output file"),
                  missing.files == 1 ? "is" : "are",
                  missing.firstFile));
    }
    if (missing.stored > 0) {
      notices.add(
          "%s missing from %s: deleted, or collected on another machine. Finished items do not run again. To start anew, run gleaner delete %s."
              .formatted(
                  Texts.count(missing.stored, "stored result")
                      + (missing.stored == 1 ? " is" : " are"),
                  log.file().getParent(),
                  job.job()));
    }
    return notices;
  }

  /**
   * Returns how many items, at least, are done although neither the ledger nor the log has their
   * results.
   */
  private static long notLogged(ResultLog log, JobSummary job) {
    return log.beganWithoutLog()
        ? 0
        : Math.max(0, job.done() - job.waitingResults() - log.doneCount());
  }

  private void check(ItemResult result) {
    if (result.large().isThere() && !Files.exists(Path.of(result.large().name()))) {
      stored++;
    }
    if (result.file().isThere() && !Files.exists(RawPath.of(result.file().name()))) {
      firstFile = files++ == 0 ? result.file().name().text() : firstFile;
    }
  }
}
