package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.JobSummary.RegisteredWorker;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Tells the user about hosts that are silent while they hold extended leases. */
public final class LostHosts {
  /** The hosts that were lost at the last poll, with their silent workers. */
  private Map<String, List<RegisteredWorker>> reported = Map.of();

  private long polledAt;
  private long watchingSince;

  /** Returns a sentence for each host that was lost or has come back since the last poll. */
  public List<String> changes(JobSummary job) {
    // After a pause or a restart of this process, workers need a moment to be heard again.
    long moment = job.spec().shortLeaseMillis() * 2 / 3;
    watchingSince = job.now() - polledAt > moment ? job.now() : watchingSince;
    polledAt = job.now();
    if (job.now() - watchingSince < moment) {
      return List.of();
    }
    List<String> sentences = new ArrayList<>();
    Map<String, List<RegisteredWorker>> lost = holders(job, job::isSilent);
    lost.forEach(
        (host, workers) -> {
          if (!reported.containsKey(host)) {
            sentences.add(waiting(job, host, workers));
          }
        });
    reported.forEach(
        (host, workers) -> {
          if (!lost.containsKey(host) && anyAnswers(job, workers)) {
            sentences.add(host + " answers again.");
          }
        });
    reported = lost;
    return sentences;
  }

  /** Other workers on the same host do not count, because they may have answered all along. */
  private static boolean anyAnswers(JobSummary job, List<RegisteredWorker> lost) {
    Set<String> ids = lost.stream().map(it -> it.info().id()).collect(Collectors.toSet());
    return job.workers().stream().anyMatch(it -> ids.contains(it.info().id()) && !job.isSilent(it));
  }

  /** Returns a sentence for each host that is lost now. */
  public static List<String> describe(JobSummary job) {
    return holders(job, job::isSilent).entrySet().stream()
        .map(host -> waiting(job, host.getKey(), host.getValue()))
        .toList();
  }

  /** Returns a sentence for each host whose items a run that is stopping could not stop. */
  public static List<String> leftRunning(JobSummary job) {
    return holders(job, worker -> true).entrySet().stream()
        .map(
            host ->
                "%s does not answer, and may go on running %s."
                    .formatted(host.getKey(), holding(job, host.getValue())))
        .toList();
  }

  private static String waiting(JobSummary job, String host, List<RegisteredWorker> workers) {
    String word = host.matches("[\\w.@:-]+") ? host : "'" + host.replace("'", "'\\''") + "'";
    boolean partly =
        job.workers().stream().anyMatch(it -> it.info().host().equals(host) && !job.isSilent(it));
    return "%s does not answer, and holds %s. If you know that it is dead, end the wait with: gleaner declare-dead %s %s"
        .formatted(partly ? "a worker on " + host : host, holding(job, workers), job.job(), word);
  }

  private static Map<String, List<RegisteredWorker>> holders(
      JobSummary job, Predicate<RegisteredWorker> wanted) {
    return job.workers().stream()
        .filter(worker -> worker.heldItems() > 0 && wanted.test(worker))
        .collect(
            Collectors.groupingBy(
                worker -> worker.info().host(), TreeMap::new, Collectors.toList()));
  }

  private static String holding(JobSummary job, List<RegisteredWorker> workers) {
    long items = workers.stream().mapToLong(RegisteredWorker::heldItems).sum();
    long left =
        workers.stream().mapToLong(RegisteredWorker::heldUntil).max().orElseThrow() - job.now();
    String pattern = left < TimeUnit.DAYS.toMillis(1) ? "HH:mm:ss" : "yyyy-MM-dd HH:mm";
    String time =
        DateTimeFormatter.ofPattern(pattern, Locale.US)
            .format(Instant.now().plusMillis(left).atZone(ZoneId.systemDefault()));
    return "%s until %s (in %s)".formatted(Texts.count(items, "item"), time, Texts.about(left));
  }
}
