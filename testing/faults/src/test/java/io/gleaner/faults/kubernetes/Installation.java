package io.gleaner.faults.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.awaitility.Awaitility;

/**
 * An installation of k8s-manifests in a team's namespace, with Jobs that are made from its
 * components. Its user has only the role admin there.
 */
final class Installation implements AutoCloseable {
  /** The value for a nightly Job whose nights a test starts by hand. */
  static final String NEVER = "SCHEDULE=0 0 29 2 *";

  private static final String TEAM =
      """
      apiVersion: v1
      kind: Secret
      metadata: {name: team}
      stringData: {key: value}
      ---
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: team}
      spec:
        selector: {matchLabels: {app: team}}
        template:
          metadata: {labels: {app: team}}
          spec:
            terminationGracePeriodSeconds: 0
            securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
            containers:
            - name: team
              image: %s
              command: [sleep, infinity]
              resources: {requests: {cpu: 100m}, limits: {cpu: 500m}}
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      """;

  /** The limits of the example in Kubernetes' documentation. */
  private static final String LIMIT_RANGE =
      """
      apiVersion: v1
      kind: LimitRange
      metadata: {name: team}
      spec:
        limits:
        - type: Container
          min: {cpu: 100m, memory: 99Mi}
          max: {cpu: 800m, memory: 1Gi}
          default: {cpu: 700m, memory: 900Mi}
          defaultRequest: {cpu: 110m, memory: 111Mi}
      """;

  /** Stands in for a mesh's webhook, which puts its proxy first, and adds a team's labels. */
  private static final String PLATFORM =
      """
      labels:
      - pairs: {app.kubernetes.io/part-of: billing}
      - pairs: {app.kubernetes.io/name: invoices, team: billing}
        includeTemplates: true
      patches:
      - target: {kind: Job}
        patch: '- {op: add, path: /spec/template/spec/containers/0, value: %1$s}'
      - target: {kind: CronJob}
        patch: '- {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0, value: %1$s}'
      """;

  private static final String PROXY =
      "{name: proxy, image: %s, command: [sh, -c, \"trap exit TERM; sleep infinity & wait\"], securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}";

  private final ClusterNamespace administrator =
      new ClusterNamespace("gleaner-e2e-" + UUID.randomUUID().toString().substring(0, 8));
  private final String tag = ClusterImages.tag();
  private final Page guide;
  private final Path folder;
  private final LocalVolumes volumes;
  private final ClusterNamespace cluster;
  private String patches = "";
  private String teamBefore = "";

  /** Creates the namespace and its user. */
  Installation(Path folder) throws IOException {
    this.guide = Page.read("guides/kubernetes.md");
    this.folder = folder;
    this.volumes = new LocalVolumes(administrator, folder.resolve("volumes"));
    administrator.kubectl("create", "namespace", administrator.namespace());
    administrator.kubectl(
        "label",
        "namespace",
        administrator.namespace(),
        "pod-security.kubernetes.io/enforce=restricted");
    this.cluster = administrator.withRole("admin", folder);
  }

  ClusterNamespace cluster() {
    return cluster;
  }

  ClusterNamespace administrator() {
    return administrator;
  }

  /** Returns the image of Gleaner's worker. */
  String workerImage() {
    return "gleaner-worker:" + tag;
  }

  /** Adds a quota on CPU limits, and the guide's patches to all later overlays. */
  void limitCpu() {
    administrator.kubectl("create", "quota", "team", "--hard=limits.cpu=16");
    patches = guide.block("limits/cpu");
  }

  /** Adds a LimitRange, and a proxy and a team's labels to all later overlays. */
  void addPlatformRules() {
    administrator.tried(LIMIT_RANGE, "create", "-f", "-").orThrow();
    patches = PLATFORM.formatted(PROXY.formatted('"' + workerImage() + '"'));
  }

  /** Installs Gleaner without servers, and lets it use those of another installation. */
  void installOnServersOf(Installation owner) {
    volumes.make();
    ObjectNode secret = JsonNodeFactory.instance.objectNode();
    secret.put("apiVersion", "v1").put("kind", "Secret");
    secret.putObject("metadata").put("name", "gleaner-servers");
    JsonNode data =
        ClusterNamespace.json(
            owner.cluster.kubectl("get", "secret", "gleaner-servers", "-o", "jsonpath={.data}"));
    for (String key : List.of("broker", "ledger")) {
      String uri = new String(Base64.getDecoder().decode(data.path(key).asText()), UTF_8);
      secret
          .withObjectProperty("stringData")
          .put(key, uri.replaceFirst("@(gleaner-\\w+):", "@$1." + owner.cluster.namespace() + ":"));
    }
    cluster.tried(secret.toString(), "create", "-f", "-").orThrow();
    // Where they are enforced, these policies admit only the pods of their own namespace.
    owner.cluster.kubectl("delete", "networkpolicies", "gleaner-rabbitmq", "gleaner-redis");
    cluster.apply(overlay("installation", Overlay.MANIFESTS.resolve("setup/without-servers"), ""));
  }

  /** Returns an overlay of the manual for this namespace and the images under test. */
  String inThisNamespace(String overlay) {
    String images =
        "images: [{name: command-image, newName: gleaner-worker}, {name: gleaner-worker, newTag: %s}, {name: gleaner-coordinator, newTag: %1$s}]"
            .formatted(tag);
    return overlay.replaceFirst("(?m)^images: .*", images) + "namespace: " + cluster.namespace();
  }

  /** Creates the team's own objects, and installs Gleaner beside them as the guide says. */
  void install() {
    install("");
  }

  /** Installs Gleaner as {@link #install()} does, with these further lines in its overlay. */
  void install(String lines) {
    volumes.make();
    cluster.tried(TEAM.formatted(workerImage()), "create", "-f", "-").orThrow();
    cluster.kubectl("rollout", "status", "deployment/team", "--timeout=5m");
    teamBefore = contents();
    overlay("installation", Overlay.MANIFESTS.resolve("setup/with-servers"), lines);
    paste(guide.block("new-secrets team"));
  }

  /** Removes Gleaner as the guide says, and asserts that the namespace is as it was before. */
  void remove() {
    cluster.kubectl(
        "delete",
        "jobs,cronjobs,configmaps,serviceaccounts,roles,rolebindings",
        "-l",
        "gleaner.io/job");
    paste(guide.block("delete -k installation"));
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> assertThat(contents()).isEqualTo(teamBefore));
  }

  private String contents() {
    return cluster.kubectl(
            "get", "namespace", cluster.namespace(), "-o", "jsonpath={.metadata.labels}")
        + cluster.kubectl(
            "get",
            "all,secrets,configmaps,pvc,serviceaccounts,roles,rolebindings,networkpolicies",
            "-o",
            "custom-columns=NAME:.metadata.name,UID:.metadata.uid,GENERATION:.metadata.generation,KEY:.data.key");
  }

  private void paste(String block) {
    String lines =
        block
            .replace("team", cluster.namespace())
            .replace("k8s-manifests", Overlay.MANIFESTS.toString())
            .replace("-k installation", "-k " + folder.resolve("installation-here"));
    Programs.run("", cluster.asUser(List.of("bash", "-eo", "pipefail", "-c", lines))).orThrow();
  }

  /**
   * Writes an overlay that moves {@code source} into this namespace and to the images under test,
   * and returns its folder.
   */
  String overlay(String name, Path source, String rest) {
    return new Overlay(folder.resolve(name + "-here"), source, tag)
        .write(
            cluster.namespace(), List.of("gleaner-worker", "gleaner-coordinator"), patches + rest);
  }

  /**
   * Writes a Job's overlay as a user would, applies it, and returns the folder that was applied.
   *
   * @param values lines of the form NAME=VALUE, apart from JOB
   */
  String apply(String component, String job, String image, List<String> items, String... values)
      throws IOException {
    String here =
        write(component, job, image, Map.of("ITEMS", String.join("\n", items) + "\n"), values);
    cluster.apply(here);
    return here;
  }

  /**
   * Writes a Job's overlay without applying it, and returns its folder.
   *
   * @param files the content of each file, by its name in /job
   */
  String write(
      String component, String job, String image, Map<String, String> files, String... values)
      throws IOException {
    Path own = Files.createDirectories(folder.resolve(job)).toRealPath();
    for (Map.Entry<String, String> file : files.entrySet()) {
      Files.writeString(own.resolve(file.getKey()), file.getValue());
    }
    Files.writeString(own.resolve("values"), "JOB=" + job + "\n" + String.join("\n", values));
    Files.writeString(
        own.resolve("kustomization.yaml"),
        """
        components: [%s]
        images: [{name: command-image, newName: "%s"}]
        configMapGenerator: [{name: gleaner-job, files: %s, envs: [values]}]
        """
            .formatted(
                own.relativize(Overlay.MANIFESTS.resolve(component).toRealPath()),
                image,
                new TreeSet<>(files.keySet())));
    return overlay(job, own, "");
  }

  /** Runs k8s-manifests/run-job with options that are separated by spaces. */
  Programs.Ended runJob(String options, String overlay, Path fetched) {
    List<String> command = new ArrayList<>(List.of(Overlay.MANIFESTS + "/run-job"));
    command.addAll(List.of(options.split(" ", -1)));
    command.remove("");
    command.addAll(List.of(overlay, fetched.toString()));
    return Programs.run("", cluster.asUser(command));
  }

  /** Runs k8s-manifests/run-job until it has printed these words, and returns its messages. */
  String runJobUntil(String words, String overlay, Path fetched) throws IOException {
    // timeout passes a signal on to all processes of the script, as a terminal does.
    Process script =
        new ProcessBuilder(
                cluster.asUser(
                    List.of(
                        "timeout",
                        "5m",
                        Overlay.MANIFESTS + "/run-job",
                        overlay,
                        fetched.toString())))
            .start();
    List<String> seen = new ArrayList<>();
    try (BufferedReader messages = script.errorReader()) {
      boolean found = messages.lines().peek(seen::add).anyMatch(line -> line.contains(words));
      assertThat(found).as("'%s' in %s", words, seen).isTrue();
      return String.join("\n", seen);
    } finally {
      script.destroy();
    }
  }

  /** Returns the lines that the items have printed, or none if the folder has no results. */
  static List<String> outputs(Path fetched) throws IOException {
    Path results = fetched.resolve("results.jsonl");
    if (Files.notExists(results)) {
      return List.of();
    }
    return Files.readAllLines(results).stream()
        .flatMap(line -> ClusterNamespace.json(line).path("output").asText().lines())
        .toList();
  }

  /** Runs one of the scripts in k8s-manifests for this namespace. */
  Programs.Ended script(String name, String input, String... words) {
    List<String> command =
        new ArrayList<>(
            List.of(Overlay.MANIFESTS.resolve(name).toString(), "-n", cluster.namespace()));
    command.addAll(List.of(words));
    return Programs.run(input, cluster.asUser(command));
  }

  /** Starts a night of a nightly Job by hand. */
  void startNight(String job, String night) {
    cluster.kubectl("create", "job", job + "-" + night, "--from=cronjob/" + job + "-nightly");
  }

  /** Returns the names of a Job's running pods of one component. */
  List<String> running(String job, String component) {
    return cluster
        .get("pods", "-l", "gleaner.io/job=" + job + ",app.kubernetes.io/component=" + component)
        .stream()
        .filter(pod -> pod.at("/status/phase").asText().equals("Running"))
        .filter(pod -> !pod.at("/metadata").has("deletionTimestamp"))
        .map(pod -> pod.at("/metadata/name").asText())
        .toList();
  }

  @Override
  public void close() {
    administrator.tried("", "delete", "namespace", cluster.namespace(), "--timeout=5m");
    volumes.remove();
  }
}
