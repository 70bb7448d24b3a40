package io.gleaner.coordinator.cli.backend;

import io.gleaner.coordinator.cli.backend.kubernetes.KubernetesOptions;
import io.gleaner.coordinator.cli.backend.local.LocalOptions;
import io.gleaner.coordinator.cli.backend.slurm.SlurmOptions;
import io.gleaner.coordinator.cli.backend.ssh.SshOptions;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.options.BackendOptions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of all backends, and the choice among them. A new backend is registered here. */
public final class Backends {
  @Option(
      names = "--on",
      paramLabel = "PLACE",
      description =
          "Where the workers run: processes (on this machine), ssh, slurm or kubernetes. Default: ssh if hosts are given, and otherwise processes.")
  private @Nullable String place;

  @Mixin private final SshOptions ssh = new SshOptions();
  @Mixin private final SlurmOptions slurm = new SlurmOptions();
  @Mixin private final KubernetesOptions kubernetes = new KubernetesOptions();

  private List<BackendOptions> all() {
    return List.of(new LocalOptions(), ssh, slurm, kubernetes);
  }

  /** Returns the options of the backend that {@code --on} names. */
  public BackendOptions chosen() {
    return all().stream()
        .filter(this::isChosen)
        .findFirst()
        .orElseThrow(
            CommonOptions.refusal(
                "--on must be one of %s, not '%s'."
                    .formatted(
                        String.join(", ", all().stream().map(BackendOptions::name).toList()),
                        place)));
  }

  /** Returns the number that was given as GNU parallel's {@code -n}, or null. Call it first. */
  public @Nullable Integer takeMaxArgs() {
    return others()
        .map(BackendOptions::releaseMaxArgs)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Refuses the options of backends that were not chosen. */
  public void refuseOthers() {
    others().forEach(BackendOptions::refuseIfGiven);
  }

  private Stream<BackendOptions> others() {
    return all().stream().filter(options -> !isChosen(options));
  }

  private boolean isChosen(BackendOptions options) {
    String implied = ssh.hasHosts() ? ssh.name() : "processes";
    return options.name().equalsIgnoreCase(place == null ? implied : place);
  }
}
