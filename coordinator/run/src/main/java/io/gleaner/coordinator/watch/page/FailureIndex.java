package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.watch.statistics.FailedItems;
import io.gleaner.coordinator.watch.statistics.FailureCause;
import io.gleaner.coordinator.watch.statistics.FailureGroups;
import io.gleaner.coordinator.watch.statistics.FailureGroups.Group;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Knows the name and the cause of each failed item of a Job, so that they can be grouped, searched
 * and paged. It reads each dead letter once, and spreads a large number of them over several
 * updates. Thread-safe.
 */
public final class FailureIndex {
  private static final int LETTERS_PER_CALL = 500;

  /** This limit leaves most of the heap to the rest of the process. */
  private static final long MAX_ENTRIES = Runtime.getRuntime().maxMemory() / 1_500;

  /** With more failed items than this, a listing is followed by a pause ten times as long. */
  private static final int CHEAP_TO_LIST = 10_000;

  /** Selects failed items. */
  public sealed interface Choice {}

  /**
   * Selects the items of a {@link FailedItems.Cause}.
   *
   * @param heading the heading that the cause must still have, or an empty text for any
   */
  public record OfCause(long first, String heading) implements Choice {}

  /** Selects the item with this index. */
  public record OneItem(long index) implements Choice {}

  /** Selects the item with this number, and those whose text or cause contains this text. */
  public record Matching(String text) implements Choice {}

  /**
   * A part of the selected items.
   *
   * @param from how many of them come before this part
   */
  public record Page(int total, int from, List<FailureRow> items) {}

  /** The {@code text} is the item's name, and the beginning of the item if that differs. */
  private record Entry(long index, String text, FailureCause cause) {}

  private final JobSession session;
  private final ItemNames names;

  /** New failures are appended, so they do not move the page that somebody is reading. */
  private final Map<Long, Entry> entries = new LinkedHashMap<>();

  private BitSet listed = new BitSet();

  /** The indexes whose entries are up to date. An outdated entry is shown until it is replaced. */
  private final BitSet current = new BitSet();

  private List<Long> countsWhenListed = List.of();
  private long generation;
  private StopSignal listingDue = new StopSignal(Duration.ZERO);
  private List<Group<Entry>> groups = List.of();
  private FailedItems overview = FailedItems.NONE;

  FailureIndex(JobSession session, ItemNames names) {
    this.session = session;
    this.names = names;
  }

  /** Catches up with the Job until {@code enough} is requested, and returns what is known then. */
  synchronized FailedItems update(JobSnapshot job, StopSignal enough) {
    boolean hasChanged = list(job);
    BitSet unread = (BitSet) listed.clone();
    unread.andNot(current);
    if (isFull()) {
      listed.stream().filter(index -> !entries.containsKey((long) index)).forEach(unread::clear);
    }
    while (!unread.isEmpty()) {
      List<Long> next = unread.stream().limit(LETTERS_PER_CALL).asLongStream().boxed().toList();
      session.forEachDeadLetter(next, letter -> entries.put(letter.index(), entry(letter)));
      for (long index : next) {
        unread.clear(Math.toIntExact(index));
        current.set(Math.toIntExact(index));
      }
      hasChanged = true;
      if (enough.requested() || isFull()) {
        break;
      }
    }
    if (hasChanged) {
      regroup();
    }
    return overview;
  }

  private boolean isFull() {
    return entries.size() >= MAX_ENTRIES;
  }

  /** Lists the failed items if they may have changed, and returns whether any entry has gone. */
  private boolean list(JobSnapshot job) {
    List<Long> counts = List.of(job.generation(), job.failed(), job.done());
    boolean mayWait = job.failed() > CHEAP_TO_LIST && !job.ended() && !listingDue.requested();
    if (counts.equals(countsWhenListed) || mayWait) {
      return false;
    }
    long began = System.nanoTime();
    listed = job.failed() == 0 ? new BitSet() : session.failedItems();
    listingDue = new StopSignal(Duration.ofNanos(10 * (System.nanoTime() - began)));
    countsWhenListed = counts;
    if (generation != job.generation()) {
      // The Job has been reopened, so any item may have failed again for another reason.
      generation = job.generation();
      current.clear();
    }
    current.and(listed);
    return entries.keySet().removeIf(index -> !listed.get(Math.toIntExact(index)));
  }

  private void regroup() {
    groups = FailureGroups.of(List.copyOf(entries.values()), Entry::cause);
    List<FailedItems.Cause> causes =
        groups.stream()
            .map(it ->
                new FailedItems.Cause(
                    it.members().getFirst().index(),
                    it.heading(),
                    it.members().size(),
                    it.isRest()))
            .toList();
    overview = new FailedItems(causes, entries.size(), isFull(), System.nanoTime());
  }

  private Entry entry(NumberedDeadLetter numbered) {
    Bytes body = numbered.letter().body();
    int length = FailureRow.MAX_NAME_LENGTH;
    String name = names.name(body, length);
    String beginning =
        OneLine.of(
            Bytes.wrap(Arrays.copyOf(body.array(), Math.min(body.size(), length))).text(), length);
    return new Entry(
        numbered.index(),
        name.equals(beginning) ? name : name + "\n" + beginning,
        FailureCause.of(numbered.letter()));
  }

  /**
   * Reads up to {@code size} of the selected items in full. If fewer than {@code from} are left, it
   * returns the last page.
   */
  public synchronized Page page(Choice choice, int from, int size) {
    List<Long> all = select(choice);
    int start = from < all.size() ? from : Math.max(0, all.size() - 1) / size * size;
    List<FailureRow> items = new ArrayList<>();
    session.forEachDeadLetter(
        all.subList(start, Math.min(all.size(), start + size)),
        letter -> {
          items.add(FailureRow.of(letter, positionOf(letter.index()), names));
          Entry known = entries.get(letter.index());
          if (known != null && !known.equals(entry(letter))) {
            // Another process has retried this item between two updates, and perhaps others too.
            current.clear();
          }
        });
    return new Page(all.size(), start, List.copyOf(items));
  }

  /**
   * Reads the first items of each cause, about {@code limit} in all, by the cause's first index.
   */
  synchronized Map<Long, Page> samples(int limit) {
    Map<Long, Page> samples = new HashMap<>();
    for (FailedItems.Cause cause : overview.causes()) {
      Choice choice = new OfCause(cause.first(), cause.heading());
      samples.put(cause.first(), page(choice, 0, limit / overview.causes().size()));
    }
    return samples;
  }

  /**
   * Retries the selected items, or throws a configuration error if there are none.
   *
   * @param retry gets their indexes, of which there is at least one, and returns the outcome
   */
  public String retry(Choice choice, Function<List<Long>, String> retry) {
    List<Long> indexes = select(choice);
    GleanerException.refuseIf(
        indexes.isEmpty(), "The failed items have changed meanwhile, so nothing was retried.");
    try {
      return retry.apply(indexes);
    } finally {
      readAgain(indexes);
    }
  }

  private synchronized void readAgain(List<Long> indexes) {
    indexes.forEach(index -> current.clear(Math.toIntExact(index)));
    countsWhenListed = List.of();
  }

  /** Returns the position by which commands name the item with an index. */
  public long positionOf(long index) {
    return session.positions().positionOf(index);
  }

  private synchronized List<Long> select(Choice choice) {
    return switch (choice) {
      case OneItem(long index) -> isListed(index) ? List.of(index) : List.of();
      case Matching(String text) -> search(text.strip().toLowerCase(Locale.ROOT));
      case OfCause(long first, String heading) ->
          groups.stream()
              .filter(group -> group.members().getFirst().index() == first)
              .filter(group -> heading.isEmpty() || heading.equals(group.heading()))
              .flatMap(group -> group.members().stream().map(Entry::index))
              .toList();
    };
  }

  private List<Long> search(String text) {
    long numbered =
        text.matches("[1-9][0-9]{0,17}")
            ? session.positions().indexOf(Long.parseLong(text) - 1).orElse(-1)
            : -1;
    Stream<Long> matching =
        entries.values().stream()
            .filter(it ->
                (it.text() + "\n" + it.cause().text()).toLowerCase(Locale.ROOT).contains(text))
            .map(Entry::index)
            .filter(index -> index != numbered);
    return Stream.concat(Stream.of(numbered).filter(this::isListed), matching).toList();
  }

  private boolean isListed(long index) {
    return index >= 0 && index < listed.length() && listed.get((int) index);
  }
}
