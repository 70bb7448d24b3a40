package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.standstill.StandstillWatch;
import io.gleaner.coordinator.watch.page.OverviewReader;
import io.gleaner.coordinator.watch.statistics.JobHistory;
import io.gleaner.coordinator.watch.statistics.JobOverview;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ResultPage;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A read-only view of a Job. Its statistics come from the log of results, if that is on this
 * machine.
 */
public final class AttachedOverview implements AutoCloseable {
  private static final long PAGE_BYTES = 4L << 20;
  private static final long LEFT_NANOS = TimeUnit.SECONDS.toNanos(30);

  final JobSession session;
  private final StandstillWatch standstills;
  private final JobHistory history;
  private final OverviewReader reader;
  private final Results kept;
  private volatile long usedAt = System.nanoTime();

  /** Opens the view. {@code notices} receives the explanations of lasting standstills. */
  public AttachedOverview(JobServers servers, String role, Notices notices) {
    this(servers.attach(role), notices);
  }

  private AttachedOverview(JobAttachment job, Notices notices) {
    this(job.session(), job.watchForStandstills(notices), job.servers()::collectedFiles);
  }

  /**
   * Opens the view on a session and a started watch, and closes both with itself.
   *
   * @param filesOfUid finds the files into which the Job with a uid is collected
   */
  public AttachedOverview(
      JobSession session, StandstillWatch standstills, Function<String, JobFiles> filesOfUid) {
    this.session = session;
    this.standstills = standstills;
    try {
      JobFiles files = filesOfUid.apply(session.uid());
      history = new JobHistory(files.itemNames(), files.earlier().kept());
      reader = new OverviewReader(session, OptionalLong::empty, this::history, files, standstills);
      kept = Results.follow(files, files.results());
    } catch (RuntimeException e) {
      standstills.close();
      session.close();
      throw e;
    }
  }

  public OverviewReader reader() {
    usedAt = System.nanoTime();
    return reader;
  }

  /** Closes this view if it has not been used for a while, and returns whether it did. */
  public boolean closeIfLeft() {
    boolean left = System.nanoTime() - usedAt > LEFT_NANOS;
    if (left) {
      close();
    }
    return left;
  }

  private JobHistory history() {
    kept.refresh();
    kept.recall(history);
    return history;
  }

  /**
   * Returns a snapshot that also covers uncollected results, without removing them from the ledger.
   * Call it only once.
   */
  public JobOverview lookToEnd() {
    JobHistory known = history();
    OptionalLong rest = OptionalLong.of(0);
    while (rest.isPresent()) {
      long from = rest.getAsLong();
      ResultPage page = session.read(ledger -> ledger.results(from, PAGE_BYTES));
      page.stream().filter(kept::lacks).forEach(known);
      rest = page.rest();
    }
    return reader.lookAtAll();
  }

  @Override
  public void close() {
    kept.close();
    standstills.close();
    session.close();
  }
}
