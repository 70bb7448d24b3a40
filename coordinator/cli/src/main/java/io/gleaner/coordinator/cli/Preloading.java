package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.runtime.Background;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** What every run needs and is slow to come up, on a second processor while options are read. */
final class Preloading {
  static final List<String> BESIDE =
      List.of(
          "io.lettuce.core.resource.DefaultClientResources",
          "io.lettuce.core.ClientOptions",
          "io.netty.buffer.ByteBufUtil",
          "io.netty.channel.DefaultChannelId",
          "io.netty.channel.nio.NioIoHandler");

  /** Instead of waiting for those. Two threads that initialize one library may deadlock. */
  static final List<String> AFTER = List.of("io.gleaner.worker.handler.posix.Libc");

  private Preloading() {}

  /** What comes of work that uses none of these libraries, once they are up. */
  static <T> T beside(Supplier<T> work) {
    Thread other = Background.run("preloading", () -> load(BESIDE), error -> {});
    T result = work.get();
    load(AFTER);
    Background.join(other, Duration.ZERO);
    return result;
  }

  private static void load(List<String> classes) {
    for (String name : classes) {
      try {
        Class.forName(name);
      } catch (ClassNotFoundException | LinkageError e) {
        // Whoever needs it meets the same.
      }
    }
  }
}
