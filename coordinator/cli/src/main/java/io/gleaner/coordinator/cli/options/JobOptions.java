package io.gleaner.coordinator.cli.options;

import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.coordinator.lifecycle.Halt;
import io.gleaner.options.SettingOptions;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting.Applier;
import io.gleaner.settings.SettingsCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for leases, retries and failure limits, which the ledger stores with the Job. */
public final class JobOptions extends SettingOptions {
  @Option(
      names = "--queue-type",
      paramLabel = "TYPE",
      description = "RabbitMQ queue type: quorum or classic. Default: quorum.")
  public QueueType queueType = QueueType.QUORUM;

  /** The rule of {@code --halt}, which the run enforces as far as the ledger does not. */
  public @Nullable Halt halt;

  JobOptions() {
    super(setting -> setting.applier() == Applier.LEDGER);
  }

  /** Refuses an invalid policy. This is for {@code fill}, which does not know the Job's command. */
  public void check() {
    SettingsCheck.run(values(), List.of(), Naming.FLAG, SettingOptions::refuse);
  }

  /** Returns the policy that the options describe. */
  public JobPolicy policy() {
    return new JobPolicy(values());
  }
}
