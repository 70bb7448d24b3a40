package io.gleaner.worker.setup;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.JobListener;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Says when a worker waits for its Job, joins it, regains the ledger and ends. Each step is
 * reported once, even if the worker starts several connections. This class is thread-safe.
 */
public final class WorkerLog implements JobListener, Ledger.Hints {
  private final JobName job;
  private final String worker;
  private final Endpoints servers;
  private final Notices lines;
  private final AtomicBoolean saidWaiting = new AtomicBoolean();
  private final AtomicBoolean saidEnd = new AtomicBoolean();
  private final AtomicBoolean ledgerLost = new AtomicBoolean();
  private volatile boolean foundEnded;

  public WorkerLog(JobName job, String worker, Endpoints servers, Notices lines) {
    this.job = job;
    this.worker = worker;
    this.servers = servers;
    this.lines = lines;
  }

  public void say(String sentence) {
    lines.say(sentence);
  }

  @Override
  public void waiting() {
    if (!saidWaiting.getAndSet(true)) {
      RedisOptions ledger = RedisOptions.of(servers.ledger(), worker);
      String database =
          ledger.database() == 0 ? "" : "database %s of ".formatted(ledger.database());
      say("Waiting for Job %s, which does not exist yet in %s%s.".formatted(job, database, ledger));
    }
  }

  @Override
  public void joined(String uid, LedgerSpec spec) {
    lines.remark("Joined Job %s as %s.".formatted(job, worker));
  }

  @Override
  public void foundEnded() {
    foundEnded = true;
    lines.remark("Job %s had already ended, so this worker runs nothing.".formatted(job));
  }

  /**
   * Says how many items of an ended Job have failed.
   *
   * @param withAdvice whether the user can run the commands that are suggested
   * @param stays whether this worker goes on to wait for a retry
   */
  public void summarize(JobSnapshot end, boolean withAdvice, boolean stays) {
    if (end.failed() > 0) {
      String count = end.failed() == 1 ? "1 item has" : end.failed() + " items have";
      String advice =
          " gleaner dead-letters %1$s shows the details. To try again, run gleaner retry %1$s%2$s."
              .formatted(job, stays ? "" : ", and then a worker");
      say(count + " failed." + (withAdvice ? advice : ""));
    } else if (foundEnded && withAdvice && !stays && end.view().phase() == Phase.COMPLETE) {
      lines.remark("To wait for the Job's next list instead, add --stay.");
    }
  }

  @Override
  public void disconnected(String why) {
    ledgerLost.set(true);
  }

  @Override
  public void connected() {
    if (ledgerLost.getAndSet(false)) {
      say("The ledger is connected again.");
    }
  }

  /** Says why the worker ends, unless that has been said. */
  public void ended(String sentence) {
    if (!saidEnd.getAndSet(true)) {
      say(sentence);
    }
  }

  /** Like {@link #ended}, for the routine end of a complete Job. */
  public void completed(String sentence) {
    if (!saidEnd.getAndSet(true)) {
      lines.remark(sentence);
    }
  }
}
