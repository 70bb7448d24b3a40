package io.gleaner.queue.amqp;

import io.gleaner.endpoint.Authority;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The order in which the nodes of a broker are tried. It is random at first, which spreads the
 * processes over the nodes. After that, a silent node delays only the connection that finds it.
 * This class is thread-safe.
 */
final class NodeOrder {
  private final List<Authority.Host> nodes;

  NodeOrder(List<Authority.Host> nodes) {
    this.nodes = new ArrayList<>(nodes);
    Collections.shuffle(this.nodes);
  }

  synchronized List<Authority.Host> nodes() {
    return List.copyOf(nodes);
  }

  synchronized void recordSuccess(Authority.Host node) {
    nodes.remove(node);
    nodes.addFirst(node);
  }

  synchronized void recordFailure(Authority.Host node) {
    nodes.remove(node);
    nodes.addLast(node);
  }
}
