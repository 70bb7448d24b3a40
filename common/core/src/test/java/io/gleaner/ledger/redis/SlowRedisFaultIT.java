package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.ledger.LedgerReply.Exchanged;
import io.gleaner.ledger.LedgerReply.Opened;
import io.gleaner.ledger.LedgerReply.Restarted;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SlowRedisFaultIT extends OwnRedis {

  @Test
  void aHandshakeMayTakeLongerThanTheTimeoutWhileRepliesKeepComing() throws IOException {
    try (SlowProxy proxy = new SlowProxy(server.port());
        RedisLedgers slow = new RedisLedgers(options(proxy.uri()))) {
      proxy.limit(Duration.ZERO, 100_000);
      assertThat(ask(slow.connect(JOB), OPEN)).isInstanceOf(Opened.class);
    }
  }

  @Test
  void aBacklogLongerThanTheTimeoutDoesNotCostTheConnection() throws IOException {
    try (SlowProxy proxy = new SlowProxy(server.port());
        RedisLedgers slow = new RedisLedgers(options(proxy.uri()))) {
      RedisLedger busy = slow.connect(JOB);
      ask(busy, OPEN);
      proxy.limit(Duration.ZERO, 100_000);
      var calls = LongStream.range(0, 500).mapToObj(index -> busy.send(claiming(index))).toList();
      assertThat(calls).allSatisfy(call -> assertThat(join(call)).isInstanceOf(Exchanged.class));
    }
  }

  @Test
  void aReconnectAfterATimeoutSendsNoScriptsUntilTheyAreFlushed() {
    ask(ledger, claiming(3));
    redis.configResetstat();
    timeOut();
    server.signal("CONT");
    heard.await("connected");
    assertThat(ask(ledger, claiming(1))).isInstanceOf(Exchanged.class);
    assertThat(redis.info("commandstats")).doesNotContain("cmdstat_script");

    heard.forget();
    redis.scriptFlush();
    assertThat(failure(ledger.send(claiming(2)))).hasMessageContaining("SCRIPT FLUSH");
    heard.await("connected");
    assertThat(ask(ledger, claiming(2))).isInstanceOf(Exchanged.class);
  }

  @Test
  void aServerThatWasRestartedAfterATimeoutGetsTheScripts() {
    timeOut();
    server.kill();
    server.startAgain();
    heard.await("connected");
    assertThat(ask(ledger, claiming(1))).isEqualTo(new Restarted());
  }

  @Test
  void connectingToASilentServerFailsAsATimeout() {
    server.signal("STOP");
    assertThatThrownBy(() -> ledgers.connect(JOB))
        .hasMessageContaining("does not answer")
        .hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void aKeyspaceRepeatsAScriptByItsDigestAndSurvivesAFlush() {
    try (RedisKeyspace space =
        RedisKeyspace.connect(ServerUri.fixed(server.uri()), "test:space", "test")) {
      Callable<List<String>> call = () -> space.run("return {7}", List.of());
      redis.configResetstat();
      await().until(call, reply -> redis.info("commandstats").contains("cmdstat_evalsha:"));
      redis.scriptFlush();
      await().ignoreExceptions().until(call, List.of("7")::equals);
    }
  }

  private void timeOut() {
    server.signal("STOP");
    failure(ledger.send(claiming(0)));
  }
}
