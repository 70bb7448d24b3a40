package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.AttemptId;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.DeadLetter;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.ResourceUsage;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.RetryPolicy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that values survive encoding and decoding, and that truncated values are rejected. */
class CodecProperties {
  private static final int RUNS = 2_000;

  @Test
  void everythingComesBackAsItWas() {
    for (long seed = 1; seed <= RUNS; seed++) {
      Random random = new Random(seed);
      Commit commit = commit(random);
      Commit other = commit(random);
      Origin origin = new Origin("w" + seed, random.nextBoolean() ? "" : "a höst");
      assertThat(ResultBlob.results(seed, ResultBlob.of(origin, List.of(commit, other))))
          .as("seed %d", seed)
          .containsExactly(result(seed, origin, commit), result(seed + 1, origin, other));
      DeadLetter letter = letter(random);
      assertThat(LedgerBlobs.deadLetter(encoded(letter))).as("seed %d", seed).isEqualTo(letter);
      LedgerSpec spec = spec(random);
      assertThat(LedgerBlobs.spec(LedgerBlobs.of(spec))).as("seed %d", seed).isEqualTo(spec);
      WorkerInfo info = worker(random);
      byte[] record = "17 1700000000000 ".getBytes(StandardCharsets.US_ASCII);
      byte[] described = LedgerBlobs.of(info);
      byte[] whole = Arrays.copyOf(record, record.length + described.length);
      System.arraycopy(described, 0, whole, record.length, described.length);
      assertThat(LedgerBlobs.worker(info.id(), whole))
          .as("seed %d", seed)
          .isEqualTo(new RegisteredWorker(info, 17, 1_700_000_000_000L));
    }
  }

  @Test
  void aCutOffBlobIsRefused() {
    for (long seed = 1; seed <= 200; seed++) {
      Random random = new Random(seed);
      refusedWhenCut(
          ResultBlob.of(new Origin("w", "h"), List.of(commit(random))),
          blob -> ResultBlob.results(0, blob),
          seed);
      refusedWhenCut(LedgerBlobs.of(spec(random)), LedgerBlobs::spec, seed);
    }
  }

  private static void refusedWhenCut(byte[] blob, Function<byte[], ?> decode, long seed) {
    for (int length = 1; length < blob.length; length++) {
      byte[] cut = Arrays.copyOf(blob, length);
      assertThatThrownBy(() -> decode.apply(cut))
          .as("seed %d, %d of %d bytes", seed, length, blob.length)
          .isInstanceOf(GleanerException.class);
    }
  }

  private static Commit commit(Random random) {
    AttemptOutcome.Kind[] kinds = AttemptOutcome.Kind.values();
    AttemptOutcome outcome =
        new AttemptOutcome(
                kinds[random.nextInt(kinds.length)],
                random.nextInt(),
                bytes(random),
                text(random),
                text(random),
                random.nextLong(),
                random.nextLong(),
                List.of(),
                OutputFile.NONE)
            .with(new OutputFile(bytes(random), bytes(random)));
    if (random.nextInt(4) == 0) {
      outcome = outcome.withOutput(Bytes.EMPTY, large(random));
    }
    if (random.nextInt(4) == 0) {
      outcome = outcome.with(new OutputFile(bytes(random), Bytes.EMPTY, large(random)));
    }
    if (random.nextBoolean()) {
      outcome =
          outcome.using(
              new ResourceUsage(
                  random.nextBoolean() ? -1 : random.nextLong() >>> 2, random.nextLong() >>> 2));
    }
    Grant grant = new Grant(random.nextLong() >>> 1, random.nextLong());
    return new Commit(grant, random.nextInt(), bytes(random), outcome, random.nextInt());
  }

  private static ItemResult result(long number, Origin origin, Commit commit) {
    AttemptOutcome outcome = commit.outcome();
    return new ItemResult(
        number,
        commit.grant().index(),
        commit.item(),
        commit.attempt(),
        origin.worker(),
        origin.host(),
        outcome.kind() == AttemptOutcome.Kind.DONE,
        outcome.exitCode(),
        outcome.startedAt(),
        outcome.durationMillis(),
        outcome.output(),
        outcome.error(),
        outcome.file(),
        List.of(),
        outcome.large(),
        outcome.usage());
  }

  private static LargeOutput large(Random random) {
    AttemptId attempt = new AttemptId(random.nextInt() >>> 1, random.nextLong() >>> 11);
    return new LargeOutput(
        attempt.name(LargeOutput.KIND, "stdout"), 1 + (random.nextLong() >>> 20));
  }

  private static DeadLetter letter(Random random) {
    List<FailedAttempt> failures =
        Stream.generate(() ->
                new FailedAttempt(
                    random.nextInt(),
                    text(random).replace(' ', '_'),
                    random.nextInt(),
                    random.nextLong(),
                    random.nextLong(),
                    text(random)))
            .limit(random.nextInt(4))
            .toList();
    return new DeadLetter(
        bytes(random), random.nextInt(), random.nextInt(), text(random), text(random), failures);
  }

  private static LedgerSpec spec(Random random) {
    long delay = random.nextInt(1_000_000);
    return Specs.paced(
        Specs.of(
            text(random),
            random.nextLong(),
            new RetryPolicy(
                1 + random.nextInt(1_000),
                delay,
                delay + random.nextInt(1_000),
                FailurePolicy.parse(random.nextBoolean() ? "" : "!0,1=FailJob 64-78=Wait:90s")),
            random.nextLong(),
            random.nextLong(),
            random.nextLong(),
            random.nextLong(),
            random.nextBoolean()),
        random.nextLong());
  }

  private static WorkerInfo worker(Random random) {
    return new WorkerInfo(
        "id",
        text(random),
        random.nextLong(),
        text(random),
        random.nextLong(),
        random.nextInt(),
        random.nextInt(),
        new TreeMap<>(Map.of(random.nextLong(), text(random))),
        text(random));
  }

  private static Bytes bytes(Random random) {
    byte[] content = new byte[random.nextInt(30)];
    random.nextBytes(content);
    return Bytes.wrap(content);
  }

  private static String text(Random random) {
    return random
        .ints(random.nextInt(12), 0, 0x2FFF)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  /** Encodes a dead letter as the scripts do. */
  private static byte[] encoded(DeadLetter letter) {
    ByteBuffer out = ByteBuffer.allocate(1 << 16);
    LedgerBlobs.put(out, letter.body()).putInt(letter.attempts()).putInt(letter.exitCode());
    LedgerBlobs.put(out, Bytes.utf8(letter.error()));
    LedgerBlobs.put(out, Bytes.utf8(letter.errorTail()));
    for (FailedAttempt failure : letter.failures()) {
      LedgerBlobs.put(out.putInt(failure.attempt()), Bytes.utf8(failure.worker()))
          .putInt(failure.exitCode())
          .putLong(failure.endedAtMillis())
          .putLong(failure.durationMillis());
      LedgerBlobs.put(out, Bytes.utf8(failure.error()));
    }
    return Arrays.copyOf(out.array(), out.position());
  }
}
