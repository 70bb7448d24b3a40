package io.gleaner.jvm;

import java.lang.ref.SoftReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Notices that the heap has been full. Any thread may then have got an {@link OutOfMemoryError},
 * which futures and libraries swallow, so a reply that was on its way may never arrive. This class
 * is thread-safe.
 */
public final class HeapWatch {
  private static final int ROOM_BYTES = 1 << 20;
  private static final long PAUSE_NANOS = 1_000_000_000;

  /** Keeps the compiler from removing the allocation. */
  @SuppressWarnings("UnusedVariable")
  private static volatile byte @Nullable [] room;

  /** The JVM clears all soft references before it throws. */
  private final SoftReference<Object> canary = new SoftReference<>(new Object());

  /**
   * Returns true if the heap has been full since this object was created. It allocates nothing. It
   * may also return true without cause, especially if it is seldom called.
   */
  public boolean hasBeenFull() {
    return canary.get() == null;
  }

  /** Waits until the heap has room, and clears the thread's interrupt status meanwhile. */
  public static void awaitRoom() {
    while (true) {
      try {
        room = new byte[ROOM_BYTES];
        room = null;
        return;
      } catch (OutOfMemoryError _) {
        Thread.interrupted();
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    }
  }
}
