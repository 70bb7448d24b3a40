package io.gleaner.faults.check;

import io.gleaner.faults.evidence.Delivery;
import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.Fates;
import io.gleaner.faults.evidence.JournalEvent;
import io.gleaner.faults.evidence.LedgerEnd;
import io.gleaner.faults.evidence.Result;
import io.gleaner.faults.evidence.Workload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds evidence for tests, one journal line at a time. The results and the ledger are consistent
 * with the journal unless the test changes them.
 */
final class Plot {
  static final long LEASE = 3_000;
  static final int ITEMS = 2;

  private final List<JournalEvent> events = new ArrayList<>();
  private final List<Result> results = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final Map<String, String> files = new HashMap<>();
  private final List<String> harmedFiles = new ArrayList<>();
  private final List<String> left = new ArrayList<>();
  private final Set<Integer> done = new HashSet<>(Set.of(0, 1));
  private Set<Integer> dead = Set.of();
  private Fates fates = Fates.NONE;
  private String phase = "COMPLETE";
  private long total = ITEMS;
  private long counted = ITEMS;
  private boolean speculates;
  private Workload workload = Workload.SHORT;
  private boolean remote;
  private long now;

  /** Returns a correct run, in which the workers a and b each run one item and exit with 0. */
  static Plot sound() {
    Plot plot = new Plot().began("a").began("b");
    plot.start("a", 0, 1, 10).start("b", 1, 1, 11);
    plot.end("a", 0, 1, 10).end("b", 1, 1, 11);
    return plot.exit("a", 0).exit("b", 0).over("ended");
  }

  Plot event(EventKind kind, String worker, int index, int attempt, long token, String detail) {
    return event(kind, worker, index, attempt, token, 0, detail);
  }

  private Plot event(
      EventKind kind, String worker, int index, int attempt, long token, long pid, String detail) {
    now += 10;
    events.add(
        new JournalEvent(events.size(), now, kind, worker, index, attempt, token, pid, detail));
    return this;
  }

  Plot event(EventKind kind, String worker) {
    return event(kind, worker, -1, 0, 0, "-");
  }

  Plot began(String worker) {
    return event(EventKind.BEGAN, worker);
  }

  Plot start(String worker, int index, int attempt, long token) {
    return event(EventKind.START, worker, index, attempt, token, "-");
  }

  Plot tick(String worker, int index, int attempt, long token) {
    return event(EventKind.TICK, worker, index, attempt, token, "-");
  }

  /** Adds the end of a handler whose outcome is committed. */
  Plot end(String worker, int index, int attempt, long token) {
    result(worker, index, attempt, token);
    return event(EventKind.END, worker, index, attempt, token, "0");
  }

  /** Adds the end of a handler whose outcome is refused. */
  Plot lateEnd(String worker, int index, int attempt, long token) {
    return event(EventKind.END, worker, index, attempt, token, "0");
  }

  Plot result(String worker, int index, int attempt, long token) {
    results.add(new Result(index, true, "uid", attempt, worker, token));
    return file(String.valueOf(index + 1), token + "\n" + token + "\n");
  }

  /** Sets an output file's content, or removes the file if the content is null. */
  Plot file(String name, @Nullable String content) {
    if (content == null) {
      files.remove(name);
    } else {
      files.put(name, content);
    }
    return this;
  }

  Plot exit(String worker, int code) {
    return event(EventKind.EXIT, worker, -1, 0, 0, Integer.toString(code));
  }

  /** Adds the exit of a coordinator with this pid. */
  Plot exit(String coordinator, long pid, int code) {
    return event(EventKind.EXIT, coordinator, -1, 0, 0, pid, Integer.toString(code));
  }

  /** Adds the exit of a worker that a coordinator launched. */
  Plot gone(String worker, int code) {
    return event(EventKind.GONE, worker, -1, 0, 0, Integer.toString(code));
  }

  Plot over(String how) {
    return event(EventKind.OVER, "-", -1, 0, 0, how);
  }

  Plot fault(int number) {
    return event(EventKind.FAULT, "-", number, 0, 0, "a_fault");
  }

  Plot healed(int number, String detail) {
    return event(EventKind.HEALED, "-", number, 0, 0, detail);
  }

  Plot after(long millis) {
    now += millis;
    return this;
  }

  Plot phase(String other) {
    phase = other;
    return this;
  }

  Plot total(long other) {
    total = other;
    return this;
  }

  Plot counted(long other) {
    counted = other;
    return this;
  }

  Plot notDone(int index) {
    done.remove(index);
    return this;
  }

  Plot dead(int index) {
    dead = Set.of(index);
    return this;
  }

  /** Allows backup attempts. */
  Plot speculates() {
    speculates = true;
    return this;
  }

  Plot workload(Workload other) {
    workload = other;
    return this;
  }

  /** Puts the workers on SSH hosts. */
  Plot remote() {
    remote = true;
    return this;
  }

  Plot fates(Fates other) {
    fates = other;
    return this;
  }

  /** Ends the run with both workers exiting with this code. */
  Plot exits(int code) {
    return exit("a", code).exit("b", code).over("ended");
  }

  Plot done(int index) {
    done.add(index);
    dead = Set.of();
    return this;
  }

  /** Adds the result of an item that has failed permanently. */
  Plot failure(String worker, int index, int attempt) {
    results.add(new Result(index, false, "uid", attempt, worker, 0));
    return this;
  }

  /** Records that a coordinator exited while the results file had these items. */
  Plot delivered(String coordinator, int code, Integer... items) {
    deliveries.add(new Delivery(coordinator, code, Set.of(items), false));
    return this;
  }

  /** Records that a coordinator exited after it had said that results are missing. */
  Plot reportedMissing(String coordinator, int code) {
    deliveries.add(new Delivery(coordinator, code, Set.of(0, 1), true));
    return this;
  }

  Plot harmed(String file) {
    harmedFiles.add(file);
    return this;
  }

  Plot left(String process) {
    left.add(process);
    return this;
  }

  Evidence evidence() {
    LedgerEnd ledger = new LedgerEnd(phase, "uid", total, counted, done, dead, 0);
    return new Evidence(
        ITEMS,
        LEASE,
        1,
        speculates,
        workload,
        remote,
        60_000,
        fates,
        events,
        results,
        deliveries,
        files,
        harmedFiles,
        ledger,
        left);
  }
}
