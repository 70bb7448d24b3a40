package io.gleaner.ledger.redis;

import io.gleaner.endpoint.ServerUri;
import io.lettuce.core.metrics.CommandLatencyRecorder;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import io.lettuce.core.resource.DefaultEventLoopGroupProvider;
import io.netty.util.concurrent.DefaultEventExecutorGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutorGroup;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lettuce and its threads, each of which ends for good if it gets an {@link OutOfMemoryError}. */
final class LettuceClient implements AutoCloseable {
  /** The shutdown never completes if the network thread has died. */
  private static final int SHUTDOWN_SECONDS = 3;

  final NodeFinder nodes;

  private final EventExecutorGroup events =
      new DefaultEventExecutorGroup(1, new DefaultThreadFactory("gleaner-ledger", true));
  private final ClientResources resources =
      DefaultClientResources.builder()
          .eventLoopGroupProvider(new DefaultEventLoopGroupProvider(1))
          .eventExecutorGroup(events)
          .commandLatencyRecorder(CommandLatencyRecorder.disabled())
          .eventBus(PubSubClient.NO_EVENTS)
          .build();

  LettuceClient(RedisOptions options, @Nullable ServerUri server) {
    nodes = new NodeFinder(new PubSubClient(resources, options), options, server);
  }

  @Override
  public void close() {
    // The blocking shutdown method would throw on an interrupted thread.
    nodes
        .client()
        .shutdownAsync(0, 0, TimeUnit.SECONDS)
        .handle((done, error) -> true)
        .completeOnTimeout(false, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
        .join();
    var _ = resources.shutdown(0, 0, TimeUnit.SECONDS);
    var _ = events.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }
}
