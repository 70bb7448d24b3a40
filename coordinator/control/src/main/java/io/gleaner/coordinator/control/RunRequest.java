package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.amqp.QueueType;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The options with which a run creates a named Job or resumes an existing one.
 *
 * @param role names this process's connections on the servers
 * @param newCommand whether an existing Job may continue with another command
 * @param spec chooses what the ledger stores, given what the name already has
 * @param whenOpen is shown the Job before anything else uses it
 */
public record RunRequest(
    String role,
    QueueType type,
    boolean newCommand,
    Function<EarlierJob, LedgerSpec> spec,
    Consumer<JobSession> whenOpen) {
  /** Creates a request that does nothing further with the Job. */
  public RunRequest(
      String role, QueueType type, boolean newCommand, Function<EarlierJob, LedgerSpec> spec) {
    this(role, type, newCommand, spec, session -> {});
  }
}
