package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.watch.page.FailureIndex.OneItem;
import io.gleaner.coordinator.watch.page.PageSource.OfJob;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The page of one Job in a running monitor, for the tests of other packages. */
public final class MonitorButtons implements AutoCloseable {
  private final String job;
  private final Monitor monitor;
  private final MonitorPage page;

  public MonitorButtons(String job, SharedServers servers, Map<String, String> env) {
    CliContext context =
        new CliContext(
            env, InputStream.nullInputStream(), OutputStream.nullOutputStream(), System.err);
    this.job = job;
    this.monitor = new Monitor(servers, context);
    this.page = new MonitorPage(monitor, servers, context, /* isReadOnly= */ false);
    monitor.start();
  }

  /** Returns the actions that the page offers now. */
  public List<String> offered() {
    monitor.refresh();
    return ((OfJob) page.look(job)).actions();
  }

  public void press(String action) {
    page.act(job, action, -1);
  }

  /** Presses the button beside one failed item, and returns the page's answer. */
  public String retry(long index) {
    offered();
    return page.retry(job, new OneItem(index));
  }

  @Override
  public void close() {
    try (monitor) {
      page.close();
    }
  }
}
