package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.SingleQuotes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A host of a Job, with those of its workers that do not answer but hold extended leases. */
public record LostHost(JobSnapshot job, String name, List<RegisteredWorker> workers) {
  /** Returns the hosts whose workers have been silent for a whole lease, in the order of names. */
  public static List<LostHost> all(JobSnapshot job) {
    return holders(job, job::isSilent);
  }

  /** Like {@link #all}, but also counts workers whose heartbeat is only overdue. */
  public static List<LostHost> overdue(JobSnapshot job) {
    return holders(job, worker -> true);
  }

  private static List<LostHost> holders(JobSnapshot job, Predicate<RegisteredWorker> wanted) {
    return job.workers().stream()
        .filter(worker -> worker.heldItems() > 0 && wanted.test(worker))
        .collect(Collectors.groupingBy(it -> it.info().host(), TreeMap::new, Collectors.toList()))
        .entrySet()
        .stream()
        .map(host -> new LostHost(job, host.getKey(), host.getValue()))
        .toList();
  }

  /** Returns a sentence that says what the host holds, and for how long. */
  public String describe() {
    boolean othersAnswer =
        job.responsiveWorkers().stream().anyMatch(it -> it.info().host().equals(name));
    return "%s does not answer, and holds %s."
        .formatted(othersAnswer ? "a worker on " + name : name, holding());
  }

  /** Returns a phrase such as "4 items until 12:00:00 (in 3 min)". */
  public String holding() {
    long items = workers.stream().mapToLong(RegisteredWorker::heldItems).sum();
    long until = workers.stream().mapToLong(RegisteredWorker::heldUntil).max().orElseThrow();
    long left = until - job.now();
    String pattern = left < TimeUnit.DAYS.toMillis(1) ? "HH:mm:ss" : "yyyy-MM-dd HH:mm";
    String time =
        DateTimeFormatter.ofPattern(pattern, Locale.US)
            .format(Instant.ofEpochMilli(until).atZone(ZoneId.systemDefault()));
    return "%s until %s (in %s)".formatted(Texts.count(items, "item"), time, Texts.about(left));
  }

  String declareDeadCommand() {
    String word = name.matches("[\\w.@:-]+") ? name : SingleQuotes.quote(name);
    return "gleaner declare-dead %s %s".formatted(job.job(), word);
  }
}
