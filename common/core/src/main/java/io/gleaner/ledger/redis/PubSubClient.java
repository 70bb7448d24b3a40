package io.gleaner.ledger.redis;

import io.gleaner.endpoint.TlsFiles;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionEvents;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.event.Event;
import io.lettuce.core.event.EventBus;
import io.lettuce.core.protocol.ProtocolVersion;
import io.lettuce.core.pubsub.PubSubEndpoint;
import io.lettuce.core.pubsub.RedisPubSubReactiveCommandsImpl;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnectionImpl;
import io.lettuce.core.pubsub.api.sync.RedisPubSubCommands;
import io.lettuce.core.resource.ClientResources;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A Redis client whose connections offer only the asynchronous API. Lettuce normally also builds a
 * synchronous and a reactive API for every connection, one of them a proxy with about a thousand
 * methods. Those two made up a fifth of the classes that a worker loaded at start-up.
 */
@SuppressWarnings("deprecation") // Lettuce 6, which Spring Boot 3 manages, lacks the successors.
final class PubSubClient extends RedisClient {
  /**
   * An event bus that discards all events, because Lettuce's own bus would load about two hundred
   * Reactor classes. {@link RedisSession} listens to each connection directly instead.
   */
  static final EventBus NO_EVENTS =
      new EventBus() {
        @Override
        public Flux<Event> get() {
          return Flux.never();
        }

        @Override
        public void publish(Event event) {}
      };

  private final Map<Object, CompletableFuture<?>> connecting = new ConcurrentHashMap<>();
  private volatile @Nullable Path socket;

  PubSubClient(ClientResources resources, RedisOptions options) {
    super(resources, new RedisURI());
    configure(options);
  }

  /** Sets the Unix socket, the TLS files and the timeout for the connections opened from now on. */
  void configure(RedisOptions options) {
    socket = options.socket();
    setOptions(clientOptions(options));
  }

  /** Opens a connection, and remembers the attempt while it lasts. */
  CompletableFuture<StatefulRedisPubSubConnection<byte[], byte[]>> open(RedisURI uri) {
    var attempt = connectPubSubAsync(ByteArrayCodec.INSTANCE, uri).toCompletableFuture();
    Object key = new Object();
    connecting.put(key, attempt);
    var _ = attempt.whenComplete((connection, error) -> connecting.remove(key));
    return attempt;
  }

  /** Waits for the connections that are being opened, for which a shutdown would log errors. */
  void awaitConnecting(Duration limit) {
    CompletableFuture.allOf(connecting.values().toArray(CompletableFuture[]::new))
        .handle((all, error) -> true)
        .completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  private static ClientOptions clientOptions(RedisOptions options) {
    TlsFiles files = options.files();
    ClientOptions.Builder builder = ClientOptions.builder();
    if (!files.isEmpty()) {
      // Loading the TLS files here reports an unusable file at once, instead of when connecting.
      files.context("The ledger");
      builder.sslOptions(SslOptions.builder().jdkSslProvider().sslContext(files::applyTo).build());
    }
    try {
      Lettuce7.disableMaintenanceNotifications(builder);
    } catch (NoClassDefFoundError e) {
      // Spring Boot manages Lettuce 6, which asks for no such notifications.
    }
    return builder
        // Lettuce's reconnect would resend commands that were in flight, and a repeated barrier or
        // a late lease renewal would be wrong.
        .autoReconnect(false)
        .disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)
        // Instead of timing out single commands, SessionPool drops the whole connection, so that
        // an overdue reply can never arrive.
        .timeoutOptions(TimeoutOptions.builder().timeoutCommands(false).build())
        .protocolVersion(ProtocolVersion.RESP3)
        .socketOptions(
            SocketOptions.builder().connectTimeout(options.timeout()).keepAlive(true).build())
        .build();
  }

  /** Holds the calls that only Lettuce 7 has, so that this client also loads with Lettuce 6. */
  private static final class Lettuce7 {
    static void disableMaintenanceNotifications(ClientOptions.Builder builder) {
      builder.maintNotificationsConfig(MaintNotificationsConfig.disabled());
    }
  }

  /** Lettuce's own support for Unix sockets needs a native library, while Netty's needs none. */
  @Override
  protected void connectionBuilder(
      Mono<SocketAddress> address,
      ConnectionBuilder builder,
      ConnectionEvents events,
      RedisURI uri) {
    super.connectionBuilder(address, builder, events, uri);
    Path path = socket;
    if (path != null) {
      EventLoopGroup threads = builder.bootstrap().config().group();
      builder
          .socketAddressSupplier(Mono.just(UnixDomainSocketAddress.of(path)))
          .bootstrap(new Bootstrap().group(threads).channel(NioDomainSocketChannel.class));
    }
  }

  @Override
  protected <K, V> StatefulRedisPubSubConnectionImpl<K, V> newStatefulRedisPubSubConnection(
      PubSubEndpoint<K, V> endpoint,
      RedisChannelWriter writer,
      RedisCodec<K, V> codec,
      Duration timeout) {
    return new StatefulRedisPubSubConnectionImpl<>(endpoint, writer, codec, timeout) {
      private final AtomicBoolean closing = new AtomicBoolean();
      private final CompletableFuture<@Nullable Void> closed = new CompletableFuture<>();

      // A client that shuts down also closes connections that are already closing, and Lettuce
      // would log a warning about that.
      @Override
      public CompletableFuture<@Nullable Void> closeAsync() {
        if (!closing.getAndSet(true)) {
          var _ = super.closeAsync().whenComplete((done, error) -> closed.complete(null));
        }
        return closed;
      }

      @Override
      protected @Nullable RedisPubSubCommands<K, V> newRedisSyncCommandsImpl() {
        return null;
      }

      @Override
      protected @Nullable RedisPubSubReactiveCommandsImpl<K, V> newRedisReactiveCommandsImpl() {
        return null;
      }
    };
  }
}
