package io.gleaner.queue.redis;

import static io.gleaner.queue.redis.RedisQueue.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.endpoint.ServerUri;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.queue.Delivery;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.ItemPublisher;
import io.gleaner.queue.QueueAdmin;
import io.gleaner.queue.QueueBackend;
import io.gleaner.queue.QueueContract;
import io.gleaner.queue.RecordingListener;
import io.gleaner.queue.TestConsumer;
import io.lettuce.core.KillArgs;
import io.lettuce.core.Range;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract, kept by the queue in Redis; and what only it has. */
@Tag("slow")
class RedisQueueTest extends QueueContract {
  private static final int LARGEST_ITEM_BYTES = 8 << 20;

  private static final InstalledRedis REDIS = InstalledRedis.start();
  private static final RedisClient CLIENT = RedisClient.create(REDIS.uri().toString());
  private static final RedisCommands<byte[], byte[]> COMMANDS =
      CLIENT.connect(ByteArrayCodec.INSTANCE).sync();

  private String name = "";

  @AfterAll
  static void stopServer() {
    CLIENT.shutdown();
    REDIS.close();
  }

  @Override
  protected QueueBackend backend(String job) {
    name = job;
    return new Backend(
        job, RedisQueue.connect(ServerUri.fixed(REDIS.uri()), job, "raw"), new ArrayList<>());
  }

  /** Whoever prints results in the order of the input waits for them. */
  @Test
  void whatIsUnpackedComesBeforeAllThatWaitsAndSoItDoesWhenItsWorkerIsGone() {
    admin.create();
    fill(3);
    try (RedisQueue killed = RedisQueue.connect(ServerUri.fixed(REDIS.uri()), name, "killed")) {
      killed.appear("killed-1").join();
      List<?> taken = (List<?>) take(killed, "killed-1", 60_000, 1).get(0);
      List<byte[]> replace = new ArrayList<>();
      replace.add(bytes("killed-1"));
      replace.add(StreamEntry.read((List<?>) taken.get(0)).id());
      replace.add(bytes(Integer.toString(StreamEntry.WIDTH)));
      replace.addAll(StreamEntry.fields(UID, new WorkItem(7, Bytes.EMPTY)));
      replace.addAll(StreamEntry.fields(UID, new WorkItem(8, Bytes.EMPTY)));
      killed.send("replace", replace).join();
      assertThat(admin.depth().items()).isEqualTo(4);
      take(killed, "killed-1", 60_000, 1);
      assertThat(admin.depth().items()).isEqualTo(3);
    }
    TestConsumer consumer = started();
    consumer.open(1, 10);
    List<Delivery> all = List.copyOf(heard.awaitDeliveries(4));
    assertThat(indexes(all)).containsExactly(7L, 8L, 1L, 2L);
    all.forEach(each -> consumer.acknowledge(each.id()));
    RecordingListener.soon().until(() -> bytesInQueue() == 0);
  }

  /** A worker that nobody hears any more, as after SIGKILL. */
  @Test
  void whatAKilledWorkerHadIsTakenByOneThatWaits() {
    admin.create();
    fill(3);
    try (RedisQueue killed = RedisQueue.connect(ServerUri.fixed(REDIS.uri()), name, "killed")) {
      take(killed, "killed-1", 60_000, 2);
    }
    started().open(1, 10);
    assertThat(indexes(heard.awaitDeliveries(3))).containsExactly(0L, 1L, 2L);
  }

  /** Otherwise they would look lost for as long as no worker is alive. */
  @Test
  void theMessagesOfAKilledWorkerCountAsReady() {
    admin.create();
    fill(3);
    try (RedisQueue killed = RedisQueue.connect(ServerUri.fixed(REDIS.uri()), name, "killed")) {
      killed.appear("killed-1").join();
      take(killed, "killed-1", 60_000, 2);
      assertThat(admin.depth().items()).isEqualTo(1);
    }

    RecordingListener.soon().until(() -> admin.depth().items() == 3);
  }

  /** The system keeps the connection of a process that is stopped. */
  @Test
  void whatAFrozenWorkerHasIsTakenByOneThatWaits() {
    admin.create();
    fill(3);
    RedisQueue frozen =
        closedAtEnd(RedisQueue.connect(ServerUri.fixed(REDIS.uri()), name, "frozen"));
    frozen.appear("frozen-1").join();
    take(frozen, "frozen-1", 1, 2);
    started().open(1, 10);
    assertThat(indexes(heard.awaitDeliveries(3))).containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  private static List<?> take(RedisQueue queue, String worker, int silenceMillis, int most) {
    byte[] silence = bytes(Integer.toString(silenceMillis));
    return queue.send("take", List.of(bytes(worker), silence, bytes("" + most), bytes("0"))).join();
  }

  @Test
  void aWorkerThatHasAllItCanHoldStillShowsThatItRuns() {
    admin.create();
    fill(1);
    started().open(1, 1);
    heard.awaitDeliveries(1);
    byte[] shown = COMMANDS.keys("gleaner:{queue:" + name + "}:present:*").get(0);
    COMMANDS.del(shown);
    RecordingListener.soon().until(() -> COMMANDS.exists(shown) == 1);
  }

  @Test
  void whatIsGivenBackWhileRedisTakesNoWritesComesAgain() {
    admin.create();
    fill(1);
    TestConsumer consumer = started();
    consumer.open(1, 1);
    Delivery first = heard.awaitDeliveries(1).get(0);
    COMMANDS.configResetstat();
    COMMANDS.configSet("min-replicas-to-write", "1");
    try {
      consumer.giveBack(first.id());
      RecordingListener.soon().until(() -> COMMANDS.info("commandstats").contains("xclaim"));
    } finally {
      COMMANDS.configSet("min-replicas-to-write", "0");
    }
    assertThat(indexes(heard.awaitDeliveries(2))).containsExactly(0L, 0L);
  }

  /** Redis cuts off who listens to hints when 32 MB wait for it. */
  @Test
  void manyLargeItemsAreTakenAtOnce() {
    admin.create();
    ItemPublisher publisher = closedAtEnd(backend.publisher(UID, 100));
    for (int i = 0; i < 5; i++) {
      publisher.publish(new WorkItem(i, Bytes.wrap(new byte[LARGEST_ITEM_BYTES])));
    }
    publisher.flush();
    started().open(1, 5);
    assertThat(indexes(heard.awaitDeliveries(5))).isEqualTo(upTo(5));
    assertThat(heard.downs()).isEmpty();
  }

  @Test
  void theBytesOfLargeItemsBehindSmallOnesAreCountedUntilTheyAreSettled() {
    admin.create();
    fill(500);
    ItemPublisher publisher = closedAtEnd(backend.publisher(UID, 100));
    for (int i = 500; i < 510; i++) {
      publisher.publish(new WorkItem(i, Bytes.wrap(new byte[100_000])));
    }
    publisher.flush();
    assertThat(bytesInQueue()).isBetween(1_000_000L, 1_100_000L);
    TestConsumer consumer = started();
    consumer.open(1, 510);
    List<Delivery> all = List.copyOf(heard.awaitDeliveries(510));
    consumer.giveBack(all.get(509).id());
    consumer.acknowledge(heard.awaitDeliveries(511).get(510).id());
    all.forEach(each -> consumer.acknowledge(each.id()));
    RecordingListener.soon().until(() -> bytesInQueue() == 0);
  }

  @Test
  void whatIsPutBackWaitsForNoWorker() {
    admin.create();
    Bytes large = Bytes.wrap(new byte[1 << 20]);
    try (ItemPublisher publisher = ((RedisQueue) admin).publisher(UID, /* awaitsRoom= */ false)) {
      for (int i = 0; i < 140; i++) {
        publisher.publish(new WorkItem(i, large));
      }
      publisher.flush();
    }
    assertThat(admin.depth().items()).isEqualTo(140);
    admin.delete();
  }

  private long bytesInQueue() {
    return (Long) ((RedisQueue) admin).send("depth", List.of()).join().get(2);
  }

  /** The time for an answer begins with the sending: what waits before it must be little. */
  @Test
  void aFillerSendsNoMoreThanASlowDiskCanWriteInTime() throws InterruptedException {
    admin.create();
    assertThat(sentWithoutAnAnswer(1, 100)).isEqualTo(100);
    assertThat(sentWithoutAnAnswer(1 << 20, 4)).isEqualTo(4);
  }

  private int sentWithoutAnAnswer(int size, int most) throws InterruptedException {
    ItemPublisher publisher = ((RedisQueue) admin).publisher(UID, true);
    AtomicInteger sent = new AtomicInteger();
    Thread filler =
        new Thread(() -> {
          for (int i = 0; i <= most; i++) {
            publisher.publish(new WorkItem(i, Bytes.wrap(new byte[size])));
            sent.incrementAndGet();
          }
        });
    REDIS.signal("STOP");
    try {
      filler.start();
      RecordingListener.soon()
          .until(() -> sent.get() >= most && filler.getState() != Thread.State.RUNNABLE);
      return sent.get();
    } finally {
      REDIS.signal("CONT");
      filler.join();
    }
  }

  private record Backend(String job, RedisQueue queue, List<RedisQueue> opened)
      implements QueueBackend {
    @Override
    public QueueAdmin admin() {
      return RedisQueue.connect(ServerUri.fixed(REDIS.uri()), job, "admin");
    }

    @Override
    public ItemPublisher publisher(String uid, int window) {
      RedisQueue own = RedisQueue.connect(ServerUri.fixed(REDIS.uri()), job, "test");
      opened.add(own);
      return new RedisItemPublisher(own, uid, window, true);
    }

    @Override
    public ItemConsumer consumer(String worker) {
      return new RedisItemConsumer(
          ServerUri.fixed(REDIS.uri()), job, worker, Duration.ofSeconds(10));
    }

    @Override
    public List<Raw> takeForeign() {
      String key = "gleaner:{queue:" + job + "}:foreign";
      return COMMANDS.xrange(bytes(key), Range.unbounded()).stream()
          .map(message -> raw(message.getBody()))
          .toList();
    }

    private static Raw raw(Map<byte[], byte[]> fields) {
      Map<String, String> headers = new HashMap<>();
      fields.forEach(
          (name, value) -> headers.put(Bytes.wrap(name).text(), Bytes.wrap(value).latin1()));
      return new Raw(headers, Bytes.latin1(String.valueOf(headers.remove("body"))));
    }

    @Override
    public void cutConnections() {
      // Not the administrator's: the test asks it what became of the others.
      COMMANDS
          .clientList()
          .lines()
          .filter(client -> client.matches(".* name=(test|gleaner-worker-).*"))
          .map(client -> Long.parseLong(client.replaceFirst("id=(\\d+) .*", "$1")))
          .forEach(id -> COMMANDS.clientKill(KillArgs.Builder.id(id)));
    }

    @Override
    public void close() {
      try (RedisQueue last = queue) {
        last.delete();
        opened.forEach(RedisQueue::close);
      }
    }
  }
}
