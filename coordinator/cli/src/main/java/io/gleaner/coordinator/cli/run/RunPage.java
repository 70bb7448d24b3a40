package io.gleaner.coordinator.cli.run;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.JobRun;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.watch.page.FailureIndex;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.page.PageServer;
import io.gleaner.coordinator.watch.page.PageSource;
import io.gleaner.coordinator.watch.page.PageSource.OfJob;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Supplies the web page of a run, and performs the actions of its buttons. */
final class RunPage implements PageSource, AutoCloseable {
  private final JobSession session;
  private final OverviewReader reader;
  private final StopSignal stop;
  private final PageServer server;
  private volatile boolean over;
  private volatile boolean stoppedHere;

  /** Starts serving the page. Call it before collecting begins. */
  RunPage(JobRun run, StopSignal stop, ItemSource input, Function<PageSource, PageServer> serve) {
    Results results = run.results();
    JobHistory history = new JobHistory(results.itemNames(), results.log().earlier().kept());
    // The history gets the results of earlier runs first, and then each new one as it is collected.
    results.recall(history);
    results.tell(history);
    session = run.session();
    reader =
        new OverviewReader(session, input::total, () -> history, run.files(), run.standstills());
    this.stop = stop;
    server = serve.apply(this);
  }

  @Override
  public Sight look(String at) {
    boolean last = over;
    JobOverview picture = reader.share(last);
    if (!picture.job().ended() && (last || stop.requested())) {
      // The ledger cannot tell this, because the run leads the Job until it exits.
      return new OfJob(picture, last ? "Stopped" : "Stopping", List.of(), last, "");
    }
    return new OfJob(picture, last ? List.of() : actions(picture), last);
  }

  private static List<String> actions(JobOverview picture) {
    List<String> actions = new ArrayList<>();
    if (!picture.job().ended()) {
      if (picture.job().failed() > 0) {
        actions.add("retry");
      }
      JobView view = picture.job().view();
      actions.addAll(PageSource.suspensionActions(view.suspended(), view.draining()));
      actions.add("stop");
    }
    return actions;
  }

  @Override
  public List<String> log(String at, long item) {
    return reader.log(item);
  }

  @Override
  public FailureIndex.Page failures(String at, FailureIndex.Choice choice, int from, int size) {
    return reader.failures().page(choice, from, size);
  }

  @Override
  public String retry(String at, FailureIndex.Choice choice) {
    return reader
        .failures()
        .retry(
            choice,
            indexes -> {
              session.retry(indexes);
              return Texts.count(indexes.size(), "item") + " put back.";
            });
  }

  @Override
  public String act(String at, String action, int count) {
    switch (action) {
      case "suspend" -> session.suspend(true);
      case "finish" -> session.drain();
      case "resume" -> session.suspend(false);
      case "retry" -> {
        session.retry();
        return "What has failed is put back.";
      }
      case "stop" -> {
        stoppedHere = true;
        stop.request();
      }
      default ->
          throw GleanerException.configuration("A run does not support the action " + action + ".");
    }
    return "";
  }

  /** Waits briefly until open browsers have seen the end, and stops serving. */
  @Override
  public void close() {
    over = true;
    // After Ctrl-C, somebody is waiting for the shell's prompt.
    if (stoppedHere || !stop.requested()) {
      server.awaitLastLook();
    }
    server.close();
  }
}
