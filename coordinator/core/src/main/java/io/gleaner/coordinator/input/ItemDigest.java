package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.jvm.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * A running 64-bit checksum over a sequence of items, including their lengths. It uses two CRCs
 * because it only has to detect mistakes, and SHA-256 took half of the filler's time. Not
 * thread-safe.
 */
public final class ItemDigest {
  private final Checksum[] sums = {new CRC32(), new CRC32C()};
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
  private long count;

  /** Returns the 32-byte SHA-256 digest of some bytes. */
  public static byte[] sha256(Bytes bytes) {
    return Sha256.newDigest().digest(bytes.array());
  }

  /** Adds the next item to the checksum. */
  public void add(Bytes item) {
    length.putInt(0, item.size());
    for (Checksum sum : sums) {
      sum.update(length.array(), 0, Integer.BYTES);
      sum.update(item.array(), 0, item.size());
    }
    count++;
  }

  /** Returns how many items have been added. */
  public long count() {
    return count;
  }

  /** Returns the checksum of the items so far. */
  public long checksum() {
    return sums[0].getValue() << Integer.SIZE | sums[1].getValue();
  }

  /** Returns the checksum of the items so far, as 16 hexadecimal digits. */
  String hex() {
    return mark().digest();
  }

  /** Returns the number and the checksum of the items so far. */
  public HighWaterMark mark() {
    return HighWaterMark.of(count, checksum());
  }

  /**
   * How far a Job has been filled: the number of published items and their checksum. The ledger
   * stores it, so that a later run can continue from there and can verify that its input is the
   * same.
   */
  public record HighWaterMark(long items, String digest) {
    /**
     * Release 0.1.0-SNAPSHOT (2026-11-28) stored a SHA-256 of the same bytes instead. The next mark
     * replaces it.
     */
    private static final int SHA_256_DIGITS = 64;

    /** Returns the mark for a number of items and their {@link ItemDigest#checksum}. */
    public static HighWaterMark of(long items, long checksum) {
      return new HighWaterMark(items, HexFormat.of().toHexDigits(checksum));
    }

    /**
     * Reads the items up to the mark off a cursor that stands at the first one, and returns their
     * digest, to be carried on with. A configuration error if they are not those of the first run.
     */
    public ItemDigest check(ItemCursor cursor) {
      ItemDigest read = new ItemDigest();
      MessageDigest sha256 = digest.length() == SHA_256_DIGITS ? Sha256.newDigest() : null;
      while (read.count < items) {
        WorkItem item = cursor.next();
        if (item == null) {
          throw new OtherInputException(
              "it has " + read.count + " items, and " + items + " were taken.");
        }
        read.add(item.body());
        if (sha256 != null) {
          sha256.update(read.length.array());
          sha256.update(item.body().array());
        }
      }
      String found = sha256 == null ? read.hex() : HexFormat.of().formatHex(sha256.digest());
      // A mark of zero items has no digest to compare.
      if (items > 0 && !found.equals(digest)) {
        throw new OtherInputException("something differs among its first " + items + " items.");
      }
      return read;
    }
  }
}
