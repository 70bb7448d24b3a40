package io.gleaner.faults.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.kubernetes.ClusterImages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;

/** A namespace of the cluster that KUBECONFIG names, which may get a RabbitMQ and a Redis. */
final class Namespace implements AutoCloseable {
  static final String PASSWORD = "s3cret-" + random();

  private static final String SERVERS =
      """
      apiVersion: v1
      kind: List
      items:
      - apiVersion: v1
        kind: Pod
        metadata: {name: rabbitmq, labels: {app: rabbitmq}}
        spec:
          shareProcessNamespace: true
          containers:
          - name: rabbitmq
            image: rabbitmq:4.3-management
            imagePullPolicy: IfNotPresent
            env:
            - {name: RABBITMQ_DEFAULT_USER, value: gleaner}
            - {name: RABBITMQ_DEFAULT_PASS, value: PASSWORD}
            readinessProbe: {tcpSocket: {port: 5672}}
            volumeMounts: [{name: data, mountPath: /var/lib/rabbitmq}]
          volumes: [{name: data, emptyDir: {}}]
      - apiVersion: v1
        kind: Service
        metadata: {name: rabbitmq}
        spec: {selector: {app: rabbitmq}, ports: [{port: 5672}]}
      - apiVersion: v1
        kind: Pod
        metadata: {name: redis, labels: {app: redis}}
        spec:
          shareProcessNamespace: true
          containers:
          - name: redis
            image: redis:8
            imagePullPolicy: IfNotPresent
            args: [redis-server, --appendonly, "yes", --appendfsync, always, --requirepass, PASSWORD]
            readinessProbe: {tcpSocket: {port: 6379}}
            volumeMounts: [{name: data, mountPath: /data}]
          volumes: [{name: data, emptyDir: {}}]
      - apiVersion: v1
        kind: Service
        metadata: {name: redis}
        spec: {selector: {app: redis}, ports: [{port: 6379}]}
      """;

  private final String name = "gleaner-launch-" + random();
  private final Path folder;
  private final List<PortForward> forwards = new ArrayList<>();
  private Map<String, String> servers = Map.of();

  Namespace(Path folder) {
    this.folder = folder;
  }

  /** Skips the test if there is no cluster, or fails it if the build has promised one. */
  static void required() {
    missing()
        .ifPresent(why -> {
          boolean promised =
              System.getenv().getOrDefault("GLEANER_TEST_BACKENDS", "").contains("kubernetes");
          assertThat(promised).as("GLEANER_TEST_BACKENDS promises kubernetes: " + why).isFalse();
          Assumptions.abort(why);
        });
  }

  /** Returns why there is no cluster to test on, or empty if there is one. */
  private static Optional<String> missing() {
    if (System.getenv().getOrDefault("KUBECONFIG", "").isEmpty()) {
      return Optional.of("KUBECONFIG is not set");
    }
    try {
      return run("", List.of("kubectl", "get", "--raw", "/readyz")).code() == 0
          ? Optional.empty()
          : Optional.of("no cluster answers");
    } catch (UncheckedIOException e) {
      return Optional.of("there is no kubectl");
    }
  }

  static String workerImage() {
    String given = System.getenv().getOrDefault("GLEANER_TEST_WORKER_IMAGE", "");
    return given.isEmpty() ? "gleaner-worker:" + ClusterImages.tag() : given;
  }

  String name() {
    return name;
  }

  /** Creates the namespace without servers. */
  void create() {
    run("", List.of("kubectl", "create", "namespace", name)).orThrow();
  }

  void prepare() {
    create();
    apply(SERVERS.replace("PASSWORD", PASSWORD));
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> kubectl("get", "pods").lines().filter(l -> l.contains("1/1")).count() == 2);
    servers = forwardServers();
  }

  void apply(String manifest) {
    run(manifest, List.of("kubectl", "-n", name, "apply", "-f", "-")).orThrow();
  }

  String kubectl(String... words) {
    List<String> command = new ArrayList<>(List.of("kubectl", "-n", name));
    command.addAll(List.of(words));
    return run("", command).orThrow();
  }

  /** Returns the variables that give the servers' addresses, both for this machine and for pods. */
  Map<String, String> servers() {
    return servers;
  }

  private Map<String, String> forwardServers() {
    return Map.of(
        "GLEANER_BROKER",
        "amqp://gleaner:" + PASSWORD + "@" + forward("rabbitmq", 5672),
        "GLEANER_LEDGER",
        "redis://:" + PASSWORD + "@" + forward("redis", 6379),
        "GLEANER_CLUSTER_BROKER",
        inside("rabbitmq"),
        "GLEANER_CLUSTER_LEDGER",
        inside("redis"));
  }

  private String inside(String service) {
    return service + "." + name + ".svc.cluster.local";
  }

  private String forward(String service, int port) {
    PortForward forward = PortForward.to(name, service, port);
    forwards.add(forward);
    return forward.address();
  }

  /** Sends a signal to a server's processes. The cluster then restarts the server with its data. */
  void end(String server, String signal) {
    // The pod shares its process namespace, so the server is not process 1 and gets the signal.
    tryInPod(server, "kill -" + signal + " -1");
  }

  /** Runs a shell line in a pod, and ignores a failure, because the pod may end meanwhile. */
  void tryInPod(String pod, String line) {
    run("", List.of("kubectl", "-n", name, "exec", pod, "--", "sh", "-c", line));
  }

  /** Writes a kubeconfig for a service account, which has only the permissions of its Role. */
  Path kubeconfigOf(String account) throws IOException {
    String token = kubectl("create", "token", account).strip();
    String server =
        kubectl("config", "view", "--minify", "-o", "jsonpath={.clusters[0].cluster.server}");
    return Files.writeString(
        folder.resolve(account + ".kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        clusters: [{name: c, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
        users: [{name: u, user: {token: "%s"}}]
        contexts: [{name: x, context: {cluster: c, user: u}}]
        current-context: x
        """
            .formatted(server, token));
  }

  /**
   * Writes a copy of the kubeconfig whose current context points to this server. The original
   * context is renamed {@code real}.
   */
  Path kubeconfigWithCurrentContextTo(String server) throws IOException {
    Path copy = folder.resolve("two-contexts.kubeconfig");
    Files.writeString(copy, kubectl("config", "view", "--minify", "--flatten", "--raw"));
    config(copy, "rename-context", config(copy, "current-context").strip(), "real");
    config(copy, "set-cluster", "nowhere", "--server=" + server);
    config(copy, "set-context", "nowhere", "--cluster=nowhere");
    config(copy, "use-context", "nowhere");
    return copy;
  }

  private static String config(Path kubeconfig, String... words) {
    // Pass no namespace, because set-context has its own option of that name.
    List<String> all = new ArrayList<>(List.of("kubectl", "--kubeconfig", kubeconfig.toString()));
    all.add("config");
    all.addAll(List.of(words));
    return run("", all).orThrow();
  }

  @Override
  public void close() {
    forwards.forEach(PortForward::close);
    run("", List.of("kubectl", "delete", "namespace", name, "--wait=false"));
  }

  /** A program's exit code, standard output and standard error. */
  record Ended(int code, String out, String err) {
    String orThrow() {
      assertThat(code).as(err).isZero();
      return out;
    }
  }

  private static Ended run(String input, List<String> command) {
    try {
      Process process = new ProcessBuilder(command).start();
      process.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().close();
      String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      String err = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
      process.waitFor(1, TimeUnit.MINUTES);
      return new Ended(process.exitValue(), out, err);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String random() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
  }
}
