package io.gleaner.faults.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.control.StreamScript;
import io.gleaner.faults.servers.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests whole runs that are started outside a cluster. GLEANER_TEST_WORKER_IMAGE may name the
 * workers' image.
 */
@Tag("kubernetes")
@Timeout(1_800)
class LauncherE2E {
  /**
   * Crashes the worker with SIGSEGV, because it is process 1 of its pod and ignores a SIGKILL from
   * inside.
   */
  private static final String CRASH_WORKER = "sleep 1; kill -SEGV $PPID; sleep 600";

  /** The permissions that Gleaner actually used from the first release's Role. */
  private static final String ROLE_FOR_WORKERS =
      """
      apiVersion: rbac.authorization.k8s.io/v1
      kind: Role
      metadata: {name: gleaner-launcher}
      rules:
      - {apiGroups: [batch], resources: [jobs], verbs: [get, list, create, patch, delete]}
      - {apiGroups: [""], resources: [secrets], verbs: [create, patch]}
      - {apiGroups: [""], resources: [pods, events], verbs: [list]}
      """;

  @TempDir private static Path folder;
  private static final List<Namespace> namespaces = new ArrayList<>();

  @BeforeAll
  static void prepare() {
    Namespace.required();
    Namespace namespace = new Namespace(folder);
    namespaces.add(namespace);
    namespace.prepare();
  }

  @AfterAll
  static void leaveNothing() {
    namespaces.forEach(Namespace::close);
  }

  @Test
  void fourPodsDoTwoHundredItemsAndNothingIsLeftInTheCluster() throws Exception {
    Launch run = run("plain", 200, "-p", "4", "--keep-order", "--", "echo", "item");
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).isEqualTo(numbered(200));
    awaitNothingLeftOf("plain");
  }

  @Test
  void aPlainImageWorksWithConfiguredServersAndNothingIsLeftInTheCluster() throws Exception {
    List<String> words = List.of("-p", "2", "-k", "--", "perl", "-le", "print qq(item @ARGV)");
    Launch run = launch("perl", 20, AnyImageE2E.IMAGE, words, List.of());
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).isEqualTo(numbered(20));
    awaitNothingLeftOf("perl");
  }

  @Test
  @Tag("soak")
  void serversThatAreRestartedOrCrashLoseNothing() throws Exception {
    Launch run = run("restarted", 400, "-p", "3", "--", "sh", "-c", "sleep 0.3; echo item {}");
    for (String server : List.of("redis", "rabbitmq")) {
      for (String signal : List.of("TERM", "KILL")) {
        int before = run.printed().size();
        Awaitility.await()
            .atMost(Duration.ofMinutes(4))
            .until(() -> run.printed().size() >= before + 10);
        namespace().end(server, signal);
      }
    }
    assertThat(run.printed()).hasSizeLessThan(400);
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).containsExactlyInAnyOrderElementsOf(numbered(400));
  }

  @Test
  @Tag("soak")
  void ctrlCEndsThePodsAndThePrintedCommandDoesTheRest() throws Exception {
    Path items = items(200);
    Launch run = run("stopped", 200, "-p", "3", "--", "env", "X={}", "sleep", "0.3");
    awaitSomeOf(200, run);
    run.interrupt();
    assertThat(run.await()).as("%s", run.said()).isEqualTo(130);
    assertThat(namespace().kubectl("get", "job,pods", "-o", "name")).doesNotContain("stopped");
    Launch rest = run.resumed(items);
    assertThat(rest.await()).as("%s", rest.said()).isZero();
    assertThat(rest.said()).anyMatch(line -> line.contains("complete: 200 items done"));
  }

  @Test
  @Tag("soak")
  void podsOutliveALauncherThatIsKilledAndTheSameCommandGoesOnWithThem() throws Exception {
    String[] words = {"-p", "2", "--keep", "-k", "--", "sh", "-c", "sleep 0.3; echo item {}"};
    Launch killed = run("killed", 150, words);
    awaitSomeOf(150, killed);
    killed.kill();
    killed.await();
    String uid = namespace().kubectl("get", "job", "killed", "-o", "jsonpath={.metadata.uid}");
    Launch next = run("killed", 150, words);
    assertThat(next.await()).as("%s", next.said()).isZero();
    assertThat(namespace().kubectl("get", "job", "killed", "-o", "jsonpath={.metadata.uid}"))
        .isEqualTo(uid);
    namespace().kubectl("delete", "job", "killed");
    // The output is a new file, so it gets all results.
    assertThat(next.printed()).isEqualTo(numbered(150));
  }

  @Test
  @Tag("soak")
  void aStreamHandlerIsStartedOnceInEachPod() throws Exception {
    Launch run =
        run("stream", 80, "-p", "2", "--handler", "stream", "--", "sh", "-c", StreamScript.TEXT);
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed())
        .hasSize(80)
        .allMatch(line -> line.matches("\\d+ stream-[0-9a-z]{5} \\d+"));
    assertThat(run.printed().stream().map(line -> line.substring(line.indexOf(' '))).distinct())
        .hasSizeBetween(1, 2);
    assertThat(run.printed().stream().map(line -> line.substring(0, line.indexOf(' '))))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.rangeClosed(1, 80).mapToObj(String::valueOf).toList());
  }

  @Test
  @Tag("soak")
  void podsKnowTheColumnsAndTheirFilesComeHome() throws Exception {
    Path pairs = folder.resolve("pairs");
    String script = "echo \"$1 $2\" >\"$GLEANER_OUTPUT\"";
    List<String> words = new ArrayList<>(List.of("-p", "2", "-N", "2", "--rate", "10/s"));
    words.addAll(List.of("--output", "pairs/{1}.txt", "--", "sh", "-c", script, "sh", "{}"));
    Launch run = run("pairs", 10, words.toArray(String[]::new));
    assertThat(run.await()).as("%s", run.said()).isZero();
    for (int first = 1; first < 10; first += 2) {
      assertThat(pairs.resolve(first + ".txt")).hasContent(first + " " + (first + 1));
    }
  }

  @Test
  void aCommandThatFailsFailsTheRunAsItDoesLocally() throws Exception {
    Launch run =
        run("failing", 3, "-p", "1", "--max-attempts", "1", "--backoff-limit", "0", "--", "false");
    assertThat(run.await()).as("%s", run.said()).isEqualTo(3);
    assertThat(run.said()).anyMatch(line -> line.contains("what failed: 3 × exited with 1"));
  }

  @Test
  void threeItemsThatKillTheirWorkersBecomeDeadLetters() throws Exception {
    String script = "case $1 in 3|9|15) %s;; esac; echo item $1".formatted(CRASH_WORKER);
    Launch run = runScript("deadly", 20, "-p 2 -c 2 --tolerate-failed-items 3", script);
    assertThat(run.await()).as("%s", run.said()).isZero();
    List<String> healthy = new ArrayList<>(numbered(20));
    healthy.removeAll(List.of("item 3", "item 9", "item 15"));
    assertThat(run.printed()).containsExactlyInAnyOrderElementsOf(healthy);
    assertThat(run.said()).noneMatch(line -> line.contains("BackoffLimitExceeded"));
    awaitNothingLeftOf("deadly");
  }

  @Test
  void aKubernetesJobThatAnItemHasFailedIsCreatedAgain() throws Exception {
    String script =
        """
        if [ $1 = 2 ]; then
          if [ $GLEANER_ATTEMPT = 1 ]; then
            echo waiting >&2
            until [ -e /tmp/go ]; do sleep 0.2; done
          fi
          %s
        fi
        echo item $1
        """
            .formatted(CRASH_WORKER);
    String options = "-p 1 -c 1 --backoff-limit 0 --max-attempts 2 --tolerate-failed-items 1";
    Launch run = runScript("strict", 3, options, script);
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .until(() -> namespace().kubectl("logs", "job/strict").contains("waiting"));
    // The Job controller must see the death before the launcher can raise the limit.
    run.signal("STOP");
    try {
      namespace().kubectl("exec", "job/strict", "--", "sh", "-c", "touch /tmp/go");
      namespace().kubectl("wait", "job/strict", "--for=condition=Failed", "--timeout=2m");
    } finally {
      run.signal("CONT");
    }
    // A lost chunk costs no attempt, so the new pod may run attempt 1 again, and wait again.
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .until(() -> {
          if (run.said().stream().anyMatch(line -> line.contains("has failed, attempt"))) {
            return true;
          }
          namespace().kubectl("exec", "job/strict", "--", "sh", "-c", "touch /tmp/go");
          return false;
        });
    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.said()).anyMatch(line -> line.contains("creating it again"));
    assertThat(run.printed()).containsExactlyInAnyOrder("item 1", "item 3");
    awaitNothingLeftOf("strict");
  }

  @Test
  @Tag("soak")
  void anImageThatIsNotThereIsToldOnce() throws Exception {
    Launch run =
        launch("imageless", 3, "localhost/nothing:1", List.of("-p", "2", "--", "true"), List.of());
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .until(() -> run.said().stream().anyMatch(l -> l.contains("cannot be pulled")));
    run.interrupt();
    assertThat(run.await()).isEqualTo(130);
    assertThat(run.said()).filteredOn(l -> l.contains("cannot be pulled")).hasSize(1);
    assertThat(run.said()).noneMatch(line -> line.contains(Namespace.PASSWORD));
  }

  @Test
  void gleanersImageNeedsOnlyTheRightsForWorkersAndWithoutThemTheyAreNamed() throws Exception {
    namespace().kubectl("create", "serviceaccount", "anna");
    List<String> asAnna = List.of("--kubeconfig", namespace().kubeconfigOf("anna").toString());
    List<String> words = List.of("-p", "1", "--keep-order", "--", "echo", "item");
    Launch refused = launch("anna", 5, Namespace.workerImage(), words, asAnna);
    assertThat(refused.await()).isEqualTo(2);
    assertThat(refused.said())
        .anyMatch(line -> line.contains("create jobs.batch") && line.contains("gleaner-launcher"));
    namespace().apply(ROLE_FOR_WORKERS);
    namespace()
        .kubectl(
            "create",
            "rolebinding",
            "anna",
            "--role=gleaner-launcher",
            "--serviceaccount=" + namespace().name() + ":anna");
    Launch allowed = launch("anna", 5, Namespace.workerImage(), words, asAnna);
    assertThat(allowed.await()).as("%s", allowed.said()).isZero();
    assertThat(allowed.printed()).isEqualTo(numbered(5));
  }

  @Test
  @Tag("soak")
  void theContextThatWasNamedIsUsedAndTheResumeCommandNamesItToo() throws Exception {
    String closed = "https://127.0.0.1:" + Ports.reserve() + "/";
    Path kubeconfig = namespace().kubeconfigWithCurrentContextTo(closed);
    List<String> nowhere = List.of("--kubeconfig", kubeconfig.toString());
    List<String> words = List.of("-p", "2", "--", "env", "X={}", "sleep", "0.3");
    Launch lost = launch("lost", 3, Namespace.workerImage(), words, nowhere);
    assertThat(lost.await()).as("%s", lost.said()).isEqualTo(1);
    assertThat(lost.said())
        .anyMatch(line -> line.startsWith("gleaner: The cluster at " + closed + " cannot"));

    List<String> real = new ArrayList<>(nowhere);
    real.addAll(List.of("--context", "real"));
    Launch run = launch("contexts", 120, Namespace.workerImage(), words, real);
    awaitSomeOf(120, run);
    run.interrupt();
    assertThat(run.await()).as("%s", run.said()).isEqualTo(130);
    assertThat(run.resumeCommand())
        .contains(" -n " + namespace().name() + " ")
        .contains(" --context real ")
        .contains(" --kubeconfig " + kubeconfig + " ");
    Launch rest = run.resumed(items(120));
    assertThat(rest.await()).as("%s", rest.said()).isZero();
    assertThat(rest.said()).anyMatch(line -> line.contains("complete: 120 items done"));
  }

  private static Launch runScript(String job, int items, String options, String script)
      throws IOException {
    List<String> words = List.of("--", "sh", "-c", script, "sh", "{}");
    return launch(job, items, Namespace.workerImage(), words, List.of(options.split(" ")));
  }

  private static void awaitNothingLeftOf(String job) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() ->
            assertThat(
                    namespace().kubectl("get", "job,secret,pods,service,statefulset", "-o", "name"))
                .doesNotContain(job));
  }

  private static void awaitSomeOf(int items, Launch run) {
    String some = ".* [1-9]\\d* of %d done.*".formatted(items);
    Awaitility.await()
        .atMost(Duration.ofMinutes(4))
        .until(() -> run.said().stream().anyMatch(line -> line.matches(some)));
  }

  private static Launch run(String job, int items, String... words) throws IOException {
    return launch(job, items, Namespace.workerImage(), List.of(words), List.of());
  }

  private static Launch launch(
      String job, int items, String image, List<String> words, List<String> options)
      throws IOException {
    List<String> all = new ArrayList<>(List.of("run", "--on", "kubernetes", "--image", image));
    all.addAll(List.of("-n", namespace().name(), "--job", job));
    all.addAll(options);
    all.addAll(words);
    return Launch.of(namespace(), folder, items(items), all);
  }

  private static Path items(int count) throws IOException {
    return Files.write(
        Files.createTempFile(folder, "items", ""),
        IntStream.rangeClosed(1, count).mapToObj(String::valueOf).toList());
  }

  private static List<String> numbered(int count) {
    return IntStream.rangeClosed(1, count).mapToObj(n -> "item " + n).toList();
  }

  private static Namespace namespace() {
    return namespaces.get(0);
  }
}
