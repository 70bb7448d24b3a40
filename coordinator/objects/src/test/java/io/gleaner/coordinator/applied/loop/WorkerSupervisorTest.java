package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import java.time.Duration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@NullMarked
class WorkerSupervisorTest {
  private final Town town = new Town();

  @ParameterizedTest
  @EnumSource(names = {"BACKGROUND", "FOREGROUND"})
  void aDeletedJobsWorkerHasItsOwnGracePeriod(Deletion.Policy policy) {
    ObjectKey job = new ObjectKey(Kind.JOB, "pi");
    town.apply(
        job,
        """
        {"spec": {"template": {"spec": {"terminationGracePeriodSeconds": 300,
          "restartPolicy": "Never", "containers": [{"name": "c", "command": ["true"]}]}}}}
        """);
    town.change(job, object -> object.deleting(policy, town.now));

    town.pass(Duration.ofSeconds(299));
    assertThat(town.runner.killed).isEmpty();
    town.pass(Duration.ofSeconds(1));
    assertThat(town.runner.killed).hasSize(1);
  }
}
