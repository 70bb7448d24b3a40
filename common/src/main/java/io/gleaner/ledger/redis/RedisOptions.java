package io.gleaner.ledger.redis;

import io.gleaner.config.Authority;
import io.gleaner.config.TlsFiles;
import io.gleaner.failure.GleanerException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where Redis is and how it is used, as the ledger's URI says: {@code
 * redis://[[user:]password@]host[:port][,host[:port]]…[/database]}, {@code rediss://} for TLS, and
 * {@code redis-sentinel://} or {@code rediss-sentinel://} where the hosts are sentinels. Which node
 * it comes to is found out anew for every connection.
 *
 * @param sentinels whether the nodes are sentinels, which know where the primary is
 * @param nodes whom to ask, one after the other
 * @param user null for Redis' default user
 * @param password null for none
 * @param primary what the sentinels call it
 * @param clientName how the server lists the connections (CLIENT LIST)
 * @param timeout how long an answer may take before the connection counts as broken
 */
public record RedisOptions(
    boolean tls,
    boolean sentinels,
    List<Authority.Host> nodes,
    @Nullable String user,
    @Nullable String password,
    int database,
    String primary,
    DurabilityPolicy durability,
    TlsFiles files,
    String clientName,
    Duration timeout) {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
  private static final String PRIMARY = "sentinelMasterId=";
  private static final String DURABILITY = "durability=";

  /** As in the configuration that comes with Redis. */
  private static final String USUAL_PRIMARY = "mymaster";

  /** All defaults; a configuration error, which quotes no secret, if the URI is none of these. */
  public static RedisOptions of(URI uri, String clientName) {
    return of(uri, clientName, DEFAULT_TIMEOUT);
  }

  /** The same with another time-out. */
  static RedisOptions of(URI uri, String clientName, Duration timeout) {
    String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
    boolean sentinels = scheme.endsWith("-sentinel");
    Authority authority =
        Authority.parse(String.valueOf(uri.getRawAuthority()), sentinels ? 26379 : 6379)
            .orElseThrow(() -> GleanerException.configuration("the ledger's URI names no host"));
    boolean tls = scheme.startsWith("rediss");
    String primary = Objects.requireNonNullElse(uri.getFragment(), USUAL_PRIMARY);
    DurabilityPolicy durability = DurabilityPolicy.FOUND_OUT;
    List<String> others = new ArrayList<>();
    for (String parameter : Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1)) {
      if (sentinels && parameter.startsWith(PRIMARY)) {
        primary = Authority.decoded(parameter.substring(PRIMARY.length()));
      } else if (parameter.startsWith(DURABILITY)) {
        durability =
            DurabilityPolicy.parse(Authority.decoded(parameter.substring(DURABILITY.length())));
      } else {
        others.add(parameter);
      }
    }
    // A login without a colon is a password alone, as all clients of Redis read it.
    boolean alone = authority.password() == null;
    String user = alone || Objects.equals(authority.user(), "") ? null : authority.user();
    return new RedisOptions(
        tls,
        sentinels,
        authority.hosts(),
        user,
        alone ? authority.user() : authority.password(),
        database(uri.getRawPath()),
        primary,
        durability,
        TlsFiles.parse("The ledger", String.join("&", others), tls),
        clientName,
        timeout);
  }

  private static int database(String path) {
    if (!path.matches("(/[0-9]{0,6})?")) {
      throw GleanerException.configuration(
          ("the ledger's URI ends with %s, which is no number of a Redis database: /0 to /15 on most"
                  + " servers, or nothing")
              .formatted(path));
    }
    return path.length() < 2 ? 0 : Integer.parseInt(path.substring(1));
  }

  /** A node, for the driver; most sentinels know no users, and want no {@code login}. */
  RedisURI uri(Authority.Host node, boolean login) {
    RedisURI uri = RedisURI.create(node.name(), node.port());
    uri.setSsl(tls);
    uri.setClientName(clientName);
    uri.setTimeout(timeout);
    if (login && password != null) {
      uri.setCredentialsProvider(new StaticCredentialsProvider(user, password.toCharArray()));
    }
    return uri;
  }

  /** The server as a person may see it: without user and password. */
  @Override
  public String toString() {
    return (sentinels ? "Redis behind the sentinels at " : "Redis at ") + Authority.place(nodes);
  }
}
