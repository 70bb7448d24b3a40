package io.gleaner.ledger.redis;

import static io.gleaner.ledger.Samples.commit;
import static io.gleaner.ledger.Samples.worker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.ClaimOutcome.Granted;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.HeardHints;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Absent;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerReply.Recovered;
import io.gleaner.ledger.LedgerReply.Restarted;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Specs;
import io.lettuce.core.KillArgs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Causes failures in a real Redis, and checks that each is reported correctly and that the ledger
 * works afterwards.
 */
class RedisLedgerFaultTest extends OwnRedis {
  @Test
  void forgottenScriptsAreSentAgainOnTheNextConnection() {
    ask(ledger, claiming(1));
    redis.scriptFlush();
    // An answer that arrives before send returns may be reported as a broken connection.
    server.signal("STOP");
    var refused = ledger.send(claiming(0));
    server.signal("CONT");
    assertThat(failure(refused)).hasMessageContaining("SCRIPT FLUSH");
    heard.await("connected");
    assertThat(((Exchanged) ask(ledger, claiming(0))).claims().get(0)).isInstanceOf(Granted.class);
  }

  @Test
  void aRegisteredWorkerUploadsNoScriptToClaimOrRenew() {
    ask(ledger, new LedgerRequest.Register(worker("w")));
    redis.configResetstat();

    assertThat(ask(ledger, claiming(0))).isInstanceOf(Exchanged.class);
    ask(ledger, new LedgerRequest.Renew(worker("w"), List.of(), /* complete= */ false, 0));

    assertThat(redis.info("commandstats")).contains("evalsha").doesNotContain("cmdstat_script");
  }

  @Test
  void aScriptIsSentOnlyIfRedisLacksIt() {
    ask(ledger, claiming(0));
    redis.configResetstat();
    try (RedisLedger other = ledgers.connect(JOB)) {
      ask(other, OPEN);
      assertThat(ask(other, claiming(1))).isInstanceOf(Exchanged.class);
      assertThat(redis.info("commandstats")).doesNotContain("cmdstat_script", "cmdstat_eval:");
    }
  }

  @Test
  void noRequestOvertakesOneWhoseScriptMustBeLoaded() {
    ask(ledger, claiming(0));
    assertThat(server.tell("CLIENT PAUSE 60000 WRITE")).isEqualTo("+OK");
    CompletionStage<LedgerReply> deleted = ledger.send(new LedgerRequest.Delete(0));
    CompletionStage<LedgerReply> claimed = ledger.send(claiming(1));
    assertThat(server.tell("CLIENT UNPAUSE")).isEqualTo("+OK");
    assertThat(join(deleted)).isInstanceOf(LedgerReply.Accepted.class);
    assertThat(join(claimed)).isInstanceOf(Absent.class);
  }

  @Test
  void aJobOfAnotherVersionIsRefusedWithWhatToDo() {
    redis.hdel("gleaner:{" + JOB + "}:job", "layout", "chunk", "clockAhead", "clock");
    for (GleanerException refused :
        List.of(failure(ledger.send(OPEN)), failure(ledger.send(claiming(0))), unread())) {
      assertThat(refused.kind()).isEqualTo(ErrorKind.CONFIGURATION);
      assertThat(refused)
          .hasMessageContaining("another version of Gleaner has opened")
          .hasMessageContaining("use one version for the whole Job");
    }
  }

  private GleanerException unread() {
    return catchThrowableOfType(GleanerException.class, ledger::summary);
  }

  @Test
  void aServerThatHangsUpAtTheGreetingIsTriedAFewTimesMore() throws Exception {
    AtomicInteger greetings = new AtomicInteger();
    try (ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Thread rude = new Thread(() -> hangUp(socket, greetings));
      rude.setDaemon(true);
      rude.start();
      URI uri = URI.create("redis://127.0.0.1:" + socket.getLocalPort());
      assertThatThrownBy(() -> RedisLedgers.connect(uri, "job", "test"))
          .isInstanceOfSatisfying(
              GleanerException.class,
              error -> assertThat(error.kind()).isEqualTo(ErrorKind.TRANSIENT))
          .hasMessageContaining("broke");
    }
    assertThat(greetings).hasValue(6);
  }

  private static void hangUp(ServerSocket socket, AtomicInteger greetings) {
    while (!socket.isClosed()) {
      try (Socket client = socket.accept()) {
        greetings.incrementAndGet();
        client.getInputStream().read();
      } catch (IOException e) {
        // The test has ended, or the driver was faster.
      }
    }
  }

  @Test
  void aServerThatWasKilledComesBackWithAllThatItAnswered() {
    Exchanged claimed = (Exchanged) ask(ledger, claiming(0));
    Grant grant = new Grant(0, ((Granted) claimed.claims().get(0)).token());
    ask(ledger, new LedgerRequest.Exchange("w", List.of(commit(grant)), List.of()));
    join(ledger.barrier());
    server.kill();
    heard.await("disconnected");
    assertThat(failure(ledger.send(claiming(1))).kind()).isEqualTo(ErrorKind.TRANSIENT);
    server.startAgain();
    heard.await("connected");
    GleanerException stale = failure(ledger.barrier());
    assertThat(stale).hasMessageContaining("not confirmed as durable");
    assertThat(stale.kind()).isEqualTo(ErrorKind.TRANSIENT);
    assertThat(ask(ledger, claiming(1))).isEqualTo(new Restarted());
    assertThat(ask(ledger, new LedgerRequest.Recover(true))).isEqualTo(new Recovered(2));
    join(ledger.barrier());
    assertThat(ledger.summary().orElseThrow().done()).isEqualTo(1);
    assertThat(((Exchanged) ask(ledger, claiming(1))).claims().get(0)).isInstanceOf(Granted.class);
  }

  @Test
  void aLedgerThatWasWipedIsAbsent() {
    redis.flushall();
    assertThat(ask(ledger, claiming(0))).isEqualTo(new Absent(null));
    assertThat(ledger.summary()).isEmpty();
  }

  @Test
  void anOldCopyThatWasPutBackIsRefusedForGoodByWhoeverSawLaterBarriersPass() {
    join(ledger.barrier());
    server.kill();
    Path backup = server.copy();
    server.startAgain();
    heard.await("connected");
    ask(ledger, new LedgerRequest.Recover(true));
    failure(ledger.barrier());
    join(ledger.barrier());
    server.kill();
    server.putBack(backup);
    heard.forget();
    server.startAgain();
    // A new client never saw the newer state, so it may continue from the older one.
    try (RedisLedger other = ledgers.connect(JOB)) {
      assertThat(ask(other, OPEN)).isInstanceOf(Restarted.class);
      for (int i = 0; i < 3; i++) {
        join(other.barrier());
      }
    }
    // The restored server's count of barriers has caught up, and the next attempt to connect runs a
    // script.
    long caughtUp = scriptCalls();
    await().until(() -> heard.heard().contains("connected") || scriptCalls() > caughtUp);
    GleanerException refused =
        await()
            .until(
                () -> failure(ledger.send(claiming(0))),
                error -> error.kind() != ErrorKind.TRANSIENT);
    assertThat(refused.kind()).isEqualTo(ErrorKind.PERMANENT);
    assertThat(refused).hasMessageContaining("older state of this Job than it had confirmed");
    assertThat(heard.heard()).doesNotContain("connected");
  }

  /**
   * Reads the count of script calls on a new connection, because the usual one may still be
   * reconnecting.
   */
  private long scriptCalls() {
    try (var fresh = client.connect()) {
      String stats = fresh.sync().info("commandstats");
      return Long.parseLong(stats.replaceFirst("(?s).*cmdstat_evalsha:calls=(\\d+).*", "$1"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"results", "heads"})
  void resultsThatSomebodyDeletedAreMissedAndNotTakenForSeen(String list) {
    Exchanged claimed = (Exchanged) ask(ledger, claiming(0));
    Grant grant = new Grant(0, ((Granted) claimed.claims().get(0)).token());
    ask(ledger, new LedgerRequest.Exchange("w", List.of(commit(grant)), List.of()));
    assertThat(ledger.results(0, 1_000).stream()).hasSize(1);
    redis.del("gleaner:{faults}:" + list);
    assertThatThrownBy(() -> ledger.results(0, 1_000))
        .isInstanceOf(GleanerException.class)
        .hasMessageStartingWith("1 uncollected results of job faults are missing from Redis");
  }

  @Test
  void anotherJobOfTheSameNameIsNoOlderState() {
    for (int i = 0; i < 3; i++) {
      join(ledger.barrier());
    }
    redis.flushall();
    assertThat(ask(ledger, new LedgerRequest.Open("another", Specs.of("p"))))
        .isInstanceOf(LedgerReply.Opened.class);
    join(ledger.barrier());
  }

  @Test
  void aConnectionKilledUnderManyCallsFailsThemAtOnceAndNoneIsRepeated() {
    List<CompletableFuture<LedgerReply>> calls = new ArrayList<>();
    for (long index = 0; index < 3_000; index++) {
      calls.add(ledger.send(claiming(index)).toCompletableFuture());
      if (index == 1_500) {
        redis.clientKill(KillArgs.Builder.typePubsub());
      }
    }
    heard.await("disconnected");
    heard.await("connected");
    // What was sent on the new connection may still be on its way.
    await().until(CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new))::isDone);
    int failed = 0;
    int answered = 0;
    for (CompletableFuture<LedgerReply> call : calls) {
      if (call.isCompletedExceptionally()) {
        assertThat(failure(call).kind()).isEqualTo(ErrorKind.TRANSIENT);
        failed++;
      } else {
        answered++;
      }
    }
    assertThat(failed).isPositive();
    assertThat(answered + failed).isEqualTo(3_000);
    // No request is sent twice. The ledger may have applied more requests than it answered, but
    // never more than were sent.
    long running = ledger.summary().orElseThrow().leased();
    assertThat(running).isBetween((long) answered, 3_000L);
    assertThat(ask(ledger, new LedgerRequest.Register(worker("w")))).isNotNull();
  }

  @Test
  void aServerThatDoesNotAnswerCostsTheConnectionAndNothingLateArrives() {
    server.signal("STOP");
    CompletableFuture<LedgerReply> call = ledger.send(claiming(0)).toCompletableFuture();
    GleanerException noAnswer = failure(call);
    assertThat(noAnswer.kind()).isEqualTo(ErrorKind.TRANSIENT);
    assertThat(noAnswer).hasMessageNotContainingAny("secret", "null");
    server.signal("CONT");
    heard.await("connected");
    Exchanged after = (Exchanged) ask(ledger, claiming(7));
    assertThat(after.claims()).hasSize(1);
    assertThat(after.claims().get(0)).isInstanceOf(Granted.class);
  }

  @Test
  void aServerThatSyncsOnceASecondAndHasWaitAofPassesABarrierWithItsNextSync() {
    assumeTrue(server.hasWaitAof(), "this Redis is older than 7.2");
    redis.configSet("appendfsync", "everysec");
    try (RedisLedger other = RedisLedgers.connect(server.uri(), JOB, "faults")) {
      ask(other, OPEN);
      redis.configResetstat();
      join(other.barrier());
      assertThat(redis.info("commandstats")).contains("cmdstat_waitaof:calls=1,");
      // The wait has a connection of its own, so that it holds up no other call.
      assertThat(redis.clientList().lines().filter(client -> client.contains("cmd=waitaof")))
          .singleElement()
          .asString()
          .contains(" sub=0 ");
    }
  }

  @Test
  void aServerThatSyncsOnceASecondAndLacksWaitAofHasABarrierOfTwoIntervals() {
    assumeFalse(server.hasWaitAof(), "this Redis is 7.2 or newer");
    redis.configSet("appendfsync", "everysec");
    try (RedisLedger other = RedisLedgers.connect(server.uri(), JOB, "faults")) {
      ask(other, OPEN);
      long start = System.nanoTime();
      CompletableFuture<?> barrier = other.barrier().toCompletableFuture();
      // The pending barrier does not delay other calls.
      assertThat(ask(other, claiming(0))).isInstanceOf(Exchanged.class);
      assertThat(barrier).isNotDone();
      barrier.join();
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(2));
    }
  }

  @Test
  void aBarrierIsVoidWhenItsConnectionBreaksAndSoIsTheFirstOneAfterIt() {
    redis.configSet("appendfsync", "everysec");
    try (RedisLedger other = RedisLedgers.connect(server.uri(), JOB, "faults")) {
      HeardHints hints = new HeardHints();
      other.subscribe(hints);
      ask(other, OPEN);
      hints.forget();
      // A barrier begins with a write, so it cannot pass before its connection is killed.
      assertThat(server.tell("CLIENT PAUSE 60000 WRITE")).isEqualTo("+OK");
      CompletionStage<?> barrier = other.barrier();
      redis.clientKill(KillArgs.Builder.user("default").skipme());
      assertThat(server.tell("CLIENT UNPAUSE")).isEqualTo("+OK");
      assertThat(failure(barrier).kind()).isEqualTo(ErrorKind.TRANSIENT);
      hints.await("connected");
      assertThat(failure(other.barrier())).hasMessageContaining("not confirmed as durable");
      join(other.barrier());
    }
  }
}
