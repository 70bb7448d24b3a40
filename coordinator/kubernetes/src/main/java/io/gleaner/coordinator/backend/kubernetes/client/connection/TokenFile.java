package io.gleaner.coordinator.backend.kubernetes.client.connection;

import io.fabric8.kubernetes.client.OAuthTokenProvider;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The {@code tokenFile} of a kubeconfig, read before each request because tokens are rotated. */
final class TokenFile implements Credentials, OAuthTokenProvider {
  private final Path file;
  private volatile String token;

  /**
   * Creates a reader of the file. The {@code fallback} token, which may be empty, is used until the
   * file can be read.
   */
  TokenFile(Path file, String fallback) {
    this.file = file;
    this.token = fallback;
  }

  @Override
  public String getToken() {
    return token;
  }

  @Override
  public void renewIfDue() {
    renew();
  }

  @Override
  public synchronized boolean renew() {
    String previous = token;
    String content = read();
    // A file that is being replaced may be missing or empty for a moment.
    if (content.matches("\\p{Graph}+")) {
      token = content;
    }
    GleanerException.refuseIf(
        token.isEmpty(),
        "The kubeconfig's tokenFile %s cannot be read or does not hold a token.".formatted(file));
    return !token.equals(previous);
  }

  private String read() {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
