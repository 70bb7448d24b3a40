package io.gleaner.coordinator.control;

import com.fasterxml.jackson.databind.JsonNode;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.messages.GivenUpMessages;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.submitted.SubmittedRetry;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.PendingStep;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.Phase;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Puts the failed items of a Job back into its queue, from outside the Job's run.
 *
 * @param type the type of queue that the Job was filled with
 */
public record JobRetry(JobServers servers, QueueType type) {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);
  private static final Duration LEADER_POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration WARN_AFTER = Duration.ofSeconds(10);

  /**
   * Retries the items at these {@link MessagePositions positions}, or all failed items if there are
   * none, and returns a sentence that says what happened.
   */
  public String retry(List<Long> positions) {
    StopSignal never = new StopSignal();
    if (servers
        .summary("retry", never)
        .filter(it -> JobParameters.takesMessages(it.spec()))
        .isPresent()) {
      try (JobSession session = servers.session("retry", never)) {
        GivenUpMessages messages = new GivenUpMessages(session);
        return positions.isEmpty() ? retryAllBut(messages) : takeBack(messages, positions);
      }
    }
    if (!positions.isEmpty()) {
      try (JobSession session = servers.session("retry", never)) {
        requireFailed(session, positions);
      }
    }
    return putBack(positions);
  }

  /** Retries the failed messages that are not given up. */
  private String retryAllBut(GivenUpMessages messages) {
    JobSession session = messages.session();
    String outcome =
        session.laterRound().isPresent()
            ? "job %s has begun its next round, which will run the failed messages again."
                .formatted(servers.job())
            : putBack(session.toRetry(List.of()));
    return messages.items().isEmpty()
        ? outcome
        : outcome + " To take back a message that is given up, name its number.";
  }

  private static List<Long> indexesIn(BitSet items) {
    return items.stream().asLongStream().boxed().toList();
  }

  /** Retries these messages. Those that the Job cannot run now are left to the next round. */
  private String takeBack(GivenUpMessages messages, List<Long> positions) {
    JobSession session = messages.session();
    Set<Long> givenUp = messages.all();
    requireFailed(session, positions.stream().filter(at -> !givenUp.contains(at)).toList());
    messages.takeBack(positions.stream().filter(givenUp::contains).toList());
    messages.requireSeenByNextRound();
    Set<Long> inJob = new HashSet<>(indexesIn(session.failedItems()));
    inJob.addAll(session.read(ledger -> ledger.indexesAwaiting(PendingStep.CANCEL)));
    boolean roundFollows = session.laterRound().isPresent();
    List<Long> now = new ArrayList<>();
    for (long at : positions) {
      session.positions().indexOf(at).stream()
          .filter(index -> !roundFollows && (inJob.contains(index) || !givenUp.contains(at)))
          .forEach(now::add);
    }
    String later =
        "the next round will run %s again."
            .formatted(Texts.count(positions.size() - now.size(), "message"));
    if (now.isEmpty()) {
      return later;
    }
    return putBack(now) + (now.size() < positions.size() ? " Besides, " + later : "");
  }

  private String putBack(List<Long> indexes) {
    if (servers.haveApplied()) {
      return askCoordinator(indexes);
    }
    try (JobSession session = servers.session("retry", new StopSignal());
        QueueAccess queue = servers.queue(type, "retry")) {
      JobSnapshot seen = session.summary();
      if (seen.submission().isPresent()) {
        try (SharedServers shared = new SharedServers(servers.endpoints(), "retry")) {
          return new SubmittedRetry(shared, session, () -> {}).retry(indexes);
        }
      }
      if (seen.view().phase() == Phase.COMPLETE && seen.failed() == 0) {
        return "job %s is complete, and no item has failed.".formatted(servers.job());
      }
      if (servers.wasCancelledWhileQueued(seen)) {
        return "job %s was cancelled while this batch job was requeued, so nothing is put back."
            .formatted(servers.job());
      }
      long withdrawn =
          session.read(ledger -> ledger.indexesAwaiting(PendingStep.CANCEL)).stream()
              .filter(index -> indexes.isEmpty() || indexes.contains(index))
              .count();
      String also =
          withdrawn == 0
              ? ""
              : " %s will run after all.".formatted(Texts.count(withdrawn, "cancelled item"));
      if (!seen.ended() && session.isLedByAnother(seen)) {
        Optional<String> handedOver = askLeader(session, indexes);
        if (handedOver.isPresent()) {
          return handedOver.get() + also;
        }
      }
      session.lead();
      String outcome = new Republisher(session, queue, session.calls().retry()).retry(indexes);
      if (servers.own()) {
        LastSeen.write(servers.folder(), session);
      }
      return outcome + also;
    }
  }

  /**
   * Leaves it to the run that leads the Job to publish the items. Returns nothing if the leader has
   * not done so in time, for example because it only collects results. The caller must then become
   * the leader and publish them.
   */
  private static Optional<String> askLeader(JobSession session, List<Long> indexes) {
    if (!(session.retry(indexes) instanceof LedgerReply.Retrying retrying) || retrying.reopened()) {
      return Optional.empty();
    }
    StopSignal timeout = new StopSignal(LEADER_TIMEOUT);
    while (!session.read(ledger -> ledger.indexesAwaiting(PendingStep.REPUBLISH)).isEmpty()) {
      if (!timeout.pause(LEADER_POLL_INTERVAL)) {
        return Optional.empty();
      }
    }
    return Optional.of(Texts.count(retrying.indexes().size(), "item") + " put back.");
  }

  /**
   * Asks the coordinator of an applied Job to retry the items, waits for it, and returns its
   * answer.
   */
  private String askCoordinator(List<Long> indexes) {
    ObjectKey key = ControlPlane.key(servers.job());
    try (ControlPlane control = servers.control()) {
      String id = control.editor().retry(key, indexes);
      long version = 0;
      long asked = System.nanoTime();
      boolean warned = false;
      while (true) {
        JsonNode status = control.object(key).status();
        JsonNode answer = status.path("retried");
        if (answer.path("request").asText().equals(id)) {
          return answer.path("message").asText();
        }
        if (!warned && System.nanoTime() - asked > WARN_AFTER.toNanos()) {
          warned = true;
          String trouble = status.path("trouble").asText("");
          servers
              .caller()
              .say(
                  "the coordinator has not answered the retry request yet"
                      + (trouble.isEmpty()
                          ? "; still waiting. Check that gleaner coordinator is running."
                          : ": " + trouble));
        }
        version = control.objects().awaitChange(version, POLL_INTERVAL);
      }
    }
  }

  /**
   * Throws a configuration error unless all these items have failed. Items that an interrupted
   * retry has not yet put back count as failed, and so do cancelled items that are not dead letters
   * yet.
   */
  private static void requireFailed(JobSession session, List<Long> positions) {
    Set<Long> failed =
        new HashSet<>(session.read(ledger -> ledger.indexesAwaiting(PendingStep.REPUBLISH)));
    failed.addAll(session.read(ledger -> ledger.indexesAwaiting(PendingStep.CANCEL)));
    failed.addAll(session.read(ledger -> ledger.indexesAwaiting(PendingStep.RETRY)));
    for (long position : positions.stream().sorted().toList()) {
      long index = session.positions().indexOf(position).orElse(-1);
      if (!failed.contains(index)) {
        throw GleanerException.configuration(
            "Item %s is not a failed item. To list the failed items, run: gleaner dead-letters %s"
                .formatted(position + 1, session.job()));
      }
    }
  }
}
