package io.gleaner.coordinator.gateway;

import io.gleaner.endpoint.Authority;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.statefolder.StateFolder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Accepts TLS connections from other machines and forwards them to the embedded Redis, which
 * listens only on loopback and may have been built without TLS. A client must prove that it has the
 * key of this run before any of its bytes reach Redis.
 */
public final class TlsGateway implements AutoCloseable {
  static final String KEY_FILE = "key.pem";
  static final String CERTIFICATE_FILE = "certificate.pem";
  private static final int THREADS = 2;

  /**
   * In order of preference. Gleaner runs without Java's optimising compiler, which alone uses the
   * processor's AES instructions, and ChaCha20 is then about four times as fast.
   */
  private static final List<String> CIPHERS =
      List.of("TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

  private final EventLoopGroup threads;
  private final List<Authority.Host> addresses;
  private final URI uri;

  private TlsGateway(EventLoopGroup threads, List<Authority.Host> addresses, URI uri) {
    this.threads = threads;
    this.addresses = addresses;
    this.uri = uri;
  }

  /**
   * Starts listening, or throws a configuration error if that is not possible.
   *
   * @param redis the URI of the embedded Redis
   * @param secrets a private folder that the workers can read, which receives the key
   */
  @SuppressWarnings("deprecation") // Netty 4.1, which Spring Boot 3 manages, has no replacement.
  public static TlsGateway open(URI redis, GatewayAddress address, StateFolder secrets) {
    EventLoopGroup threads = new NioEventLoopGroup(THREADS, DaemonThreads.named("gateway"));
    try {
      List<String> hosts = address.candidates();
      RunCertificate identity = RunCertificate.create(hosts);
      secrets.write(KEY_FILE, identity.keyPem());
      secrets.write(CERTIFICATE_FILE, identity.certificatePem());
      InetSocketAddress target = new InetSocketAddress(redis.getHost(), redis.getPort());
      int port = listen(threads, address.toListenOn(), identity, target);
      List<Authority.Host> addresses =
          hosts.stream().map(host -> new Authority.Host(host, port)).toList();
      return new TlsGateway(threads, addresses, uriOf(redis, addresses, secrets));
    } catch (IOException | GeneralSecurityException e) {
      stop(threads);
      throw GleanerException.configuration(
          "Cannot listen for workers on %s: %s."
              .formatted(
                  address.port() == 0 ? "this machine" : "port " + address.port(),
                  GleanerException.rootMessage(e)),
          e);
    } catch (RuntimeException e) {
      stop(threads);
      throw e;
    }
  }

  private static int listen(
      EventLoopGroup threads,
      InetSocketAddress local,
      RunCertificate identity,
      InetSocketAddress target)
      throws IOException {
    SslContext tls =
        SslContextBuilder.forServer(identity.key(), identity.certificate())
            .sslProvider(SslProvider.JDK)
            .trustManager(identity.certificate())
            .clientAuth(ClientAuth.REQUIRE)
            .protocols("TLSv1.3")
            .ciphers(CIPHERS)
            .build();
    ChannelFuture bound =
        new ServerBootstrap()
            .group(threads)
            .channel(NioServerSocketChannel.class)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel client) {
                    client.pipeline().addLast(tls.newHandler(client.alloc()), Relay.to(target));
                  }
                })
            .bind(local)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause());
    }
    return ((InetSocketAddress) bound.channel().localAddress()).getPort();
  }

  /** Returns the URI by which a client with the key in this folder reaches Redis. */
  static URI uriOf(URI redis, List<Authority.Host> addresses, StateFolder secrets) {
    String certificate = encoded(secrets.file(CERTIFICATE_FILE));
    String uri =
        "rediss://%s@%s?cacertfile=%s&certfile=%s&keyfile=%s"
            .formatted(
                redis.getRawUserInfo(),
                Authority.inUri(addresses),
                certificate,
                certificate,
                encoded(secrets.file(KEY_FILE)));
    return URI.create(uri);
  }

  private static String encoded(Path file) {
    return URLEncoder.encode(file.toString(), StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** Returns the addresses at which a worker may be able to reach the gateway. */
  public List<Authority.Host> addresses() {
    return addresses;
  }

  /** Returns the URI for workers, which lists all addresses and contains the password of Redis. */
  public URI uri() {
    return uri;
  }

  /** Stops listening and closes all connections. */
  @Override
  public void close() {
    stop(threads);
  }

  private static void stop(EventLoopGroup threads) {
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
  }
}
