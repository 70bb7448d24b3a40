package io.gleaner.coordinator.store;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.durable.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * What a {@link ResultLog} has from the Jobs that had this one's name before, and whose list this
 * one has in another version. In the log indexes and numbers go on behind theirs; in each ledger
 * they begin at 0.
 *
 * @param uid of the Job that the log was begun for: every line has it
 * @param count where this Job's indexes and numbers begin in the log
 * @param bytes how long the log was
 * @param shown up to where it was printed by runs that came to their end
 * @param standing which of the earlier items are done and in the present list, by index
 */
public record EarlierResults(String uid, long count, long bytes, long shown, BitSet standing) {
  /** Those of a Job that is the first of its name. */
  public static EarlierResults none(String uid) {
    return new EarlierResults(uid, 0, 0, 0, new BitSet());
  }

  /** Reads what {@link #json} has written to a file; if there is none, there are no results. */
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

  /** All of it as one JSON text. */
  public String json() {
    ObjectNode json = new JsonMapper().createObjectNode().put("uid", uid).put("count", count);
    json.put("bytes", bytes).put("shown", shown).put("standing", standing.toByteArray());
    return json.toString();
  }

  boolean has(long index) {
    return index < count;
  }

  /** Whether an outcome in the log is of the present list, as far as they know. */
  boolean stands(long index) {
    return !has(index) || standing.get(Math.toIntExact(index));
  }
}
