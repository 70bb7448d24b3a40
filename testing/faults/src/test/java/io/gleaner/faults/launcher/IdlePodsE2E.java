package io.gleaner.faults.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a straggler does not hold the GPUs of idle pods. The cluster's first node gets four
 * make-believe GPUs meanwhile. It must be able to run the images of {@link AnyImageE2E}.
 */
@Tag("kubernetes")
@Timeout(1_200)
class IdlePodsE2E {
  private static final String GPUS = "/status/capacity/nvidia.com~1gpu";

  /** Item 1 is the straggler. It finds three items, which run until the test ends them. */
  private static final String SCRIPT =
      """
      echo "$1" >>/tmp/started
      case $1 in
        1) until [ -e /tmp/finish ]; do sleep 1; done; printf 'found-%s\\n' 1 2 3 >>"$GLEANER_MORE" ;;
        found-*) until [ -e /tmp/finish-found ]; do sleep 1; done ;;
      esac
      echo "item $1, attempt $GLEANER_ATTEMPT"
      """;

  @TempDir private Path folder;
  private final List<Launch> launched = new ArrayList<>();
  private Namespace namespace;
  private String node;
  private String earlierGpus;

  @BeforeAll
  static void requireCluster() {
    Namespace.required();
  }

  @BeforeEach
  void addGpus() {
    namespace = new Namespace(folder);
    namespace.create();
    node = namespace.kubectl("get", "nodes", "-o", "name").lines().findFirst().orElseThrow();
    earlierGpus =
        namespace
            .kubectl("get", node, "-o", "jsonpath={.status.capacity.nvidia\\.com/gpu}")
            .strip();
    setGpus("4");
  }

  @AfterEach
  void removeGpus() {
    launched.forEach(Launch::kill);
    try (Namespace closing = namespace) {
      setGpus(earlierGpus.isEmpty() ? "0" : earlierGpus);
    }
  }

  @Test
  void twoOfFourGpusAreFreeWithinTwoMinutesAndTheStragglerRunsOnce() throws Exception {
    Launch run = run();
    awaitRunning(4, Duration.ofMinutes(4));
    await().atMost(Duration.ofMinutes(2)).until(() -> run.printed().size() == 3);
    List<String> straggling = podsThatStarted("1");
    assertThat(straggling).hasSize(1);

    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(pods("status.phase!=Failed")).hasSize(2));
    // The controller's back-off after two ended pods is 20 s, and it must not replace them then.
    await()
        .during(Duration.ofSeconds(30))
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> pods("status.phase!=Failed").size() == 2);
    assertThat(podsThatStarted("1")).isEqualTo(straggling);

    namespace.tryInPod(straggling.get(0), "touch /tmp/finish");
    awaitRunning(4, Duration.ofMinutes(2));
    running().forEach(pod -> namespace.tryInPod(pod, "touch /tmp/finish-found"));

    assertThat(run.await()).as("%s", run.said()).isZero();
    assertThat(run.printed()).hasSize(7).allMatch(line -> line.endsWith("attempt 1"));
    assertThat(run.said())
        .noneMatch(line -> line.contains("discarded") || line.contains("lost contact"));
  }

  private Launch run() throws IOException {
    Files.writeString(folder.resolve("item.sh"), SCRIPT);
    String words =
        "run --on kubernetes --image %s -n %s -p 4 --item-gpus 1 --send item.sh -- sh item.sh {} ::: 1 2 3 4"
            .formatted(AnyImageE2E.IMAGE, namespace.name());
    Launch run = Launch.of(namespace, folder, Path.of("/dev/null"), List.of(words.split(" ")));
    launched.add(run);
    return run;
  }

  private void setGpus(String count) {
    String patch = "[{\"op\":\"add\",\"path\":\"%s\",\"value\":\"%s\"}]".formatted(GPUS, count);
    namespace.kubectl("patch", node, "--subresource=status", "--type=json", "-p", patch);
  }

  private void awaitRunning(int count, Duration limit) {
    await()
        .atMost(limit)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> assertThat(running()).hasSize(count));
  }

  private List<String> podsThatStarted(String item) {
    return running().stream()
        .filter(pod ->
            namespace
                .kubectl("exec", pod, "--", "sh", "-c", "cat /tmp/started 2>/dev/null || true")
                .lines()
                .anyMatch(item::equals))
        .toList();
  }

  private List<String> running() {
    return pods("status.phase=Running");
  }

  private List<String> pods(String fields) {
    return namespace
        .kubectl(
            "get",
            "pods",
            "-o",
            "name",
            "--selector=app.kubernetes.io/component=worker",
            "--field-selector=" + fields)
        .lines()
        .toList();
  }
}
