package io.gleaner.faults.kubernetes;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A pod that serves buckets with rclone, and the example that works on them. */
record Bucket(Installation site, Path folder) implements AutoCloseable {
  private static final Path EXAMPLE = Overlay.MANIFESTS.resolve("examples/bucket");
  private static final String IMAGE = "registry.example/bucket:1";
  private static final String SERVER =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: s3}
      spec: {selector: {app: s3}, ports: [{port: 8080}]}
      ---
      apiVersion: v1
      kind: Pod
      metadata: {name: s3, labels: {app: s3}}
      spec:
        terminationGracePeriodSeconds: 0
        securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
        containers:
        - name: s3
          image: registry.example/bucket:1
          command:
          - sh
          - -c
          - mkdir -p s3/photos s3/compressed && exec rclone serve s3 s3 --addr :8080 --auth-key my-key,my-secret --dir-cache-time 0
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 1}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      """;

  /**
   * In the test's image, this stands before rclone. With BROKEN set, it dies after the first line
   * of a list.
   */
  private static final String UNRELIABLE_RCLONE =
      """
      #!/bin/sh
      [ "$1" = lsf ] && [ -n "$BROKEN" ] || exec /usr/local/bin/rclone "$@"
      /usr/local/bin/rclone "$@" | head -n 1
      kill -KILL $$
      """;

  /**
   * Builds the example's image with the rclone that GLEANER_TEST_RCLONE names, and starts the
   * server.
   */
  static Bucket start(Installation site, Path folder) throws IOException {
    String rclone = System.getenv().getOrDefault("GLEANER_TEST_RCLONE", "");
    if (rclone.isEmpty()) {
      Promised.missing("rclone", "GLEANER_TEST_RCLONE names no statically linked rclone");
    }
    Files.copy(Path.of(rclone), folder.resolve("rclone"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("unreliable"), UNRELIABLE_RCLONE),
        PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        folder.resolve("Dockerfile"),
        Files.readString(EXAMPLE.resolve("Dockerfile"))
                .replaceFirst("gleaner-worker:\\S+", site.workerImage())
            + "COPY unreliable /usr/local/sbin/rclone\n");
    Programs.run("", List.of("docker", "build", "-t", IMAGE, folder.toString())).orThrow();
    ClusterImages.load(List.of(IMAGE));
    Files.delete(folder.resolve("rclone"));

    Path settings =
        Files.writeString(
            folder.resolve("bucket.env"),
            Page.read("guides/kubernetes.md")
                .block("# bucket.env")
                .replace("https://s3.example", "http://s3:8080"));
    site.cluster().kubectl("create", "secret", "generic", "bucket", "--from-env-file=" + settings);
    site.cluster().tried(SERVER, "create", "-f", "-").orThrow();
    site.cluster().kubectl("wait", "pod/s3", "--for=condition=Ready", "--timeout=5m");
    return new Bucket(site, folder);
  }

  /** Applies the example, and opens the way out for its pods. */
  void applyExample() throws IOException {
    String policy =
        Files.readString(Overlay.MANIFESTS.resolve("components/egress/network-policy.yaml"));
    site.cluster()
        .tried(policy.replace("  namespace: gleaner\n", ""), "apply", "-f", "-")
        .orThrow();
    site.cluster().apply(site.overlay("bucket", EXAMPLE, ""));
    site.cluster()
        .kubectl("patch", "cronjob", "bucket-nightly", "-p", "{\"spec\":{\"suspend\":true}}");
  }

  void put(String path, String text) {
    site.cluster()
        .tried(text, "exec", "-i", "s3", "--", "rclone", "rcat", "s3/photos/" + path)
        .orThrow();
  }

  void breakLister(boolean broken) {
    site.cluster()
        .kubectl(
            "patch",
            "secret",
            "bucket",
            "-p",
            "{\"stringData\":{\"BROKEN\":\"%s\"}}".formatted(broken ? "yes" : ""));
  }

  /**
   * Returns the uncompressed outputs by their paths, and deletes them, so that the next call sees
   * only new ones.
   */
  Map<String, String> takeOutputs() {
    String listed =
        site.cluster()
            .kubectl(
                "exec",
                "s3",
                "--",
                "find",
                "s3/compressed",
                "-type",
                "f",
                "-printf",
                "%P=",
                "-exec",
                "zcat",
                "{}",
                ";",
                "-printf",
                "\\n",
                "-delete");
    return listed
        .lines()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  @Override
  public void close() {
    site.cluster().tried("", "delete", "pod", "s3");
  }
}
