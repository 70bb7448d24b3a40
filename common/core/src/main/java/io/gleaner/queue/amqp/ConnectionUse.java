package io.gleaner.queue.amqp;

/** What a connection is for. A pool keeps separate connections for each use. */
enum ConnectionUse {
  /** Requests about queues. Nothing is published, so no alarm blocks them. */
  ADMIN("admin", AmqpConnections.REPLY_MILLIS),

  /** One publisher at a time, because alarms and flow control hold up a whole connection. */
  PUBLISHER("publisher", AmqpConnections.REPLY_MILLIS),

  /** The consumers of many Jobs at once. */
  WORKER("worker", 5_000),

  /** The consumer of a Job whose queue has broken a connection before. */
  ISOLATED_WORKER("worker", 5_000);

  /** The word in the connection's name. */
  final String role;

  /** How long the broker may take to agree that the connection is closed. */
  final int closeMillis;

  ConnectionUse(String role, int closeMillis) {
    this.role = role;
    this.closeMillis = closeMillis;
  }
}
