package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.container.ContainerEnvironment;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import java.util.function.BiFunction;

/**
 * Builds the programs that the workers of one Job run. A program is built only when a worker
 * starts, because it depends on the worker and on the current contents of ConfigMaps and Secrets.
 *
 * @param graceSeconds how long a worker may take to stop
 * @param launcher turns a worker's container into the program that is started for it
 */
record WorkerPrograms(
    StoredObject job, long graceSeconds, BiFunction<WorkerRecord, Program, Program> launcher) {
  /** Returns the programs of a batch/v1 Job, whose workers run the container's command itself. */
  static WorkerPrograms ofJob(StoredObject job) {
    return new WorkerPrograms(
        job, Program.of(job).graceSeconds(), (worker, container) -> container);
  }

  /**
   * Builds the program for one start of a worker.
   *
   * @throws ContainerConfigException if the worker has to wait for a ConfigMap or a Secret
   */
  Program build(WorkerRecord worker, ObjectStore store) {
    return launcher.apply(
        worker, Program.of(job, ContainerEnvironment.resolve(job, worker, store)));
  }
}
