package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.notation.JobName;
import io.gleaner.queue.SourceQueue;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.AmqpSourceQueue;
import io.gleaner.queue.amqp.QueueType;

/** Connects to the servers of a Job. Tests replace it to run Jobs on servers in memory. */
public interface ServerConnector {
  /** Connects to the servers' endpoints. */
  ServerConnector NETWORK =
      new ServerConnector() {
        @Override
        public LedgerCalls ledger(
            JobServers servers, String name, StopToken stop, UpgradeListener listener) {
          RedisLedger ledger =
              RedisLedgers.connect(
                  servers.endpoints().ledgerUri(),
                  servers.job().value(),
                  name,
                  servers.own(),
                  listener);
          return new LedgerCalls(ledger, servers.own(), stop, servers.caller());
        }

        @Override
        public QueueAccess queue(JobServers servers, QueueType type, String role) {
          return QueueAccess.to(servers.endpoints(), servers.job(), type, role, servers.caller());
        }

        @Override
        public boolean isApplied(JobServers servers) {
          try (ControlPlane control = servers.control()) {
            return control.objects().get(ControlPlane.key(servers.job())).isPresent();
          }
        }
      };

  /** Opens a connection with this name to the Job's ledger. */
  LedgerCalls ledger(JobServers servers, String name, StopToken stop, UpgradeListener listener);

  /** Returns access to the Job's queue. */
  QueueAccess queue(JobServers servers, QueueType type, String role);

  /** Returns the user's queue from which a Job takes messages. It connects on first use. */
  default SourceQueue source(ServerUri broker, JobName job, String queue) {
    String id = Long.toString(ProcessHandle.current().pid());
    return new AmqpSourceQueue(AmqpConnections.to(broker).of(job.value(), id), queue);
  }

  /** Returns whether the servers have an applied object of the Job's name. */
  boolean isApplied(JobServers servers);
}
