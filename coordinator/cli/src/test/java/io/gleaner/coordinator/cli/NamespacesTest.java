package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.MemoryStore;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.control.ControlPlane;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Objects of one name in different namespaces, on a store in memory. */
class NamespacesTest {
  private static final ObjectKey TARGET = new ObjectKey(Kind.CONFIG_MAP, "target");
  private static final String NIGHTLY =
      """
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: nightly, namespace: staging}
      spec:
        schedule: "0 3 * * *"
        jobTemplate:
          spec:
            template:
              spec:
                restartPolicy: Never
                containers:
                - {name: wipe, command: [wipe], envFrom: [{configMapRef: {name: target}}]}
      """;

  @TempDir Path home;
  private final MemoryStore store = new MemoryStore();

  private record Answer(int code, String out, String err) {}

  @ParameterizedTest
  @ValueSource(strings = {"apply -f -", "create -f -", "apply -f - --dry-run=server"})
  void aNameThatAnotherNamespaceHasTakenIsRefused(String command) {
    run(target("staging"), "apply -f -");

    Answer answer = run(NIGHTLY + "---\n" + target("production"), command);

    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.err()).contains("namespace production", "exists in namespace staging");
    assertThat(store.list(Kind.CRON_JOB)).isEmpty();
    assertThat(database()).isEqualTo("staging-db");
  }

  @ParameterizedTest
  @ValueSource(strings = {"apply -f -", "apply -f - --dry-run=client"})
  void oneNameForTwoNamespacesInOneCommandIsRefused(String command) {
    Answer answer = run(target("staging") + "---\n" + target("production"), command);

    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.err()).contains("both namespace staging and namespace production");
    assertThat(store.get(TARGET)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"delete -f -", "get -f -"})
  void aFileDoesNotSelectTheObjectOfAnotherNamespace(String command) {
    run(target("production"), "apply -f -");

    Answer answer = run(target("staging"), command);

    assertThat(answer.code()).isEqualTo(1);
    assertThat(answer.err()).contains("not found in namespace staging");
    assertThat(run(target("staging"), command + " --ignore-not-found"))
        .isEqualTo(new Answer(0, "", ""));
    assertThat(database()).isEqualTo("production-db");
    assertThat(run(target("production"), command).out()).contains("target");
  }

  @Test
  void waitDoesNotTakeTheObjectOfAnotherNamespaceForItsOwn() {
    run(target("production"), "apply -f -");

    assertThat(run(target("staging"), "wait -f - --for=create").code()).isEqualTo(1);
    assertThat(run(target("staging"), "wait -f - --for=delete").code()).isZero();
  }

  @Test
  void anObjectThatAnEarlierReleaseStoredJoinsTheFirstNamespaceThatAppliesIt() {
    String stored = "{\"metadata\": {\"name\": \"target\"}, \"data\": {\"DATABASE\": \"old\"}}";
    store.create(StoredObject.created(TARGET, "uid", Instant.EPOCH, Json.of(stored), null));

    Answer first = run(target("staging"), "apply -f -");

    assertThat(first.code()).isZero();
    assertThat(first.err()).contains("now belongs to namespace staging");
    assertThat(run(target("staging"), "apply -f -"))
        .isEqualTo(new Answer(0, "configmap/target unchanged\n", ""));
    assertThat(run(target("production"), "apply -f -").code()).isEqualTo(1);
  }

  @Test
  void aManifestWithoutANamespaceUpdatesTheObjectAndLeavesItInItsNamespace() {
    run(target("staging"), "apply -f -");

    Answer answer = run(target("new").replace(", namespace: new", ""), "apply -f -");

    assertThat(answer.err()).contains("updates the object in namespace staging");
    assertThat(database()).isEqualTo("new-db");
    assertThat(run("", "describe configmap/target").out()).containsPattern("Namespace: +staging");
  }

  @Test
  void aJobInheritsTheNamespaceOfItsCronJob() {
    run(NIGHTLY, "apply -f -");
    run("", "create job once --from=cronjob/nightly");

    assertThat(run("", "get job once -o jsonpath={.metadata.namespace}").out())
        .isEqualTo("staging");
  }

  @Test
  void applyWarnsOfAConfigMapThatOnlyAnotherNamespaceHas() {
    run(target("production"), "apply -f -");

    assertThat(run(NIGHTLY, "apply -f -").err())
        .contains("needs configmap/target, which exists only in namespace production");
  }

  private static String target(String namespace) {
    return """
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: target, namespace: %s}
    data: {DATABASE: %s-db}
    """
        .formatted(namespace, namespace);
  }

  private String database() {
    return store.get(TARGET).orElseThrow().manifest().at("/data/DATABASE").asText();
  }

  private Answer run(String input, String command) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    CliContext context =
        new CliContext(
            Map.of("XDG_STATE_HOME", home.toString(), "HOME", home.toString()),
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            out,
            new PrintStream(err, true, StandardCharsets.UTF_8),
            new ControlPlane(store, store, () -> {}),
            new AtomicReference<>());
    int code = GleanerMain.run(command.split(" ", -1), context);
    return new Answer(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
