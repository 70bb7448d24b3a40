package io.gleaner.config;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.GleanerException;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files that a server's URI names for TLS, as RabbitMQ's does: {@code
 * ?cacertfile=…&certfile=…&keyfile=…}.
 *
 * @param authorities the certificates of whom to trust; null: Java's trust store
 * @param certificate our own certificate, with those between it and its authority; null: none
 * @param key its key, in PKCS #8 without a password; null as the certificate is
 */
public record TlsFiles(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key) {
  /** Java's trust store, no certificate of our own. */
  public static final TlsFiles NONE = new TlsFiles(null, null, null);

  private static final String AUTHORITIES = "cacertfile";
  private static final String CERTIFICATE = "certfile";
  private static final String KEY = "keyfile";

  /**
   * Reads a URI's query, percent-encoded. A configuration error, which never quotes it, if it says
   * something else, or a file cannot be read.
   *
   * @param server what the URI is of, the beginning of every error's sentence
   * @param tls whether the URI asks for TLS
   */
  public static TlsFiles parse(String server, @Nullable String query, boolean tls) {
    if (query == null || query.isEmpty()) {
      return NONE;
    }
    Map<String, Path> files = new HashMap<>();
    for (String parameter : query.split("&", -1)) {
      String name = parameter.replaceFirst("=.*", "");
      refuseIf(
          !Set.of(AUTHORITIES, CERTIFICATE, KEY).contains(name),
          server
              + "'s URI has a parameter after its question mark that is none of cacertfile,"
              + " certfile and keyfile.");
      files.put(name, file(server, name, parameter.substring(name.length()).replaceFirst("=", "")));
    }
    Path certificate = files.get(CERTIFICATE);
    Path key = files.get(KEY);
    refuseIf(
        !tls,
        server + "'s URI names files for TLS, but its scheme is without TLS: amqps or rediss.");
    refuseIf(
        (certificate == null) != (key == null),
        "%s's URI names %s without %s: a certificate is of use only with its key."
            .formatted(server, key == null ? CERTIFICATE : KEY, key == null ? KEY : CERTIFICATE));
    return new TlsFiles(files.get(AUTHORITIES), certificate, key);
  }

  /** Whether nothing is said that Java's own settings do not say. */
  public boolean isEmpty() {
    // Not equals(NONE): the first equals of a record is linked at run time, which slows the start.
    return authorities == null && certificate == null;
  }

  /** For clients of Java's own TLS; a configuration error if a file is not what it should be. */
  public SSLContext context(String server) {
    try {
      SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
      applyTo(builder);
      return ((JdkSslContext) builder.build()).context();
    } catch (SSLException | IllegalArgumentException e) {
      throw GleanerException.configuration(
          ("%s's TLS files cannot be used (%s): cacertfile and certfile must hold PEM certificates,"
                  + " keyfile the PKCS #8 key of certfile without a password (openssl pkcs8 -topk8"
                  + " -nocrypt makes one).")
              .formatted(server, reason(e)),
          e);
    }
  }

  /** Puts the files into the settings of a client. */
  public void applyTo(SslContextBuilder builder) {
    if (authorities != null) {
      builder.trustManager(authorities.toFile());
    }
    if (certificate != null && key != null) {
      builder.keyManager(certificate.toFile(), key.toFile());
    }
  }

  private static String reason(Exception cause) {
    String message = cause.getMessage();
    return message == null || cause instanceof SSLException
        ? cause.getClass().getSimpleName()
        : message;
  }

  // The cause may quote the query.
  @SuppressWarnings("UnusedException")
  private static Path file(String server, String name, String value) {
    Path file;
    try {
      file = Path.of(Authority.decoded(value));
    } catch (InvalidPathException e) {
      throw GleanerException.configuration(
          "%s's URI: %s does not name a file.".formatted(server, name));
    }
    refuseIf(
        !Files.isReadable(file) || Files.isDirectory(file),
        "%s's URI: the file %s (%s) does not exist or cannot be read."
            .formatted(server, file, name));
    return file;
  }
}
