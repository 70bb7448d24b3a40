package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import io.gleaner.failure.GleanerException;
import java.time.Instant;

/** The token of an exec plugin, kept until it expires or the server rejects it. */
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
      // The plugin has worked before, so its identity provider may only be unreachable for now.
      throw GleanerException.unreachable(String.valueOf(e.getMessage()), e);
    }
    return !current.token().equals(previous);
  }
}
