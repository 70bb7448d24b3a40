package io.gleaner.coordinator.cli;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.backend.local.WorkerProgram;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.doctor.Machine;
import io.gleaner.coordinator.doctor.QueuePolicies;
import io.gleaner.coordinator.watch.progress.ClientEvents;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Finding;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.queue.amqp.QueueNames;
import io.gleaner.report.WorkerLine;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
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

  /** How long the trial run of one item may take. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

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
    look("Java " + System.getProperty("java.version"), () -> Machine.java(context.env()));
    // A missing class archive only makes starts slower, so it does not count as a problem.
    wrong = 0;
    look("limits of this process", Machine::limits);
    look("state folder", () -> Machine.room(folder().create().path()));
    int before = wrong;
    Optional<Endpoints> servers = endpoints();
    servers.ifPresent(
        given -> {
          look("Redis", () -> RedisLedgers.examine(given.ledger(), InstantSource.system()));
          if (!given.brokerIsRedis()) {
            look("RabbitMQ", () -> broker(given));
          }
        });
    if (wrong == before) {
      look("a job of one item", () -> run(servers));
    }
    folder().remove();
    return (wrong == 0 ? ExitCode.COMPLETE : ExitCode.USAGE).code();
  }

  private void look(String at, Supplier<List<Finding>> how) {
    List<Finding> found;
    try {
      found = how.get();
    } catch (GleanerException e) {
      found = List.of(new Finding(String.valueOf(e.getMessage()), ""));
    }
    if (found.isEmpty()) {
      context.println("ok     " + at);
    }
    for (Finding one : found) {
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

  /**
   * Runs a whole Job of one item, to find what no other check shows, such as a missing permission.
   */
  private List<Finding> run(Optional<Endpoints> servers) {
    Map<String, String> env = new HashMap<>(context.env());
    servers.ifPresent(
        given -> {
          env.keySet().removeAll(Endpoints.VARIABLES);
          env.put(Endpoints.BROKER_VARIABLE, given.broker().toString());
          env.put(Endpoints.LEDGER_VARIABLE, given.ledger().toString());
        });
    List<String> words = WorkerProgram.java(env, "coordinator");
    words.addAll(List.of("-cp", System.getProperty("java.class.path", "")));
    words.addAll(
        List.of(
            GleanerMain.class.getName(),
            "run",
            ClientEvents.OPTION,
            "--job",
            job.value(),
            "-p",
            "1"));
    words.addAll(List.of("--progress=json", "--", "true"));
    File said = folder().file("log").toFile();
    ProcessBuilder builder =
        new ProcessBuilder(words).redirectOutput(Redirect.DISCARD).redirectError(said);
    builder.environment().clear();
    builder.environment().putAll(env);
    try {
      Process run = builder.start();
      try (OutputStream items = run.getOutputStream()) {
        items.write(new byte[] {'1', '\n'});
      }
      String log;
      boolean ended = run.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      try {
        // The log is read first, so that the notice about stopping is not taken for the cause.
        log = Files.readString(said.toPath());
      } finally {
        run.destroy();
        run.waitFor();
      }
      if (ended && run.exitValue() == 0) {
        return List.of();
      }
      String why =
          log.lines()
              .flatMap(line -> ClientEvents.textOf(line).stream())
              .findFirst()
              .orElse(
                  ended
                      ? "it exited with " + run.exitValue()
                      : "it did not end within %s s".formatted(PATIENCE.toSeconds()));
      return List.of(
          new Finding(
              WorkerLine.parse(why) instanceof WorkerLine.Message message ? message.text() : why,
              ""));
    } catch (IOException e) {
      throw GleanerException.configuration("it cannot be tried out: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw GleanerException.unreachable("it was interrupted", e);
    } finally {
      forget(env);
    }
  }

  private void forget(Map<String, String> env) {
    OutputStream nowhere = OutputStream.nullOutputStream();
    CliContext quiet =
        new CliContext(
            env,
            InputStream.nullInputStream(),
            nowhere,
            new PrintStream(nowhere, true, StandardCharsets.UTF_8));
    GleanerMain.run(new String[] {"delete", job.value(), "--force"}, quiet);
  }
}
