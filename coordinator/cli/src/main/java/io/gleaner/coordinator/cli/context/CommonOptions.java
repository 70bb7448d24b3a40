package io.gleaner.coordinator.cli.context;

import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.embedded.EmbeddedServers;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import io.gleaner.options.ServerOptions;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** The options that all commands share, and their context. */
public class CommonOptions extends ServerOptions {
  /** The command's environment and streams. {@code GleanerMain} sets it before the command runs. */
  @SuppressWarnings("NullAway.Init")
  public CliContext context;

  @Option(names = "--verbose", description = "Show the stack trace of an error.")
  public boolean verbose;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help.")
  boolean help;

  public Optional<Endpoints> endpoints() {
    return endpoints(context.env());
  }

  /** Returns what finds the servers of a Job. */
  public JobLocator locator() {
    return new JobLocator(context, endpoints(), awaitServers());
  }

  /** Connects to the applied objects: on the configured servers, or the local coordinator's. */
  public ControlPlane controlPlane() {
    ControlPlane given = context.control();
    if (given != null) {
      return given;
    }
    return ControlPlane.at(
        controlServers()
            .orElseThrow(
                refusal(
                    "No coordinator runs on this machine, and no servers are configured: start"
                        + " gleaner coordinator, or give --broker and --ledger.")),
        "cli");
  }

  /** Returns whether servers are configured or a coordinator runs on this machine. */
  public boolean hasControlPlane() {
    return context.control() != null || controlServers().isPresent();
  }

  private Optional<Endpoints> controlServers() {
    return endpoints().or(() -> EmbeddedServers.find(ControlPlane.folder(context.env())));
  }

  /** Returns a Job's state folder on this machine. */
  public StateFolder folder(JobName job) {
    return StateFolder.of(job, context.env());
  }

  public enum Format {
    TABLE,
    JSON
  }

  /** Throws a usage error with this message unless the condition holds. */
  public static void require(boolean holds, String sentence) {
    GleanerException.refuseIf(!holds, sentence);
  }

  public static Supplier<GleanerException> refusal(String sentence) {
    return () -> GleanerException.configuration(sentence);
  }
}
