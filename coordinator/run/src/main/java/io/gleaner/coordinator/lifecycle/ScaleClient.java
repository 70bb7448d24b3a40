package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.SlotPlan;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ScaleMessage;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Asks the live run of a Job, which may be in another process, for another parallelism. */
public final class ScaleClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration REPEAT_INTERVAL = Duration.ofMillis(250);

  private final JobSession session;
  private volatile String awaited = "";
  private volatile ScaleMessage.@Nullable Answer received;

  /** Creates a client that listens for answers until the session is closed. */
  public static ScaleClient of(JobSession session) {
    ScaleClient client = new ScaleClient(session);
    session
        .calls()
        .subscribe(
            new Ledger.Hints() {
              @Override
              public void scaling(ScaleMessage message) {
                if (message instanceof ScaleMessage.Answer answer
                    && answer.id().equals(client.awaited)) {
                  client.received = answer;
                }
              }
            });
    return client;
  }

  private ScaleClient(JobSession session) {
    this.session = session;
  }

  /**
   * Repeats a request until the run answers, and returns a phrase such as "8 items at once".
   *
   * @throws GleanerException if the run refuses the request, or there is no run that answers
   */
  public synchronized String scale(int parallelism) {
    SlotPlan.checkParallelism(parallelism);
    ScaleMessage.Request request =
        new ScaleMessage.Request(UUID.randomUUID().toString(), parallelism);
    awaited = request.id();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      if (session.summary().ended()) {
        throw GleanerException.permanent(
            "Job %s has ended, so there is nothing to scale.".formatted(session.job()));
      }
      session.calls().send(new LedgerRequest.Announce(0, request));
      session.calls().retry().stopToken().goOnOrThrow(REPEAT_INTERVAL);
      ScaleMessage.Answer answer = received;
      if (answer != null && answer.id().equals(request.id())) {
        GleanerException.refuseIf(!answer.accepted(), answer.detail());
        return answer.detail();
      }
    }
    throw GleanerException.permanent(
        ("The run of job %s did not answer within %s s. It may be stopping, or belong to an older"
                + " version of Gleaner. Check with gleaner status %s.")
            .formatted(session.job(), TIMEOUT.toSeconds(), session.job()));
  }
}
