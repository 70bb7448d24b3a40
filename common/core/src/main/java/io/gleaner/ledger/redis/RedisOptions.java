package io.gleaner.ledger.redis;

import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.TlsFiles;
import io.gleaner.failure.GleanerException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.StaticCredentialsProvider;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The address and connection settings of Redis, parsed from the ledger's URI. The URI has the form
 * {@code redis://[[user:]password@]host[:port][,host[:port]]…[/database]}. The scheme is {@code
 * rediss} for TLS, and {@code redis-sentinel} or {@code rediss-sentinel} if the hosts are
 * sentinels. The node to use is determined again for every connection.
 *
 * @param sentinels true if the nodes are sentinels, which supply the primary's address
 * @param nodes the hosts to try, in order
 * @param user the user name, or null for the default user of Redis
 * @param password the password, or null for none
 * @param primary the name under which the sentinels know the primary
 * @param socket a Unix socket to connect to in place of the hosts, or null. Workers on SSH hosts
 *     reach the embedded Redis that way.
 * @param followed the file in which a run publishes the current URI, or null; see {@link UriFile}
 * @param clientName the name of the connections in CLIENT LIST
 * @param timeout how long Redis may be silent before the connection counts as broken, unless {@link
 *     ReplyTimeout} allows longer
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
    @Nullable Path socket,
    @Nullable UriFile followed,
    String clientName,
    Duration timeout) {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
  private static final String PRIMARY = "sentinelMasterId=";
  private static final String DURABILITY = "durability=";
  private static final String SOCKET = "socket=";

  /** The primary's name in the sample Sentinel configuration that ships with Redis. */
  private static final String DEFAULT_PRIMARY = "mymaster";

  /**
   * Parses a ledger URI, using the default timeout. An invalid URI causes a configuration error
   * whose message contains no secret.
   */
  public static RedisOptions of(URI uri, String clientName) {
    return of(uri, clientName, DEFAULT_TIMEOUT);
  }

  /** Parses a ledger URI, using the given reply timeout. */
  static RedisOptions of(URI uri, String clientName, Duration timeout) {
    String scheme = Objects.requireNonNullElse(uri.getScheme(), "").toLowerCase(Locale.ROOT);
    boolean sentinels = scheme.endsWith("-sentinel");
    Authority authority =
        Authority.parse(String.valueOf(uri.getRawAuthority()), sentinels ? 26379 : 6379)
            .orElseThrow(() -> GleanerException.configuration("the ledger's URI names no host"));
    boolean tls = scheme.startsWith("rediss");
    String primary = Objects.requireNonNullElse(uri.getFragment(), DEFAULT_PRIMARY);
    DurabilityPolicy durability = DurabilityPolicy.DEFAULT;
    Path socket = null;
    UriFile followed = null;
    List<String> others = new ArrayList<>();
    for (String parameter : Objects.requireNonNullElse(uri.getRawQuery(), "").split("&", -1)) {
      if (sentinels && parameter.startsWith(PRIMARY)) {
        primary = Authority.decoded(parameter.substring(PRIMARY.length()));
      } else if (parameter.startsWith(DURABILITY)) {
        durability =
            DurabilityPolicy.parse(Authority.decoded(parameter.substring(DURABILITY.length())));
      } else if (parameter.startsWith(SOCKET)) {
        socket = Path.of(Authority.decoded(parameter.substring(SOCKET.length())));
      } else if (parameter.startsWith(UriFile.PARAMETER)) {
        followed =
            new UriFile(
                Path.of(Authority.decoded(parameter.substring(UriFile.PARAMETER.length()))));
      } else {
        others.add(parameter);
      }
    }
    // Like other Redis clients, treat user information without a colon as a password.
    boolean passwordOnly = authority.password() == null;
    String user = passwordOnly || Objects.equals(authority.user(), "") ? null : authority.user();
    return new RedisOptions(
        tls,
        sentinels,
        authority.hosts(),
        user,
        passwordOnly ? authority.user() : authority.password(),
        database(uri.getRawPath()),
        primary,
        durability,
        TlsFiles.parse("The ledger", String.join("&", others), tls),
        socket,
        followed,
        clientName,
        timeout);
  }

  /** Returns these options with a host moved to the front, if it is among the nodes. */
  RedisOptions preferring(String host) {
    List<Authority.Host> ordered =
        nodes.stream()
            .distinct()
            .sorted(Comparator.comparing(node -> !node.name().equals(host)))
            .toList();
    return new RedisOptions(
        tls,
        sentinels,
        ordered,
        user,
        password,
        database,
        primary,
        durability,
        files,
        socket,
        followed,
        clientName,
        timeout);
  }

  private static int database(String path) {
    if (!path.matches("(/[0-9]{0,6})?")) {
      throw GleanerException.configuration(
          ("the ledger's URI ends with %s, which is not a Redis database number: use /0"
                  + " to /15 on most servers, or leave it out")
              .formatted(path));
    }
    return path.length() < 2 ? 0 : Integer.parseInt(path.substring(1));
  }

  /**
   * Returns the Redis client's URI for a node. It includes the credentials only if {@code login} is
   * true, because most sentinels have no users.
   */
  @SuppressWarnings("deprecation") // Lettuce 6, which Spring Boot 3 manages, lacks the successor.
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

  /** Describes the server for messages, without the user name and password. */
  @Override
  public String toString() {
    return (sentinels ? "Redis behind the sentinels at " : "Redis at ") + Authority.place(nodes);
  }
}
