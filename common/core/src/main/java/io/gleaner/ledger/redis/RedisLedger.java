package io.gleaner.ledger.redis;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.FailingHost;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ResultPage;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.StartReading;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.ledger.WriteConditions;
import io.gleaner.ledger.redis.ReplyDecoder.Answer;
import io.lettuce.core.KeyValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Job's ledger in Redis. It reconnects automatically. Requests that were in flight when a
 * connection broke fail with a transient error, and only the caller resends them. Data that can be
 * large is read with plain commands, so that no long script blocks the workers.
 */
public final class RedisLedger implements Ledger, LedgerReading, StartReading {
  private static final Logger LOG = LoggerFactory.getLogger(RedisLedger.class);
  private static final int MAX_INDEXES_PER_CALL = 1_000;

  /**
   * Limits the bytes of dead letters that one call returns. It is enough for ten items of the
   * maximum size.
   */
  private static final long MAX_DEAD_LETTER_BYTES = 80L << 20;

  private static final long MAX_FOUND_BYTES = 16L << 20;
  private static final int MAX_REPLY_BYTES = 4 << 20;

  private final String job;
  private final JobKeys keys;
  private final Link link;
  private final Runnable onClose;
  private final ClockWatch clock = new ClockWatch();
  private final RefusalWarning refusals = new RefusalWarning();
  private volatile String uid;

  RedisLedger(String job, String uid, Link link, Runnable onClose) {
    this.job = job;
    this.uid = uid;
    this.keys = link.keys;
    this.link = link;
    this.onClose = onClose;
  }

  /** Returns the uid that the requests name, or an empty text if it is not known yet. */
  public String uid() {
    return uid;
  }

  @Override
  public CompletionStage<LedgerReply> send(LedgerRequest request) {
    return ask(request)
        .whenComplete((answer, error) -> refusals.note(request, error))
        .thenApply(Answer::reply);
  }

  /** Sends a request like {@link #send}, and also returns the server's time. */
  CompletableFuture<Answer> ask(LedgerRequest request) {
    long askedAt = System.nanoTime();
    return send(RequestEncoder.encode(uid, request)).thenApply(raw -> decoded(raw, askedAt));
  }

  private Answer decoded(Object raw, long askedAt) {
    Answer answer = ReplyDecoder.decode(raw);
    long jumpSeconds = clock.jumpMillis(answer.nowMicros(), askedAt, System.nanoTime()) / 1_000;
    if (jumpSeconds > 0) {
      LOG.warn(
          "Redis' clock was set ahead by {} s, or this machine was suspended. Leases,"
              + " delays and deadlines will end that much earlier.",
          jumpSeconds);
    } else if (jumpSeconds < 0) {
      LOG.warn(
          "Redis' clock was set back by {} s. Leases, delays and deadlines are not affected.",
          -jumpSeconds);
    }
    if (answer.reply() instanceof LedgerReply.Opened opened) {
      uid = opened.uid();
    } else if (answer.reply() instanceof LedgerReply.Registered registered) {
      uid = registered.uid();
    }
    return answer;
  }

  @Override
  public CompletionStage<@Nullable Void> barrier() {
    return link.barrier();
  }

  @Override
  public CompletionStage<WriteConditions> serverState() {
    return link.call(it -> ServerStates.read(it, link.options.durability()));
  }

  @Override
  public void subscribe(Hints listener) {
    link.subscribe(listener);
  }

  @Override
  public void subscribeToResults(Runnable listener) {
    subscribe(
        new Hints() {
          @Override
          public void connected() {
            var _ =
                link.listen("results", message -> listener.run(), listener)
                    .whenComplete((subscribed, refused) -> listener.run());
          }
        });
  }

  @Override
  public ByteStreams streams() {
    return new RedisByteStreams(link, keys, () -> uid);
  }

  @Override
  public void close() {
    onClose.run();
  }

  @Override
  public Optional<JobSnapshot> summary() {
    ReplyFields in = read(new ScriptCall(LuaScript.SUMMARY, ""));
    long now = in.number() / 1_000;
    if (in.text().equals("none")) {
      return Optional.empty();
    }
    return Optional.of(
        new JobSnapshot(
            job,
            in.text(),
            in.number(),
            LedgerBlobs.spec(in.blob()),
            in.view(),
            in.flag(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.number(),
            in.text(),
            now,
            in.array().all(RedisLedger::worker).stream()
                .flatMap(Optional::stream)
                .sorted(Comparator.comparing(record -> record.info().id()))
                .toList(),
            in.number(),
            in.number(),
            in.array().all(ReplyFields::array).stream()
                .map(host -> FailingHost.of(host.text(), host.flag(), host.flag(), host.text()))
                .sorted(Comparator.comparing(FailingHost::name))
                .toList(),
            in.number(),
            new SoloWaiters(in.number(), in.array().all(ReplyFields::number), in.number()),
            in.number(),
            in.number(),
            submission(in.array())));
  }

  private static Optional<Submission> submission(ReplyFields in) {
    return in.more()
        ? Optional.of(
            new Submission(
                in.number(),
                in.array().all(ReplyFields::number),
                in.flag(),
                in.number(),
                in.number(),
                in.flag(),
                in.number(),
                in.number(),
                new Submission.End(in.number(), in.number(), in.number(), in.integer(), in.text())))
        : Optional.empty();
  }

  @Override
  public Optional<SubmittedInput> submittedInput() {
    byte[][] fields =
        Stream.of("uid", "parameters", "fingerprint")
            .map(name -> Bytes.utf8(name).array())
            .toArray(byte[][]::new);
    List<Bytes> values =
        command(redis -> redis.hmget(keys.named("job"), fields)).stream()
            .map(field -> field.hasValue() ? Bytes.wrap(field.getValue()) : Bytes.EMPTY)
            .toList();
    return Optional.of(
            new SubmittedInput(values.get(0).text(), values.get(1), values.get(2).text()))
        .filter(input -> !input.uid().isEmpty());
  }

  /** Reads one worker of a summary, or nothing if an older release wrote its record. */
  private static Optional<JobSnapshot.RegisteredWorker> worker(ReplyFields in) {
    String id = in.text();
    byte[] record = in.blob();
    long leases = in.number();
    long until = in.number();
    long chunks = in.number();
    return LedgerUpgrade.isOldWorker(record)
        ? Optional.empty()
        : Optional.of(LedgerBlobs.worker(id, record).holding(leases, until).withChunks(chunks));
  }

  @Override
  public ResultPage results(long from, long maxBytes) {
    ReplyFields in = read(new ScriptCall(LuaScript.RESULTS, "").number(from).number(maxBytes));
    in.number();
    String kind = in.text();
    long first = in.number();
    if (kind.equals("lost")) {
      throw GleanerException.permanent(
          ("%s uncollected results of job %s are missing from Redis, because the Job's"
                  + " keys were deleted or changed outside Gleaner. The affected items are unknown,"
                  + " so delete the Job and run it again")
              .formatted(first, job));
    }
    List<byte[]> blobs = in.array().all(ReplyFields::blob);
    return new ResultPage(
        // A chunk's results are stored as one value, which may begin before the requested position.
        ResultBlob.results(first, blobs).filter(result -> result.number() >= from),
        kind.equals("some")
            ? OptionalLong.of(first + blobs.stream().mapToLong(ResultBlob::count).sum())
            : OptionalLong.empty());
  }

  @Override
  public List<LeasedItem> leasedItems(int maxLeases) {
    byte[] leases = keys.named("leases");
    return command(redis -> redis.hlen(leases)) > maxLeases
        ? List.of()
        : Stream.concat(held(leases, false), held(keys.named("backups"), true)).toList();
  }

  @Override
  public Starts starts() {
    long lastAt = number("lastToken") / 1_000;
    long pacedUntil = Math.max(number("lastStart") + number("step"), number("pausedUntil")) / 1_000;
    byte[] histories = keys.named("histories");
    long retried =
        command(redis -> redis.hlen(histories)) > MAX_HISTORIES
            ? lastAt + number("maxDelay")
            : command(redis -> redis.hgetall(histories)).values().stream()
                // A history begins with "attempts notBefore".
                .mapToLong(value -> Long.parseLong(Bytes.wrap(value).text().split(" ", 3)[1]))
                .max()
                .orElse(0);
    return new Starts(lastAt, Math.max(Math.max(pacedUntil, number("settlingUntil")), retried));
  }

  /** Returns a field of the Job's hash (see job.lua), or 0 if there is no Job. */
  private long number(String field) {
    byte[] name = Bytes.utf8(field).array();
    KeyValue<byte[], byte[]> found = command(redis -> redis.hmget(keys.named("job"), name)).get(0);
    return found.hasValue() ? index(found.getValue()) : 0;
  }

  @Override
  public Backlog backlog(String jobUid) {
    Object raw = link.await(send(RequestEncoder.encode(jobUid, new LedgerRequest.ReadBacklog(0))));
    return ReplyDecoder.decode(raw).reply() instanceof LedgerReply.BacklogRead read
        ? read.backlog()
        : Backlog.EMPTY;
  }

  private Stream<LeasedItem> held(byte[] hash, boolean backup) {
    return command(redis -> redis.hgetall(hash)).entrySet().stream()
        // A lease is "token attempt expiresAt batch worker". The length check skips the backup
        // markers "wanted" and "spent".
        .filter(each -> each.getValue().length > "wanted".length())
        .map(each -> held(index(each.getKey()), Bytes.wrap(each.getValue()).text(), backup));
  }

  private static LeasedItem held(long index, String value, boolean backup) {
    String[] lease = value.split(" ", 5);
    // A token is the time of its grant, in microseconds.
    long since = Long.parseLong(lease[0]) / 1_000;
    return new LeasedItem(index, lease[4], Integer.parseInt(lease[1]), since, backup);
  }

  @Override
  public List<NumberedDeadLetter> deadLetters(long from, int max) {
    return deadLetters(indexes("dead").filter(index -> index >= from).sorted().limit(max).toList());
  }

  @Override
  public List<NumberedDeadLetter> deadLetters(List<Long> indexes) {
    return bodies(
        "d",
        indexes,
        MAX_DEAD_LETTER_BYTES,
        (i, letter) -> new NumberedDeadLetter(i, LedgerBlobs.deadLetter(letter)));
  }

  @Override
  public List<WorkItem> toRepublish() {
    List<Long> all = indexesAwaiting(PendingStep.REPUBLISH);
    return bodies(
        "r", all, MAX_DEAD_LETTER_BYTES, (index, body) -> new WorkItem(index, Bytes.wrap(body)));
  }

  @Override
  public List<Long> indexesAwaiting(PendingStep step) {
    String hash =
        switch (step) {
          case RETRY -> "dead";
          case REPUBLISH -> "republish";
          case CANCEL -> "cancelling";
        };
    return indexes(hash).sorted().toList();
  }

  @Override
  public List<WorkItem> found(long from, long to) {
    List<WorkItem> some = List.of();
    for (long at = from; at < to && some.isEmpty(); at += MAX_INDEXES_PER_CALL) {
      List<Long> next = LongStream.range(at, to).limit(MAX_INDEXES_PER_CALL).boxed().toList();
      some = bodies("f", next, MAX_FOUND_BYTES, RedisLedger::foundItem);
    }
    return some;
  }

  /**
   * Decodes a found item, which is stored as its finder's index in decimal, a space, and the body.
   */
  private static WorkItem foundItem(long index, byte[] value) {
    return new WorkItem(index, Bytes.latin1(Bytes.wrap(value).latin1().split(" ", 2)[1]));
  }

  /**
   * Reads and decodes the values of the given indexes from one of the hashes of {@code bodies.lua},
   * stopping once about {@code maxBytes} are read. Skips entries that were removed after the caller
   * listed the indexes.
   */
  private <T> List<T> bodies(
      String which, List<Long> indexes, long maxBytes, BiFunction<Long, byte[], T> decode) {
    List<T> bodies = new ArrayList<>();
    long bytes = 0;
    for (int at = 0; at < indexes.size() && bytes < maxBytes; ) {
      List<Long> next = indexes.subList(at, Math.min(indexes.size(), at + MAX_INDEXES_PER_CALL));
      ReplyFields in =
          read(
              new ScriptCall(LuaScript.BODIES, "")
                  .text(which)
                  .number(MAX_REPLY_BYTES)
                  .numbers(next));
      in.number();
      in.text();
      at += in.integer();
      for (var body : in.array().all(each -> Map.entry(index(each.blob()), each.blob()))) {
        bytes += body.getValue().length;
        bodies.add(decode.apply(body.getKey(), body.getValue()));
      }
    }
    return bodies;
  }

  @Override
  public BitSet settled() {
    // A retried item moves from "dead" to "republish" and later to "done". Reading in that order
    // avoids missing one that moves between two reads.
    BitSet settled = new BitSet();
    Stream.of("dead", "republish")
        .flatMap(this::indexes)
        .forEach(index -> settled.set(Math.toIntExact(index)));
    settled.or(done());
    return settled;
  }

  /** Returns the indexes of the items that have succeeded. */
  public BitSet done() {
    return Bitmaps.decode(command(redis -> redis.get(keys.named("done"))));
  }

  private Stream<Long> indexes(String hash) {
    return command(redis -> redis.hkeys(keys.named(hash))).stream().map(RedisLedger::index);
  }

  private static long index(byte[] text) {
    return Long.parseLong(Bytes.wrap(text).latin1());
  }

  private CompletableFuture<List<?>> send(ScriptCall call) {
    return link.call(it -> {
      if (call.script() == LuaScript.REGISTER) {
        prepareLeaseScripts(it);
      }
      return it.script(call.script().text(), keys.ofScripts(), call.arguments())
          .exceptionallyCompose(error -> explained(it, error));
    });
  }

  /**
   * Loads the scripts that claim, renew and commit before a worker has a lease. Later, uploading
   * one would delay the heartbeats behind it, and many workers would upload it at the same moment.
   */
  private void prepareLeaseScripts(Connection connection) {
    for (LuaScript script : List.of(LuaScript.EXCHANGE, LuaScript.RENEW, LuaScript.COMMIT_CHUNK)) {
      // No Job has an empty uid, so the script refuses this call after it has read the epoch.
      byte[][] arguments = new ScriptCall(script, "").number(0).arguments();
      connection.prepare(script.text(), keys.ofScripts(), arguments);
    }
  }

  /** Fails with the error, or with a clearer one if a newer version has stored the Job. */
  private CompletableFuture<List<?>> explained(Connection connection, Throwable error) {
    if (!RedisErrors.isOtherVersion(error)) {
      return CompletableFuture.failedFuture(error);
    }
    return StoredJob.read(connection, keys)
        .thenCompose(found -> {
          found.ifPresent(stored -> LedgerUpgrade.refuseIfNewer(job, stored));
          return CompletableFuture.failedFuture(error);
        });
  }

  private ReplyFields read(ScriptCall call) {
    return new ReplyFields(link.await(send(call)));
  }

  private <T> T command(Connection.Command<T> command) {
    return link.await(link.call(it -> it.command(command)));
  }
}
