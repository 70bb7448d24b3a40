package io.gleaner.faults.evidence;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Everything that was recorded about one run.
 *
 * @param items the number of items of the Job
 * @param leaseMillis the Job's lease
 * @param concurrency how many items a worker runs at once
 * @param speculates whether a running item may get a backup attempt on another worker
 * @param workload whether the Job has long items
 * @param remote whether the workers run on SSH hosts
 * @param boundMillis how long the Job may take to end after the last fault has healed
 * @param fates the expected outcome of items that always fail
 * @param events the journal
 * @param results the results that all coordinators have written
 * @param deliveries what each coordinator had delivered when it exited
 * @param files the name and content of everything that the Job has put into the output folder
 * @param harmedFiles the user's files that are gone or have changed
 * @param ledger the ledger's state at the end
 * @param left the Job's processes that are still alive after every worker has exited
 */
public record Evidence(
    int items,
    long leaseMillis,
    int concurrency,
    boolean speculates,
    Workload workload,
    boolean remote,
    long boundMillis,
    Fates fates,
    List<JournalEvent> events,
    List<Result> results,
    List<Delivery> deliveries,
    Map<String, String> files,
    List<String> harmedFiles,
    LedgerEnd ledger,
    List<String> left) {
  public Evidence {
    events = List.copyOf(events);
    results = List.copyOf(results);
    deliveries = List.copyOf(deliveries);
    files = Map.copyOf(files);
    harmedFiles = List.copyOf(harmedFiles);
    left = List.copyOf(left);
  }

  /** Returns the events of one kind, in order. */
  public List<JournalEvent> of(EventKind kind) {
    return events.stream().filter(event -> event.kind() == kind).toList();
  }

  /** Returns true if a fault has tried to cancel the item. */
  public boolean mayBeCancelled(int index) {
    return events.stream()
        .anyMatch(event -> event.kind() == EventKind.CANCEL && event.index() == index);
  }

  /** Returns true if a coordinator launched this worker on its own machine. */
  public boolean isLocal(String worker) {
    return !remote
        && of(EventKind.BEGAN).stream().noneMatch(event -> event.worker().equals(worker));
  }

  /** Returns the exits of all processes whose exit code is known. */
  public List<JournalEvent> ends() {
    return events.stream()
        .filter(event -> event.kind() == EventKind.EXIT || event.kind() == EventKind.GONE)
        .filter(event -> event.detail().matches("\\d+"))
        .toList();
  }

  /** Returns true if the ledger has the expected verdict. */
  public boolean decided() {
    return ledger.phase().equals(fates.phase());
  }

  /** Returns the first exit with code 0 of a worker or a coordinator. */
  public Optional<JournalEvent> firstSuccess() {
    return verdicts().filter(event -> event.detail().equals("0")).findFirst();
  }

  /**
   * Returns the first exit with a verdict in each generation of the Job. Exits during a retry are
   * left out, because the Job may be reopened at any moment of it.
   */
  public List<Verdict> firstVerdicts() {
    List<Verdict> first = new ArrayList<>();
    int from = 0;
    for (Span retrying : retrySpans()) {
      between(from, retrying.from()).ifPresent(first::add);
      from = retrying.until();
    }
    between(from, Integer.MAX_VALUE).ifPresent(first::add);
    return first;
  }

  /** Returns the number of successful retries of dead letters. */
  public int retries() {
    return (int) retrySpans().stream().filter(span -> span.until() < Integer.MAX_VALUE).count();
  }

  private Optional<Verdict> between(int from, int until) {
    return verdicts()
        .filter(exit -> exit.line() >= from && exit.line() < until)
        .findFirst()
        .map(exit -> new Verdict(exit, until));
  }

  /** Returns the journal lines of each retry, from its first call to the call that succeeded. */
  private List<Span> retrySpans() {
    List<Span> spans = new ArrayList<>();
    int from = -1;
    for (JournalEvent event : events) {
      if (!event.worker().startsWith(JournalEvent.RETRY)) {
        continue;
      }
      if (event.kind() == EventKind.BEGAN && from < 0) {
        from = event.line();
      } else if (event.kind() == EventKind.EXIT && event.detail().equals("0")) {
        spans.add(new Span(from, event.line()));
        from = -1;
      }
    }
    if (from >= 0) {
      spans.add(new Span(from, Integer.MAX_VALUE));
    }
    return spans;
  }

  private Stream<JournalEvent> verdicts() {
    return ends().stream()
        .filter(event -> event.detail().equals("0") || event.detail().equals("3"))
        .filter(event -> !event.worker().startsWith(JournalEvent.RETRY));
  }

  /**
   * A process exit that reports the Job's verdict, with code 0 or 3.
   *
   * @param until the journal line from which the Job may have been reopened
   */
  public record Verdict(JournalEvent exit, int until) {}

  private record Span(int from, int until) {}
}
