package io.gleaner.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.JobSummary.State;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.worker.handler.AttemptFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** Runs submitted Jobs whose handlers fail because something that they need is away. */
class OutagesIT extends ClientFixture {
  @Test
  void anItemGetsTenAttemptsWhoseDelaysSpanMinutesUnlessTheJobSetsItsOwn() throws Exception {
    client.job(prefix + "default").items(ids(1)).submit();
    client.job(prefix + "own").items(ids(1)).maxAttempts(10).submit();
    LedgerSpec spec = stored(prefix + "default").spec();
    assertThat(spec.retry()).isEqualTo(new RetryPolicy(10, 1_000, 60_000));
    assertThat(LedgerParameters.of(spec).limitsLosses()).isTrue();
    assertThat(LedgerParameters.of(stored(prefix + "own").spec()).limitsLosses()).isFalse();

    client
        .worker(name)
        .handler((context, item) -> {
          if (context.attempt() < 10) {
            throw new ConnectException("Connection refused");
          }
          return Bytes.EMPTY;
        })
        .start();
    Job job = client.job(name).items(ids(3)).retryDelay(Duration.ZERO).submit();

    assertThat(job.await().state()).isEqualTo(State.COMPLETE);
  }

  @Test
  void anExceptionThatIsWaitedOnPausesAChunkAndCostsNoAttempt() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    AtomicBoolean isBack = new AtomicBoolean();
    Job job = client.job(name).items(ids(4_000)).maxAttempts(1).submit();
    worker(client)
        .concurrency(2)
        .waitOn(ConnectException.class)
        .handler((context, item) -> {
          if (calls.incrementAndGet() > 2_000 && !isBack.get()) {
            throw new UncheckedIOException(new ConnectException("Connection refused"));
          }
          return Bytes.EMPTY;
        })
        .start();

    await(() -> job.standstill().orElseThrow().message().contains("Connection refused"));
    assertThat(job.standstill().map(Standstill::cause).orElse("Paused")).isEqualTo("Paused");
    assertThat(calls.get()).isLessThan(2_020);
    isBack.set(true);

    assertThat(job.await().succeeded()).isEqualTo(4_000);
  }

  @Test
  void aPauseThatAHandlerAsksForIsKeptUnlessARuleSaysOtherwise() throws Exception {
    worker(client)
        .handler((context, item) -> {
          ran.add(context.job());
          if (ran.size() <= 3 || !context.job().equals(name)) {
            throw new AttemptFailure(75, "away", null, Duration.ofMillis(50));
          }
          return Bytes.EMPTY;
        })
        .start();

    Job paused = client.job(name).items(ids(1)).maxAttempts(1).retryDelay(Duration.ZERO).submit();
    assertThat(paused.await().state()).isEqualTo(State.COMPLETE);
    Job ruled = client.job(prefix + "ruled").items(ids(1)).onExit("75=FailIndex").submit();
    assertThat(ruled.await().state()).isEqualTo(State.FAILED);
    assertThat(ran).hasSize(5);
  }

  /** The items are so large that a worker has room for only 512 waiting retries. */
  @Test
  void goodItemsDoNotWaitForTheRetriesOfMoreBadOnesThanAWorkerCanHold() {
    Job job = submitLargeItems(2_400);
    failing(index -> index % 3 == 0).start();

    await(() -> job.summary().succeeded() == 1_600);
  }

  @Test
  void anOutageBringsNoRetryForward() {
    Job job = submitLargeItems(800);
    failing(index -> index >= 100).start();

    await(() -> job.standstill().orElseThrow().cause().equals("RetriesWaiting"));

    assertThat(job.summary().failed()).isZero();
  }

  private Job submitLargeItems(int count) {
    return client
        .job(name)
        .items(Collections.nCopies(count, "x".repeat(32 << 10)))
        .maxAttempts(3)
        .retryDelay(Duration.ofHours(1))
        .lease(SHORT_LEASE)
        .submit();
  }

  private WorkerBuilder failing(LongPredicate fails) {
    return worker(client)
        .concurrency(2)
        .handler((context, item) -> {
          if (fails.test(context.index())) {
            throw new IOException("broken");
          }
          return Bytes.EMPTY;
        });
  }

  @Test
  void theAdviceOfAClientNamesJavaMethods() {
    Job job = client.job(name).items(ids(1)).submit();
    job.suspend();

    assertThat(job.standstill().orElseThrow().message()).endsWith("call resume()");
  }

  @Test
  void aHugeMessageIsCut() throws Exception {
    worker(client)
        .handler((context, item) -> {
          throw new IOException("x".repeat(2 << 20));
        })
        .start();

    Job job = client.job(name).items(ids(1)).maxAttempts(2).retryDelay(Duration.ZERO).submit();

    assertThat(job.await().state()).isEqualTo(State.FAILED);
    List<String> errors = job.failures().map(Result::error).toList();
    assertThat(errors).singleElement().asString().contains("IOException: xxx").hasSize(4_096);
  }
}
