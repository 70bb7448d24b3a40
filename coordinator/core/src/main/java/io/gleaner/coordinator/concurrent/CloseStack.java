package io.gleaner.coordinator.concurrent;

import java.util.ArrayDeque;
import java.util.Deque;

/** Things to release in the reverse order of their creation, each even if another one fails. */
public final class CloseStack implements AutoCloseable {
  private final Deque<Runnable> releases = new ArrayDeque<>();

  public synchronized void add(Runnable release) {
    releases.push(release);
  }

  @Override
  public synchronized void close() {
    Runnable release = releases.poll();
    if (release != null) {
      try (CloseStack rest = this) {
        release.run();
      }
    }
  }
}
