package io.gleaner.api;

import java.util.ArrayDeque;
import java.util.Deque;

/** Things to release in the reverse order of their creation, each even if another one fails. */
final class Resources implements AutoCloseable {
  private final Deque<Runnable> releases = new ArrayDeque<>();

  synchronized void add(Runnable release) {
    releases.push(release);
  }

  @Override
  public synchronized void close() {
    Runnable release = releases.poll();
    if (release != null) {
      try (Resources rest = this) {
        release.run();
      }
    }
  }
}
