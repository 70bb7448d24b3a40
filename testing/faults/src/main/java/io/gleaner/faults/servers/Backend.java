package io.gleaner.faults.servers;

/**
 * The servers of a soak.
 *
 * @param broker RabbitMQ
 * @param ledger Redis
 * @param secret the password of both
 */
public record Backend(Server broker, Server ledger, String secret) implements AutoCloseable {
  /** The user name for the broker. */
  public static final String USER = "gleaner";

  /** Returns the broker's URI for this host and port, which may be a proxy's. */
  public String brokerUri(String authority) {
    return "amqp://%s:%s@%s".formatted(USER, secret, authority);
  }

  /** Returns the ledger's URI for this host and port, which may be a proxy's. */
  public String ledgerUri(String authority) {
    return "redis://:%s@%s".formatted(secret, authority);
  }

  /** Starts both servers. */
  public void start() {
    ledger.start();
    broker.start();
  }

  @Override
  public void close() {
    try {
      broker.close();
    } finally {
      ledger.close();
    }
  }
}
