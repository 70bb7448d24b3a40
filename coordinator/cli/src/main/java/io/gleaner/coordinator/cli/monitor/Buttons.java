package io.gleaner.coordinator.cli.monitor;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.Caller;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobRetry;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Submission;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.QueueType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Carries out the buttons of the monitor's page, as the commands of the same names do. Each action
 * has its own connections, and gives up the Job's lead when it ends. Thread-safe.
 */
final class Buttons {
  /** The browser gives up after eight seconds, so it gets an answer before that. */
  private static final Duration ANSWER_WITHIN = Duration.ofSeconds(6);

  private static final String ROLE = "monitor";

  private final Endpoints endpoints;
  private final Caller caller;
  private final Set<Press> underWay = ConcurrentHashMap.newKeySet();

  private record Press(JobName job, String action, List<Long> positions) {}

  Buttons(Endpoints endpoints, Caller caller) {
    this.endpoints = endpoints;
    this.caller = caller;
  }

  /**
   * Performs an action, and returns a sentence about it. An action that takes long continues in the
   * background, because half a retry would leave items that are in no queue.
   *
   * @param positions the items that a retry is for, or an empty list for all
   * @param afterwards is run when the action has ended
   */
  String press(JobName job, String action, List<Long> positions, Runnable afterwards) {
    Function<JobServers, String> work = workOf(action, positions);
    Press key = new Press(job, action, positions);
    String pending =
        "This is taking a while, and continues. If it fails, the monitor's log says why.";
    if (!underWay.add(key)) {
      return pending;
    }
    FutureTask<String> outcome =
        new FutureTask<>(() -> {
          try (JobServers servers = new JobServers(job, endpoints, null, () -> {}, caller)) {
            return work.apply(servers);
          } catch (GleanerException e) {
            caller.say(
                "the button %s of job %s has failed: %s".formatted(action, job, e.getMessage()));
            throw e;
          } finally {
            underWay.remove(key);
            afterwards.run();
          }
        });
    Background.join(Background.run("monitor-button", outcome, failure -> {}), ANSWER_WITHIN);
    return outcome.isDone() ? Background.result(outcome) : pending;
  }

  private static Function<JobServers, String> workOf(String action, List<Long> positions) {
    return switch (action) {
      case "retry" -> servers -> new JobRetry(servers, queueType(servers)).retry(positions);
      case "cancel" -> servers -> control(servers, JobAttachment::cancel);
      case "suspend" -> servers -> control(servers, JobAttachment::suspend);
      case "finish" -> servers -> control(servers, JobAttachment::drain);
      case "resume" -> servers -> control(servers, JobAttachment::resume);
      default ->
          throw GleanerException.configuration(
              "The monitor does not support the action " + action + ".");
    };
  }

  private static String control(JobServers servers, Consumer<JobAttachment> change) {
    try (JobAttachment attached = servers.attach(ROLE)) {
      change.accept(attached);
    }
    return "";
  }

  /**
   * Finds the type of the Job's queues, which the ledger does not record. It throws if the broker
   * cannot be reached, so that the Job is not reopened in vain.
   */
  private static QueueType queueType(JobServers servers) {
    Optional<JobSnapshot> job = servers.summary(ROLE, new StopSignal());
    if (job.flatMap(JobSnapshot::submission).filter(Submission::hasList).isPresent()) {
      // The ledger holds this Job's items, so its retry needs no broker.
      return QueueType.QUORUM;
    }
    boolean hasOwnQueues =
        job.filter(it -> it.failed() > 0 && it.submission().isEmpty()).isPresent();
    try (QueueAccess queue = servers.queue(QueueType.QUORUM, ROLE)) {
      queue.admin().connect();
      return !hasOwnQueues || canDeclare(queue) ? QueueType.QUORUM : QueueType.CLASSIC;
    }
  }

  private static boolean canDeclare(QueueAccess queue) {
    try {
      queue.admin().create();
      return true;
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.CONFIGURATION) {
        throw e;
      }
      return false;
    }
  }
}
