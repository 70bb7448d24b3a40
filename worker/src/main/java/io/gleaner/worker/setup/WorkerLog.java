package io.gleaner.worker.setup;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisOptions;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.JobListener;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Says when a worker waits for its Job, joins it, regains the ledger and ends. Each step is
 * reported once, even if the worker starts several connections. This class is thread-safe.
 */
public final class WorkerLog implements JobListener, Ledger.Hints {
  private final JobName job;
  private final String worker;
  private final Endpoints servers;
  private final Consumer<String> lines;
  private final AtomicBoolean saidWaiting = new AtomicBoolean();
  private final AtomicBoolean saidEnd = new AtomicBoolean();
  private final AtomicBoolean ledgerLost = new AtomicBoolean();
  private volatile String advice = "";

  public WorkerLog(JobName job, String worker, Endpoints servers, Consumer<String> lines) {
    this.job = job;
    this.worker = worker;
    this.servers = servers;
    this.lines = lines;
  }

  public void say(String sentence) {
    lines.accept(sentence);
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
    say("Joined Job %s as %s.".formatted(job, worker));
  }

  /** Sets the sentence that follows the news that the Job had ended. */
  public void adviseOnEndedJob(String sentence) {
    advice = " " + sentence;
  }

  @Override
  public void foundEnded() {
    say("Job %s had already ended, so this worker runs nothing.%s".formatted(job, advice));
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
}
