package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.Backup;
import io.gleaner.ledger.ChunkTraffic;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRules;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.LedgerTraffic;
import io.gleaner.ledger.RedisInstance;
import io.gleaner.ledger.SubmissionTraffic;
import io.gleaner.ledger.WaitTraffic;
import io.gleaner.ledger.redis.ReplyDecoder.Answer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Compares the scripts with the model. Random requests go to a real server, and each reply carries
 * the time at which its script ran. The model then applies the same request at the same time. All
 * replies and the stored state must be equal.
 */
final class ScriptReplay implements AutoCloseable {
  private static final int CLIENTS = 3;
  private static final int STEPS = 120;
  private static final int SUBMISSION_STEPS = 400;

  /** How many further Jobs begin with items that an earlier version has done. */
  private static final int REFRESHED_JOBS = 4;

  /**
   * How many further Jobs have items that keep asking to wait, commit in parts, or are submitted.
   */
  private static final int SPECIAL_JOBS = 4;

  /** The maximum number of extra seeds that are tried in order to cover every wanted kind. */
  private static final int MOST_MORE = 200;

  private final RedisLedgers ledgers;
  private final RedisClient client;
  private final StatefulRedisConnection<byte[], byte[]> connection;
  private final RedisCommands<byte[], byte[]> redis;
  private final String runId;
  private final Map<String, Integer> seen = new HashMap<>();

  ScriptReplay(URI uri) {
    ledgers = new RedisLedgers(RedisOptions.of(uri, "replay"));
    client = RedisClient.create(uri.toString());
    connection = client.connect(ByteArrayCodec.INSTANCE);
    redis = connection.sync();
    runId = redis.info("server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
  }

  /**
   * Replays a number of consecutive seeds, and then more until all the given kinds have occurred.
   */
  void replay(long first, int seeds, String... kinds) {
    for (long seed = 0; seed < REFRESHED_JOBS; seed++) {
      replay(seed, /* refreshed= */ true);
    }
    for (long seed = first; seed < first + SPECIAL_JOBS; seed++) {
      play(seed, Run::waits);
      play(seed, Run::parts);
      play(seed, Run::submissions);
    }
    assertThat(seen).containsKeys("WaitsAlone", "HandOver", "PartMissing");
    assertThat(seen).containsKeys(SubmissionTraffic.outcomes());
    Set<String> wanted = Set.of(kinds);
    for (long seed = first; seed < first + seeds || !seen.keySet().containsAll(wanted); seed++) {
      assertThat(seed)
          .as(
              "the seed by which these were seen: %s",
              wanted.stream().filter(it -> !seen.containsKey(it)).toList())
          .isLessThan(first + seeds + MOST_MORE);
      replay(seed, /* refreshed= */ false);
    }
  }

  private void replay(long seed, boolean refreshed) {
    play(seed, run -> run.all(refreshed));
  }

  private void play(long seed, Consumer<Run> requests) {
    Run run = new Run(seed);
    try {
      requests.accept(run);
    } finally {
      run.close();
    }
  }

  private void count(LedgerRequest request, LedgerReply reply) {
    seen.merge(request.getClass().getSimpleName(), 1, Integer::sum);
    seen.merge(reply.getClass().getSimpleName(), 1, Integer::sum);
    seen(request.getClass().getSimpleName() + " " + reply.getClass().getSimpleName());
    if (reply instanceof LedgerReply.Exchanged exchanged) {
      exchanged
          .commits()
          .forEach(each -> seen.merge(each.getClass().getSimpleName(), 1, Integer::sum));
      exchanged
          .claims()
          .forEach(each -> seen.merge(each.getClass().getSimpleName(), 1, Integer::sum));
    }
  }

  /** Counts the states of backups, and the accepted commits of first and backup attempts. */
  private void countBackups(LedgerState before, LedgerRequest request, LedgerReply reply) {
    before.backups.values().forEach(each -> seen(each.getClass().getSimpleName()));
    if (request instanceof LedgerRequest.Exchange exchange
        && reply instanceof LedgerReply.Exchanged exchanged) {
      for (int i = 0; i < exchange.commits().size(); i++) {
        Commit commit = exchange.commits().get(i);
        boolean taken = !(exchanged.commits().get(i) instanceof CommitOutcome.Refused);
        if (taken && before.backups.get(commit.grant().index()) instanceof Backup.Running running) {
          boolean second = running.lease().token() == commit.grant().token();
          seen((second ? "second " : "first ") + commit.outcome().kind());
        }
      }
    }
  }

  private void seen(String kind) {
    seen.merge(kind, 1, Integer::sum);
  }

  @Override
  public void close() {
    connection.close();
    client.shutdown(0, 0, TimeUnit.SECONDS);
    ledgers.close();
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The connection of one simulated process, and the uid that it knows. */
  private static final class Client {
    private RedisLedger ledger;
    private String uid = "";

    private Client(RedisLedger ledger) {
      this.ledger = ledger;
    }
  }

  /** The replay of one seed, in a Job of its own. */
  private final class Run {
    private final Random random;
    private final LedgerTraffic traffic;
    private final String job;
    private final JobKeys keys;
    private final List<Client> clients = new ArrayList<>();
    private final StringBuilder trace;
    private final LedgerRules rules = LedgerRules.whole();
    private LedgerState state = LedgerState.NOTHING;

    private Run(long seed) {
      // Spread the seeds, because consecutive seeds give nearly the same first numbers.
      random = new Random(seed * 0x9E3779B97F4A7C15L);
      traffic = new LedgerTraffic(random, CLIENTS);
      job = "replay-" + Long.toHexString(System.nanoTime()) + "-" + seed;
      keys = new JobKeys(job);
      trace = new StringBuilder("seed " + seed);
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new Client(ledgers.connect(job)));
      }
    }

    private void all(boolean refreshed) {
      // A filler puts no kept item into a chunk, but the random requests would.
      LedgerSpec spec = refreshed ? traffic.spec().withChunk(0) : traffic.spec();
      step(0, new LedgerRequest.Open("uid-0", spec));
      for (int sent = 0; refreshed && sent < 2; sent++) {
        step(0, new LedgerRequest.Keep(0, BitSet.valueOf(new long[] {random.nextInt(16)})));
      }
      traffic.opening(spec).forEach(request -> step(0, request));
      for (int step = 1; step < STEPS; step++) {
        int client = random.nextInt(CLIENTS);
        if (state.present() && random.nextInt(60) == 0) {
          pretendRestart();
        }
        LedgerReply reply = step(client, traffic.next(client, spec));
        // Usually recover or reopen the Job, because most later requests would otherwise be
        // refused.
        if (reply instanceof LedgerReply.Restarted && random.nextInt(3) > 0) {
          step(client, new LedgerRequest.Recover(random.nextBoolean()));
        } else if (reply instanceof LedgerReply.Absent && random.nextInt(3) > 0) {
          anew(clients.get(client));
          step(client, new LedgerRequest.Open("uid-again-" + step, spec));
        } else if (state.phase.terminal() && random.nextInt(4) == 0) {
          step(client, traffic.afterTheEnd(client));
        }
        if (step % 4 == 0 || step == STEPS - 1) {
          assertThat(RedisDump.read(redis, keys)).as("%s", trace).isEqualTo(state);
        }
        if (state.present()) {
          pass(1_000_000L * (random.nextInt(6) == 0 ? random.nextInt(15) : 1));
        }
      }
    }

    private void waits() {
      WaitTraffic waits = new WaitTraffic(random);
      follow(waits.opening(), waits::next, waits::learn);
    }

    private void parts() {
      ChunkTraffic chunks = new ChunkTraffic(random);
      follow(chunks.opening(), chunks::next, chunks::learn);
    }

    private void submissions() {
      SubmissionTraffic submissions = new SubmissionTraffic(random);
      for (int step = 1; step <= SUBMISSION_STEPS; step++) {
        if (state.present() && random.nextInt(60) == 0) {
          pretendRestart();
        }
        if (step(0, submissions.next(state)) instanceof LedgerReply.Restarted) {
          step(0, new LedgerRequest.Recover(false));
        }
        if (step % 4 == 0) {
          assertThat(RedisDump.read(redis, keys)).as("%s", trace).isEqualTo(state);
        }
        if (state.present()) {
          pass(1_000_000);
        } else {
          anew(clients.get(0));
        }
      }
    }

    private void pretendRestart() {
      state = state.copy();
      state.runId = "another process";
      redis.hset(keys.named("job"), utf8("runId"), utf8("another process"));
    }

    private void follow(
        List<LedgerRequest> opening,
        Supplier<LedgerRequest> next,
        BiConsumer<LedgerRequest, LedgerReply> learn) {
      opening.forEach(request -> step(0, request));
      for (int step = 1; step <= STEPS; step++) {
        LedgerRequest request = next.get();
        learn.accept(request, step(0, request));
        if (step % 4 == 0) {
          assertThat(RedisDump.read(redis, keys)).as("%s", trace).isEqualTo(state);
        }
        pass(1_000_000);
      }
    }

    private void pass(long micros) {
      state = state.copy();
      state.clockAhead += micros;
      redis.hincrby(keys.named("job"), utf8("clockAhead"), micros);
    }

    private LedgerReply step(int i, LedgerRequest request) {
      Client client = clients.get(i);
      Answer answer = client.ledger.ask(request).join();
      RedisInstance server = new RedisInstance(runId, answer.nowMicros());
      LedgerRules.Applied applied = rules.apply(state, client.uid, request, server);
      trace.append("\nclient ").append(i).append(": ").append(request);
      assertThat(answer.reply()).as("%s", trace).isEqualTo(applied.reply());
      countBackups(state, request, answer.reply());
      state = applied.state();
      traffic.learn(i, request, answer.reply());
      count(request, answer.reply());
      if (answer.reply() instanceof LedgerReply.Opened opened) {
        client.uid = opened.uid();
      } else if (answer.reply() instanceof LedgerReply.Registered registered) {
        client.uid = registered.uid();
      }
      return answer.reply();
    }

    private void anew(Client client) {
      client.ledger.close();
      client.ledger = ledgers.connect(job);
      client.uid = "";
    }

    private void close() {
      clients.forEach(client -> client.ledger.close());
      redis.del(keys.ofScripts());
    }
  }
}
