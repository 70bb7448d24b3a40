package io.gleaner.coordinator.backend.kubernetes.client.connection;

import io.fabric8.kubernetes.client.Config;
import io.gleaner.failure.GleanerException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The proxy between Gleaner and an API server. As with kubectl, the kubeconfig's {@code proxy-url}
 * takes precedence over the environment, whose proxy is not used for a server on this machine.
 */
public final class ApiProxy implements AutoCloseable {
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");
  private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  private final String description;
  private final @Nullable SocksBridge bridge;

  private ApiProxy(String description, @Nullable SocksBridge bridge) {
    this.description = description;
    this.bridge = bridge;
  }

  /**
   * Configures the client's proxy. If {@code proxyUrl} is empty, the proxy of the environment
   * applies.
   */
  public static ApiProxy configure(Config config, String proxyUrl) {
    // By default the JDK leaves a proxy's password out of a CONNECT request. It reads this
    // property once, when the first HTTP client is created.
    System.getProperties().putIfAbsent(DISABLED_SCHEMES, "");
    URI server = parse(config.getMasterUrl(), "server");
    if (proxyUrl.isEmpty()) {
      adjustEnvironmentProxy(config, server);
      return new ApiProxy("", null);
    }
    URI proxy = parse(proxyUrl, "proxy-url");
    String scheme = proxy.getScheme().toLowerCase(Locale.ROOT);
    boolean socks = scheme.equals("socks5") || scheme.equals("socks5h");
    GleanerException.refuseIf(
        !scheme.equals("http") && !(socks && proxy.getRawUserInfo() == null),
        "The kubeconfig's proxy-url is not supported: use an http:// proxy, or a socks5:// proxy"
            + " without a password.");
    String address = proxy.getHost() + ":" + port(proxy, socks ? 1080 : 80);
    String description = " through the proxy %s://%s".formatted(scheme, address);
    if (socks) {
      int serverPort = port(server, server.getScheme().equals("http") ? 80 : 443);
      SocksBridge bridge =
          SocksBridge.start(
              new InetSocketAddress(proxy.getHost(), port(proxy, 1080)),
              InetSocketAddress.createUnresolved(server.getHost(), serverPort));
      use(config, "http://127.0.0.1:" + bridge.port());
      return new ApiProxy(description, bridge);
    }
    String login = proxy.getRawUserInfo() == null ? "" : proxy.getRawUserInfo() + "@";
    use(config, "http://" + login + address);
    return new ApiProxy(description, null);
  }

  private static void adjustEnvironmentProxy(Config config, URI server) {
    if (LOOPBACK.matcher(server.getHost()).matches()) {
      use(config, null);
    } else if (config.getNoProxy() != null) {
      // The client matches by suffix and rejects the common forms "*.example.com" and "*", so drop
      // the *.
      config.setNoProxy(
          Stream.of(config.getNoProxy())
              .map(String::strip)
              .filter(entry -> !entry.isEmpty())
              .map(entry -> entry.replaceFirst("^\\*", ""))
              .toArray(String[]::new));
    }
  }

  private static void use(Config config, @Nullable String url) {
    config.setHttpProxy(url);
    config.setHttpsProxy(url);
    config.setNoProxy(new String[0]);
  }

  private static int port(URI uri, int defaultPort) {
    return uri.getPort() < 0 ? defaultPort : uri.getPort();
  }

  /**
   * Parses a URL from the kubeconfig. The URL may contain a password, so neither the error nor its
   * cause includes it.
   */
  @SuppressWarnings("UnusedException")
  private static URI parse(@Nullable String url, String field) {
    String problem = "The kubeconfig's %s is not a URL such as http://host:port.".formatted(field);
    try {
      URI uri = new URI(Objects.requireNonNullElse(url, ""));
      GleanerException.refuseIf(
          uri.getScheme() == null || uri.getHost() == null || uri.getPort() > 65_535, problem);
      return uri;
    } catch (URISyntaxException e) {
      throw GleanerException.configuration(problem);
    }
  }

  /**
   * Returns " through the proxy ...", to follow the server's address in a message. Returns an empty
   * string if the kubeconfig names no proxy.
   */
  public String description() {
    return description;
  }

  @Override
  public void close() {
    if (bridge != null) {
      bridge.close();
    }
  }
}
