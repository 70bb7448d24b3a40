package io.gleaner.coordinator.messages;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.util.Arrays;

/**
 * Remembers 64-bit fingerprints of logged messages: all those with an id in the current round, and
 * the latest million of any round. Not thread-safe.
 */
final class SeenMessages {
  private static final int MAX_RECENT = 1 << 20;
  private static final int FIRST_SIZE = 1 << 10;

  /** A hash table with linear probing, in which 0 marks a free slot. */
  private long[] idsOfRound = new long[FIRST_SIZE];

  private int idCount;

  /** A ring of the latest fingerprints. */
  private long[] recent = new long[FIRST_SIZE];

  private long added;

  /** The sorted fingerprints that {@link #recent} had when the consumer started. */
  private long[] redeliverable = {};

  /** Returns the fingerprint of an id, which may be empty, and a body. It is never 0. */
  static long fingerprint(String id, Bytes body) {
    long fingerprint = Fingerprint.add(Fingerprint.of(Bytes.utf8(id)), body);
    return fingerprint == 0 ? 1 : fingerprint;
  }

  void add(long fingerprint, boolean hasId) {
    if (added == recent.length && recent.length < MAX_RECENT) {
      recent = Arrays.copyOf(recent, 2 * recent.length);
    }
    recent[(int) (added++ % recent.length)] = fingerprint;
    if (hasId && !isInRound(fingerprint)) {
      if (idCount >= idsOfRound.length / 4 * 3) {
        long[] old = idsOfRound;
        idsOfRound = new long[2 * old.length];
        Arrays.stream(old).filter(each -> each != 0).forEach(each -> idsOfRound[slot(each)] = each);
      }
      idsOfRound[slot(fingerprint)] = fingerprint;
      idCount++;
    }
  }

  private int slot(long fingerprint) {
    int mask = idsOfRound.length - 1;
    int slot = (int) fingerprint & mask;
    while (idsOfRound[slot] != 0 && idsOfRound[slot] != fingerprint) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }

  /** Returns whether the current round has a message with this id and body. */
  boolean isInRound(long fingerprint) {
    return idsOfRound[slot(fingerprint)] != 0;
  }

  int idsInRound() {
    return idCount;
  }

  void forgetRound() {
    idsOfRound = new long[FIRST_SIZE];
    idCount = 0;
  }

  /** Prepares {@link #wasLoggedBefore} for a new consumer. */
  void beginConsumer() {
    redeliverable = Arrays.copyOf(recent, (int) Math.min(added, recent.length));
    Arrays.sort(redeliverable);
  }

  /** Returns whether an earlier consumer has logged such a message recently. */
  boolean wasLoggedBefore(long fingerprint) {
    return Arrays.binarySearch(redeliverable, fingerprint) >= 0;
  }
}
