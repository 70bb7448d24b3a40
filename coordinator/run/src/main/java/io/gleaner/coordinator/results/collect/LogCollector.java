package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.itemlog.LogCopier;
import java.nio.file.Files;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the logs of workers on other machines from the ledger to the Job's state folder. */
public final class LogCollector implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LogCollector.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  /** How long a run that ends waits for the last logs. The rest can be read from the ledger. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final StopSignal stop = new StopSignal();
  private @Nullable Thread thread;

  private LogCollector() {}

  /**
   * Starts copying, unless the Job's results bypass the state folder. They do that in a pod, whose
   * state folder may be small and disappears with it.
   */
  public static LogCollector start(JobSession session, JobFiles files) {
    LogCollector collector = new LogCollector();
    if (Files.exists(files.results())) {
      collector.thread =
          Background.run(
              "log collector",
              () -> collector.copy(session, new LogCopier(files.logs())),
              error -> LOG.warn("The logs of remote workers are not kept: {}", error.getMessage()));
    }
    return collector;
  }

  private void copy(JobSession session, LogCopier copier) {
    boolean more;
    do {
      more = stop.pause(POLL_INTERVAL);
      while (copier.copy(session.logFeed())) {
        // Repeat until no batch is waiting.
      }
    } while (more);
  }

  @Override
  public void close() {
    stop.request();
    if (!Thread.currentThread().isInterrupted()) {
      Background.join(thread, CLOSE_TIMEOUT);
    }
  }
}
