package io.gleaner.faults.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests runs in a plain image, in an empty namespace that enforces the "restricted" Pod Security
 * level, by a user who has only the shipped Role. The cluster must be able to run perl and redis:8.
 */
@Tag("kubernetes")
@Timeout(1_800)
class AnyImageE2E {
  static final String IMAGE = "perl";

  @TempDir private Path folder;
  private final List<Launch> launched = new ArrayList<>();
  private Namespace namespace;
  private Path kubeconfig;

  @BeforeAll
  static void requireCluster() {
    Namespace.required();
  }

  @BeforeEach
  void createNamespace() throws IOException {
    namespace = new Namespace(folder);
    namespace.create();
    namespace.kubectl(
        "label", "namespace", namespace.name(), "pod-security.kubernetes.io/enforce=restricted");
    namespace.apply(
        Files.readString(Path.of("../..", "k8s-manifests", "setup", "launcher-rbac.yaml")));
    namespace.kubectl("create", "serviceaccount", "anna");
    String account = "--serviceaccount=" + namespace.name() + ":anna";
    namespace.kubectl("create", "rolebinding", "anna", "--role=gleaner-launcher", account);
    kubeconfig = namespace.kubeconfigOf("anna");
  }

  @AfterEach
  void deleteNamespace() {
    launched.forEach(Launch::kill);
    namespace.close();
  }

  @Test
  void aScriptRunsWhileAWorkerAndTheServerAreDeletedAndNothingIsLeft() throws Exception {
    Files.writeString(
        folder.resolve("process.pl"),
        """
        open(my $home, '>', "$ENV{HOME}/scratch") or die "home: $!";
        open(my $here, '>', 'scratch') or die "working folder: $!";
        select(undef, undef, undef, 0.3);
        sleep 1 until $ARGV[0] < 150 or -e '/tmp/go';
        print "item $ARGV[0]\\n";
        """);
    Launch run = run(150, "-p 2 --send process.pl -- perl process.pl {}");

    awaitMoreResults(run);
    String worker = pods("worker").get(0);
    namespace.kubectl("delete", worker);
    awaitMoreResults(run);
    namespace.kubectl("delete", pods("run-server").get(0));
    assertThat(run.printed()).hasSizeLessThan(150);
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> pods("worker", "--field-selector=status.phase=Running").size() == 2);
    pods("worker").forEach(pod -> namespace.tryInPod(pod, "touch /tmp/go"));

    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).containsExactlyInAnyOrderElementsOf(numbered(150));
    awaitNothingLeft();
  }

  @Test
  @Tag("soak")
  void longItemsSurviveAServerThatIsAwayFor90SecondsAndAnotherMaxLease() throws Exception {
    Launch run = runLongItems("");
    String pod = awaitGrownLeases();

    scaleServer(0);
    await().atMost(Duration.ofMinutes(1)).until(() -> pods("run-server").isEmpty());
    await()
        .during(Duration.ofSeconds(90))
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(5))
        .until(() -> pods("run-server").isEmpty());
    scaleServer(1);
    namespace.tryInPod(pod, "touch /tmp/finish-1");
    await().atMost(Duration.ofMinutes(2)).until(() -> run.printed().contains("item 1"));
    run.kill();
    run.await();
    Launch next = runLongItems("--max-lease 2h ");
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() ->
            namespace
                .kubectl(
                    "get",
                    "secret/long-gleaner-uris",
                    "--template={{index .data \"max-lease\" | base64decode}}")
                .equals("7200s"));

    assertThat(linesIn(pod, "started")).containsExactlyInAnyOrder("1", "2");
    namespace.tryInPod(pod, "touch /tmp/finish-2");
    assertThat(next.await()).as("%s", next.said()).isZero();
    assertThat(next.printed()).containsOnlyOnce("item 2");
    assertThat(run.said()).noneMatch(line -> line.contains("discarded"));
  }

  @Test
  @Tag("soak")
  void theLongItemsOfAKilledPodAreFreedAtOnce() throws Exception {
    Launch run = runLongItems("");
    String pod = awaitGrownLeases();

    // The worker is killed while it drains, so it cannot return its items.
    namespace.kubectl("delete", pod, "--grace-period=1");

    finishLongItemsInAnotherPod(run, pod);
    assertThat(run.said())
        .anyMatch(line -> line.contains("discarded") && line.contains("their pod was deleted"))
        .noneMatch(line -> line.contains("lost contact"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ResourceQuota | hard: {limits.cpu: 4, limits.memory: 4Gi}                   | -p 2                    | 2 | Give --item-memory
          ResourceQuota | hard: {limits.cpu: 4, limits.memory: 4Gi}                   | -p 2 --item-memory 200M | 0 | a cpu limit of 1.
          LimitRange    | limits: [{type: Container, default: {memory: 256Mi}}]       | -p 2 --item-memory 512M | 0 | a memory limit of 768Mi.
          LimitRange    | limits: [{type: Container, max: {cpu: 500m, memory: 1Gi}}]  | -p 1                    | 0 | the server gets a memory limit of 1024Mi.
          ResourceQuota | hard: {requests.nvidia.com/gpu: 1}                          | -p 1 --item-gpus 2      | 2 | does not admit the workers' pods
          """)
  void aNamespaceWithLimitsGivesAResultOrAdvice(
      String kind, String spec, String options, int exitCode, String said) throws Exception {
    namespace.apply(
        "apiVersion: v1\nkind: %s\nmetadata: {name: limits}\nspec: {%s}".formatted(kind, spec));

    Launch run = run(2, options + " -- echo item");

    assertThat(run.await()).as("%s", run.said()).isEqualTo(exitCode);
    assertThat(run.said()).anyMatch(line -> line.contains(said));
    assertThat(run.printed()).containsExactlyInAnyOrderElementsOf(numbered(exitCode == 0 ? 2 : 0));
    awaitNothingLeft();
  }

  @Test
  @Tag("soak")
  void aNamedJobIsKeptAcrossCtrlCAndOtherCommandsFindIt() throws Exception {
    Files.writeString(
        folder.resolve("hold.sh"), "[ $1 -le 5 ] || sleep ${HOLD:-0}; echo item $1\n");
    Files.writeString(
        folder.resolve("hold.yaml"), "spec: {containers: [{env: [{name: HOLD, value: 1h}]}]}");
    String words = "--job kept -p 1 --results out.jsonl --send hold.sh -- sh hold.sh";
    Launch run = run(60, "--pod-template hold.yaml " + words);
    Path results = folder.resolve("out.jsonl");
    await()
        .atMost(Duration.ofMinutes(4))
        .until(() -> Files.exists(results) && Files.size(results) > 0);
    assertThat(gleaner("status kept")).anyMatch(line -> line.contains("Active"));
    gleaner("scale kept -p 2");
    await().atMost(Duration.ofMinutes(1)).until(() -> pods("worker").size() == 2);
    run.interrupt();
    assertThat(run.await()).as("%s", run.said()).isEqualTo(130);
    awaitNoPods();

    Launch unfinished = launch("results kept");
    assertThat(unfinished.await()).as("%s", unfinished.said()).isOne();
    assertThat(unfinished.printed()).hasSizeBetween(1, 5);
    Launch rest = run(60, "--new-command " + words);
    assertThat(rest.await()).as("%s", rest.said()).isZero();
    assertThat(Files.readAllLines(results)).hasSize(60);
    assertThat(rest.said()).anyMatch(line -> line.endsWith("gleaner delete kept."));

    gleaner("delete kept");
    awaitNothingLeft();
  }

  @Test
  void aLeftFileIsNamedAndARefreshWithAnotherImageIsRefusedUntilTheUserHasChosen()
      throws Exception {
    Files.writeString(folder.resolve("step.sh"), "echo $1 | tee copy-$1\n");
    String words = "--job again --refresh -p 1 -k --send step.sh -- sh step.sh";
    Launch first = run(1, words);
    assertThat(first.await()).as("%s", first.said()).isZero();
    assertThat(first.said())
        .noneMatch(line -> line.contains("gleaner report"))
        .anyMatch(line -> line.contains("has left copy-1 in a scratch folder"))
        .anyMatch(line -> line.contains("1 file in a scratch folder was not brought back"));
    String other =
        "run --on kubernetes --image %s:latest --kubeconfig %s -n %s -a ids.txt "
            .formatted(IMAGE, kubeconfig, namespace.name());

    Launch unchanged = run(1, words);
    assertThat(unchanged.await()).isZero();
    Launch refused = launch(other + words);
    assertThat(refused.await()).isEqualTo(2);

    assertThat(unchanged.said())
        .anyMatch(
            line -> line.contains("cannot tell whether the image perl has changed on Kubernetes"));
    assertThat(refused.said()).anyMatch(line -> line.contains("the pods' image has changed"));
    assertThat(gleaner(other + "--new-command " + words)).containsExactly("1");
    gleaner("delete again");
  }

  @Test
  @Tag("soak")
  void aDetachedRunShowsLogsIsScaledAndCancelledAndReturnsALargeOutput() throws Exception {
    Files.writeString(
        folder.resolve("work.sh"),
        "echo busy with $1 >&2; [ $1 = 3 ] || exec sleep 1h; seq 5000000\n");
    Launch run = run(3, "--job far -p 1 --detach --results each/ --send work.sh -- sh work.sh");
    assertThat(run.await()).as("%s", run.said()).isZero();
    try {
      awaitLog("far", "busy with 1");
      gleaner("scale far -p 2");
      awaitLog("far", "busy with 2");
      gleaner("cancel far --item 1");
      await()
          .atMost(Duration.ofMinutes(4))
          .until(() -> Files.exists(folder.resolve("each/3/exitcode")));
    } finally {
      gleaner("cancel far");
    }

    assertThat(launch("attach far").await()).isEqualTo(3);
    try (Stream<String> lines = Files.lines(folder.resolve("each/3/stdout"))) {
      assertThat(lines.mapToInt(Integer::parseInt).toArray())
          .isEqualTo(IntStream.rangeClosed(1, 5_000_000).toArray());
    }
    awaitNoPods();
    assertThat(gleaner("logs far --item 2")).containsExactly("busy with 2");
    gleaner("delete far");
    awaitNothingLeft();
  }

  @Test
  @Tag("soak")
  void anItemThatGetsItsPodKilledForMemoryUsesUpNoBackoffLimit() throws Exception {
    // With cgroup v1 the kernel kills only the largest process. Files in a memory volume belong to
    // no process, so the largest is the worker.
    Files.writeString(
        folder.resolve("pod.yaml"),
        """
        spec:
          volumes: [{name: memory, emptyDir: {medium: Memory}}]
          containers: [{volumeMounts: [{name: memory, mountPath: /memory}]}]
        """);
    Files.writeString(
        folder.resolve("hog.sh"), "[ $1 != 2 ] || cat /dev/zero >/memory/hog; echo item $1\n");
    String limits = "--memory 256Mi --backoff-limit 0 --max-attempts 2 --tolerate-failed-items 1";

    Launch run = run(3, "-p 1 --pod-template pod.yaml --send hog.sh " + limits + " -- sh hog.sh");

    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).containsExactlyInAnyOrder("item 1", "item 3");
    assertThat(run.said())
        .anyMatch(line -> line.endsWith("ran out of memory while it held item 2."))
        .anyMatch(line -> line.contains("out of memory, which killed its worker"));
  }

  @Test
  @Tag("soak")
  void aJavaProgramRunsItsOwnHandlerInThePlainImage() throws Exception {
    Path source =
        Files.writeString(
            folder.resolve("Greet.java"),
            """
            import io.gleaner.api.*;
            import io.gleaner.item.Bytes;
            import io.gleaner.worker.handler.*;
            import java.nio.file.Path;
            import java.util.List;

            public class Greet implements WorkHandler {
              public Bytes handle(WorkContext context, Bytes item) {
                return Bytes.utf8("item " + item.text());
              }

              public static void main(String[] args) {
                Workers pods = KubernetesWorkers.image(args[0]).kubeconfig(Path.of(args[1])).namespace(args[2]);
                try (Job job = Gleaner.job().items(List.of(1, 2, 3)).handler(Greet.class).parallelism(1).on(pods).start()) {
                  job.resultsInOrder().forEach(result -> System.out.println(result.output()));
                }
              }
            }
            """);
    Path lib = Launch.program().resolve("../../lib").normalize();
    String classPath = "%1$s/*:%1$s/kubernetes/*:%2$s".formatted(lib, folder.resolve("classes"));

    jdk("javac", "-cp", classPath, "-d", "classes", source.toString());
    List<String> printed =
        jdk("java", "-cp", classPath, "Greet", IMAGE, kubeconfig.toString(), namespace.name());

    assertThat(printed).containsSubsequence(numbered(3));
    awaitNothingLeft();
  }

  /** Starts two items in one pod, each of which runs until the pod has its file /tmp/finish-N. */
  private Launch runLongItems(String options) throws IOException {
    Files.writeString(
        folder.resolve("long.sh"),
        """
        echo $1 >>/tmp/started
        for second in $(seq 900); do
          [ ! -e /tmp/finish-$1 ] || exec echo item $1
          [ $second != 35 ] || echo $1 >>/tmp/grown
          sleep 1
        done
        """);
    return run(2, options + "--job long -p 1 -c 2 --send long.sh -- sh long.sh");
  }

  /** Waits until both long items have leases of three minutes, and returns their pod. */
  private String awaitGrownLeases() {
    return awaitBothItemsIn("grown", Duration.ofMinutes(5));
  }

  /** Allows for the cluster's back-off and the start of a pod, but not for a grown lease. */
  private void finishLongItemsInAnotherPod(Launch run, String dead) throws Exception {
    String pod = awaitBothItemsIn("started", Duration.ofSeconds(90));
    assertThat(pod).isNotEqualTo(dead);
    namespace.tryInPod(pod, "touch /tmp/finish-1 /tmp/finish-2");
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).containsExactlyInAnyOrderElementsOf(numbered(2));
  }

  private String awaitBothItemsIn(String file, Duration timeout) {
    return await()
        .atMost(timeout)
        .pollInterval(Duration.ofSeconds(2))
        .until(
            () -> pods("worker", "--field-selector=status.phase=Running"),
            running -> running.size() == 1 && linesIn(running.get(0), file).size() == 2)
        .get(0);
  }

  private List<String> linesIn(String pod, String file) {
    return namespace
        .kubectl("exec", pod, "--", "sh", "-c", "cat /tmp/" + file + " || true")
        .lines()
        .toList();
  }

  private void scaleServer(int pods) {
    namespace.kubectl("scale", "statefulset/gleaner-server-long", "--replicas=" + pods);
  }

  private List<String> jdk(String tool, String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", tool).toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GLEANER_"));
    builder.environment().put("XDG_STATE_HOME", folder.resolve("state").toString());
    Process process = builder.start();
    List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
    assertThat(process.waitFor()).as("%s", lines).isZero();
    return lines;
  }

  @Test
  void aRefreshRunsOnlyTheItemsThatNeedIt() throws Exception {
    String refresh = "--job again --refresh -p 1 --send-input {} --output {}.out -- cp {} {output}";
    for (String input : List.of("1", "2", "3")) {
      Files.writeString(folder.resolve(input), "old");
    }
    Launch first = run(2, refresh);
    assertThat(first.await()).as("%s", first.said()).isZero();
    Files.writeString(folder.resolve("2"), "newer");

    Launch second = run(3, refresh);

    assertThat(second.await()).as("%s", second.said()).isZero();
    assertThat(String.join("\n", second.said()))
        .contains("1 new, 1 changed (modified input), 1 up to date", "2 in this run");
    assertThat(folder.resolve("2.out")).hasContent("newer");
  }

  private Launch run(int items, String words) throws IOException {
    Files.write(
        folder.resolve("ids.txt"),
        IntStream.rangeClosed(1, items).mapToObj(String::valueOf).toList());
    return launch(
        "run --on kubernetes --image %s --kubeconfig %s -n %s -a ids.txt %s"
            .formatted(IMAGE, kubeconfig, namespace.name(), words));
  }

  /** Runs a command that must succeed, and returns what it printed. */
  private List<String> gleaner(String words) throws Exception {
    Launch command = launch(words);
    assertThat(command.await()).as("%s", command.said()).isZero();
    return command.printed();
  }

  private Launch launch(String words) throws IOException {
    Launch launch = Launch.of(namespace, folder, Path.of("/dev/null"), List.of(words.split(" ")));
    launched.add(launch);
    return launch;
  }

  private List<String> pods(String component, String... options) {
    List<String> words = new ArrayList<>(List.of("get", "pods", "-o", "name"));
    words.add("--selector=app.kubernetes.io/component=" + component);
    words.addAll(List.of(options));
    return namespace.kubectl(words.toArray(String[]::new)).lines().toList();
  }

  private static void awaitMoreResults(Launch run) throws IOException {
    int before = run.printed().size();
    await()
        .atMost(Duration.ofMinutes(4))
        .untilAsserted(
            () -> assertThat(run.printed()).as("%s", run.said()).hasSizeGreaterThan(before + 5));
  }

  private void awaitLog(String job, String text) {
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(
            () -> assertThat(gleaner("logs " + job)).anyMatch(line -> line.endsWith(text)));
  }

  private void awaitNoPods() {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> namespace.kubectl("get", "pods", "-o", "name").isBlank());
  }

  private void awaitNothingLeft() {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> assertThat(namespace.kubectl("get", "all,secrets,pvc", "-o", "name")).isBlank());
  }

  private static List<String> numbered(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(n -> "item " + n).toList();
  }
}
