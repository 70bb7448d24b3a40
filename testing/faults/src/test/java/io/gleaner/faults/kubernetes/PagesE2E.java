package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.gleaner.faults.servers.Ports;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the Kubernetes pages as a reader does, with the commands and files taken from the pages.
 * Only three things are replaced: images come from the distribution under test, they are loaded
 * instead of pushed, and the local ports are free ones. Once the namespace exists, the reader has
 * only the role admin in it.
 *
 * <p>It uses the namespace {@code gleaner}. Run it after changing those pages.
 */
@Tag("kubernetes")
@Timeout(1_800)
class PagesE2E {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final List<String> NAMES = List.of("ada", "grace", "edsger");

  @TempDir private Path folder;
  private final ClusterNamespace cluster = new ClusterNamespace("gleaner");
  private ClusterNamespace reader = cluster;

  @Test
  void thePagesWorkWhenPasted() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    assumeFalse(
        Programs.works("kubectl", "get", "namespace", "gleaner"),
        "the pages use the namespace gleaner, which this cluster has already");
    Programs.run("", List.of("cp", "-R", ROOT + "/k8s-manifests", ROOT + "/compose", folder + "/"))
        .orThrow();
    Files.write(folder.resolve("names.txt"), NAMES);
    try {
      firstRun(Page.read("guides/kubernetes.md"));
      ownImage(Page.read("guides/compose-and-images.md"));
      ownOverlay(Page.read("guides/kubernetes.md"));
      fromQueue(Page.read("guides/from-queue.md"));
      fromThisMachine(Page.read("guides/run-on-kubernetes.md"));
    } finally {
      cluster.tried("", "delete", "namespace", "gleaner", "--timeout=5m");
    }
  }

  private void firstRun(Page page) throws IOException {
    String images =
        """
        for image in gleaner-worker gleaner-coordinator; do
          docker tag $image:%s $image:$1
          %s $image:$1
        done
        """
            .formatted(ClusterImages.tag(), ClusterImages.loadCommand());
    String install =
        page.block("create namespace").replace("packaging/images/build --tag", "images");
    int secrets = install.indexOf("k8s-manifests/new-secrets");
    paste("images() {\n" + images + "}\n" + install.substring(0, secrets));
    reader = cluster.withRole("admin", folder);
    paste(install.substring(secrets) + page.block("run-job k8s-manifests/examples/factor"));

    assertThat(Files.readAllLines(folder.resolve("factors/results.jsonl"))).hasSize(100);
    assertThat(paste(page.block("custom-columns"))).contains("The Job is complete.");
    paste(page.block("apply -k k8s-manifests/examples/factor"));
  }

  private void ownImage(Page page) throws IOException {
    Files.writeString(folder.resolve("Dockerfile"), page.block("# Dockerfile"));
    Files.writeString(folder.resolve("process"), page.block("busy with"));
    paste(
        "chmod 755 process\n"
            + page.block("docker push").replace("docker push", ClusterImages.loadCommand()));
  }

  private void ownOverlay(Page page) throws IOException {
    Page production = Page.read("guides/production.md");
    String deadline = production.block("activeDeadlineSeconds").replace("patches:\n", "");
    writeOverlay(
        "greetings",
        page.block("# greetings/kustomization") + page.block("memory: 600Mi") + deadline);
    paste(page.block("run-job greetings") + page.block("dead-letters"));
    assertThat(Files.readAllLines(folder.resolve("fetched/results.jsonl"))).hasSameSizeAs(NAMES);
    assertThat(folder.resolve("fetched/out/ada.txt")).hasContent("HELLO ADA");
    assertThat(paste(production.block("gleaner delete greetings"))).contains("factor", "greetings");

    writeOverlay("installation", page.block("# installation/kustomization"));
    writeOverlay("reports", page.block("# reports/kustomization"));
    paste(page.blockStartingWith("kubectl apply -k installation") + page.block("run-job reports"));
    assertGreetsEveryName("last-night/results.jsonl");
  }

  private void fromQueue(Page page) throws IOException {
    writeOverlay("fruits", page.block("# fruits/kustomization"));
    writeOverlay("orders", page.block("# orders/kustomization"));
    Files.writeString(folder.resolve("publish.py"), page.block("# publish.py"));
    int port = Ports.reserve();
    String forward =
        page.block("port-forward")
            .replace("127.0.0.1:5672", "127.0.0.1:" + port)
            .replace("5672:5672", port + ":5672");
    // A reader takes longer to paste the next block than kubectl takes to open the port.
    String awaitPort =
        "timeout 60 bash -c 'until ss -Htln sport = :%d | grep -q .; do sleep 0.1; done'\n"
            .formatted(port);
    // Debian's pika is installed for Debian's Python.
    String publish = "/usr/bin/" + page.block("python3 publish.py");
    paste(forward + awaitPort + page.block("amqp-publish") + publish);
    paste(page.block("run-job fruits") + page.block("run-job orders"));

    assertThat(Installation.outputs(folder.resolve("processed")))
        .hasSize(8)
        .contains("Processing apple", "Processing melon");
    assertThat(Installation.outputs(folder.resolve("shipped")))
        .containsExactlyInAnyOrder("shipped 1001", "shipped 1002", "shipped 1003");
  }

  private void writeOverlay(String name, String text) throws IOException {
    Path overlay = Files.createDirectory(folder.resolve(name));
    Files.writeString(overlay.resolve("kustomization.yaml"), text);
    Files.write(overlay.resolve("names.txt"), NAMES);
  }

  private void fromThisMachine(Page guide) throws IOException {
    Files.writeString(folder.resolve("thumbs.yaml"), guide.block("# thumbs.yaml"));
    Files.writeString(folder.resolve("pod.yaml"), guide.block("# pod.yaml"));
    paste(guide.block("create rolebinding"));
    String asAnna =
        """
        (umask 077; kubectl config view --minify --flatten >anna.kubeconfig)
        export KUBECONFIG=$PWD/anna.kubeconfig
        kubectl config set "users.$(kubectl config view -o 'jsonpath={.users[0].name}').act-as" anna
        test "$(kubectl auth whoami -o 'jsonpath={.status.userInfo.username}')" = anna
        """;
    String forwards = guide.block("port-forward");
    for (String port : List.of("5672", "6379")) {
      int free = Ports.reserve();
      forwards =
          forwards
              .replace("127.0.0.1:" + port, "127.0.0.1:" + free)
              .replace(port + ":" + port, free + ":" + port);
    }
    String output =
        paste(
            asAnna
                + guide.block("greet.pl")
                + guide.block("--pod-template")
                + guide.block("--item-memory")
                + forwards
                + guide.block("export GLEANER_BROKER_FILE")
                + guide.block("--job names")
                + guide.block("--item-memory")
                + guide.block("gleaner wait thumbs"));
    assertThat(output).contains(guide.block("hello ada"), "busy with grace");
    assertThat(podsOf("2G", output))
        .as("on each queue")
        .hasSize(2)
        .doesNotContainAnyElementsOf(podsOf("[12]00M", output));
    assertGreetsEveryName("names.jsonl");
    assertGreetsEveryName("out.jsonl");
  }

  private static List<String> podsOf(String items, String output) {
    return output
        .lines()
        .filter(line -> line.matches(items + " in .+"))
        .map(line -> line.split(" ", -1)[2])
        .toList();
  }

  private void assertGreetsEveryName(String results) throws IOException {
    assertThat(Files.readAllLines(folder.resolve(results)))
        .map(line -> ClusterNamespace.json(line).path("output").asText().strip())
        .containsExactlyInAnyOrderElementsOf(NAMES.stream().map(name -> "hello " + name).toList());
  }

  /** Runs lines in one shell until one fails, stops its background jobs, and returns the output. */
  private String paste(String lines) {
    // Under `set -e`, a failure before && would go unnoticed.
    String script =
        """
        set -emo pipefail
        trap 'for job in $(jobs -p); do kill -- "-$job" || true; done' EXIT
        cd "$1"
        unset GLEANER_BROKER GLEANER_LEDGER
        export PATH=$2:$PATH XDG_STATE_HOME=$PWD/state
        """
            + lines.replace(" &&", ";");
    Path program = Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath();
    String bin = String.valueOf(program.getParent());
    Programs.Ended ended =
        Programs.run(
            "", reader.asUser(List.of("bash", "-c", script, "bash", folder.toString(), bin)));
    assertThat(ended.code()).as("%s%n%s%s", lines, ended.output(), ended.errors()).isZero();
    return ended.output();
  }
}
