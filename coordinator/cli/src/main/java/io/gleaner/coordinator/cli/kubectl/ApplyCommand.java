package io.gleaner.coordinator.cli.kubectl;

import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.cli.backend.kubernetes.ClusterApplier;
import io.gleaner.coordinator.cli.context.CommonOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "apply",
    description = {
      "Create or update the objects in manifest files.",
      "These are Jobs, CronJobs, WorkQueueJobs, ConfigMaps and Secrets.",
      "Nothing is applied if there is a mistake in any of them."
    },
    footer = {
      "  gleaner apply -f pi.yaml",
      "  cat pi.yaml | gleaner apply -f - --dry-run",
      "  gleaner apply -f thumbs.yaml --on kubernetes -n batch"
    })
public final class ApplyCommand extends CommonOptions implements Runnable {
  @Mixin private final ManifestFiles files = new ManifestFiles();
  @Mixin private final ClusterApplier.Options cluster = new ClusterApplier.Options();
  @Mixin private final ObjectSubmission submission = new ObjectSubmission();

  @Override
  public void run() {
    require(!files.names.isEmpty(), "Give -f FILE, or -f - for standard input.");
    Optional<ClusterApplier> applier = cluster.applier(this);
    // Reading comes first, so that mistakes are reported even without a server.
    List<Manifest> manifests = files.read(context, applier.isPresent());
    require(
        applier.isEmpty() || !submission.hasFormat(), "-o cannot be used with --on kubernetes.");
    applier
        .filter(_ -> !submission.isClientDryRun())
        .ifPresentOrElse(
            it -> it.apply(manifests, submission.isDryRun()),
            () -> submission.apply(manifests, this));
  }
}
