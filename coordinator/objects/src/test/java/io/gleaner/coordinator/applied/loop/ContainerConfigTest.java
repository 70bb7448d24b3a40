package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Tests the values that workers get from ConfigMaps, Secrets and their pod's fields, and the
 * cleanup of their emptyDirs and logs.
 */
@NullMarked
class ContainerConfigTest {
  private static final ObjectKey JOB = new ObjectKey(Kind.JOB, "shards");

  private final Town town = new Town();

  @Test
  void aWorkerWaitsForItsSecretAndThenGetsItsOwnValues() {
    town.create(new ObjectKey(Kind.CONFIG_MAP, "settings"), "{\"data\": {\"ZONE\": \"north\"}}");
    town.apply(
        JOB,
        """
        {"spec": {"completions": 1, "completionMode": "Indexed", "template": {"spec": {
          "restartPolicy": "Never", "containers": [{"name": "c",
            "command": ["run", "$(JOB_COMPLETION_INDEX)", "$(MY_ZONE)", "$$(MY_ZONE)", "$(NONE)"],
            "envFrom": [{"prefix": "MY_", "configMapRef": {"name": "settings"}},
                        {"configMapRef": {"name": "absent", "optional": true}}],
            "env": [{"name": "WORD", "valueFrom": {"secretKeyRef": {"name": "login", "key": "w"}}},
                    {"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}]
          }]}}}}
        """);
    assertThat(town.runner.started).isEmpty();
    assertThat(town.workers().get(0).configError()).isEqualTo("secret \"login\" not found");

    town.create(new ObjectKey(Kind.SECRET, "login"), "{\"data\": {\"w\": \"bWFkZS11cA==\"}}");
    town.pass(Duration.ofSeconds(1));
    // Starting a program changes no record. The next round sees that it is running.
    town.settle();

    WorkerRecord worker = town.running().get(0);
    assertThat(worker.configError()).isNull();
    assertThat(town.runner.started.get(0).command())
        .containsExactly("run", "0", "north", "$(MY_ZONE)", "$(NONE)");
    assertThat(town.runner.started.get(0).env())
        .containsEntry("WORD", "made-up")
        .containsEntry("POD", worker.name());
  }

  @Test
  void aWorkerNeverGetsTheValuesOfAnotherNamespace() {
    town.create(
        new ObjectKey(Kind.CONFIG_MAP, "target"),
        "{\"metadata\": {\"namespace\": \"production\"}, \"data\": {\"DATABASE\": \"live\"}}");
    town.apply(
        JOB,
        """
        {"metadata": {"namespace": "staging"}, "spec": {"template": {"spec": {
          "restartPolicy": "Never", "containers": [{"name": "c", "command": ["wipe"],
            "envFrom": [{"configMapRef": {"name": "target"}}]}]}}}}
        """);

    assertThat(town.runner.started).isEmpty();
    assertThat(town.workers().get(0).configError())
        .isEqualTo("configmap \"target\" not found in namespace staging, only in production");
  }

  @Test
  void emptyDirsSurviveARestartAndEndWithTheirWorker() {
    town.job("flaky", "OnFailure");
    WorkerRecord worker = town.running().get(0);

    town.end(worker, 1);
    town.pass(Duration.ofMinutes(1));
    assertThat(town.runner.unmounted).isEmpty();

    town.end(town.running().get(0), 0);
    assertThat(town.runner.unmounted).containsExactly(worker.uid());
  }

  @Test
  void missingMountsAreReportedOnceForAJob() {
    town.runner.warning = "pods share /tmp.";

    ObjectKey job = town.job("shards", "\"parallelism\": 3");

    assertThat(town.told(job)).containsOnlyOnce("Warning NotIsolated x1 kubelet: pods share /tmp.");
    assertThat(town.said).containsOnlyOnce("warning: job.batch/shards: pods share /tmp.");
  }

  @Test
  void aWorkerThatAFailingJobStopsKeepsItsLog() {
    ObjectKey job = town.job("late", "\"activeDeadlineSeconds\": 5");
    town.pass(Duration.ofSeconds(5));
    town.running().forEach(worker -> town.end(worker, 143));

    assertThat(town.status(job).is(ConditionType.FAILED)).isTrue();
    assertThat(town.workers()).hasSize(1);
    assertThat(town.runner.forgotten).isEmpty();
  }
}
