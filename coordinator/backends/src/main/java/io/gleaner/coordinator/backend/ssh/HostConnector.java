package io.gleaner.coordinator.backend.ssh;

import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one host connected, on a thread of its own. A host that is down or was lost is tried again
 * with growing pauses, or every few seconds while it holds leases. One that has never worked and
 * needs the user's attention is given up.
 */
final class HostConnector {
  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofSeconds(30));

  private static final Duration PAUSE_WITH_LEASES = Duration.ofSeconds(2);

  /** What is known about the host. */
  sealed interface State {}

  /** The first attempt is under way, or a later one has got past the login. */
  record Starting() implements State {}

  record Up(HostConnection connection) implements State {}

  /** The host is being tried again. */
  record Down(String reason) implements State {}

  /** The host is not tried again in this run. */
  record LeftOut(String reason) implements State {}

  /** One attempt to connect to the host. */
  @FunctionalInterface
  interface Attempt {
    /**
     * Connects, or throws.
     *
     * @param started receives each ssh process as soon as it exists
     * @param loggedIn is called after the login
     */
    HostConnection connect(Consumer<SshProcess> started, Runnable loggedIn)
        throws HostFailure, InterruptedException;
  }

  private final SshHost host;
  private final Attempt attempt;
  private final BooleanSupplier holdsLeases;
  private final Notices notices;
  private final StopSignal closed = new StopSignal();
  private final Thread thread;
  private volatile State state = new Starting();
  private volatile @Nullable SshProcess ssh;
  private volatile boolean answered;
  private volatile boolean unreachable;

  // These belong to the connector's thread.
  private boolean hasWorked;
  private boolean denied;
  private int failures;
  private String lastReason = "";

  HostConnector(SshHost host, Attempt attempt, BooleanSupplier holdsLeases, Notices notices) {
    this.host = host;
    this.attempt = attempt;
    this.holdsLeases = holdsLeases;
    this.notices = notices;
    this.thread = DaemonThreads.named("ssh " + host.name()).newThread(this::run);
  }

  void start() {
    thread.start();
  }

  State state() {
    return state;
  }

  /** Returns true once a login has succeeded, or has failed for a reason that the user is told. */
  boolean hasAnswered() {
    return answered;
  }

  /** Returns whether the host fell silent or could not be reached, with no login since. */
  boolean isUnreachable() {
    return unreachable;
  }

  /** Ends the connection or the attempt to make one, and tries no more. It does not wait. */
  synchronized void close() {
    closed.request();
    if (state instanceof Up up) {
      up.connection().close();
    } else {
      thread.interrupt();
      killSsh();
    }
  }

  /** Waits until the host has removed its scratch files after {@link #close}, if it was up. */
  void awaitClosed(Duration timeout) {
    if (state instanceof Up) {
      Background.join(thread, timeout);
    }
  }

  private void run() {
    try {
      do {
        try {
          serve(attempt.connect(this::started, this::loggedIn));
        } catch (HostFailure failure) {
          failed(failure);
        } catch (GleanerException e) {
          failed(new HostFailure(Kind.UNFIT, String.valueOf(e.getMessage())));
        } finally {
          killSsh();
        }
      } while (state instanceof Down && closed.pause(nextPause()));
    } catch (InterruptedException e) {
      // The connector was closed while it waited for its turn.
    } catch (RuntimeException e) {
      failed(new HostFailure(Kind.REFUSED, "internal error: " + e));
    }
  }

  /** Denied logins are never repeated quickly, because that could get this machine banned. */
  private Duration nextPause() {
    Duration pause = PAUSES.after(++failures, ThreadLocalRandom.current().nextDouble());
    return holdsLeases.getAsBoolean() && !denied
        ? Collections.min(List.of(pause, PAUSE_WITH_LEASES))
        : pause;
  }

  private synchronized void started(SshProcess process) {
    ssh = process;
    if (closed.requested()) {
      process.kill();
    }
  }

  private void loggedIn() {
    unreachable = false;
    answered = true;
    state = new Starting();
  }

  private void killSsh() {
    SshProcess process = ssh;
    if (process != null) {
      process.kill();
    }
  }

  private void serve(HostConnection connection) {
    answered = true;
    synchronized (this) {
      state = new Up(connection);
      if (closed.requested()) {
        connection.close();
      }
    }
    if (failures > 0) {
      tell("%s is %s.".formatted(host.name(), hasWorked ? "back" : "reachable now"));
    }
    hasWorked = true;
    denied = false;
    lastReason = "";
    long began = System.nanoTime();
    // The loss is reported for each of the host's workers.
    String reason = connection.awaitEnd();
    unreachable = connection.silence().compareTo(HostPool.SILENCE_AT_END) >= 0;
    state = new Down(reason);
    if (System.nanoTime() - began > PAUSES.most().toNanos()) {
      failures = 0;
    }
  }

  private void failed(HostFailure failure) {
    String reason = failure.reason();
    denied = failure.kind == Kind.NEEDS_USER;
    unreachable |= failure.kind == Kind.UNREACHABLE && !closed.requested();
    boolean proven = hasWorked || holdsLeases.getAsBoolean();
    // A host that has worked may refuse logins for a while, as it does when it restarts.
    if (failure.kind == Kind.UNREACHABLE || (proven && failure.kind != Kind.REFUSED)) {
      if (!reason.equals(lastReason)) {
        tell("%s is not available, and will be tried again: %s.".formatted(host.name(), reason));
      }
      lastReason = reason;
      state = new Down(reason);
    } else {
      state = new LeftOut(reason);
    }
    answered = true;
  }

  private void tell(String sentence) {
    if (!closed.requested()) {
      notices.say(sentence);
    }
  }
}
