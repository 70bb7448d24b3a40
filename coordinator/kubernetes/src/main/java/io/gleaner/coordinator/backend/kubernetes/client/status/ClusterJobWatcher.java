package io.gleaner.coordinator.backend.kubernetes.client.status;

import io.gleaner.coordinator.backend.kubernetes.TerminatedPod;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Polls a Kubernetes Job about once a second on its own thread. It reports each worker that ends or
 * is lost, and each problem that keeps pods from running, once.
 */
public final class ClusterJobWatcher implements AutoCloseable {
  private final Supplier<ClusterJobSnapshot> look;
  private final Predicate<String> knownDead;
  private final PoolListener listener;
  private final Thread thread = DaemonThreads.named("gleaner-cluster").newThread(this::looking);
  private final Set<String> ended = new HashSet<>();
  private final Set<String> told = new HashSet<>();
  private final Semaphore wake = new Semaphore(0);
  private volatile ClusterJobSnapshot snapshot = ClusterJobSnapshot.NONE;
  private volatile boolean seen;
  private volatile boolean closed;

  /** Creates a watcher. {@code knownDead} accepts the pods whose death was reported otherwise. */
  public ClusterJobWatcher(
      Supplier<ClusterJobSnapshot> look, Predicate<String> knownDead, PoolListener listener) {
    this.knownDead = knownDead;
    this.look = look;
    this.listener = listener;
  }

  public void start() {
    thread.start();
  }

  /** Returns the result of the latest successful poll. */
  public ClusterJobSnapshot snapshot() {
    return snapshot;
  }

  /** Returns true once a poll has succeeded. */
  public boolean seen() {
    return seen;
  }

  /** Makes the next poll happen at once. */
  public void lookAgain() {
    wake.release();
  }

  private void looking() {
    boolean reachable = true;
    while (!closed) {
      try {
        take(look.get());
        if (!reachable) {
          listener.line("", "the cluster answers again.");
        }
        reachable = true;
      } catch (GleanerException e) {
        // Closing interrupts a request, which the client reports as a broken connection.
        if (reachable && !closed) {
          listener.line("", e.getMessage() + again(e));
        }
        reachable = false;
      }
      try {
        wake.tryAcquire(interval(snapshot).toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** A large Job is polled less often, because each poll lists all its pods. */
  public static Duration interval(ClusterJobSnapshot snapshot) {
    return Duration.ofMillis(1000 + 5L * snapshot.pods().size());
  }

  /** Returns the sentence that announces the retry. The workers do not depend on being watched. */
  private static String again(GleanerException e) {
    return e.kind() == ErrorKind.TRANSIENT
        ? " Trying again until it works; the workers keep running."
        : " Trying again.";
  }

  private void take(ClusterJobSnapshot now) {
    for (PodState pod : now.pods()) {
      pod.terminated()
          .filter(end -> ended.add(pod.name()))
          .ifPresent(end -> reportEnd(pod, end.getExitCode()));
    }
    reportLostPods(now);
    now.problems().stream()
        // The pool ends the run with a fatal problem.
        .filter(problem -> !problem.fatal() && told.add(problem.key()))
        .forEach(problem -> listener.line("", problem.advice().forUserOf(listener.frontEnd())));
    snapshot = now;
    seen = true;
  }

  private void reportEnd(PodState pod, int exitCode) {
    if (pod.deleted()) {
      listener.gone(pod.name(), TerminatedPod.DELETED);
    } else if (pod.killedForMemory()) {
      listener.ranOutOfMemory(pod.name(), exitCode);
    } else {
      listener.exited(pod.name(), exitCode);
    }
  }

  /**
   * Reports pods that were running and are now gone or failed without an exit code. They may be on
   * a lost node.
   */
  private void reportLostPods(ClusterJobSnapshot now) {
    Set<String> accountedFor =
        now.pods().stream()
            .filter(pod -> !pod.ended() || pod.terminated().isPresent())
            .map(PodState::name)
            .collect(Collectors.toSet());
    for (PodState pod : snapshot.pods()) {
      if (pod.running()
          && !pod.ended()
          && !accountedFor.contains(pod.name())
          && !knownDead.test(pod.name())) {
        listener.contactLost(pod.name(), "its pod was removed before an exit code was seen");
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
