package io.gleaner.api;

/**
 * A call of a {@link GleanerClient}, or of one of its Jobs, has given up waiting for RabbitMQ or
 * Redis. The call may or may not have taken effect, and can be repeated.
 */
public final class ServersUnavailableException extends JobException {
  private static final long serialVersionUID = 1L;

  ServersUnavailableException(String message, Throwable cause) {
    super(message, cause);
  }
}
