package io.gleaner.simulation.history.cli;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.ServerConnector;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.ledger.StartReading;
import io.gleaner.ledger.redis.UpgradeListener;
import io.gleaner.queue.MemoryQueue;
import io.gleaner.queue.amqp.QueueType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects one command to servers in memory, counts its calls to the ledger, and can cut it off.
 */
final class KillableConnector implements ServerConnector {
  private interface Connection extends Ledger, LedgerReading, StartReading {}

  private final MemoryLedgerServer server;
  private final MemoryQueue queue;
  private final Map<String, Integer> calls = new ConcurrentHashMap<>();
  private volatile boolean killed;
  private volatile Runnable endLeadership = () -> {};

  KillableConnector(MemoryLedgerServer server, MemoryQueue queue) {
    this.server = server;
    this.queue = queue;
  }

  /** Makes the command's calls to the ledger fail from now on. */
  void kill() {
    killed = true;
  }

  /** Ends the leadership that a killed command has left, as its expiry would. */
  void expireLeadership() {
    endLeadership.run();
  }

  /** Returns how often the command has called the ledger's method of this name. */
  int calls(String method) {
    return calls.getOrDefault(method, 0);
  }

  @Override
  public LedgerCalls ledger(
      JobServers servers, String name, StopToken stop, UpgradeListener listener) {
    Ledger ledger = server.connect();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (killed && !method.getName().equals("close")) {
            throw GleanerException.permanent("The command was killed.");
          }
          calls.merge(method.getName(), 1, Integer::sum);
          try {
            Object answer = method.invoke(ledger, arguments);
            if (answer instanceof CompletableFuture<?> reply
                && !reply.isCompletedExceptionally()
                && reply.join() instanceof LedgerReply.Leading lead) {
              endLeadership = () -> stepDown(ledger, lead.token());
              if (killed) {
                expireLeadership();
              }
            }
            return answer;
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
          }
        };
    Connection connection =
        (Connection)
            Proxy.newProxyInstance(
                Connection.class.getClassLoader(), new Class<?>[] {Connection.class}, handler);
    return new LedgerCalls(connection, false, stop, servers.caller());
  }

  private static void stepDown(Ledger ledger, long token) {
    ledger.send(new LedgerRequest.StepDown(token)).toCompletableFuture().join();
  }

  @Override
  public QueueAccess queue(JobServers servers, QueueType type, String role) {
    return new QueueAccess(queue.admin(), queue::publisher);
  }

  @Override
  public boolean isApplied(JobServers servers) {
    return false;
  }
}
