package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives the server URLs that pods use. Only the host, port and scheme may differ from the URLs
 * that this process uses.
 */
public final class PodEndpoints {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:(?<scheme>[a-z-]+)://)?(?<hosts>(?:[A-Za-z0-9._-]+|\\[[0-9A-Fa-f:]+])(?::\\d{1,5})?"
              + "(?:,[A-Za-z0-9._-]+(?::\\d{1,5})?)*)");
  private static final Pattern LOOPBACK =
      Pattern.compile("(?:localhost|127\\..*|\\[::1]|\\[0*:.*:0*1])(?::\\d+)?");

  private PodEndpoints() {}

  /**
   * Returns the servers as seen from inside the cluster. {@code broker} and {@code ledger} have the
   * form [SCHEME://]HOST[:PORT], or are empty if the outside address works there too. Throws a
   * configuration error for a malformed address, or if pods would be left with a loopback address.
   */
  public static Endpoints inside(
      Endpoints outside, Optional<String> broker, Optional<String> ledger) {
    return Endpoints.of(
        inside(outside.broker(), broker, "broker"), inside(outside.ledger(), ledger, "ledger"));
  }

  private static String inside(URI outside, Optional<String> address, String server) {
    String authority = outside.getRawAuthority();
    int login = authority.lastIndexOf('@') + 1;
    if (address.isEmpty()) {
      String hosts = authority.substring(login);
      GleanerException.refuseIf(
          Stream.of(hosts.split(",")).anyMatch(host -> LOOPBACK.matcher(host).matches()),
          ("The %s is at %s, which in a pod is the pod itself. Give an address that pods"
                  + " can reach, as in --cluster-%s %s.default.svc.")
              .formatted(server, hosts, server, server));
      return outside.toString();
    }
    Matcher parts = ADDRESS.matcher(address.get());
    GleanerException.refuseIf(
        !parts.matches(),
        ("--cluster-%s takes an address, HOST[:PORT] or %s://HOST[:PORT]. The user,"
                + " the password and the rest of the URL come from --%s.")
            .formatted(server, outside.getScheme(), server));
    String scheme = Optional.ofNullable(parts.group("scheme")).orElse(outside.getScheme());
    int authorityEnd = outside.getScheme().length() + "://".length() + authority.length();
    String seen = scheme + "://" + authority.substring(0, login) + parts.group("hosts");
    return seen + outside.toString().substring(authorityEnd);
  }
}
