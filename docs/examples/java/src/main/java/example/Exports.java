package example;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.JobSummary;
import io.gleaner.api.RunningWorker;
import io.gleaner.worker.handler.WorkContext;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Exports a customer's orders, on whichever replicas of a service are running. */
public final class Exports {
  /** The Job's parameters. */
  public record Request(String folder, String email) {}

  /** One item: some orders that are exported together. */
  public record Batch(List<Long> orders) {}

  private final BiConsumer<String, Batch> write;
  private final BiConsumer<String, String> mail;

  /** Takes the functions that write a batch to a folder, and that mail a text to an address. */
  public Exports(BiConsumer<String, Batch> write, BiConsumer<String, String> mail) {
    this.write = write;
    this.mail = mail;
  }

  /** Call this once on every replica. */
  public RunningWorker serve(GleanerClient gleaner) {
    return gleaner.worker("export-*").concurrency(16).jsonHandler(Batch.class, this::export).onEnd(this::report).start();
  }

  /** Call this on any replica. A repeated request gets the export that exists. */
  public static Job request(GleanerClient gleaner, long number, Request request, Supplier<Stream<Batch>> query) {
    return gleaner.job("export-" + number).parameters(request).jsonItems(query).keepFor(Duration.ofDays(7)).submit();
  }

  Object export(WorkContext context, Batch batch) {
    write.accept(context.parameters(Request.class).folder(), batch);
    return null;
  }

  void report(JobSummary end) {
    Request request = end.parameters(Request.class);
    boolean complete = end.state() == JobSummary.State.COMPLETE;
    mail.accept(request.email(), complete ? "Your export is in " + request.folder() + "." : "Your export has failed.");
  }
}
