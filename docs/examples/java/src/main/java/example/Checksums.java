package example;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

public final class Checksums {
  private Checksums() {}

  /** Reports one line for each file, in the order of the list. */
  public static JobSummary compute(List<Path> files, Consumer<String> report)
      throws InterruptedException {
    try (Job job = Gleaner.job().items(files).command("cksum", "{}").parallelism(4).start()) {
      job.resultsInOrder()
          .map(result -> result.succeeded() ? result.output().strip() : result.toString())
          .forEach(report);
      return job.await();
    }
  }
}
