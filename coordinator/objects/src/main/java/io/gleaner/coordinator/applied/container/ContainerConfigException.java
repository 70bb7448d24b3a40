package io.gleaner.coordinator.applied.container;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;

/**
 * Thrown when a worker cannot start until a ConfigMap or Secret changes. The message never includes
 * a data value.
 */
public final class ContainerConfigException extends GleanerException {
  private static final long serialVersionUID = 1L;

  ContainerConfigException(String message) {
    super(ErrorKind.CONFIGURATION, message, null);
  }
}
