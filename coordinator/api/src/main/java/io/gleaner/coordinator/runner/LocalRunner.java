package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.backend.ssh.SshHost;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.spi.Items;
import io.gleaner.coordinator.spi.JobHandle;
import io.gleaner.coordinator.spi.JobRequest;
import io.gleaner.coordinator.spi.JobRunner;
import io.gleaner.coordinator.spi.RemotePlace;
import io.gleaner.notation.JobName;
import java.util.Objects;

/** Runs the coordinator of a Job in the caller's JVM. */
public final class LocalRunner implements JobRunner {
  @Override
  public JobHandle start(JobRequest request, Items items) {
    return new JobStart(request).start(items);
  }

  @Override
  public JobHandle fill(JobRequest request, Items items) {
    JobName name = Objects.requireNonNull(request.name());
    MessageList messages = QueueMessages.of(request);
    JobLocator locator = Program.locator(request);
    Checked.require(
        locator.configured().isPresent(),
        "fill() needs the servers that the workers use: call servers(broker, ledger), or set GLEANER_BROKER and GLEANER_LEDGER.");
    String uid =
        new JobFill(locator, items, messages, request.settings())
            .run(name, request.newCommand(), request.redoAll(), request.refresh());
    return new AttachedJob(locator, name, uid);
  }

  @Override
  public JobHandle attach(JobRequest request) {
    return AttachedJob.find(Program.locator(request), Objects.requireNonNull(request.name()));
  }

  @Override
  public void check(RemotePlace place) {
    switch (place) {
      case RemotePlace.Ssh ssh -> SshHost.parseAll(ssh.hosts());
      case RemotePlace.Slurm slurm -> new SlurmPlace(slurm).settings();
      case RemotePlace.Kubernetes _ -> {
        // The cluster checks these settings.
      }
    }
  }
}
