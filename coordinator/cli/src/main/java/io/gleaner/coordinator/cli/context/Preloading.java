package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.concurrent.Background;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** What every run needs and is slow to come up, on a second processor while options are read. */
public final class Preloading {
  static final List<String> BESIDE =
      List.of(
          "io.lettuce.core.resource.DefaultClientResources",
          "io.lettuce.core.ClientOptions",
          "io.netty.buffer.ByteBufUtil",
          "io.netty.channel.DefaultChannelId",
          "io.netty.channel.nio.NioIoHandler",
          "java.util.UUID$Holder");

  /** Needed a little later, by the ledger's first connection and by a worker in this process. */
  public static final List<String> NEXT =
      List.of("io.gleaner.ledger.redis.LuaScript", "io.gleaner.worker.handler.posix.Libc");

  private Preloading() {}

  /** What comes of work that uses none of these libraries, once they are up. */
  public static <T> T beside(Supplier<T> work) {
    Thread other = load(BESIDE);
    T result = work.get();
    Background.join(other, Duration.ZERO);
    return result;
  }

  /** Begins to load them; who uses their libraries must wait for the thread, or may deadlock. */
  public static Thread load(List<String> classes) {
    return Background.run("preloading", () -> classes.forEach(Preloading::load), error -> {});
  }

  private static void load(String name) {
    try {
      Class.forName(name);
    } catch (ClassNotFoundException | LinkageError e) {
      // Whoever needs it meets the same.
    }
  }
}
