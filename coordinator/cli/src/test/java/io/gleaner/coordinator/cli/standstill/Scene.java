package io.gleaner.coordinator.cli.standstill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.Gleaner;
import io.gleaner.api.Job;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.servers.InstalledRabbit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/**
 * The Job "j" with a Redis and a virtual host of its own. Its command prints its item. Files in the
 * scene's folder make it wait, or exit with 75, for all items or for one.
 */
final class Scene implements AutoCloseable {
  static final List<String> ITEMS = IntStream.rangeClosed(1, 24).mapToObj("%d"::formatted).toList();

  final InstalledRabbit rabbit;
  final InstalledRedis redis = InstalledRedis.start();
  final RedisLedger ledger = RedisLedgers.connect(redis.uri(), "j", "test");
  final StopSignal closed = new StopSignal();
  final String virtualHost;
  private final Path folder;
  private final List<Command> commands = new CopyOnWriteArrayList<>();

  Scene(InstalledRabbit rabbit, Path folder) {
    this.rabbit = rabbit;
    this.folder = folder;
    this.virtualHost = folder.getFileName().toString();
    rabbit.manage("vhosts/" + virtualHost, "{}");
    write("list", String.join("\n", ITEMS) + "\n");
    write(
        "item",
        """
        cd "$(dirname "$0")"
        touch began
        while [ -e hold ]; do sleep 0.5; done
        [ ! -e busy ] && [ ! -e "busy-$1" ] || { echo "HTTP 503" >&2; exit 75; }
        [ ! -e slow ] || sleep 0.3
        echo "$1"
        """);
  }

  static ConditionFactory await(String what) {
    return Awaitility.await(what)
        .atMost(Duration.ofSeconds(150))
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread();
  }

  void write(String file, String content) {
    try {
      Files.writeString(folder.resolve(file), content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void remove(String file) {
    assertThat(folder.resolve(file).toFile().delete()).isTrue();
  }

  void awaitFirstItem() {
    await("the first item").until(() -> Files.exists(folder.resolve("began")));
  }

  JobSnapshot awaitJob() {
    await("the Job").until(() -> ledger.summary().isPresent());
    return ledger.summary().orElseThrow();
  }

  /**
   * Starts a command line whose words have no spaces. LIST and ITEM stand for the scene's files.
   */
  Command start(String line) {
    List<String> words = new ArrayList<>();
    for (String word : line.strip().split(" +", -1)) {
      switch (word) {
        case "LIST" -> words.addAll(List.of("-a", folder.resolve("list").toString()));
        case "ITEM" -> words.addAll(List.of("--", "sh", folder.resolve("item").toString(), "{}"));
        default -> words.add(word);
      }
    }
    Command command =
        new Command(
            Map.of(
                "PATH", System.getenv("PATH"),
                "XDG_STATE_HOME", folder.resolve("state").toString(),
                "GLEANER_BROKER", broker(),
                "GLEANER_LEDGER", redis.uri().toString()),
            words);
    if (!words.get(0).equals("status")) {
      commands.add(command);
    }
    return command;
  }

  /** Runs a command line to its end, and checks that it succeeds. */
  void run(String line) {
    Command command = start(line);
    assertThat(command.code()).as("%s", command).isZero();
  }

  /** Runs the command with which a message ends. */
  Command follow(String advice) {
    Matcher line = Pattern.compile(".*: gleaner (.*)$").matcher(advice);
    assertThat(line.find()).as(advice).isTrue();
    return start(line.group(1));
  }

  void startWorker(String options) {
    start("worker --job j -c 2 --await-servers 5m " + options + " ITEM");
  }

  Job attach(Consumer<String> notices) {
    return Gleaner.job("j")
        .servers(URI.create(broker()), redis.uri())
        .stateHome(folder.resolve("state"))
        .onNotice(notices)
        .attach();
  }

  private String broker() {
    return rabbit.uri() + "/" + virtualHost;
  }

  void configureRedis(String setting) {
    assertThat(redis.tell("CONFIG SET " + setting)).contains("OK");
  }

  /** Closes all connections to the virtual host, and refuses new ones. */
  void refuseConnections() {
    control("set_vhost_limits", "-p", virtualHost, "{\"max-connections\":0}");
    control("close_all_connections", "-p", virtualHost, "the test has closed it");
  }

  void acceptConnections() {
    control("clear_vhost_limits", "-p", virtualHost);
  }

  void control(String... words) {
    try {
      rabbit.ctl(words);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns what all commands have said, for the message of a failure. */
  String transcript() {
    return String.join("\n", commands.stream().map(Command::toString).toList());
  }

  @Override
  public void close() {
    closed.request();
    Stream.of("hold", "busy").forEach(file -> folder.resolve(file).toFile().delete());
    try (redis) {
      ledger.close();
    }
  }
}
