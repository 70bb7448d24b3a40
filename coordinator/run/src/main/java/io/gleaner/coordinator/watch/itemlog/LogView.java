package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogListener;
import io.gleaner.itemlog.LogReader;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Note;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Shows the logs that a {@link LogQuery} selects, and follows them. Not thread-safe.
 *
 * <p>Whether an attempt has failed, and which of an item's attempts came first, is known only after
 * their output has been read. So one pass over the logs finds the attempts, and further passes
 * print them. That keeps all output out of memory.
 */
public final class LogView {
  private final LogSource source;
  private final LogQuery query;
  private final LogOutput out;
  private final LogReader scout;
  private final List<Pass> passes = new ArrayList<>();

  /** The matching attempts that have no ending yet, and are not known to be lost. */
  private final Set<LoggedAttempt> open = new HashSet<>();

  private final Set<LoggedAttempt> lost = new HashSet<>();

  /** The attempts that the scout has selected, and that no pass prints yet. */
  private final Set<LoggedAttempt> found = new HashSet<>();

  private boolean shownAny;

  /** Creates a view that has not read anything. */
  public LogView(LogSource source, LogQuery query, LogOutput out) {
    this.source = source;
    this.query = query;
    this.out = out;
    this.scout = new LogReader(source.folder(), this::scout);
    if (!needsSelection()) {
      passes.add(new Pass(this::matches, Long.MAX_VALUE));
    }
  }

  /**
   * Shows what is new.
   *
   * @param leases supplies the Job's current leases. An attempt without a lease or an ending was
   *     lost with its worker.
   */
  public void update(LogFeed feed, Supplier<List<LeasedItem>> leases) {
    scout.poll(feed);
    if (!open.isEmpty()) {
      List<LeasedItem> held = leases.get();
      List<LoggedAttempt> unleased = open.stream().filter(it -> !isLeased(it, held)).toList();
      // An attempt's ending is stored before its lease is returned.
      scout.poll(feed);
      unleased.stream().filter(open::contains).forEach(this::lose);
    }
    startPasses();
    passes.forEach(pass -> pass.poll(feed));
    passes.removeIf(Pass::isOver);
  }

  /** Returns true if a matching attempt was running at the last update. */
  public boolean hasRunningAttempts() {
    return !open.isEmpty();
  }

  /** Returns true if any attempt has been shown. */
  public boolean hasShownAny() {
    return shownAny;
  }

  /** Shows the unfinished lines of the attempts that are still running. Call it last. */
  public void finish() {
    passes.forEach(pass -> pass.printing.values().forEach(text -> text.leave(true)));
  }

  private boolean matches(LoggedAttempt attempt) {
    return query.matches(attempt) && source.listed().test(attempt);
  }

  private boolean needsSelection() {
    return query.item() != null || query.failedOnly();
  }

  private @Nullable LogListener scout(LoggedAttempt attempt) {
    if (!matches(attempt)) {
      return null;
    }
    open.add(attempt);
    if (query.item() != null && !query.failedOnly()) {
      found.add(attempt);
    }
    return new Watcher(
        null,
        ending -> {
          if (open.remove(attempt) && query.failedOnly() && ending.status() != Status.SUCCEEDED) {
            found.add(attempt);
          }
        });
  }

  private void lose(LoggedAttempt attempt) {
    open.remove(attempt);
    lost.add(attempt);
    if (query.failedOnly()) {
      found.add(attempt);
    }
  }

  private static boolean isLeased(LoggedAttempt attempt, List<LeasedItem> leases) {
    return leases.stream()
        .filter(lease -> lease.worker().equals(attempt.worker()))
        .anyMatch(lease -> lease.index() == attempt.index() || Chunk.is(lease.index()));
  }

  private void startPasses() {
    if (query.item() != null) {
      found.stream()
          .sorted(Comparator.comparingLong(LoggedAttempt::token))
          .forEach(attempt -> passes.add(new Pass(attempt::equals, 1)));
    } else if (!found.isEmpty()) {
      passes.add(new Pass(Set.copyOf(found)::contains, found.size()));
    }
    found.clear();
  }

  /** Reads the logs from their start, and prints some of the attempts. */
  private final class Pass {
    private final Predicate<LoggedAttempt> wanted;
    private final LogReader reader = new LogReader(source.folder(), this::listener);
    private final Map<LoggedAttempt, AttemptText> printing = new LinkedHashMap<>();

    /** How many of the wanted attempts have not appeared yet. */
    private long missing;

    Pass(Predicate<LoggedAttempt> wanted, long count) {
      this.wanted = wanted;
      this.missing = count;
    }

    void poll(LogFeed feed) {
      reader.poll(feed);
      for (AttemptText text : List.copyOf(printing.values())) {
        if (lost.contains(text.attempt)) {
          printing.remove(text.attempt);
          text.leave(false);
        }
      }
    }

    boolean isOver() {
      return missing <= 0 && printing.isEmpty();
    }

    private @Nullable LogListener listener(LoggedAttempt attempt) {
      if (!wanted.test(attempt)) {
        return null;
      }
      missing--;
      shownAny = true;
      AttemptText text =
          query.item() == null
              ? AttemptText.prefixed(attempt, source.label().apply(attempt), out)
              : AttemptText.alone(attempt, source.label().apply(attempt), out);
      printing.put(attempt, text);
      return new Watcher(text, ending -> printing.remove(attempt));
    }
  }

  /** Passes a log on to a listener, if there is one, and then reports its ending. */
  private record Watcher(@Nullable LogListener next, Consumer<Ending> whenEnded)
      implements LogListener {
    @Override
    public void output(LogStream stream, Bytes bytes) {
      if (next != null) {
        next.output(stream, bytes);
      }
    }

    @Override
    public void skipped(LogStream stream, long count) {
      if (next != null) {
        next.skipped(stream, count);
      }
    }

    @Override
    public void noted(Note note) {
      if (next != null) {
        next.noted(note);
      }
    }

    @Override
    public void ended(Ending ending) {
      if (next != null) {
        next.ended(ending);
      }
      whenEnded.accept(ending);
    }
  }
}
