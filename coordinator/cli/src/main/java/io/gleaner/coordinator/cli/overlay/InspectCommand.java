package io.gleaner.coordinator.cli.overlay;

import io.gleaner.config.OptionWords;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.messages.MessageSource;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Installation;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Tells {@code run-job} what it must know before it changes anything. It prints the path of the
 * Job's message log, if there is one, and refuses the unfinished Job of another installation.
 */
@Command(name = InspectCommand.NAME)
public final class InspectCommand extends CommonOptions implements Callable<Integer> {
  public static final String NAME = "overlay-inspect";

  /** The exit code of a refusal, which the script must tell from trouble with the servers. */
  private static final int REFUSED = 4;

  @Parameters
  @SuppressWarnings("NullAway.Init")
  private JobName job;

  /** The text of {@code FILL_OPTIONS}. */
  @Option(names = "--options")
  private String options = "";

  @Override
  public Integer call() {
    OptionWords given = OptionWords.of(options);
    if (given.has("--from-queue")) {
      context.println(
          given.value("--message-log").orElse(MessageSource.defaultLog(job).toString()));
    }
    Optional<JobSnapshot> stored;
    try (JobServers servers = locator().shared(job)) {
      stored = servers.summary("status", new StopSignal());
    }
    try {
      Installation.of(context.env()).ifPresent(here -> stored.ifPresent(here::requireOwnOrEnded));
      return 0;
    } catch (GleanerException refusal) {
      context.tell(refusal, verbose);
      return REFUSED;
    }
  }
}
