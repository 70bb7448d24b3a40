package io.gleaner.ledger.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerReply.Assigned;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Samples;
import io.gleaner.ledger.Specs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Counts the Redis commands of requests in a Job with many workers, size classes and deliveries.
 */
@Tag("slow")
class BacklogCostTest {
  private static final int WORKERS = 100;
  private static final int CLASSES = 100;
  private static final int ITEMS = 20 * CLASSES;
  private static final Size CAPACITY = new Size(1_000, 100, CLASSES);
  private static final String KEY = "gleaner:{job}:";
  private static final Pattern CALLS = Pattern.compile("cmdstat_(\\w+):calls=(\\d+)");

  private final InstalledRedis server = InstalledRedis.start("--appendfsync", "everysec");
  private final RedisClient client = RedisClient.create(server.uri().toString());
  private final RedisCommands<String, String> redis = client.connect().sync();
  private final RedisLedger ledger = RedisLedgers.connect(server.uri(), "job", "test");

  /** Each item fills a worker. The first has run out of memory, and no worker has twice as much. */
  @BeforeEach
  void fill() {
    ask(new LedgerRequest.Open("uid", Specs.of("{}")));
    ask(new LedgerRequest.Exchange("dead", List.of(), List.of(Samples.claim(0))));
    ask(new LedgerRequest.Revoke(0, "dead", FailedAttempt.OUT_OF_MEMORY, false));
    for (int w = 0; w < WORKERS; w++) {
      ask(new LedgerRequest.Register(Samples.worker("w" + w)));
      take(w, List.of());
    }
    ask(
        new LedgerRequest.AddToBacklog(
            0, true, LongStream.range(0, ITEMS).mapToObj(BacklogCostTest::entry).toList()));
  }

  @AfterEach
  void stop() {
    ledger.close();
    client.shutdown(0, 0, TimeUnit.SECONDS);
    server.close();
  }

  @Test
  void aPollReadsNeitherAllWorkersNorAllClasses() {
    poll(0);

    Map<String, Integer> commands = commandsOf(() -> poll(0));

    assertThat(commands).doesNotContainKeys("hgetall", "hkeys");
    assertThat(sum(commands)).as("%s", commands).isLessThan(30);
  }

  @Test
  void aPollStaysCheapWhenEveryWorkerCouldMakeRoom() {
    for (int w = 1; w < WORKERS; w++) {
      poll(w);
    }

    assertThat(sum(commandsOf(() -> poll(0)))).isLessThan(60);
  }

  @Test
  void takingAnItemCostsFewCommandsAndDoesNotWakeAllWorkers() {
    poll(0);

    Map<String, Integer> commands =
        commandsOf(() -> assertThat(take(1, List.of())).containsExactly(0L));

    assertThat(commands).doesNotContainKeys("hgetall", "hkeys", "publish");
    assertThat(sum(commands)).as("%s", commands).isLessThan(40);
  }

  @Test
  void aSnapshotCostsThreeCommandsForEachClassAndNoneForEachWorker() {
    assertThat(sum(commandsOf(() -> ask(new LedgerRequest.ReadBacklog(0)))))
        .isLessThan(3 * CLASSES + 40);
  }

  /** Sends the poll of a worker that is full with an item that has overtaken all others. */
  private void poll(int worker) {
    long index = (long) ITEMS + worker;
    assertThat(take(worker, List.of(new Backlog.Reservation(index, index, CAPACITY)))).isEmpty();
    // The counts must not depend on how long the test takes.
    redis.persist(KEY + "firsts");
    redis.persist(KEY + "largest");
  }

  private List<Long> take(int worker, List<Backlog.Reservation> reserved) {
    Backlog.Room room = new Backlog.Room(CAPACITY, Size.NONE, 1, Backlog.Room.ANY_TIME, reserved);
    List<Long> delivered = LongStream.range(0, 200).boxed().toList();
    LedgerReply reply =
        ask(new LedgerRequest.TakeItems("w" + worker, room, List.of(), List.of(), delivered));
    return ((Assigned) reply).items().stream().map(item -> item.work().index()).toList();
  }

  /** Returns how often an action calls each command. */
  private Map<String, Integer> commandsOf(Runnable action) {
    redis.configResetstat();
    action.run();
    return CALLS
        .matcher(redis.info("commandstats"))
        .results()
        .collect(Collectors.toMap(it -> it.group(1), it -> Integer.valueOf(it.group(2))));
  }

  private LedgerReply ask(LedgerRequest request) {
    return ledger.ask(request).join().reply();
  }

  private static int sum(Map<String, Integer> commands) {
    return commands.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static Backlog.Entry entry(long index) {
    return new Backlog.Entry(
        new WorkItem(index, Bytes.EMPTY),
        new Needs(new Size(1_000, 64, index % CLASSES), 0),
        index);
  }
}
