package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.servers.InstalledRabbit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that people make with their servers, planted one at a time: each is found. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class DoctorServersIT {
  private static @Nullable InstalledRabbit broker;
  private static @Nullable InstalledRedis redis;

  @TempDir Path home;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @BeforeAll
  static void start() {
    broker = InstalledRabbit.startManaged();
    redis = InstalledRedis.start();
  }

  @AfterAll
  static void stop() {
    if (redis != null) {
      redis.close();
    }
    if (broker != null) {
      broker.close();
    }
  }

  @Test
  void whereNothingIsWrongAJobRunsAndNothingStays() throws IOException {
    // As a volume's is, whose rights only its owner can change.
    Path state = Files.createDirectory(home.resolve("gleaner"));
    Files.setPosixFilePermissions(state, PosixFilePermissions.fromString("rwxrwx---"));
    assertThat(doctor(broker().uri(), ledger())).as("%s%s", said(), err).isZero();
    assertThat(said()).contains("ok     a job of one item").doesNotContain("WRONG");
    assertThat(Objects.requireNonNull(redis).tell("KEYS *:job")).isEqualTo("*0");
    assertThat(state.resolve("jobs")).isEmptyDirectory();
    assertThat(state.toFile().list()).containsExactly("jobs");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(state)))
        .isEqualTo("rwxrwx---");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "appendonly no, appendonly yes, appendonly yes",
    "appendfsync no, appendfsync always, appendfsync always",
    "no-appendfsync-on-rewrite yes, no-appendfsync-on-rewrite no, no-appendfsync-on-rewrite no",
    "maxmemory 500mb maxmemory-policy allkeys-lru, maxmemory-policy noeviction, maxmemory 0"
        + " maxmemory-policy noeviction",
    "maxmemory 1, maxmemory, maxmemory 0"
  })
  void aRedisThatIsSetWrongly(String mistake, String remedy, String right) {
    redis("CONFIG SET " + mistake);
    try {
      assertThat(doctor(broker().uri(), ledger())).isEqualTo(2);
      assertThat(said())
          .contains("WRONG  Redis: ")
          .contains("-> CONFIG SET " + remedy, ", then CONFIG REWRITE");
    } finally {
      redis("CONFIG SET " + right);
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({"message-ttl, 3600000", "expires, 900000", "delivery-limit, 3"})
  void aPolicyThatTakesItemsOutOfTheQueue(String setting, long value) {
    String policy = "policies/%2F/planted";
    broker()
        .manage(
            policy,
            "{\"pattern\":\".*\",\"definition\":{\"%s\":%d},\"apply-to\":\"queues\"}"
                .formatted(setting, value));
    try {
      assertThat(doctor(broker().uri(), ledger())).isEqualTo(2);
      assertThat(said())
          .contains("WRONG  RabbitMQ: a policy gives our queues a " + setting + " of " + value)
          .contains("-> rabbitmqctl clear_policy -p '/' 'planted'");
    } finally {
      broker().manage(policy, "");
    }
  }

  @Test
  void thePoliciesOfAHostedBrokerAreOnlyMentioned() {
    String policy = "policies/%2F/hosted";
    broker()
        .manage(
            policy,
            "{\"pattern\":\".*\",\"definition\":{\"expires\":2419200000,\"max-length\":10000}}");
    try {
      assertThat(doctor(broker().uri(), ledger())).as("%s%s", said(), err).isZero();
      assertThat(err.toString(StandardCharsets.UTF_8)).contains("expires of 2419200000");
    } finally {
      broker().manage(policy, "");
    }
  }

  @Test
  void aRedisWithoutTheReplicaThatItsUriNeeds() {
    assertThat(doctor(broker().uri(), ledger() + "?durability=replicas:1")).isEqualTo(2);
    assertThat(said()).contains("WRONG  Redis: it has no replica");
  }

  /** Redis passes its check, and then lets neither the trial run nor its deletion write. */
  @Test
  @Tag("soak")
  @Timeout(90)
  void aRedisThatStopsAcceptingWritesDoesNotHoldItUp() {
    try (InstalledRedis own = InstalledRedis.start()) {
      CompletableFuture<Integer> exit =
          CompletableFuture.supplyAsync(() -> doctor(broker().uri(), own.uri().toString()));
      Awaitility.await()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> said().contains("ok     Redis"));
      own.tell("CONFIG SET min-replicas-to-write 1");
      assertThat(exit.join()).isEqualTo(2);
      assertThat(said()).contains("WRONG  a job of one item: ", "NOREPLICAS");
    }
  }

  @Test
  void aRabbitMqUserWithoutRights() {
    broker().manage("users/limited", "{\"password\":\"word\",\"tags\":\"\"}");
    assertThat(doctor(broker().uri("limited", "word"), ledger())).isEqualTo(2);
    assertThat(said()).contains("WRONG  RabbitMQ: ").contains("rabbitmqctl set_permissions -p '/'");
  }

  @Test
  void aVirtualHostThatIsNotThere() {
    assertThat(doctor(broker().uri() + "/nowhere", ledger())).isEqualTo(2);
    assertThat(said()).contains("has no virtual host nowhere");
  }

  @Test
  void aRedisUserWhoLacksOneCommand() {
    redis("ACL SETUSER limited on >word ~* &* +@all -rpush");
    String ledger = ledger().replace("redis://", "redis://limited:word@");
    assertThat(doctor(broker().uri(), ledger)).isEqualTo(2);
    assertThat(said()).contains("WRONG  a job of one item: ").contains("does not permit this user");
  }

  @Test
  void aServerThatIsNotThere() {
    assertThat(doctor(broker().uri(), "redis://127.0.0.1:1")).isEqualTo(2);
    assertThat(said()).contains("WRONG  Redis: ", "127.0.0.1:1", "refused");
  }

  private int doctor(String broker, String ledger) {
    Map<String, String> env = new HashMap<>(System.getenv());
    env.put("XDG_STATE_HOME", home.toString());
    env.put("GLEANER_BROKER", broker);
    env.put("GLEANER_LEDGER", ledger);
    env.put("GLEANER_JAVA_FLAGS", "--enable-native-access=ALL-UNNAMED");
    CliContext context =
        new CliContext(
            env,
            InputStream.nullInputStream(),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8));
    return GleanerMain.run(
        new String[] {"doctor", "--management", broker().management().toString()}, context);
  }

  private String said() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private static String ledger() {
    return Objects.requireNonNull(redis).uri().toString();
  }

  private static void redis(String command) {
    assertThat(Objects.requireNonNull(redis).tell(command)).isEqualTo("+OK");
  }

  private static InstalledRabbit broker() {
    return Objects.requireNonNull(broker);
  }
}
