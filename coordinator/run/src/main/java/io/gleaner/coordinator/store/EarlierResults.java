package io.gleaner.coordinator.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.disk.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * Describes the part of a {@link ResultLog} that earlier Jobs of the same name wrote, before {@code
 * --update} replaced their list. Each ledger counts indexes and numbers from 0, while the log
 * continues after those of the earlier Jobs.
 *
 * @param uid the uid of the Job that began the log, which every line carries
 * @param count the first index, and the first number, that belong to the current Job in the log
 * @param bytes the length of the log when the current Job began
 * @param shown the byte offset up to which runs that reached their end have printed the log
 * @param standing the indexes of the earlier items that are done and still in the current list
 */
public record EarlierResults(String uid, long count, long bytes, long shown, BitSet standing) {
  /** Returns the value for a Job that has no predecessor. */
  public static EarlierResults none(String uid) {
    return new EarlierResults(uid, 0, 0, 0, new BitSet());
  }

  /**
   * Reads a file written from {@link #json}. A missing file means that there are no earlier
   * results.
   */
  public static EarlierResults read(Path file, String uid) {
    if (!Files.exists(file)) {
      return none(uid);
    }
    try {
      JsonNode json = new JsonMapper().readTree(file.toFile());
      return new EarlierResults(
          json.path("uid").asText(),
          json.path("count").longValue(),
          json.path("bytes").longValue(),
          json.path("shown").longValue(),
          BitSet.valueOf(json.path("standing").binaryValue()));
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }

  /** Returns this value as JSON, for {@link #read}. */
  public String json() {
    ObjectNode json = new JsonMapper().createObjectNode().put("uid", uid).put("count", count);
    json.put("bytes", bytes).put("shown", shown).put("standing", standing.toByteArray());
    return json.toString();
  }

  boolean has(long index) {
    return index < count;
  }

  /** Returns whether the result with this index belongs to an item of the current list. */
  public boolean stands(long index) {
    return !has(index) || standing.get(Math.toIntExact(index));
  }
}
