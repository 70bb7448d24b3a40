package io.gleaner.faults.replicas;

import static io.gleaner.faults.replicas.BackfillService.HESITATES;
import static io.gleaner.faults.replicas.BackfillService.JOB;
import static io.gleaner.faults.replicas.Replicas.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.GleanerClient;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.replicas.Replicas.Replica;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Three replicas without a disk backfill a live table, while they and their servers fail.
 *
 * <p>It starts its own RabbitMQ and Redis. It also needs PostgreSQL in {@code /usr/lib/postgresql},
 * which the stage {@code faults} installs, and {@code unshare --map-root-user --mount}, which makes
 * the replicas' disks read-only. It is skipped without them, unless {@code GLEANER_TEST_BACKENDS}
 * lists {@code postgres} and {@code namespaces}. After a failure, the replicas' logs stay in the
 * test's temporary folder.
 */
class BackfillFaultIT {
  /** Items are slow until the faults are over, so that the Job outlasts them. */
  private static final String SCHEMA =
      """
      create table accounts (id bigserial primary key, filled boolean not null);
      insert into accounts (filled) select false from generate_series(1, %s);
      create table listed (list text, id bigint);
      create table runs (list text, id bigint, replica text);
      create table ends (job text, state text, succeeded bigint);
      create table pace as select %s as seconds\
      """;

  /** The two sizes of list, each with one kind of Redis. */
  enum Table {
    /** Its list needs a queue. */
    LARGE(30_000, 0.1, 20, 50, Servers.Redis.SINGLE),
    /** Its list lives in the ledger, also with the rows that are inserted before it is read. */
    SMALL(900, 4, 3_000, 4, Servers.Redis.CLUSTER);

    final int rows;
    final double secondsPerItem;
    final long millisPerInsert;

    /** The most items that a replica can run with what it has taken before a fault. */
    final int heldItems;

    final Servers.Redis redis;

    Table(
        int rows, double secondsPerItem, long millisPerInsert, int heldItems, Servers.Redis redis) {
      this.rows = rows;
      this.secondsPerItem = secondsPerItem;
      this.millisPerInsert = millisPerInsert;
      this.heldItems = heldItems;
      this.redis = redis;
    }
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest
  @EnumSource
  @Timeout(900)
  void everyRowOfTheSealedListIsDoneAndAFurtherRestartRunsNothing(Table table) throws Exception {
    try (Postgres postgres = Postgres.start();
        Servers servers = Servers.start(table.redis);
        Database database = new Database(postgres.url());
        Replicas replicas = Replicas.withReadOnlyDisks(folder, variables(servers, postgres));
        ScheduledExecutorService application = Executors.newSingleThreadScheduledExecutor()) {
      database.run(SCHEMA.formatted(table.rows, table.secondsPerItem));
      Future<?> inserts =
          application.scheduleWithFixedDelay(
              () -> database.run("insert into accounts (filled) values (false)"),
              0,
              table.millisPerInsert,
              TimeUnit.MILLISECONDS);
      Story story = new Story(table, servers, database, replicas);

      story.submitWhileOneSubmitterDiesAndOneFreezes();
      story.killAWorker();
      story.restartInTurn();
      story.awaitItemsOnEveryReplica();
      story.outlast(servers::restartRedis);
      story.outlast(servers::killRedis);
      story.outlast(servers::restartBroker);
      story.finish();
      story.restartAndRunNothing();

      assertThat(inserts).as("the inserts into the table").isNotDone();
    }
  }

  private static Map<String, String> variables(Servers servers, Postgres postgres) {
    Map<String, String> variables = new HashMap<>(servers.variables());
    variables.put("DATABASE_URL", postgres.url());
    return variables;
  }

  private static final class Story {
    private final Table table;
    private final Servers servers;
    private final Database database;
    private final Replicas replicas;
    private final Map<String, Replica> running = new TreeMap<>();

    Story(Table table, Servers servers, Database database, Replicas replicas) {
      this.table = table;
      this.servers = servers;
      this.database = database;
      this.replicas = replicas;
    }

    void submitWhileOneSubmitterDiesAndOneFreezes() throws Exception {
      Replica killed = start("a", HESITATES);
      killed.await("halfway");
      Replica frozen = start("b", HESITATES);
      killed.end(Signal.KILL);
      frozen.await("halfway");
      frozen.signal(Signal.STOP);
      assertThat(database.count("runs")).as("items that ran before a seal").isZero();

      // These can submit only once the frozen replica has lost its lead.
      List<Replica> overlapping = List.of(start("a"), start("c"));
      assertThat(overlapping.stream().map(it -> it.await("submit:")))
          .containsExactlyInAnyOrder("submit: created", "submit: found");

      frozen.signal(Signal.CONT);
      frozen.proceed();
      assertThat(frozen.await("submit:")).isEqualTo("submit: found");
      awaitItemsOnEveryReplica();
    }

    void killAWorker() throws Exception {
      replace("c", Signal.KILL);
      awaitItemsOnEveryReplica();
    }

    void restartInTurn() throws Exception {
      for (String name : List.copyOf(running.keySet())) {
        replace(name, Signal.TERM);
      }
    }

    void outlast(Runnable fault) {
      fault.run();
      awaitItemsOnEveryReplica();
    }

    void finish() {
      assertThat(database.count("ends")).as("ends before the last item").isZero();
      assertThat(servers.queues(JOB).isEmpty())
          .as("the list lives in the ledger")
          .isEqualTo(table == Table.SMALL);
      database.run("delete from pace");
      awaitEnd(JOB);

      List<String> lists = database.run("select distinct list from runs");
      assertThat(lists).as("the lists of which items ran").hasSize(1);
      String sealed = lists.get(0);
      long rows = database.count("listed where list = ?", sealed);
      assertThat(rows).isGreaterThan(table.rows).isLessThan(database.count("accounts"));
      assertThat(database.count("accounts where filled")).isEqualTo(rows);
      assertThat(
              database.count("listed join accounts using (id) where list = ? and filled", sealed))
          .isEqualTo(rows);
      assertThat(database.run("select distinct state || ' ' || succeeded from ends"))
          .containsExactly("COMPLETE " + rows);
      assertThat(database.count("(select distinct list from listed) as lists"))
          .as("the lists of the killed, the frozen and the successful submitter")
          .isEqualTo(3);
      awaitNoQueues();
    }

    void restartAndRunNothing() throws Exception {
      List<Long> before = counts();

      restartInTurn();
      // Once the new workers have served a later Job, they have passed over the backfill.
      try (GleanerClient client = servers.connect()) {
        client.job("backfill-later").items(List.of()).submit();
      }
      awaitEnd("backfill-later");

      assertThat(counts()).as("listed rows, runs and ends").isEqualTo(before);
      awaitNoQueues();
    }

    /** Waits until each replica has run more items than its slots can have held. */
    void awaitItemsOnEveryReplica() {
      Map<String, Long> before = new HashMap<>();
      running.keySet().forEach(name -> before.put(name, runsOn(name)));
      before.forEach((name, count) ->
          Polling.require(
              PATIENCE,
              "replica " + name + " runs items",
              () -> runsOn(name) > count + table.heldItems));
    }

    private long runsOn(String replica) {
      return database.count("runs where replica = ?", replica);
    }

    private List<Long> counts() {
      return List.of(
          database.count("listed"),
          database.count("runs"),
          database.count("ends where job = ?", JOB));
    }

    private void awaitEnd(String job) {
      Polling.require(
          PATIENCE,
          "onEnd has run for " + job,
          () -> database.count("ends where job = ?", job) > 0);
    }

    private void awaitNoQueues() {
      Polling.until(PATIENCE, () -> servers.queues("").isEmpty());
      assertThat(servers.queues("")).isEmpty();
    }

    private void replace(String name, Signal signal) throws Exception {
      requireNonNull(running.get(name)).end(signal);
      assertThat(start(name).await("submit:")).isEqualTo("submit: found");
    }

    private Replica start(String... arguments) throws IOException {
      Replica replica = replicas.start(BackfillService.class, arguments);
      running.put(arguments[0], replica);
      return replica;
    }
  }
}
