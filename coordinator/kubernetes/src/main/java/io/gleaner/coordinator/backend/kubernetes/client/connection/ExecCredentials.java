package io.gleaner.coordinator.backend.kubernetes.client.connection;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import io.gleaner.failure.GleanerException;
import java.time.Instant;

/** Caches the token of a credential plugin until it expires or the server rejects it. */
final class ExecCredentials implements Credentials, OAuthTokenProvider {
  private final ExecPlugin plugin;
  private volatile ExecPlugin.Credential current;

  ExecCredentials(ExecPlugin plugin, ExecPlugin.Credential first) {
    this.plugin = plugin;
    this.current = first;
  }

  @Override
  public String getToken() {
    return current.token();
  }

  @Override
  public synchronized void renewIfDue() {
    if (!Instant.now().isBefore(current.expiry())) {
      renew();
    }
  }

  @Override
  public synchronized boolean renew() {
    String previous = current.token();
    try {
      current = plugin.run();
    } catch (GleanerException e) {
      // The plugin has worked before, so treat the failure as a temporary outage of its identity
      // provider.
      throw GleanerException.unreachable(String.valueOf(e.getMessage()), e);
    }
    return !current.token().equals(previous);
  }
}
