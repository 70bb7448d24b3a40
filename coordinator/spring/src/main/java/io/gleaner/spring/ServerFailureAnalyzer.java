package io.gleaner.spring;

import io.gleaner.spring.ServerProperties.InvalidServerException;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a missing or invalid address in place of a stack trace. */
final class ServerFailureAnalyzer extends AbstractFailureAnalyzer<InvalidServerException> {
  private static final String ACTION =
      """
      Give Gleaner the addresses of RabbitMQ and Redis, for example in application.properties:

          gleaner.broker=amqp://user:password@host:5672
          gleaner.ledger=redis://:password@host:6379

      The environment variables GLEANER_BROKER and GLEANER_LEDGER work too. To read an address \
      from a file, set gleaner.broker-file or gleaner.ledger-file instead.\
      """;

  @Override
  protected FailureAnalysis analyze(Throwable rootFailure, InvalidServerException cause) {
    return new FailureAnalysis(cause.getMessage(), ACTION, cause);
  }
}
