package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.standstill.LostHost;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells the user when a host with extended leases falls silent, and when it answers again. */
final class LostHosts {
  /** The hosts that were lost at the last poll. */
  private List<LostHost> reported = List.of();

  private long polledAt;
  private long watchingSince;

  /** Returns a sentence for each host that was lost or has come back since the last poll. */
  List<String> changes(JobSnapshot job) {
    // After a pause or a restart of this process, workers need a moment to be heard again.
    long moment = job.spec().shortLeaseMillis() * 2 / 3;
    watchingSince = job.now() - polledAt > moment ? job.now() : watchingSince;
    polledAt = job.now();
    if (job.now() - watchingSince < moment) {
      return List.of();
    }
    List<String> sentences = new ArrayList<>();
    List<LostHost> lost = LostHost.all(job);
    for (LostHost host : lost) {
      if (!isAmong(host, reported)) {
        sentences.add(host.describe());
      }
    }
    for (LostHost host : reported) {
      if (!isAmong(host, lost) && anyAnswers(job, host.workers())) {
        sentences.add(host.name() + " answers again.");
      }
    }
    reported = lost;
    return sentences;
  }

  /** Other workers on the same host do not count, because they may have answered all along. */
  private static boolean anyAnswers(JobSnapshot job, List<RegisteredWorker> lost) {
    Set<String> ids = lost.stream().map(it -> it.info().id()).collect(Collectors.toSet());
    return job.workers().stream().anyMatch(it -> ids.contains(it.info().id()) && !job.isSilent(it));
  }

  private static boolean isAmong(LostHost host, List<LostHost> hosts) {
    return hosts.stream().anyMatch(it -> it.name().equals(host.name()));
  }

  /** Returns a sentence for each host whose items a run that is stopping could not stop. */
  static List<String> leftRunning(JobSnapshot job) {
    return LostHost.overdue(job).stream()
        .map(it ->
            "%s does not answer, and may go on running %s.".formatted(it.name(), it.holding()))
        .toList();
  }
}
