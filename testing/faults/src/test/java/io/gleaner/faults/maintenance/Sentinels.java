package io.gleaner.faults.maintenance;

import static io.gleaner.faults.maintenance.RedisNodes.await;
import static io.gleaner.faults.maintenance.RedisNodes.send;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Three sentinels that watch one primary. Failovers are ordered from a sentinel that the ledger's
 * URI does not name, so that Gleaner hears of them as late as possible.
 */
final class Sentinels {
  private final List<Integer> ports = new ArrayList<>();
  private final int replicas;

  Sentinels(RedisNodes nodes, List<Integer> group) throws IOException {
    replicas = group.size() - 1;
    while (ports.size() < 3) {
      ports.add(nodes.startSentinel(group.get(0)));
    }
    for (int port : ports) {
      await(
          "the sentinel knows all nodes",
          () -> send(port, "INFO sentinel").contains("slaves=" + replicas + ",sentinels=3"));
    }
  }

  /** Returns the ledger's URI, with a query that may be empty. */
  String uri(String query) {
    return "redis-sentinel://" + RedisNodes.hosts(ports.subList(0, 2)) + "/0" + query + "#main";
  }

  /** Orders a failover, and waits until the old primary has become a replica. */
  void failOver() {
    int leader = ports.get(2);
    int old = primary(leader);
    // A busy sentinel may abort the failover. It refuses the order while one is in progress.
    await(
        "another primary is named",
        () -> {
          if (primary(leader) != old) {
            return true;
          }
          send(leader, "SENTINEL FAILOVER main");
          return false;
        });
    RedisNodes.awaitReplicas(primary(leader), replicas);
    await(
        "the sentinel has seen all replicas in sync",
        () ->
            send(leader, "SENTINEL REPLICAS main").split("master-link-status\nok", -1).length
                > replicas);
  }

  private static int primary(int sentinel) {
    String address = send(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME main");
    return Integer.parseInt(address.lines().toList().get(1));
  }
}
