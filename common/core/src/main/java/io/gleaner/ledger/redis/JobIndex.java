package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.Ledger;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The names of the submitted Jobs in one Redis. In a cluster it lies in another slot than the Jobs,
 * so it is only a hint: an entry is written before its Job is created or reopened, and removed
 * after the Job has been deleted. An entry may therefore name a Job that does not exist.
 *
 * <p>This class is thread-safe. Its methods throw a transient {@link
 * io.gleaner.failure.GleanerException} if Redis does not reply, and can then be called again.
 */
public final class JobIndex {
  /** The name of the keyspace, which no Job can have. */
  static final String KEYSPACE = "submitted:index";

  private static final int PAGE = 1_000;
  private static final String SCRIPT = PackagedFile.text(JobIndex.class, "index.lua");

  private final Link link;
  private final byte[][] keys;

  /** Identifies one Job among all that have had its name. */
  public record Entry(String job, String uid) {}

  /**
   * An entry with the time of its last change, in microseconds. Every change gives it another
   * stamp.
   */
  public record Stamped(Entry entry, long stamp) {}

  /**
   * Some entries of the index.
   *
   * @param indexId changes if Redis loses the index; 0 until the first entry is added
   * @param nowMicros the time on the clock of the stamps
   */
  public record Page(long indexId, long nowMicros, List<Stamped> entries) {
    /** Returns whether more entries may follow the last one. */
    public boolean isFull() {
      return entries.size() == PAGE;
    }

    /** Returns the stamp of the last entry, which must exist. */
    public long lastStamp() {
      return entries.getLast().stamp();
    }
  }

  JobIndex(Link link) {
    this.link = link;
    this.keys =
        Stream.of("all-10", "due-10", "all", "due", "meta", "hints")
            .map(link.keys::named)
            .toArray(byte[][]::new);
  }

  /** Adds the entry of a Job that is about to be created, without waking the workers. */
  public void reserve(Entry entry) {
    run("reserve", text(entry));
  }

  /** Adds an entry, or makes it due again with a new stamp, and wakes the workers. */
  public void add(Entry entry) {
    run("add", text(entry));
  }

  /** Works like {@link #add}, and returns only when the entry would survive a crash of Redis. */
  public void addDurably(Entry entry) {
    link.await(link.callDurably(it -> it.script(SCRIPT, keys, words("add", text(entry)))));
  }

  /** Reads the entries that have become due at or after a time, in the order of their stamps. */
  public Page dueSince(long micros) {
    return page(run("due", Long.toString(micros)));
  }

  /** Reads the entries that were first added before a time, the newest first. */
  public Page newestBefore(long micros) {
    return page(run("newest", Long.toString(micros)));
  }

  /** Makes an entry due again after a delay, unless it has changed since it was read. */
  public void postpone(Stamped seen, Duration delay) {
    postpone(seen, TimeUnit.MICROSECONDS.convert(delay));
  }

  /**
   * Records that a Job needs no worker any more, unless its entry has changed since it was read.
   */
  public void settle(Stamped seen) {
    postpone(seen, -1);
  }

  private void postpone(Stamped seen, long micros) {
    run("postpone", text(seen.entry()), Long.toString(seen.stamp()), Long.toString(micros));
  }

  /** Works like {@link #add} for a Job that is to be deleted, even if Redis is out of memory. */
  public void addForDeletion(Entry entry) {
    run("addForDeletion", text(entry));
  }

  /** Removes the entry of a Job that has been deleted. */
  public void remove(Entry entry) {
    run("remove", text(entry));
  }

  /** Removes a due entry for which there is no Job, unless it has changed since it was read. */
  public void removeUnchanged(Stamped seen) {
    run("remove", text(seen.entry()), Long.toString(seen.stamp()));
  }

  /** Calls {@link Ledger.Hints#changed} after additions, until the returned action is run. */
  public Runnable subscribe(Ledger.Hints listener) {
    var _ = link.receiveHints();
    link.subscribe(listener);
    return () -> link.unsubscribe(listener);
  }

  private ReplyFields run(String... words) {
    return new ReplyFields(link.await(link.call(it -> it.script(SCRIPT, keys, words(words)))));
  }

  private static byte[][] words(String... words) {
    return Stream.of(words).map(word -> Bytes.utf8(word).array()).toArray(byte[][]::new);
  }

  private static String text(Entry entry) {
    return entry.job() + " " + entry.uid();
  }

  private static Page page(ReplyFields in) {
    return new Page(in.number(), in.number(), in.all(JobIndex::stamped));
  }

  private static Stamped stamped(ReplyFields in) {
    String[] words = in.text().split(" ", 2);
    return new Stamped(new Entry(words[0], words[1]), Math.abs(in.number()));
  }
}
