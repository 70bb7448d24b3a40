package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.notation.JobName;
import io.gleaner.queue.FullQueuePolicy;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks at each flush that the queue still holds every message. A broker with the policy {@code
 * overflow: drop-head} confirms messages and then drops earlier ones, which nobody could publish
 * again after the seal. No worker consumes before the seal, so the numbers must agree.
 */
final class CountingPublisher implements ItemPublisher {
  /** A new leader of the queue may need a moment to catch up. */
  private static final int MAX_COUNTS = 5;

  private static final Duration COUNT_INTERVAL = Duration.ofMillis(200);

  private final ItemPublisher publisher;
  private final QueueAdmin admin;
  private final JobName job;
  private final RetryLoop retry;
  private long messages;

  private CountingPublisher(
      ItemPublisher publisher, QueueAdmin admin, JobName job, RetryLoop retry) {
    this.publisher = publisher;
    this.admin = admin;
    this.job = job;
    this.retry = retry;
  }

  /** Returns an access to the empty queue of an unsealed Job, whose publishers make this check. */
  static QueueAccess around(QueueAccess queue, JobName job, RetryLoop retry) {
    return new QueueAccess(
        queue.admin(),
        (uid, awaitsRoom) ->
            new CountingPublisher(
                queue.publishers().open(uid, awaitsRoom), queue.admin(), job, retry));
  }

  @Override
  public void publish(List<WorkItem> chunk) {
    publisher.publish(chunk);
    messages++;
  }

  @Override
  public void flush() {
    publisher.flush();
    for (int counts = 1; admin.depth().items() < messages; counts++) {
      GleanerException.refuseIf(
          counts == MAX_COUNTS,
          "The broker cannot hold the list of Job %s: it has dropped some items, probably because a policy sets max-length or message-ttl. None of its items has run. Remove that policy from Gleaner's queues."
              .formatted(job));
      retry.stopToken().goOnOrThrow(COUNT_INTERVAL);
    }
  }

  @Override
  public void whenFull(FullQueuePolicy policy) {
    publisher.whenFull(policy);
  }

  @Override
  public void whenBlocked(Consumer<Boolean> listener) {
    publisher.whenBlocked(listener);
  }

  @Override
  public long confirmedBelow() {
    return publisher.confirmedBelow();
  }

  @Override
  public void close() {
    publisher.close();
  }
}
