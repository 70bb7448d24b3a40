package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Exports a customer's orders, on whichever replicas of a service are running. */
public final class Exports {
  /** One item: some orders that are exported together. */
  public record Batch(List<Long> orders) {}

  private final GleanerClient gleaner;

  public Exports(GleanerClient gleaner) {
    this.gleaner = gleaner;
  }

  /** Call this once on every replica. */
  public RunningWorker serve(Consumer<Batch> export, Consumer<JobSummary> mail) {
    return gleaner
        .worker("export-*")
        .concurrency(16)
        .jsonHandler(
            Batch.class,
            (context, batch) -> {
              export.accept(batch);
              return "";
            })
        .onEnd(mail::accept)
        .start();
  }

  /** Call this on any replica. A repeated request gets the export that exists. */
  public Job request(long export, Supplier<Stream<Batch>> query) {
    return gleaner.job("export-" + export).jsonItems(query).keepFor(Duration.ofDays(7)).submit();
  }
}
