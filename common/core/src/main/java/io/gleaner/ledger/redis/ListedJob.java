package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.lettuce.core.KeyValue;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * What a list of all Jobs shows about one of them. It is read with plain commands, which cost Redis
 * far less than a summary. The commands are not atomic, so the counts of a running Job may
 * disagree.
 *
 * @param spec empty if another version of Gleaner has stored the Job, or if the spec is damaged
 * @param reason why the Job has failed; otherwise empty
 * @param failed the number of dead letters
 * @param createdAt see {@link JobSnapshot#createdAt}
 * @param endedAt see {@link JobSnapshot#endedAt}
 * @param awaitsCallback whether the Job has ended, and an {@code onEnd} has yet to return for it
 */
public record ListedJob(
    StoredJob stored,
    Optional<LedgerSpec> spec,
    String reason,
    long failed,
    long createdAt,
    long endedAt,
    boolean awaitsCallback) {
  private static final byte[][] FIELDS =
      Stream.of(
              "spec",
              "reason",
              "createdAt",
              "endedAt",
              "generation",
              "told",
              "callbackUntil",
              "endHolder",
              "endFailures")
          .map(name -> Bytes.utf8(name).array())
          .toArray(byte[][]::new);

  /** Reads a Job from the node that holds its keys; empty if there is none. */
  static CompletableFuture<Optional<ListedJob>> read(Connection connection, JobKeys keys) {
    CompletableFuture<Optional<StoredJob>> stored = StoredJob.read(connection, keys);
    CompletableFuture<List<KeyValue<byte[], byte[]>>> fields =
        connection.command(redis -> redis.hmget(keys.named("job"), FIELDS));
    CompletableFuture<Long> failed = connection.command(redis -> redis.hlen(keys.named("dead")));
    return CompletableFuture.allOf(stored, fields, failed)
        .thenApply(all -> stored.join().map(job -> of(job, fields.join(), failed.join())));
  }

  private static ListedJob of(StoredJob job, List<KeyValue<byte[], byte[]>> fields, long failed) {
    long endedAt = StoredJob.number(text(fields.get(3))).orElse(0);
    // As in lifecycle.lua, a time from before the Job was reopened does not count.
    boolean hasEndTime = job.phase() != Phase.ACTIVE && endedAt >= job.openedAt();
    boolean isHandled = text(fields.get(5)).equals(text(fields.get(4)));
    // Only a worker's attempt shows that a Job of 0.7.0 has a callback.
    boolean hasCallback =
        fields.subList(6, 9).stream().map(ListedJob::text).anyMatch(it -> !it.matches("0?"));
    return new ListedJob(
        job,
        job.isOlder() || job.isNewer() ? Optional.empty() : spec(fields.get(0)),
        text(fields.get(1)),
        failed,
        StoredJob.number(text(fields.get(2))).orElse(job.openedAt()),
        hasEndTime ? endedAt : 0,
        job.phase() != Phase.ACTIVE && hasCallback && !isHandled);
  }

  private static Optional<LedgerSpec> spec(KeyValue<byte[], byte[]> field) {
    try {
      Optional<LedgerSpec> spec = field.optional().map(LedgerBlobs::spec);
      // Damaged parameters must show here, and not when the list is printed.
      spec.ifPresent(LedgerSpec::keptItems);
      return spec;
    } catch (GleanerException e) {
      // One damaged Job must not hide the others.
      return Optional.empty();
    }
  }

  private static String text(KeyValue<byte[], byte[]> field) {
    return field.hasValue() ? Bytes.wrap(field.getValue()).text() : "";
  }
}
