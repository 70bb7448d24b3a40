package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.item.Bytes;
import io.gleaner.notation.JobName;
import java.util.HexFormat;

/** Derives the names of the objects that a run creates beside its Kubernetes Job. */
public final class ClusterNames {
  /** A StatefulSet's name may have 52 characters, which is the strictest limit. */
  private static final int MAX_LENGTH = 52;

  private static final int HASH_BYTES = 4;

  private ClusterNames() {}

  /**
   * Returns a name that is valid for a Service. If the Job's name must be shortened, a hash of it
   * keeps the result unique.
   */
  public static String of(String prefix, JobName job) {
    String whole = prefix + "-" + job.value();
    if (whole.length() <= MAX_LENGTH) {
      return whole;
    }
    String hash = HexFormat.of().formatHex(ItemDigest.sha256(Bytes.utf8(whole)), 0, HASH_BYTES);
    return whole.substring(0, MAX_LENGTH - hash.length() - 1) + "-" + hash;
  }
}
