package io.gleaner.coordinator.backend.kubernetes.client.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class ClusterJobWatcherTest {
  /** So many that it looks once in two minutes. */
  private static final int PODS = 24_000;

  private static final Pod POD =
      new PodBuilder()
          .withNewMetadata()
          .withName("a")
          .endMetadata()
          .withNewSpec()
          .addNewContainer()
          .withName("worker")
          .endContainer()
          .endSpec()
          .build();

  private final Semaphore begun = new Semaphore(0);
  private final Semaphore answered = new Semaphore(0);

  @Test
  void whoAsksDuringALookGetsAnotherOneAtOnce() throws InterruptedException {
    try (ClusterJobWatcher watcher =
        new ClusterJobWatcher(this::look, pod -> false, new Told(new ArrayList<>()))) {
      watcher.start();
      begun.acquire();
      watcher.lookAgain();
      answered.release();
      assertThat(begun.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      answered.release();
    }
  }

  @Test
  void aLookThatClosingCutsOffIsNoTrouble() throws InterruptedException {
    Told told = new Told(new ArrayList<>());
    CompletableFuture<Thread> looking = new CompletableFuture<>();
    ClusterJobWatcher watcher =
        new ClusterJobWatcher(
            () -> {
              looking.complete(Thread.currentThread());
              answered.acquireUninterruptibly();
              throw GleanerException.unreachable("It cannot be reached.", null);
            },
            pod -> false,
            told);
    watcher.start();
    Thread thread = looking.join();
    watcher.close();
    answered.release();
    thread.join();
    assertThat(told.lines()).isEmpty();
  }

  /** Waits for its answer, as a call does, whatever else wakes its thread. */
  private ClusterJobSnapshot look() {
    begun.release();
    answered.acquireUninterruptibly();
    LockSupport.parkNanos(1);
    return new ClusterJobSnapshot(null, Collections.nCopies(PODS, new PodState(POD)), List.of());
  }

  private record Told(List<String> lines) implements PoolListener {
    @Override
    public void contactLost(String workerId, String reason) {
      line(workerId, "lost: " + reason);
    }

    @Override
    public void exited(String workerId, int exitCode) {}

    @Override
    public void line(String workerId, String line) {
      lines.add(line);
    }
  }
}
