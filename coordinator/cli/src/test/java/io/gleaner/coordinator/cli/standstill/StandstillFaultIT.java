package io.gleaner.coordinator.cli.standstill;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.api.Job;
import io.gleaner.api.Standstill;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.servers.InstalledRabbit;
import io.gleaner.servers.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Crosses every cause of a standstill with every observer, on RabbitMQ and with the real intervals.
 * The scenes of a test run at the same time, because they mostly wait. {@code -Dgleaner.causes}
 * takes a regular expression that selects them by name.
 */
@Isolated
class StandstillFaultIT {
  private static final Set<Cause> OF_OPEN_JOBS =
      EnumSet.complementOf(EnumSet.of(Cause.END_UNHANDLED));

  /** A process that fills and follows a Job removes these causes, or cannot have them. */
  private static final Set<Cause> NOT_UNDER_A_LEADER =
      EnumSet.of(Cause.RESULTS_WAITING, Cause.NOT_SEALED, Cause.ITEMS_MISSING);

  /** These causes need separate workers. */
  private static final Set<Cause> NOT_UNDER_A_RUN =
      EnumSet.of(
          Cause.LOST_HOST,
          Cause.BROKER_UNREACHABLE,
          Cause.NO_WORKER,
          Cause.NO_WORKER_FITS,
          Cause.RETRIES_WAITING,
          Cause.UNKNOWN);

  /** A repeated fill meets these causes. The others do not concern it. */
  private static final Set<Cause> TOLD_BY_FILL =
      EnumSet.of(
          Cause.SUSPENDED,
          Cause.LEDGER_FULL,
          Cause.LEDGER_DISK,
          Cause.REPLICAS_MISSING,
          Cause.RESULTS_WAITING,
          Cause.ITEMS_WAITING);

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static InstalledRabbit rabbit;
  @TempDir private Path folder;

  @BeforeAll
  static void startBroker() {
    rabbit = InstalledRabbit.startManaged();
  }

  @AfterAll
  static void stopBroker() {
    rabbit.close();
  }

  @TestFactory
  Stream<DynamicTest> everyCommandThatAttachesNamesTheCause() {
    Map<String, Play> plays = new LinkedHashMap<>();
    for (Cause cause : OF_OPEN_JOBS) {
      plays.put(cause.word(), scene -> watchFromOutside(scene, cause));
    }
    plays.put("long items", scene -> staysQuiet(scene, "hold", ""));
    plays.put(
        "a retry delay",
        scene -> staysQuiet(scene, "busy", "--retry-delay 1h --max-retry-delay 1h"));
    plays.put("a low rate", scene -> staysQuiet(scene, "slow", "--rate 1/h"));
    return together(plays);
  }

  @TestFactory
  Stream<DynamicTest> theLeaderItsPageAndItsMetricsNameTheCause() {
    Map<String, Play> plays = new LinkedHashMap<>();
    for (Cause cause : OF_OPEN_JOBS) {
      if (!NOT_UNDER_A_LEADER.contains(cause)) {
        plays.put(cause.word() + " under fill", scene -> lead(scene, cause, /* isRun= */ false));
      }
      if (!NOT_UNDER_A_LEADER.contains(cause) && !NOT_UNDER_A_RUN.contains(cause)) {
        plays.put(cause.word() + " under run", scene -> lead(scene, cause, /* isRun= */ true));
      }
    }
    return together(plays);
  }

  private static void watchFromOutside(Scene scene, Cause cause) throws Exception {
    Trouble trouble = Trouble.of(cause);
    trouble.before.accept(scene);
    Command fill = scene.start("fill --job j LIST " + trouble.options);
    if (cause != Cause.BROKER_BLOCKED) {
      assertThat(fill.code()).isZero();
    }
    scene.awaitJob();
    List<String> notices = new CopyOnWriteArrayList<>();
    try (Job job = scene.attach(notices::add)) {
      // Observers that start during the standstill have the harder task, if they can start at all.
      boolean startsEarly = cause == Cause.LEDGER_UNREACHABLE;
      Observers early = startsEarly ? observe(scene, job, cause) : null;
      trouble.workers.accept(scene);
      trouble.after.accept(scene);
      String advice = awaitStatus(scene, cause, trouble);
      Observers observers = early == null ? observe(scene, job, cause) : early;
      List<Command> commands = new ArrayList<>(observers.commands());
      if (cause == Cause.BROKER_BLOCKED) {
        commands.add(fill);
      } else if (TOLD_BY_FILL.contains(cause)) {
        commands.add(scene.start("fill --job j LIST " + trouble.options));
      }
      for (Command command : commands) {
        awaitText(command.name(), command::err, trouble.pattern);
      }
      awaitText("onNotice", () -> String.join("\n", notices), trouble.patternInJava);
      if (!startsEarly) {
        Scene.await("standstill()")
            .until(
                () -> job.standstill().map(Standstill::cause), Optional.of(cause.word())::equals);
      }

      trouble.remedy.accept(scene, advice);
      for (Command command : commands) {
        assertThat(command.code()).as("%s", command).isZero();
      }
      assertThat(observers.awaited().get()).isPresent();
      assertThat(job.standstill()).isEmpty();
      assertEveryResultOnce(scene.start("results j").ended(), cause);
    }
  }

  private record Observers(List<Command> commands, Future<Optional<?>> awaited) {}

  private static Observers observe(Scene scene, Job job, Cause cause) {
    List<Command> commands = new ArrayList<>(List.of(scene.start("wait j"), scene.start("top j")));
    // Following the results is the remedy for that cause.
    if (cause != Cause.RESULTS_WAITING) {
      commands.add(scene.start("results j --follow"));
    }
    return new Observers(
        commands, Background.begin("await", () -> job.await(Duration.ofMinutes(8))));
  }

  private static void lead(Scene scene, Cause cause, boolean isRun) throws Exception {
    Trouble trouble = Trouble.of(cause);
    trouble.before.accept(scene);
    int port = Ports.reserve();
    String options = "--job j LIST --ui --metrics 127.0.0.1:%s %s".formatted(port, trouble.options);
    Command leader =
        scene.start(isRun ? "run -p 2 " + options + " ITEM" : "fill --follow " + options);
    awaitText("the page's link", leader::err, "#key=");
    if (!isRun) {
      trouble.workers.accept(scene);
    }
    trouble.after.accept(scene);

    awaitText("the leader", leader::err, trouble.pattern);
    awaitText(
        "the metrics",
        () -> get("http://127.0.0.1:" + port + "/metrics", ""),
        "standstill\\{cause=\"%s\",job_name=\"j\"} 1".formatted(cause.word()));
    Matcher link = Pattern.compile("(http://\\S+)#key=(\\S+)").matcher(leader.err());
    assertThat(link.find()).isTrue();
    if (cause != Cause.LEDGER_UNREACHABLE) {
      // Without the ledger, the page shows that it has lost contact.
      awaitText(
          "the page",
          () -> json(get(link.group(1) + "api/look", link.group(2))).path("standstill").asText(),
          trouble.pattern);
    }

    trouble.remedy.accept(scene, awaitStatus(scene, cause, trouble));
    assertThat(leader.code()).isZero();
    assertEveryResultOnce(leader, cause);
  }

  /** Watches a Job that waits on purpose, for longer than any standstill goes unreported. */
  private static void staysQuiet(Scene scene, String file, String options) throws Exception {
    scene.write(file, "");
    Command leader = scene.start("fill --follow --quiet --job j LIST " + options);
    scene.startWorker("");
    scene.awaitFirstItem();
    Command waiting = scene.start("wait j --quiet");
    Scene.await("no standstill")
        .during(Duration.ofSeconds(80))
        .pollInterval(Duration.ofSeconds(3))
        .untilAsserted(() -> assertThat(status(scene).path("standstill").isNull()).isTrue());

    assertThat(leader.err() + waiting.err()).isEmpty();
    scene.run("cancel j");
    assertThat(leader.code()).isEqualTo(3);
  }

  /** Waits until {@code status} names the cause in both formats, and returns its message. */
  private static String awaitStatus(Scene scene, Cause cause, Trouble trouble) {
    if (cause == Cause.LEDGER_UNREACHABLE) {
      Command status = scene.start("status j");
      assertThat(status.code()).isOne();
      assertThat(status.err()).containsPattern(trouble.pattern);
      return status.err();
    }
    JsonNode found =
        Scene.await("status")
            .pollInterval(Duration.ofSeconds(3))
            .until(
                () -> status(scene).path("standstill"),
                it -> it.path("cause").asText().equals(cause.word()) && matches(it, trouble));
    awaitText(
        "the table",
        () -> {
          Command table = scene.start("status j").ended();
          return table.out() + table.err();
        },
        "(?s)stands still +%s.*(%s)".formatted(cause.word(), trouble.pattern));
    return found.path("message").asText();
  }

  private static boolean matches(JsonNode standstill, Trouble trouble) {
    return Pattern.compile(trouble.pattern).matcher(standstill.path("message").asText()).find();
  }

  private static JsonNode status(Scene scene) throws IOException {
    return json(scene.start("status j -o json").ended().out());
  }

  private static void assertEveryResultOnce(Command command, Cause cause) {
    int cancelled = cause == Cause.ITEMS_WAITING ? 2 : 0;
    assertThat(command.out().lines())
        .containsExactlyInAnyOrderElementsOf(Scene.ITEMS.subList(cancelled, Scene.ITEMS.size()));
  }

  private static void awaitText(String source, Text text, String pattern) {
    Scene.await(source).untilAsserted(() -> assertThat(text.get()).containsPattern(pattern));
  }

  private interface Text {
    String get() throws Exception;
  }

  private interface Play {
    void in(Scene scene) throws Exception;
  }

  private Stream<DynamicTest> together(Map<String, Play> plays) {
    plays.keySet().removeIf(name -> !name.matches(System.getProperty("gleaner.causes", ".*")));
    List<DynamicTest> tests = new ArrayList<>();
    plays.forEach((name, play) -> {
      Future<Boolean> outcome = Background.begin(name, () -> perform(name, play));
      tests.add(DynamicTest.dynamicTest(name, () -> rethrow(outcome)));
    });
    return tests.stream();
  }

  private boolean perform(String name, Play play) throws IOException {
    // An alarm blocks the whole broker.
    try (InstalledRabbit own =
            name.startsWith("BrokerBlocked") ? InstalledRabbit.startManaged() : null;
        Scene scene =
            new Scene(own == null ? rabbit : own, Files.createTempDirectory(folder, "s"))) {
      try {
        play.in(scene);
        return true;
      } catch (Exception | AssertionError e) {
        throw new AssertionError(name + " has failed: " + e + "\n" + scene.transcript(), e);
      }
    }
  }

  private static void rethrow(Future<Boolean> outcome) throws Throwable {
    try {
      assertThat(outcome.get()).isTrue();
    } catch (ExecutionException e) {
      throw e.getCause();
    }
  }

  private static String get(String url, String key) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url)).header("Authorization", "Bearer " + key).build();
    return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
  }

  private static JsonNode json(String text) throws IOException {
    return new JsonMapper().readTree(text);
  }
}
