package io.gleaner.coordinator.cli.standstill;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.ledger.WorkerInfo;
import java.io.File;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** How one cause of a standstill is brought about, and how a user would remove it. */
final class Trouble {
  private static final String TTL =
      "{\"pattern\":\"^gleaner\\\\.j$\",\"definition\":{\"message-ttl\":1}}";

  /** Text that every explanation of the cause contains, as a regular expression. */
  final String pattern;

  /** What a Java program is told, which names methods in place of commands and options. */
  String patternInJava;

  /** The options of {@code fill} and {@code run}. */
  String options = "";

  /** Happens before the Job exists. */
  Consumer<Scene> before = scene -> {};

  /** Starts the separate workers, once the Job exists. */
  Consumer<Scene> workers = scene -> scene.startWorker("");

  /** Happens after that. */
  Consumer<Scene> after = scene -> {};

  /** Removes the cause, given the message of {@code status}. */
  BiConsumer<Scene, String> remedy = (scene, advice) -> {};

  private Trouble(String pattern) {
    this.pattern = pattern;
    this.patternInJava = pattern;
  }

  static Trouble of(Cause cause) {
    return switch (cause) {
      case LEDGER_UNREACHABLE ->
          whileRunning("(?i)redis at", it -> it.redis.kill(), it -> it.redis.startAgain());
      case SUSPENDED -> suspended();
      case LEDGER_FULL -> redisSetting("out of memory", "maxmemory", "100000");
      case LEDGER_DISK -> whileRunning("its disk", Trouble::breakDisk, Trouble::mendDisk);
      case REPLICAS_MISSING -> redisSetting("(?i)replica", "min-replicas-to-write", "1");
      case RESULTS_WAITING -> resultsWaiting();
      case ITEMS_WAITING -> itemsWaiting();
      case PAUSED -> paused();
      case RETRIES_WAITING ->
          withoutWorker(
              "wait for their retries.*start more workers",
              scene -> new FakeWorker(scene).takeNothing(WorkerInfo.FULL));
      case BROKER_BLOCKED -> brokerBlocked();
      case WORKER_ERROR ->
          whileRunning("reports: .*limit", Scene::refuseConnections, Scene::acceptConnections);
      case LOST_HOST -> lostHost();
      case NOT_SEALED -> notSealed();
      case ITEMS_MISSING -> itemsMissing();
      case BROKER_UNREACHABLE -> brokerUnreachable();
      case NO_WORKER -> withoutWorker("no worker is running", scene -> {});
      case NO_WORKER_FITS -> noWorkerFits();
      case END_UNHANDLED ->
          throw new IllegalArgumentException("EndsIT has the ends of submitted Jobs");
      case UNKNOWN ->
          withoutWorker(
              "no cause is known: 1 worker idle, 0 leases, 24 messages ready",
              scene -> new FakeWorker(scene).idle());
    };
  }

  private static Trouble whileRunning(String pattern, Consumer<Scene> begin, Consumer<Scene> end) {
    Trouble trouble = new Trouble(pattern);
    trouble.before = scene -> scene.write("hold", "");
    trouble.after =
        scene -> {
          scene.awaitFirstItem();
          begin.accept(scene);
          scene.remove("hold");
        };
    trouble.remedy = (scene, advice) -> end.accept(scene);
    return trouble;
  }

  private static Trouble redisSetting(String pattern, String name, String value) {
    return whileRunning(
        pattern, it -> it.configureRedis(name + " " + value), it -> it.configureRedis(name + " 0"));
  }

  private static void breakDisk(Scene scene) {
    assertThat(snapshot(scene).mkdir()).isTrue();
    scene.configureRedis("save \"3600 1\"");
    assertThat(scene.redis.tell("BGSAVE")).contains("started");
    Scene.await("the failed snapshot").until(() -> scene.redis.tell("SET a b").contains("MISCONF"));
  }

  private static void mendDisk(Scene scene) {
    assertThat(snapshot(scene).delete()).isTrue();
    scene.redis.tell("BGSAVE");
  }

  private static File snapshot(Scene scene) {
    return scene.redis.folder().resolve("dump.rdb").toFile();
  }

  private static Trouble suspended() {
    Trouble trouble = whileRunning("is suspended", scene -> scene.run("suspend j"), scene -> {});
    trouble.remedy =
        (scene, advice) -> {
          assertThat(scene.follow(advice).code()).isZero();
          scene.startWorker("");
        };
    return trouble;
  }

  private static Trouble resultsWaiting() {
    Trouble trouble = new Trouble("--max-waiting-results");
    trouble.patternInJava = "maxWaitingResultBytes";
    trouble.options = "--max-waiting-results 1";
    trouble.remedy = Trouble::followAdvice;
    return trouble;
  }

  private static Trouble itemsWaiting() {
    Trouble trouble = new Trouble("HTTP 503.*gleaner cancel j --item 1,2");
    trouble.patternInJava = "HTTP 503.*cancelItems\\(0, 1\\)";
    trouble.options = "--on-exit 75=Wait:100ms --retry-delay 100ms --tolerate-failed-items 2";
    trouble.before =
        scene -> {
          scene.write("busy-1", "");
          scene.write("busy-2", "");
          scene.write("slow", "");
        };
    trouble.remedy = Trouble::followAdvice;
    return trouble;
  }

  private static Trouble paused() {
    Trouble trouble = new Trouble("has paused the Job for 5 s: exited with 75: HTTP 503");
    trouble.options = "--on-exit 75=Wait:5s --max-retry-delay 5s";
    trouble.before = scene -> scene.write("busy", "");
    trouble.remedy = (scene, advice) -> scene.remove("busy");
    return trouble;
  }

  private static Trouble brokerBlocked() {
    Trouble trouble = new Trouble("blocks (its filler|publishers)");
    trouble.before = scene -> scene.control("set_vm_memory_high_watermark", "0");
    trouble.remedy = (scene, advice) -> scene.control("set_vm_memory_high_watermark", "0.4");
    return trouble;
  }

  private static Trouble lostHost() {
    Trouble trouble = new Trouble("because far does not answer.*gleaner declare-dead j far");
    trouble.workers =
        scene -> {
          new FakeWorker(scene).vanishWithAnItem();
          scene.startWorker("");
        };
    trouble.remedy = Trouble::followAdvice;
    return trouble;
  }

  private static Trouble notSealed() {
    Trouble trouble = new Trouble("not sealed");
    trouble.options = "--no-seal";
    trouble.remedy = Trouble::followAdvice;
    return trouble;
  }

  private static Trouble itemsMissing() {
    Trouble trouble = new Trouble("neither in the queue nor with a worker.*message-ttl");
    trouble.before = scene -> scene.rabbit.manage("policies/" + scene.virtualHost + "/ttl", TTL);
    trouble.workers =
        scene -> {
          Scene.await("the expiry")
              .until(() ->
                  scene.start("status j -o json").ended().out().contains("\"returned\" : 24"));
          scene.startWorker("");
        };
    trouble.remedy =
        (scene, advice) -> {
          scene.rabbit.manage("policies/" + scene.virtualHost + "/ttl", "");
          assertThat(advice).contains("--missing");
          scene.run("fill --job j LIST --missing");
        };
    return trouble;
  }

  private static Trouble brokerUnreachable() {
    Trouble trouble =
        withoutWorker(
            "the broker cannot be reached from here",
            scene -> {
              new FakeWorker(scene).idle();
              Scene.await("the seal").until(() -> scene.awaitJob().total() >= 0);
              scene.refuseConnections();
            });
    trouble.remedy = trouble.remedy.andThen((scene, advice) -> scene.acceptConnections());
    return trouble;
  }

  private static Trouble noWorkerFits() {
    Trouble trouble = withoutWorker("fits on no worker: it needs 2 CPUs", scene -> {});
    trouble.workers = scene -> scene.startWorker("--worker-cpus 1 --item-cpus {}");
    trouble.remedy = (scene, advice) -> scene.startWorker("--worker-cpus 24 --item-cpus {}");
    return trouble;
  }

  private static Trouble withoutWorker(String pattern, Consumer<Scene> instead) {
    Trouble trouble = new Trouble(pattern);
    trouble.workers = instead;
    trouble.remedy = (scene, advice) -> scene.startWorker("");
    return trouble;
  }

  private static void followAdvice(Scene scene, String advice) {
    Command command = scene.follow(advice);
    assertThat(command.code()).as("%s", command).isZero();
  }
}
