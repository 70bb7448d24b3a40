package io.gleaner.faults.check;

import io.gleaner.faults.evidence.EventKind;
import io.gleaner.faults.evidence.Evidence;
import io.gleaner.faults.evidence.JournalEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds every takeover in the journal. */
public final class Takeovers {
  private static final long AFTERMATH_MILLIS = 1_000;

  private final Evidence evidence;
  private final List<JournalEvent> events;

  private Takeovers(Evidence evidence) {
    this.evidence = evidence;
    this.events = evidence.events();
  }

  public static List<Takeover> of(Evidence evidence) {
    return new Takeovers(evidence).find();
  }

  private List<Takeover> find() {
    List<Takeover> found = new ArrayList<>();
    for (JournalEvent gone : events) {
      Takeover.Way way = way(gone);
      if (way != null) {
        runningAt(gone)
            .forEach((index, token) -> next(way, gone, index, token).ifPresent(found::add));
      }
    }
    return found;
  }

  private Takeover.@Nullable Way way(JournalEvent event) {
    return switch (event.kind()) {
      case KILLED, SUICIDE -> {
        boolean launched =
            evidence.of(EventKind.GONE).stream().anyMatch(e -> e.worker().equals(event.worker()));
        boolean seen = launched && !event.detail().equals(JournalEvent.WITH_HOST);
        yield seen ? Takeover.Way.WATCHED : Takeover.Way.UNWATCHED;
      }
      case FROZEN ->
          evidence.isLocal(event.worker()) ? Takeover.Way.FROZEN_LOCAL : Takeover.Way.FROZEN;
      case START,
          TICK,
          LEFT,
          PAUSED,
          SAVED,
          END,
          QUIT,
          BEGAN,
          EXIT,
          GONE,
          ASKED,
          THAWED,
          CANCEL,
          CANCELLED,
          SCALE,
          FAULT,
          HEALED,
          OVER ->
          null;
    };
  }

  /**
   * Returns the index and token of each item that the event's worker was running at that moment.
   */
  private Map<Integer, Long> runningAt(JournalEvent moment) {
    Map<Integer, Long> running = new HashMap<>();
    for (JournalEvent event : events.subList(0, moment.line())) {
      if (event.worker().equals(moment.worker())) {
        if (event.kind() == EventKind.START) {
          running.put(event.index(), event.token());
        } else if (event.kind() == EventKind.END) {
          running.remove(event.index(), event.token());
        }
      }
    }
    // Leave out the items that have been started again since.
    for (JournalEvent event : events.subList(0, moment.line())) {
      Long token = running.get(event.index());
      if (event.kind() == EventKind.START && token != null && event.token() > token) {
        running.remove(event.index());
      }
    }
    return running;
  }

  private Optional<Takeover> next(Takeover.Way way, JournalEvent gone, int index, long token) {
    Optional<JournalEvent> start =
        events.stream()
            .filter(e -> e.line() > gone.line() && e.kind() == EventKind.START)
            .filter(e -> e.index() == index && e.token() > token)
            .findFirst();
    // A frozen worker that is thawed in time may continue the item itself.
    if (start.isEmpty() || start.get().worker().equals(gone.worker())) {
      return Optional.empty();
    }
    long at = start.get().millis();
    return Optional.of(
        new Takeover(
            way != Takeover.Way.WATCHED && mayHaveGrown(token, gone) ? Takeover.Way.EXTENDED : way,
            index,
            at - gone.millis(),
            at - freeSlot(gone, lastOtherStart(gone, start.get()), start.get()),
            alone(gone, start.get())));
  }

  private boolean mayHaveGrown(long token, JournalEvent gone) {
    return evidence.workload().leasesGrow()
        && evidence.of(EventKind.START).stream()
            .anyMatch(start ->
                start.token() == token && gone.millis() - start.millis() > evidence.leaseMillis());
  }

  /**
   * Returns the last start on another worker between the two events, or {@code from} if there is
   * none.
   */
  private JournalEvent lastOtherStart(JournalEvent from, JournalEvent until) {
    return events.subList(from.line(), until.line()).stream()
        .filter(e -> e.kind() == EventKind.START && !e.worker().equals(from.worker()))
        .reduce(from, (first, second) -> second);
  }

  /**
   * Returns the first time, from the event {@code last} on, at which another worker had a free
   * slot. A slot that was free earlier may have been taken by that start.
   */
  private long freeSlot(JournalEvent gone, JournalEvent last, JournalEvent until) {
    WorkerActivity workers = new WorkerActivity(evidence.concurrency());
    for (JournalEvent event : events.subList(0, until.line())) {
      workers.see(event);
      if (event.line() >= last.line() && workers.free(gone.worker())) {
        return event.millis();
      }
    }
    return until.millis();
  }

  /**
   * Returns how long a healed fault can still delay items. A restarted Redis grants nothing for one
   * lease, and the workers must reconnect.
   */
  private long aftermath(JournalEvent healed) {
    return healed.detail().equals(JournalEvent.SERVERS)
        ? 2 * evidence.leaseMillis()
        : AFTERMATH_MILLIS;
  }

  /**
   * Returns true if nothing but the loss of the worker can have delayed the item. With backup
   * attempts it is always false, because the journal cannot tell a takeover from a backup.
   */
  private boolean alone(JournalEvent gone, JournalEvent start) {
    if (evidence.speculates()) {
      return false;
    }
    Map<Integer, Long> active = new HashMap<>();
    Set<Integer> touched = new HashSet<>();
    for (JournalEvent event : events.subList(0, start.line())) {
      if (event.kind() == EventKind.FAULT) {
        active.put(event.index(), event.millis());
      } else if (event.kind() == EventKind.HEALED) {
        active.remove(event.index());
        if (event.millis() >= gone.millis() - aftermath(event)) {
          touched.add(event.index());
        }
      }
      boolean otherSuicide = event.kind() == EventKind.SUICIDE && event.line() != gone.line();
      if (otherSuicide && event.millis() >= gone.millis() - AFTERMATH_MILLIS) {
        touched.add(-1);
      }
    }
    touched.addAll(active.keySet());
    return !tookMessages(gone, start)
        && !delayed(gone, start)
        && !mayBeIsolated(gone, start)
        && touched.size() <= (gone.kind() == EventKind.SUICIDE ? 0 : 1);
  }

  /**
   * Returns true if a fault may have removed the item's message from the queue. Only the audit
   * brings such an item back, after all other items are done.
   */
  private boolean tookMessages(JournalEvent gone, JournalEvent start) {
    long began =
        events.stream()
            .filter(e -> e.kind() == EventKind.START && e.index() == start.index())
            .filter(e -> e.line() < gone.line() && e.worker().equals(gone.worker()))
            .mapToLong(JournalEvent::millis)
            .max()
            .orElse(gone.millis());
    return evidence.of(EventKind.HEALED).stream()
        .filter(e -> e.detail().equals(JournalEvent.QUEUE) && e.line() < start.line())
        .anyMatch(e -> e.millis() >= began - 2 * evidence.leaseMillis());
  }

  /**
   * Returns true if the item may have been lost twice: it then waits until a whole worker is free.
   */
  private boolean mayBeIsolated(JournalEvent gone, JournalEvent start) {
    return evidence.concurrency() > 1
        && evidence.of(EventKind.START).stream()
                .filter(e -> e.index() == start.index() && e.line() < gone.line())
                .count()
            > 1;
  }

  /**
   * Returns true if the item had failed before, so that its next attempt waits for a back-off delay
   * or a retry.
   */
  private boolean delayed(JournalEvent gone, JournalEvent start) {
    return evidence.fates().doomed().contains(start.index())
        && events.stream()
            .filter(e -> e.kind() == EventKind.START && e.index() == start.index())
            .anyMatch(e -> e.line() < gone.line() && e.attempt() > 1);
  }
}
