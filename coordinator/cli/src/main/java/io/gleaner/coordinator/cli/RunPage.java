package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.page.PageServer;
import io.gleaner.coordinator.page.Watched;
import io.gleaner.coordinator.picture.JobHistory;
import io.gleaner.coordinator.picture.JobPicture;
import io.gleaner.coordinator.report.Results;
import io.gleaner.coordinator.runtime.Filler;
import io.gleaner.coordinator.runtime.JobSession;
import io.gleaner.coordinator.runtime.JobWatch;
import io.gleaner.coordinator.runtime.StopSignal;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the page of a run shows, and what its buttons do. */
final class RunPage implements Watched, AutoCloseable {
  private final JobSession session;
  private final JobWatch watch;
  private final StopSignal stop;
  private @Nullable PageServer server;
  private volatile boolean over;

  /** Serves nothing yet; the run, which its button can stop, has not begun to collect. */
  RunPage(JobSession session, Results results, Filler filler, StopSignal stop) {
    JobHistory history = new JobHistory();
    // Those of earlier runs; from here on it hears of each as it is collected.
    results.recall(history);
    results.tell(history);
    this.session = session;
    this.watch = new JobWatch(session, filler::total, () -> history);
    this.stop = stop;
  }

  /** Serves it until it is closed, and says where. */
  RunPage serve(PageOptions options, CliContext context) {
    server = options.serve(this, context);
    context.say("watch it at " + server.link());
    return this;
  }

  @Override
  public Sight look(String at) {
    boolean last = over;
    JobPicture picture = watch.share(last);
    return new OfJob(picture, last ? List.of() : actions(picture), last);
  }

  private static List<String> actions(JobPicture picture) {
    List<String> actions = new ArrayList<>();
    if (!picture.job().view().phase().terminal()) {
      if (picture.job().failed() > 0) {
        actions.add("retry");
      }
      actions.add(picture.job().view().suspended() ? "resume" : "suspend");
      actions.add("stop");
    }
    return actions;
  }

  @Override
  public String act(String at, String action, int count) {
    switch (action) {
      case "suspend" -> session.suspend(true);
      case "resume" -> session.suspend(false);
      case "retry" -> {
        session.retry();
        return "What has failed is put back.";
      }
      case "stop" -> stop.request();
      default -> throw GleanerException.configuration("A run cannot be told to " + action + ".");
    }
    return "";
  }

  /** Lets those who watch see the end. */
  @Override
  public void close() {
    over = true;
    if (server != null) {
      if (!stop.requested()) {
        server.awaitLastLook();
      }
      server.close();
    }
  }
}
