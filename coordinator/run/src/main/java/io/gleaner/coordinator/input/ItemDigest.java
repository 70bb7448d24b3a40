package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;

/**
 * A running checksum over items, each behind its length: the cuts count too. Two CRCs make its 64
 * bits; it is to notice a mistake, not a forgery, and SHA-256 took half of the filler's time. For
 * one thread.
 */
public final class ItemDigest {
  private final Checksum[] sums = {new CRC32(), new CRC32C()};
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
  private long count;

  /** The SHA-256 of one item, or whatever else must not be taken for another: 32 bytes. */
  public static byte[] sha256(Bytes bytes) {
    return newSha256().digest(bytes.array());
  }

  private static MessageDigest newSha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Takes the next item in. */
  public void add(Bytes item) {
    length.putInt(0, item.size());
    for (Checksum sum : sums) {
      sum.update(length.array());
      sum.update(item.array());
    }
    count++;
  }

  /** How many items were taken in. */
  public long count() {
    return count;
  }

  /** The digest of the items so far, as 16 hexadecimal digits; more items may follow. */
  String hex() {
    return HexFormat.of().toHexDigits(sums[0].getValue() << Integer.SIZE | sums[1].getValue());
  }

  /** The mark behind everything that was taken in. */
  public HighWaterMark mark() {
    return new HighWaterMark(count, hex());
  }

  /**
   * How far a Job was filled: how many items are published, and their {@link ItemDigest#hex}. The
   * ledger keeps it, so that another run can go on from there and only from the same input.
   */
  public record HighWaterMark(long items, String digest) {
    /** Release c732534 stored a SHA-256 of the same bytes instead. The next mark replaces it. */
    private static final int SHA_256_DIGITS = 64;

    /**
     * Reads the items up to the mark off a cursor that stands at the first one, and returns their
     * digest, to be carried on with. A configuration error if they are not those of the first run.
     */
    public ItemDigest check(ItemCursor cursor) {
      ItemDigest read = new ItemDigest();
      MessageDigest sha256 = digest.length() == SHA_256_DIGITS ? newSha256() : null;
      while (read.count < items) {
        WorkItem item = cursor.next();
        if (item == null) {
          throw otherInput("it has " + read.count + " items, and " + items + " were taken.");
        }
        read.add(item.body());
        if (sha256 != null) {
          sha256.update(read.length.array());
          sha256.update(item.body().array());
        }
      }
      String found = sha256 == null ? read.hex() : HexFormat.of().formatHex(sha256.digest());
      // Where nothing was taken, no digest was written down.
      if (items > 0 && !found.equals(digest)) {
        throw otherInput("something differs among its first " + items + " items.");
      }
      return read;
    }

    /** Refuses an input that is not that of the first run; a clause says how it differs. */
    public static GleanerException otherInput(String why) {
      return GleanerException.configuration(
          ("This is not the input that this job was started with: " + why)
              + " Give the same input to resume the job, --update to run what is new in this one, or"
              + " another --job for a new job.");
    }
  }
}
