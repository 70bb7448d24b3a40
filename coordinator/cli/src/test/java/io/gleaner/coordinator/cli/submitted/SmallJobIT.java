package io.gleaner.coordinator.cli.submitted;

import io.gleaner.servers.Ports;
import java.net.URI;

/** Runs the contract on a list that the ledger keeps, while RabbitMQ cannot be reached. */
class SmallJobIT extends SubmittedJobContract {
  SmallJobIT() {
    super(5, _ -> URI.create("amqp://127.0.0.1:" + Ports.reserve()));
  }
}
