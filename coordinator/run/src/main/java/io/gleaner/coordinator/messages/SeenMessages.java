package io.gleaner.coordinator.messages;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/**
 * Remembers 64-bit fingerprints of logged messages: all those with an id in the current round, the
 * latest million of any round, and those whose acknowledgement the broker may have missed. Not
 * thread-safe.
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

  /** How many of the latest fingerprints have been added since the broker last confirmed. */
  private int unconfirmed;

  /** The messages with an id that a consumer may have logged without acknowledging them. */
  private final Set<Long> unacknowledged = new HashSet<>();

  /** Returns the fingerprint of an id, which may be empty, a body and an origin. It is never 0. */
  static long fingerprint(String id, Bytes body, LoggedDetails origin) {
    long fingerprint = Fingerprint.add(Fingerprint.of(Bytes.utf8(id)), body);
    if (!origin.routingKey().isEmpty() || !origin.deathQueues().isEmpty()) {
      fingerprint = Fingerprint.add(fingerprint, Bytes.utf8(origin.routingKey()));
      fingerprint = Fingerprint.add(fingerprint, Bytes.utf8(origin.deathQueues()));
    }
    return fingerprint == 0 ? 1 : fingerprint;
  }

  void add(long fingerprint, boolean hasId) {
    if (added == recent.length && recent.length < MAX_RECENT) {
      recent = Arrays.copyOf(recent, 2 * recent.length);
    }
    recent[(int) (added++ % recent.length)] = fingerprint;
    unconfirmed = Math.min(unconfirmed + 1, Window.MAX_MESSAGES);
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

  /** Notes that the broker has all acknowledgements of the current consumer. */
  void confirm() {
    unconfirmed = 0;
  }

  /** Notes that a consumer has ended without that confirmation. */
  void loseConsumer() {
    for (; unconfirmed > 0; unconfirmed--) {
      long fingerprint = recent[(int) ((added - unconfirmed) % recent.length)];
      if (isInRound(fingerprint)) {
        unacknowledged.add(fingerprint);
      }
    }
  }

  /** Returns whether such a message was logged, and the broker may lack its acknowledgement. */
  boolean mayBeUnacknowledged(long fingerprint) {
    return unacknowledged.contains(fingerprint);
  }

  /** Notes that the queue was emptied, so that whatever was unacknowledged has come again. */
  void forgetUnacknowledged() {
    unacknowledged.clear();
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
