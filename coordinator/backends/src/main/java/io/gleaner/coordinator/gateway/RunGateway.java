package io.gleaner.coordinator.gateway;

import io.gleaner.statefolder.StateFolder;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a run's gateway open for longer than its workers need it, because commands on other nodes
 * follow the run until it has written its results.
 */
public final class RunGateway implements AutoCloseable {
  private @Nullable TlsGateway current;

  /**
   * Opens a gateway in place of any earlier one, and notes it in the Job's state folder.
   *
   * @see TlsGateway#open
   */
  public synchronized TlsGateway open(
      URI redis, GatewayAddress address, StateFolder secrets, StateFolder state) {
    close();
    TlsGateway opened = TlsGateway.open(redis, address, secrets);
    current = opened;
    GatewayNote.write(state, opened.uri(), secrets);
    return opened;
  }

  @Override
  public synchronized void close() {
    if (current != null) {
      current.close();
      current = null;
    }
  }
}
