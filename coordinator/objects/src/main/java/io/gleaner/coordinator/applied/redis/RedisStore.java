package io.gleaner.coordinator.applied.redis;

import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import io.gleaner.endpoint.ServerUri;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.redis.RedisKeyspace;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Stores objects, their events and worker records in Redis, under the key prefix {@code
 * gleaner:{control:NAME}:}.
 */
public final class RedisStore implements ObjectStore, WorkerStore, Ledger.Hints, AutoCloseable {
  /** The name of the store that Gleaner's commands use. */
  public static final String DEFAULT = "default";

  private static final String OBJECTS = "objects";
  private static final String CONFIGS = "configs";
  private static final String WORKERS = "workers";
  private static final String EVENTS = "events";

  /** The Lua scripts; each one's file documents its arguments and what it returns. */
  private enum Script {
    EVENTS,
    LEAD,
    READ,
    RESIGN,
    WORKER,
    WRITE;

    private final String text =
        PackagedFile.text(RedisStore.class, name().toLowerCase(Locale.ROOT) + ".lua");
  }

  private final RedisKeyspace space;

  /** Advances by one phase each time Redis announces a change, which wakes {@link #awaitChange}. */
  private final Phaser hints = new Phaser(1);

  private final ObjectUpgrade upgrade =
      new ObjectUpgrade(this, () -> read(OBJECTS, ""), object -> store("replace", object));

  private RedisStore(RedisKeyspace space) {
    this.space = space;
  }

  /**
   * Connects to the store with this name. Throws a transient error if Redis does not answer, and a
   * configuration error if it refuses access.
   */
  public static RedisStore connect(ServerUri ledger, String name, String clientName) {
    RedisStore store = new RedisStore(RedisKeyspace.connect(ledger, "control:" + name, clientName));
    store.space.subscribe(store);
    return store;
  }

  @Override
  public void changed() {
    hints.arrive();
  }

  /** Treats a lost connection as a change, because a notification may have been missed. */
  @Override
  public void disconnected(String why) {
    changed();
  }

  @Override
  public Optional<StoredObject> create(StoredObject object) {
    return write("create", object);
  }

  @Override
  public Optional<StoredObject> get(ObjectKey key) {
    return read(hash(key.kind()), field(key)).map(StoredJson::object).findFirst();
  }

  @Override
  public List<StoredObject> list() {
    return read(OBJECTS, "")
        .map(StoredJson::object)
        .sorted(
            Comparator.comparing((StoredObject object) -> object.key().kind())
                .thenComparing(StoredObject::name))
        .toList();
  }

  @Override
  public List<StoredObject> list(Kind kind) {
    return read(hash(kind), "")
        .map(StoredJson::object)
        .filter(object -> object.key().kind() == kind)
        .sorted(Comparator.comparing(StoredObject::name))
        .toList();
  }

  @Override
  public Optional<StoredObject> replace(StoredObject changed) {
    return write("replace", changed);
  }

  @Override
  public void remove(ObjectKey key, String uid) {
    upgrade.beforeWriting();
    run(Script.WRITE, hash(key.kind()), field(key), "remove", uid, "", "");
    space.barrier();
  }

  @Override
  public long awaitChange(long afterVersion, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (true) {
      int before = hints.getPhase();
      long version = Long.parseLong(run(Script.READ, OBJECTS, "-").get(0));
      long left = deadline - System.nanoTime();
      if (version > afterVersion || left <= 0) {
        return version;
      }
      try {
        hints.awaitAdvanceInterruptibly(before, left, TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        return version;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return version;
      }
    }
  }

  @Override
  public LeadReply lead(String holder, Duration ttl) {
    List<String> reply = run(Script.LEAD, OBJECTS, holder, ttl.toMillis());
    if (reply.get(0).equals("led")) {
      return new LeadReply.LedBy(reply.get(1), Long.parseLong(reply.get(2)));
    }
    // Wait until the token is durable. Otherwise a Redis crash could give it to two leaders.
    space.barrier();
    upgrade.whileLeading();
    return new LeadReply.Leading(Long.parseLong(reply.get(1)));
  }

  @Override
  public void stepDown(long token) {
    run(Script.RESIGN, OBJECTS, token);
  }

  @Override
  public boolean put(long token, WorkerRecord worker) {
    return writeWorker(token, worker.uid(), StoredJson.write(worker));
  }

  @Override
  public boolean remove(long token, String uid) {
    return writeWorker(token, uid, "");
  }

  @Override
  public List<WorkerRecord> workers() {
    return read(WORKERS, "")
        .map(text -> StoredJson.read(text, WorkerRecord.class))
        .sorted(
            Comparator.comparing(WorkerRecord::createdAt).thenComparingLong(WorkerRecord::ordinal))
        .toList();
  }

  @Override
  public List<Event> events(String uid) {
    return read(EVENTS, uid)
        .flatMap(text -> Stream.of(StoredJson.read(text, Event[].class)))
        .toList();
  }

  @Override
  public void keep(long token, ObjectKey key, String uid, List<Event> events) {
    String json = StoredJson.write(events);
    run(Script.EVENTS, OBJECTS, token, field(key), uid, json);
  }

  @Override
  public void close() {
    space.close();
  }

  /** ConfigMaps and Secrets have their own hash, so that the control loop does not poll them. */
  private static String hash(Kind kind) {
    return kind.holdsData() ? CONFIGS : OBJECTS;
  }

  /**
   * Returns an object's field name in its hash. It avoids {@link StoredJson}, whose mapper is slow
   * to initialize and is not needed by the many lookups that find nothing.
   */
  private static String field(ObjectKey key) {
    return key.kind() + "/" + key.name();
  }

  private Optional<StoredObject> write(String how, StoredObject object) {
    upgrade.beforeWriting();
    return store(how, object);
  }

  private Optional<StoredObject> store(String how, StoredObject object) {
    String field = field(object.key());
    String json = StoredJson.write(object);
    List<String> reply =
        run(
            Script.WRITE,
            hash(object.key().kind()),
            field,
            how,
            object.uid(),
            object.resourceVersion(),
            json);
    space.barrier();
    return reply.get(0).equals("written")
        ? Optional.of(object.at(Long.parseLong(reply.get(1))))
        : Optional.empty();
  }

  private boolean writeWorker(long token, String uid, String text) {
    List<String> reply = run(Script.WORKER, WORKERS, token, uid, text);
    space.barrier();
    return reply.get(0).equals("written");
  }

  private Stream<String> read(String hash, String field) {
    return run(Script.READ, hash, field).stream().skip(1);
  }

  private List<String> run(Script script, String hash, Object... arguments) {
    String[] texts = Stream.of(arguments).map(String::valueOf).toArray(String[]::new);
    return space.run(script.text, List.of(hash, "meta", "hints", EVENTS), texts);
  }
}
