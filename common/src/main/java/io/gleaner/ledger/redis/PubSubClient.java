package io.gleaner.ledger.redis;

import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionEvents;
import io.lettuce.core.RedisChannelWriter;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.event.Event;
import io.lettuce.core.event.EventBus;
import io.lettuce.core.pubsub.PubSubEndpoint;
import io.lettuce.core.pubsub.RedisPubSubReactiveCommandsImpl;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A Redis client whose connections offer only the asynchronous API. Lettuce normally also builds a
 * synchronous and a reactive API for every connection, one of them a proxy with about a thousand
 * methods. Those two made up a fifth of the classes that a worker loaded at start-up.
 */
final class PubSubClient extends RedisClient {
  /**
   * An event bus that discards all events, because Lettuce's own bus would load about two hundred
   * Reactor classes. {@link SessionKeeper} listens to each connection directly instead.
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

  private final @Nullable Path socket;

  /** Creates a client that connects through this Unix socket, or by TCP if it is null. */
  PubSubClient(ClientResources resources, @Nullable Path socket) {
    super(resources, new RedisURI());
    this.socket = socket;
  }

  /** Lettuce's own support for Unix sockets needs a native library, while Netty's needs none. */
  @Override
  protected void connectionBuilder(
      Mono<SocketAddress> address,
      ConnectionBuilder builder,
      ConnectionEvents events,
      RedisURI uri) {
    super.connectionBuilder(address, builder, events, uri);
    if (socket != null) {
      EventLoopGroup threads = builder.bootstrap().config().group();
      builder
          .socketAddressSupplier(Mono.just(UnixDomainSocketAddress.of(socket)))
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

      /**
       * Closes the connection only once. A client that shuts down also closes connections that are
       * already closing, and Lettuce would log a warning about that.
       */
      @Override
      public CompletableFuture<@Nullable Void> closeAsync() {
        if (!closing.getAndSet(true)) {
          var unused = super.closeAsync().whenComplete((done, error) -> closed.complete(null));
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
