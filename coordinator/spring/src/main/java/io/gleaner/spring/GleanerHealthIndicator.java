package io.gleaner.spring;

import io.gleaner.api.GleanerClient;
import io.gleaner.api.ServerState;
import io.gleaner.api.Standstill;
import io.gleaner.api.WorkerState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/**
 * Shows the servers, the workers, and the submitted Jobs that no worker matches. It is down if a
 * server cannot be used or a worker has stopped. A Job that fails or stands still says nothing
 * about this replica, and leaves it up.
 */
record GleanerHealthIndicator(List<GleanerClient> clients, WorkerLifecycle lifecycle)
    implements HealthIndicator {
  @Override
  public Health health() {
    List<ServerState> servers = clients.stream().flatMap(it -> it.checkServers().stream()).toList();
    Map<String, WorkerState> workers = new TreeMap<>();
    lifecycle.workers().forEach(each -> each.state().ifPresent(it -> workers.put(each.bean(), it)));
    Map<String, Standstill> unmatched = new TreeMap<>();
    clients.forEach(it -> unmatched.putAll(it.standstills()));
    boolean up =
        servers.stream().allMatch(it -> it.problem().isEmpty())
            && workers.values().stream().noneMatch(it -> it.phase() == WorkerState.Phase.STOPPED);
    return (up ? Health.up() : Health.down())
        .withDetail("servers", servers)
        .withDetail("workers", workers)
        .withDetail("standstills", unmatched)
        .build();
  }
}
