package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.FailingHost;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The run's side of keeping items away from bad hosts. It tells the ledger whether more hosts are
 * starting, and tells the user and the pool which hosts the ledger has paused or left out.
 */
final class BadHosts {
  /** A shorter pause is not announced, because a list whose items fail everywhere causes some. */
  private static final long ANNOUNCE_PAUSE_MILLIS = 4_000;

  private final JobSession session;
  private final Notices notices;
  private final Map<String, Long> pausedSince = new HashMap<>();
  private final Set<String> announced = new HashSet<>();
  private final Set<String> leftOut = new HashSet<>();

  /** The hosts that are left out and not on trial, so that the pool keeps no workers there. */
  private final Set<String> unused = new HashSet<>();

  private boolean expecting;

  BadHosts(JobSession session, Notices notices) {
    this.session = session;
    this.notices = notices;
  }

  /** Gives every host another chance, because it may have been repaired since an earlier run. */
  void begin() {
    session.asLeader(LedgerRequest.ForgetHosts::new);
  }

  void reconcile(JobSnapshot job, WorkerPool pool) {
    if (!job.ended() && pool.expectsHosts(job) != expecting) {
      expecting = !expecting;
      session.asLeader(token -> new LedgerRequest.ExpectHosts(token, expecting));
    }
    pausedSince.keySet().retainAll(job.failingHosts().stream().map(FailingHost::name).toList());
    for (FailingHost host : job.failingHosts()) {
      if (host.leftOut()) {
        leaveOut(host, pool);
      } else if (host.onTrial()
          || job.now()
              >= pausedSince.computeIfAbsent(host.name(), name -> job.now())
                  + ANNOUNCE_PAUSE_MILLIS) {
        announcePause(host);
      }
    }
    Set<String> cleared = new HashSet<>(leftOut);
    job.failingHosts().stream()
        .filter(FailingHost::leftOut)
        .map(FailingHost::name)
        .forEach(cleared::remove);
    for (String host : cleared) {
      leftOut.remove(host);
      notices.say("%s is no longer left out, and gets items again.".formatted(host));
      readmit(host, pool);
    }
  }

  private void leaveOut(FailingHost host, WorkerPool pool) {
    String reason = "items fail there and succeed elsewhere. " + lastError(host);
    if (leftOut.add(host.name())) {
      notices.say("%s is left out of this run: %s".formatted(host.name(), reason));
    }
    if (host.onTrial()) {
      readmit(host.name(), pool);
    } else if (unused.add(host.name())) {
      pool.leaveOut(host.name(), reason);
    }
  }

  private void readmit(String host, WorkerPool pool) {
    if (unused.remove(host)) {
      pool.readmit(host);
    }
  }

  private void announcePause(FailingHost host) {
    if (announced.add(host.name())) {
      notices.say(
          "items keep failing on %s, so it is paused while other hosts take over. %s"
              .formatted(host.name(), lastError(host)));
    }
  }

  private static String lastError(FailingHost host) {
    return "Its last error: " + Texts.reason(host.error(), host.errorTail());
  }
}
