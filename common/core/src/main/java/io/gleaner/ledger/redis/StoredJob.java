package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.Phase;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The facts about a Job that can be read in every layout of the ledger, without upgrading it.
 *
 * @param layout the version of the ledger's format; 0 for the release that stored no number
 * @param phase null if a newer layout has a phase that this version does not know
 * @param total the number of items, or -1 until the Job is sealed
 * @param attended true if a coordinator or a worker is registered
 * @param deliveredBeforeUpgrade present if the Job was begun in layout 0: how many results that
 *     release, which kept no copy of them, had already delivered
 */
public record StoredJob(
    String uid,
    long layout,
    @Nullable Phase phase,
    long done,
    long total,
    long openedAt,
    boolean attended,
    OptionalLong deliveredBeforeUpgrade) {
  /** The layout of a new Job that is not submitted. {@code lib/job.lua} has the same numbers. */
  public static final int CURRENT_LAYOUT = 11;

  /**
   * The layout of a new submitted Job. Those that 0.7.0 has submitted keep layout 9, which is the
   * highest that 0.7.0 accepts, so that its replicas can go on serving them.
   */
  public static final int SUBMITTED_LAYOUT = 10;

  /**
   * The layout of the other Jobs up to 0.7.0, which differs from the current one only in number.
   */
  private static final int OLDEST_READABLE_LAYOUT = 8;

  /** Returns true if a newer version of Gleaner stored the Job, so that this one cannot open it. */
  public boolean isNewer() {
    return layout > CURRENT_LAYOUT;
  }

  /** Returns true if the Job must be upgraded before this version can read it. */
  public boolean isOlder() {
    return layout < OLDEST_READABLE_LAYOUT;
  }

  /** Returns true if the Job must be upgraded before this version works on it. */
  boolean needsUpgrade() {
    return layout <= OLDEST_READABLE_LAYOUT;
  }

  /** Reads the Job whose keys a connection uses; empty if there is none. */
  static Optional<StoredJob> read(Link link) {
    return link.await(link.call(it -> read(it, link.keys)));
  }

  /** Reads a Job from the node that holds its keys; empty if there is none. */
  static CompletableFuture<Optional<StoredJob>> read(Connection connection, JobKeys keys) {
    byte[][] names =
        Stream.of(
                "uid layout phase doneCount total openedAt deliveredBeforeUpgrade leaderHolder"
                    .split(" "))
            .map(name -> Bytes.utf8(name).array())
            .toArray(byte[][]::new);
    return connection
        .command(redis -> redis.hmget(keys.named("job"), names))
        .thenCombine(
            connection.command(redis -> redis.hlen(keys.named("workers"))),
            (fields, workers) ->
                of(
                    fields.stream()
                        .map(field -> field.hasValue() ? Bytes.wrap(field.getValue()).text() : "")
                        .toList(),
                    workers > 0));
  }

  private static Optional<StoredJob> of(List<String> values, boolean hasWorkers) {
    if (values.get(0).isEmpty()) {
      return Optional.empty();
    }
    String layout = values.get(1);
    return Optional.of(
        new StoredJob(
            values.get(0),
            layout.isEmpty() ? 0 : number(layout).orElse(Long.MAX_VALUE),
            Stream.of(Phase.values())
                .filter(phase -> phase.name().equals(values.get(2)))
                .findFirst()
                .orElse(null),
            number(values.get(3)).orElse(0),
            number(values.get(4)).orElse(-1),
            number(values.get(5)).orElse(0),
            !values.get(7).isEmpty() || hasWorkers,
            number(values.get(6))));
  }

  static OptionalLong number(String text) {
    return text.matches("[0-9]{1,18}")
        ? OptionalLong.of(Long.parseLong(text))
        : OptionalLong.empty();
  }
}
