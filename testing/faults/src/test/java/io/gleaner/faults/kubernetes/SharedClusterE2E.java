package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Jobs with few rights, too little memory, a quota and a lost node.
 *
 * <p>It impersonates a user who has only the role admin in one namespace. It also adds a Node
 * without a kubelet to the cluster for a few minutes.
 */
@Tag("kubernetes")
@Timeout(1_200)
class SharedClusterE2E {
  private static final List<Installation> installed = new ArrayList<>();

  /** Lets a command kill its worker, which is otherwise process 1, and tolerates no failed pod. */
  private static final String KILLABLE =
      """
      - target: {kind: Job, labelSelector: app.kubernetes.io/component=worker}
        patch: |-
          - {op: add, path: /spec/template/spec/shareProcessNamespace, value: true}
          - {op: replace, path: /spec/backoffLimit, value: 0}
      """;

  /** A cordoned node without a kubelet, and a coordinator on it. */
  private static final String OTHER_NODE =
      """
      apiVersion: v1
      kind: Node
      metadata: {name: %1$s, labels: {kubernetes.io/hostname: %1$s}}
      spec: {unschedulable: true}
      status: {conditions: [{type: Ready, status: "True"}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata:
        name: stranded
        labels: {app.kubernetes.io/part-of: gleaner, app.kubernetes.io/component: coordinator}
      spec:
        nodeName: %1$s
        securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
        containers:
        - name: coordinator
          image: none
          resources: {limits: {cpu: 100m}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      """;

  @TempDir private Path folder;

  // Only root could delete the servers' volumes.
  @BeforeAll
  static void install(@TempDir(cleanup = CleanupMode.NEVER) Path shared) throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    installed.add(new Installation(shared));
    site().limitCpu();
    site().install();
  }

  @AfterAll
  static void leaveNothing() {
    installed.forEach(Installation::close);
  }

  @Test
  void itemsThatKillTheirContainerBecomeDeadLettersForAUserWithTheRoleEdit() throws IOException {
    String overlay =
        overlay(
            "large",
            23,
            KILLABLE,
            "COMMAND=case {} in 1|2|3) kill -KILL -1;; *) echo {};; esac",
            "PARALLELISM=2",
            "FILL_OPTIONS=--max-attempts 1");
    ClusterNamespace editor = site().administrator().withRole("edit", folder);

    Programs.Ended ended =
        Programs.run(
            "", editor.asUser(List.of(Overlay.MANIFESTS + "/run-job", overlay, folder.toString())));

    assertThat(ended.errors()).contains("20 done, 3 failed").doesNotContain("BackoffLimitExceeded");
    assertThat(ended.code()).isEqualTo(3);
    assertThat(Installation.outputs(folder)).hasSize(20);
    assertThat(gleaner("dead-letters", "large").orThrow().lines())
        .filteredOn(line -> line.contains("memory limit 512Mi"))
        .hasSize(3);
  }

  @Test
  void aWorkerThatIsAlwaysKilledAtItsStartEndsTheJob() throws IOException {
    // The pod's shell expands the options before it starts the worker.
    String overlay =
        overlay(
            "small",
            1,
            KILLABLE,
            "COMMAND=echo",
            "PARALLELISM=1",
            "WORKER_OPTIONS=$(kill -KILL -1)");

    Programs.Ended ended = site().runJob("", overlay, folder);

    assertThat(ended.errors()).contains("BackoffLimitExceeded", "memory limit 512Mi");
    assertThat(ended.code()).isEqualTo(3);
  }

  @Test
  void aNightlyJobChangesNothingIfItsNameIsTakenOrItsUserLacksRights() throws IOException {
    site().cluster().kubectl("create", "serviceaccount", "ours-nightly");
    String overlay =
        site()
            .write(
                "nightly",
                "ours",
                site().workerImage(),
                Map.of("ITEMS", "a"),
                "PARALLELISM=1",
                Installation.NEVER);
    ClusterNamespace editor = site().administrator().withRole("edit", folder);

    assertThat(site().runJob("", overlay, folder).errors())
        .contains("already has ServiceAccount/ours-nightly");
    assertThat(
            Programs.run(
                    "",
                    editor.asUser(
                        List.of(Overlay.MANIFESTS + "/run-job", overlay, folder.toString())))
                .errors())
        .contains("the right to manage Roles");
    assertThat(site().cluster().get("cronjobs,configmaps", "-l", "gleaner.io/job=ours")).isEmpty();
  }

  @Test
  void aQuotaAndAClaimWithoutAStorageClassAreExplained() throws IOException {
    String noLimit =
        """
        - target: {kind: Job}
          patch: '[{"op": "remove", "path": "/spec/template/spec/containers/0/resources/limits/cpu"}]'
        """;
    String claim =
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: classless, labels: {app.kubernetes.io/part-of: gleaner}}
        spec: {storageClassName: "", accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Pi}}}
        """;
    String overlay = overlay("refused", 1, noLimit, "COMMAND=echo", "PARALLELISM=1");
    site().cluster().apply(overlay);
    site().cluster().tried(claim, "create", "-f", "-").orThrow();

    assertThat(site().runJobUntil("no storage class", overlay, folder))
        .contains("must specify limits.cpu", "guides/kubernetes.md");

    site().cluster().kubectl("delete", "pvc", "classless");
  }

  @Test
  void aCordonedAndThenLostNodeIsNamedWithAWayOutThatWorks() throws IOException {
    ClusterNamespace administrator = site().administrator();
    String node = administrator.namespace();
    String overlay = overlay("blocked", 1, "", "COMMAND=echo", "PARALLELISM=1");
    gleaner("fill", "--job=earlier", "--await-servers=5m", ":::", "a").orThrow();
    try {
      administrator.tried(OTHER_NODE.formatted(node), "create", "-f", "-").orThrow();
      assertThat(site().runJobUntil("cordoned", overlay, folder))
          .contains("only the node " + node, "stranded");
      assertThat(gleaner("status", "earlier").orThrow()).contains("waiting");
      assertThat(gleaner("declare-dead", "earlier", node).errors())
          .contains("is not waiting for any host");

      // This is the last report of the node, whose silence Kubernetes notices by itself.
      administrator.kubectl(
          "patch",
          "node",
          node,
          "--subresource=status",
          "-p",
          "status: {conditions: [{type: Ready, status: 'True', lastHeartbeatTime: '%s'}]}"
              .formatted(Instant.now()));
      administrator.kubectl(
          "patch",
          "pod",
          "stranded",
          "--subresource=status",
          "-p",
          "status: {phase: Running, conditions: [{type: Ready, status: 'True'}, {type: ContainersReady, status: 'True'}]}");
      String advice = site().runJobUntil("out-of-service", overlay, folder);
      assertThat(advice).contains("kubectl taint nodes " + node);
      administrator.kubectl(advice.replaceFirst("(?s).*kubectl ", "").split(" ", -1));
      administrator.kubectl("wait", "pod/stranded", "--for=delete", "--timeout=5m");

      site().runJob("", overlay, folder).orThrow();
      assertThat(Installation.outputs(folder)).containsExactly("1");
    } finally {
      administrator.tried("", "delete", "pod/stranded", "node/" + node, "--force");
    }
  }

  @Test
  void theScriptsRefuseANamespaceWithoutAnInstallation() throws IOException {
    try (Installation empty = new Installation(folder)) {
      Programs.Ended refused = empty.script("run-in-cluster", "", "gleaner", "status");

      assertThat(refused.code()).isEqualTo(2);
      assertThat(refused.errors()).contains("apply a folder of k8s-manifests/setup");
      assertThat(empty.script("fetch", "", "any", folder.toString()).errors())
          .contains("k8s-manifests/setup")
          .doesNotContain("try again");
    }
  }

  @Test
  void theScriptsRefuseAnInstallationOfAnotherRelease() throws IOException {
    try (Installation other = new Installation(folder)) {
      ClusterNamespace cluster = other.cluster();
      cluster.kubectl("create", "secret", "generic", "gleaner-servers");
      cluster.kubectl("create", "configmap", "other", "--from-literal=version=gleaner 99.0.0");
      String otherVersion =
          """
          patches:
          - target: {kind: CronJob}
            patch: |-
              - op: add
                path: /spec/jobTemplate/spec/template/spec/volumes/-
                value: {name: other, configMap: {name: other}}
              - op: add
                path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
                value: {name: other, mountPath: /opt/gleaner/version, subPath: version}
          """;
      cluster.apply(
          other.overlay("reader", Overlay.MANIFESTS.resolve("parts/reader"), otherVersion));

      Programs.Ended refused = other.script("run-in-cluster", "", "gleaner", "status", "--help");

      assertThat(refused.code()).isEqualTo(2);
      assertThat(refused.output()).isEmpty();
      assertThat(refused.errors()).contains("has gleaner 99.0.0", "Upgrade");
    }
  }

  /** Writes the overlay of a Job whose items are the numbers from 1, with further patches. */
  private static String overlay(String job, int items, String patches, String... values)
      throws IOException {
    String list =
        IntStream.rangeClosed(1, items)
            .mapToObj(number -> number + "\n")
            .collect(Collectors.joining());
    String overlay = site().write("job", job, site().workerImage(), Map.of("ITEMS", list), values);
    Files.writeString(Path.of(overlay, "kustomization.yaml"), patches, StandardOpenOption.APPEND);
    return overlay;
  }

  private static Programs.Ended gleaner(String... words) {
    return site()
        .script(
            "run-in-cluster",
            "",
            Stream.concat(Stream.of("gleaner"), Stream.of(words)).toArray(String[]::new));
  }

  private static Installation site() {
    return installed.get(0);
  }
}
