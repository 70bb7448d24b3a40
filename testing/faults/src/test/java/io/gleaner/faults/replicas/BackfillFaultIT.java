package io.gleaner.faults.replicas;

import static io.gleaner.faults.replicas.BackfillService.HESITATES;
import static io.gleaner.faults.replicas.BackfillService.JOB;
import static io.gleaner.faults.replicas.Replicas.PATIENCE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.GleanerClient;
import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.Polling;
import io.gleaner.faults.process.Signal;
import io.gleaner.faults.replicas.Replicas.Replica;
import io.gleaner.faults.servers.Server;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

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
  private static final String POSTGRES = Path.of("../rigs/postgres").toAbsolutePath().toString();
  private static final int ROWS = 30_000;

  /** Items are slow until the faults are over, so that the Job outlasts them. */
  private static final String SCHEMA =
      """
      create table accounts (id bigserial primary key, filled boolean not null);
      insert into accounts (filled) select false from generate_series(1, %s);
      create table listed (list text, id bigint);
      create table runs (list text, id bigint, replica text);
      create table ends (job text, state text, succeeded bigint);
      create table pace as select 0.1 as seconds\
      """
          .formatted(ROWS);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @Test
  @Timeout(900)
  void everyRowOfTheSealedListIsDoneAndAFurtherRestartRunsNothing() throws Exception {
    if (!Files.isDirectory(Path.of("/usr/lib/postgresql"))) {
      Promised.missing("postgres", "PostgreSQL is not installed in /usr/lib/postgresql");
    }
    // PostgreSQL may run as another user, who cannot enter the test's folder.
    String data = Files.createTempDirectory("gleaner-postgres").toString();
    ScheduledExecutorService application = Executors.newSingleThreadScheduledExecutor();
    try (Servers servers = Servers.create()) {
      String url = Command.output(List.of(POSTGRES, "start", data)).strip();
      Map<String, String> variables = new HashMap<>(servers.variables());
      variables.put("DATABASE_URL", url);
      try (Database database = new Database(url);
          Replicas replicas = Replicas.withReadOnlyDisks(folder, variables)) {
        servers.backend().start();
        database.run(SCHEMA);
        Future<?> inserts =
            application.scheduleWithFixedDelay(
                () -> database.run("insert into accounts (filled) values (false)"),
                0,
                20,
                TimeUnit.MILLISECONDS);
        Story story = new Story(servers, database, replicas);

        story.submitWhileOneSubmitterDiesAndOneFreezes();
        story.killAWorker();
        story.restartInTurn();
        story.awaitItemsOnEveryReplica();
        story.restart(servers.backend().ledger());
        story.restart(servers.backend().broker());
        story.finish();
        story.restartAndRunNothing();

        assertThat(inserts).as("the inserts into the table").isNotDone();
      }
    } finally {
      application.shutdownNow();
      Command.quietly(List.of(POSTGRES, "stop", data));
    }
  }

  private static final class Story {
    private final Servers servers;
    private final Database database;
    private final Replicas replicas;
    private final Map<String, Replica> running = new TreeMap<>();

    Story(Servers servers, Database database, Replicas replicas) {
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

    void restart(Server server) {
      server.stop();
      server.start();
      awaitItemsOnEveryReplica();
    }

    void finish() {
      assertThat(database.count("ends")).as("ends before the last item").isZero();
      database.run("delete from pace");
      awaitEnd(JOB);

      List<String> lists = database.run("select distinct list from runs");
      assertThat(lists).as("the lists of which items ran").hasSize(1);
      String sealed = lists.get(0);
      long rows = database.count("listed where list = ?", sealed);
      assertThat(rows).isGreaterThan(ROWS).isLessThan(database.count("accounts"));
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
              PATIENCE, "replica " + name + " runs items", () -> runsOn(name) > count + 50));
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
