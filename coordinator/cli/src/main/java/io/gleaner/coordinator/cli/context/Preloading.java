package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.concurrent.Background;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Loads slow libraries on a second thread while the options are parsed. */
public final class Preloading {
  static final List<String> BESIDE =
      List.of(
          "io.lettuce.core.resource.DefaultClientResources",
          "io.lettuce.core.ClientOptions",
          "io.netty.buffer.ByteBufUtil",
          "io.netty.channel.DefaultChannelId",
          "io.netty.channel.nio.NioIoHandler",
          "java.util.UUID$Holder");

  /**
   * Classes that are needed a little later, by the first ledger connection and by an in-process
   * worker.
   */
  public static final List<String> NEXT =
      List.of("io.gleaner.ledger.redis.LuaScript", "io.gleaner.worker.handler.posix.Libc");

  private Preloading() {}

  /**
   * Runs work that does not use the preloaded libraries, and returns its result once they are
   * loaded.
   */
  public static <T> T beside(Supplier<T> work) {
    Thread other = load(BESIDE);
    T result = work.get();
    Background.join(other, Duration.ZERO);
    return result;
  }

  /**
   * Starts loading classes. Join the returned thread before using them, or class initialization may
   * deadlock.
   */
  public static Thread load(List<String> classes) {
    return Background.run("preloading", () -> classes.forEach(Preloading::load), error -> {});
  }

  private static void load(String name) {
    try {
      Class.forName(name);
    } catch (ClassNotFoundException | LinkageError e) {
      // The code that needs the class will get the same error, and report it.
    }
  }
}
