package io.gleaner.coordinator.cli;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.doctor.Checks;
import io.gleaner.coordinator.doctor.MachineChecks;
import io.gleaner.coordinator.doctor.QueuePolicies;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Finding;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.QueueNames;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "doctor",
    description = {
      "Check this machine and the servers, and suggest fixes.",
      "The exit code is 0 if nothing needs to change."
    },
    footer = "  gleaner doctor")
final class DoctorCommand extends CommonOptions implements Callable<Integer> {

  /** How long each check may take. */
  private static final Duration CHECK_LIMIT = Duration.ofSeconds(30);

  @Option(
      names = "--management",
      paramLabel = "URL",
      description =
          "URL of RabbitMQ's management plugin, used to check queue policies. Default: port 15672 on the broker's host.")
  private @Nullable URI management;

  /** A new Job name for the trial run. */
  private final JobName job = new JobName("doctor-" + UUID.randomUUID().toString().substring(0, 8));

  private int wrong;

  @Override
  public Integer call() {
    look("Java " + System.getProperty("java.version"), () -> MachineChecks.java(context.env()));
    // A missing class archive only makes starts slower, so it does not count as a problem.
    wrong = 0;
    look("limits of this process", MachineChecks::limits);
    look("state folder", () -> MachineChecks.room(folder().create().path()));
    int before = wrong;
    Optional<Endpoints> servers = endpoints();
    servers.ifPresent(given -> {
      look("Redis", () -> RedisLedgers.examine(given.ledger(), InstantSource.system()));
      if (!given.brokerIsRedis()) {
        look("RabbitMQ", () -> broker(given));
      }
    });
    if (wrong == before) {
      report(
          "a job of one item",
          () -> new TrialJob(folder(), context.env(), servers).run(CHECK_LIMIT));
    }
    folder().remove();
    return (wrong == 0 ? ExitCode.COMPLETE : ExitCode.USAGE).code();
  }

  private void look(String at, Supplier<List<Finding>> how) {
    report(at, () -> Checks.within(CHECK_LIMIT, how));
  }

  private void report(String at, Supplier<List<Finding>> how) {
    List<Finding> found;
    try {
      found = how.get();
    } catch (GleanerException e) {
      found = List.of(new Finding(String.valueOf(e.getMessage()), ""));
    }
    if (found.stream().allMatch(Finding::harmless)) {
      context.println("ok     " + at);
    }
    for (Finding one : found) {
      if (one.harmless()) {
        context.say(at + ": " + one + ".");
        continue;
      }
      wrong++;
      context.println("WRONG  " + at + ": " + one.what());
      if (!one.remedy().isEmpty()) {
        context.println("       -> " + CliContext.callable(one.remedy(), CliContext.PROGRAM));
      }
    }
  }

  /** Returns the temporary state folder that is used during the checks. */
  private StateFolder folder() {
    return new StateFolder(job, StateFolder.root(context.env()).resolve(job.value()));
  }

  private List<Finding> broker(Endpoints servers) {
    AmqpConnections.to(servers.brokerUri()).check();
    try {
      QueuePolicies.Effects effects =
          new QueuePolicies(servers.broker(), management)
              .effectsOn(QueueNames.of(servers.queueOf(job)).items());
      effects.limits().forEach(context::say);
      return effects.problems();
    } catch (IOException e) {
      context.say(
          ("policies are not known, because RabbitMQ's management plugin does not answer (%s):"
                  + " rabbitmqctl list_policies must show none for gleaner.* with a message-ttl,"
                  + " expires or delivery-limit, or with a max-length whose overflow is not"
                  + " reject-publish.")
              .formatted(e.getMessage()));
      return List.of();
    }
  }
}
