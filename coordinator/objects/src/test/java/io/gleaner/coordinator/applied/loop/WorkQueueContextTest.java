package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.resources.ResourceLockFile;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class WorkQueueContextTest {
  @Test
  void anIsolatedWorkerStillSharesItsJobsFolderAndTheLocksOnResources(@TempDir Path folder) {
    String manifest =
        """
        {"spec": {"parallelism": 2, "items": {"list": ["a"]}, "template": {"spec": {
          "volumes": [{"name": "scratch", "emptyDir": {}}],
          "containers": [{"name": "c", "command": ["true"],
            "volumeMounts": [{"name": "scratch", "mountPath": "/tmp/"}]}]}}}}
        """;
    ObjectKey key = new ObjectKey(Kind.WORK_QUEUE_JOB, "q");
    WorkQueueJob job =
        WorkQueueJob.of(StoredObject.created(key, "uid", Instant.EPOCH, Json.of(manifest), null));
    Town town = new Town();
    town.folder = folder;

    assertThat(town.setting(null).worker(job, job.container(), "w1").mounts())
        .containsExactly(
            new Mount("/tmp", Mount.Type.EMPTY_DIR),
            new Mount(folder.resolve("uid").toString(), Mount.Type.WRITABLE),
            new Mount(ResourceLockFile.path().toString(), Mount.Type.WRITABLE));
  }
}
