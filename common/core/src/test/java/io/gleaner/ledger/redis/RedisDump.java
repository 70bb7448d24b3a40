package io.gleaner.ledger.redis;

import io.gleaner.item.Bytes;
import io.gleaner.item.Needs;
import io.gleaner.item.Size;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.BacklogEntry;
import io.gleaner.ledger.Backup;
import io.gleaner.ledger.FoundItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.HostRecord;
import io.gleaner.ledger.ItemHistory;
import io.gleaner.ledger.ItemHistory.Suspicion;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Placement;
import io.gleaner.ledger.Waits;
import io.lettuce.core.api.sync.RedisCommands;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** Reads a Job's keys from Redis and converts them to the model's state. */
final class RedisDump {
  private final RedisCommands<byte[], byte[]> redis;
  private final JobKeys keys;
  private final Map<String, byte[]> job;

  private RedisDump(RedisCommands<byte[], byte[]> redis, JobKeys keys) {
    this.redis = redis;
    this.keys = keys;
    this.job = hash("job");
  }

  static LedgerState read(RedisCommands<byte[], byte[]> redis, JobKeys keys) {
    return new RedisDump(redis, keys).state();
  }

  private LedgerState state() {
    LedgerState state = LedgerState.NOTHING.copy();
    state.uid = text("uid");
    state.generation = number("generation");
    state.runId = text("runId");
    state.epoch = number("epoch");
    state.openedAt = number("openedAt");
    state.createdAt = number("createdAt");
    state.endedAt = number("endedAt");
    state.mark = number("mark");
    state.digest = text("digest");
    state.reason = text("reason");
    state.told = number("told");
    state.suspended = number("suspended") == 1;
    state.draining = number("draining") == 1;
    state.continuations = number("continuations");
    state.debtPaidAt = number("debtPaidAt");
    state.estimate = job.containsKey("estimate") ? number("estimate") : -1;
    state.cancelling = TreePSet.from(byIndex("cancelling", Bytes::wrap).keySet());
    state.cancelled = TreePSet.from(byIndex("cancelled", Bytes::wrap).keySet());
    state.clockAhead = number("clockAhead");
    state.clock = number("clock");
    state.lastToken = number("lastToken");
    state.settlingUntil = number("settlingUntil");
    state.lastStart = number("lastStart");
    state.nextTurn = number("nextTurn");
    state.pausedUntil = number("pausedUntil");
    state.leader =
        new LedgerState.Leader(text("leaderHolder"), number("leaderToken"), number("leaderUntil"));
    state.done = done();
    state.dead = byIndex("dead", LedgerBlobs::deadLetter);
    state.leases = byIndex("leases", RedisDump::lease);
    state.loose = loose();
    state.backups = byIndex("backups", RedisDump::backup);
    state.histories = byIndex("histories", RedisDump::history);
    refunds(state);
    waiters(state);
    hosts(state);
    backlog(state);
    submission(state);
    state.republish = byIndex("republish", Bytes::wrap);
    state.found = found();
    state.workers = workers();
    state.grants = grants();
    state.resultsFrom = number("resultsFrom");
    results(state);
    state.resultBytes = number("resultBytes");
    state.retries = number("retries");
    state.tombstone = tombstone();
    if (!job.isEmpty()) {
      state.spec = LedgerBlobs.spec(Objects.requireNonNull(job.get("spec")));
      state.total = number("total");
      state.phase = Phase.valueOf(text("phase"));
    }
    return state;
  }

  private void submission(LedgerState state) {
    state.submitted = number("layout") == StoredJob.SUBMITTED_LAYOUT;
    state.queues = number("queues");
    state.retiredQueues =
        TreePVector.from(
            Stream.of(text("retiredQueues").split(" ", -1))
                .filter(id -> !id.isEmpty())
                .map(Long::valueOf)
                .toList());
    state.deleting = number("deleting") == 1;
    state.keepMillis = number("keepMillis");
    state.endClaim =
        new LedgerState.EndClaim(
            number("endGeneration"),
            text("endHolder"),
            number("endClaimedAt"),
            number("endClaimedUntil"),
            (int) number("endFailures"),
            text("endError"));
    state.parameters = Bytes.utf8(text("parameters"));
    state.fingerprint = text("fingerprint");
    state.callbackUntil = number("callbackUntil");
    state.hasList = number("hasList") == 1;
    state.list = byIndex("list", Bytes::wrap);
    for (var due : redis.zrangeWithScores(keys.named("schedule"), 0, -1)) {
      state.schedule =
          state.schedule.plus(Long.valueOf(utf8(due.getValue())), (long) due.getScore());
    }
  }

  private PSortedSet<Long> bits(String key) {
    PSortedSet<Long> bits = TreePSet.empty();
    byte[] bitmap = redis.get(keys.named(key));
    if (bitmap != null) {
      for (int bit = 0; bit < bitmap.length * 8; bit++) {
        if ((bitmap[bit / 8] >> (7 - bit % 8) & 1) == 1) {
          bits = bits.plus((long) bit);
        }
      }
    }
    return bits;
  }

  private PSortedSet<Long> loose() {
    PSortedSet<Long> loose = TreePSet.empty();
    for (long number : bits("loose")) {
      loose = loose.plus(-1 - number);
    }
    return loose;
  }

  private PSortedSet<Long> done() {
    PSortedSet<Long> done = bits("done");
    if (done.size() != number("doneCount")) {
      throw new AssertionError(done.size() + " bits, but a count of " + number("doneCount"));
    }
    return done;
  }

  private <T> PSortedMap<Long, T> byIndex(String key, Function<byte[], T> decode) {
    PSortedMap<Long, T> map = TreePMap.empty();
    for (Map.Entry<String, byte[]> entry : hash(key).entrySet()) {
      map = map.plus(Long.parseLong(entry.getKey()), decode.apply(entry.getValue()));
    }
    return map;
  }

  private static Lease lease(byte[] value) {
    String[] parts = utf8(value).split(" ", 5);
    return new Lease(
        parts[4],
        Long.parseLong(parts[0]),
        Integer.parseInt(parts[1]),
        parts[3].matches("[1357]"),
        Long.parseLong(parts[2]),
        parts[3].matches("[2367]"),
        parts[3].matches("[4-7]"));
  }

  private static Backup backup(byte[] value) {
    return switch (utf8(value)) {
      case "wanted" -> new Backup.Wanted();
      case "spent" -> new Backup.Spent();
      default -> new Backup.Running(lease(value));
    };
  }

  private static ItemHistory history(byte[] value) {
    // Latin-1 gives one character for each byte, and the error's length is stored in bytes.
    String[] parts = new String(value, StandardCharsets.ISO_8859_1).split(" ", 7);
    int length = Integer.parseInt(parts[5]);
    String error = Bytes.latin1(parts[6].substring(0, length)).text();
    byte[] failures = Bytes.latin1(parts[6].substring(length)).array();
    return new ItemHistory(
        Integer.parseInt(parts[0]),
        Long.parseLong(parts[1]),
        Integer.parseInt(parts[2]),
        List.of(Suspicion.NONE, Suspicion.SUSPECT, Suspicion.ISOLATED, Suspicion.CONVICTED)
            .get(Integer.parseInt(parts[3])),
        error,
        Long.parseLong(parts[4]),
        TreePVector.from(LedgerBlobs.failures(ByteBuffer.wrap(failures))));
  }

  /** Reads the found items, and checks each finder's stored count of unfinished items. */
  private PSortedMap<Long, FoundItem> found() {
    PSortedMap<Long, FoundItem> found = TreePMap.empty();
    Map<String, Long> left = new HashMap<>();
    Map<String, Long> kept = new HashMap<>();
    for (Map.Entry<String, byte[]> entry : hash("found").entrySet()) {
      String value = new String(entry.getValue(), StandardCharsets.ISO_8859_1);
      if (entry.getKey().startsWith("by ")) {
        kept.put(entry.getKey(), Long.valueOf(value.split(" ", -1)[2]));
      } else {
        String[] parts = value.split(" ", 2);
        left.merge("by " + parts[0], 1L, Long::sum);
        FoundItem item = new FoundItem(Long.parseLong(parts[0]), Bytes.latin1(parts[1]));
        found = found.plus(Long.parseLong(entry.getKey()), item);
      }
    }
    if (!kept.equals(left)) {
      throw new AssertionError("left of each finder: " + left + ", but counted: " + kept);
    }
    return found;
  }

  private PSortedMap<String, RegisteredWorker> workers() {
    PSortedMap<String, RegisteredWorker> workers = TreePMap.empty();
    for (Map.Entry<String, byte[]> entry : hash("workers").entrySet()) {
      workers = workers.plus(entry.getKey(), LedgerBlobs.worker(entry.getKey(), entry.getValue()));
    }
    return workers;
  }

  private PSortedMap<Grant, String> grants() {
    PSortedMap<Grant, String> grants = TreePMap.empty();
    for (byte[] member : redis.zrange(keys.named("grants"), 0, -1)) {
      String[] parts = utf8(member).split(" ", -1);
      grants = grants.plus(new Grant(Long.parseLong(parts[1]), Long.parseLong(parts[2])), parts[0]);
    }
    return grants;
  }

  private void refunds(LedgerState state) {
    for (Map.Entry<String, byte[]> entry : hash("refunds").entrySet()) {
      String[] field = entry.getKey().split(" ", 2);
      String value = utf8(entry.getValue());
      if (field[0].equals("continued")) {
        state.continued = state.continued.plus(Long.valueOf(field[1]), Integer.valueOf(value));
      } else if (field[0].equals("waited")) {
        String[] parts = value.split(" ", -1);
        Waits.Tally tally = new Waits.Tally(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
        state.waited = state.waited.plus(Long.valueOf(field[1]), tally);
      } else if (field.length == 2) {
        state.excused = state.excused.plus(field[1], value);
      } else {
        state.refunds = state.refunds.plus(Long.valueOf(field[0]), Integer.valueOf(value));
      }
    }
  }

  private void waiters(LedgerState state) {
    for (byte[] member : redis.zrange(keys.named("waiters"), 0, -1)) {
      String[] parts = utf8(member).split(" ", -1);
      if (parts[0].equals("solo")) {
        state.solo = state.solo.plus(Long.valueOf(parts[1]));
      } else if (parts[0].equals("stuck")) {
        state.stuck = state.stuck.plus(Long.valueOf(parts[1]));
      } else {
        state.givingWay = state.givingWay.plus(Long.valueOf(parts[1]));
      }
    }
  }

  private void hosts(LedgerState state) {
    state.failureLimit = (int) number("failureLimit");
    state.expectedUntil = number("expectedUntil");
    hash("hosts").forEach((name, value) -> state.hosts = state.hosts.plus(name, host(value)));
    state.placements = byIndex("placements", RedisDump::placement);
    state.offers = byIndex("offers", Bytes::wrap);
  }

  private void backlog(LedgerState state) {
    Map<String, byte[]> fields = hash("backlog");
    for (Map.Entry<String, byte[]> field : fields.entrySet()) {
      String[] name = field.getKey().split(" ", 2);
      String[] value = utf8(field.getValue()).split(" ", -1);
      switch (name[0]) {
        case "rank" -> state.highestRank = Long.parseLong(value[0]);
        case "by" -> state.addedBy = state.addedBy.plus(Long.valueOf(name[1]), value[0]);
        case "grown" ->
            state.grownAt = state.grownAt.plus(Long.valueOf(name[1]), Long.valueOf(value[0]));
        case "growth" -> {
          state.growthUntil = Long.parseLong(value[0]);
          state.growth =
              new Backlog.Growth(
                  IntStream.range(0, value.length / 3)
                      .mapToObj(i -> size(value, 2 + 3 * i))
                      .toList(),
                  Long.parseLong(value[1]));
        }
        case "awaited" ->
            state.awaited =
                state.awaited.plus(
                    Long.valueOf(name[1]),
                    new BacklogEntry.Awaited(value[1], Long.parseLong(value[0])));
        default -> {
          String index = name[name.length - 1];
          state.backlog =
              state.backlog.plus(Long.valueOf(index), entry(utf8(fields.get(index)), fields));
        }
      }
    }
    for (byte[] member : redis.zrange(keys.named("ready"), 0, -1)) {
      BacklogEntry entry = entry(utf8(member), fields);
      state.ready = state.ready.plus(entry.key(), entry.item().index());
    }
    for (var taken : redis.zrangeWithScores(keys.named("taken"), 0, -1)) {
      state.taken = state.taken.plus(Long.valueOf(utf8(taken.getValue())), (long) taken.getScore());
    }
    for (Map.Entry<String, byte[]> worker : hash("sizes").entrySet()) {
      String[] amounts = utf8(worker.getValue()).split(" ", -1);
      state.sizes =
          state.sizes.plus(
              worker.getKey(), new BacklogEntry.Range(size(amounts, 0), size(amounts, 3)));
    }
  }

  private static BacklogEntry entry(String member, Map<String, byte[]> fields) {
    String[] parts = member.split(" ", -1);
    Bytes body = Bytes.wrap(Objects.requireNonNull(fields.get("body " + parts[2])));
    return new BacklogEntry(
        new WorkItem(Long.parseLong(parts[2]), body),
        new Needs(size(parts, 3), Long.parseLong(parts[6])),
        Long.parseLong(parts[1]),
        Integer.parseInt(parts[7]));
  }

  private static Size size(String[] amounts, int from) {
    return new Size(
        Long.parseLong(amounts[from]),
        Long.parseLong(amounts[from + 1]),
        Long.parseLong(amounts[from + 2]));
  }

  private static HostRecord host(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    return new HostRecord(
        in.getInt(),
        in.getInt(),
        in.getInt(),
        in.get() == 1,
        in.get() == 1,
        in.getLong(),
        in.getLong(),
        sizedText(in),
        in.hasRemaining() ? in.getLong() : 0,
        in.hasRemaining() ? in.getLong() : 0);
  }

  private static Placement placement(byte[] value) {
    ByteBuffer in = ByteBuffer.wrap(value);
    long waitUntil = in.getLong();
    long homeSince = in.getLong();
    String home = sizedText(in);
    PSortedMap<String, Placement.Failure> failedOn = TreePMap.empty();
    while (in.hasRemaining()) {
      failedOn = failedOn.plus(sizedText(in), new Placement.Failure(in.getInt(), in.getInt()));
    }
    return new Placement(waitUntil, homeSince, home, failedOn);
  }

  private static String sizedText(ByteBuffer in) {
    return LedgerBlobs.bytes(in, in.getInt()).text();
  }

  private void results(LedgerState state) {
    for (byte[] blob : redis.lrange(keys.named("results"), 0, -1)) {
      long first = state.resultsFrom + state.results.size();
      state.results = state.results.plusAll(ResultBlob.results(first, blob));
      for (long next = first + 1; next < state.resultsFrom + state.results.size(); next++) {
        state.together = state.together.plus(next);
      }
    }
  }

  private LedgerState.@Nullable Tombstone tombstone() {
    Map<String, byte[]> stone = hash("tombstone");
    return stone.isEmpty()
        ? null
        : new LedgerState.Tombstone(
            utf8(stone.get("uid")),
            new JobView(
                Phase.valueOf(utf8(stone.get("phase"))),
                utf8(stone.get("reason")),
                utf8(stone.get("quiescent")).equals("1"),
                utf8(stone.get("suspended")).equals("1"),
                Long.parseLong(utf8(stone.get("epoch")))));
  }

  private Map<String, byte[]> hash(String key) {
    Map<String, byte[]> hash = new HashMap<>();
    redis.hgetall(keys.named(key)).forEach((field, value) -> hash.put(utf8(field), value));
    return hash;
  }

  private String text(String field) {
    byte[] value = job.get(field);
    return value == null ? "" : utf8(value);
  }

  private long number(String field) {
    byte[] value = job.get(field);
    return value == null ? 0 : Long.parseLong(utf8(value));
  }

  private static String utf8(byte @Nullable [] value) {
    if (value == null) {
      throw new AssertionError("a field is missing");
    }
    return new String(value, StandardCharsets.UTF_8);
  }
}
