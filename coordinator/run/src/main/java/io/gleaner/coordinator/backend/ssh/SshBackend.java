package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.WorkerListener;
import io.gleaner.coordinator.backend.WorkerPool;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.local.StartedWorker;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Executables;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Runs workers on hosts that are reached through SSH, with one connection to each.
 *
 * @param env the environment of this process
 */
public record SshBackend(
    JobDescription description,
    SshSettings settings,
    WorkerSoftware software,
    Map<String, String> env)
    implements WorkerBackend {
  private static final Duration MIN_SILENCE = Duration.ofSeconds(20);

  @Override
  public void prepare(JobName job, StopToken stop) {
    for (SshHost host : settings.hosts()) {
      if (!host.isThisMachine() && !Executables.exists(host.command().get(0), env)) {
        throw GleanerException.configuration(
            "The program %s, which logs in to %s, is not installed. %s"
                .formatted(
                    host.command().get(0),
                    host.name(),
                    host.usesOpenSsh()
                        ? "Install OpenSSH's client."
                        : "Separate hosts with commas."));
      }
    }
  }

  @Override
  public WorkerPool start(OpenJob job, WorkerListener listener) {
    Consumer<String> notices = notice -> listener.line("", notice);
    StartedWorker.Starter local = software.local().apply(job);
    HostLauncher launcher =
        new HostLauncher(description, settings.fixedConcurrency(), job, local, listener);
    Connections connections = connections(job, local, notices);
    List<HostWorkers> hosts = new ArrayList<>();
    for (SshHost host : settings.hosts()) {
      HostConnector connector = new HostConnector(host, connections.to(host), notices);
      hosts.add(
          new HostWorkers(
              host, hosts.size(), connector, launcher, settings.backoffLimit(), notices));
    }
    hosts.forEach(workers -> workers.connector.start());
    return new HostPool(settings, hosts, launcher, notices);
  }

  @FunctionalInterface
  private interface Connections {
    HostConnector.Attempt to(SshHost host);
  }

  private Connections connections(
      OpenJob job, StartedWorker.Starter local, Consumer<String> notices) {
    Optional<URI> privateRedis =
        Endpoints.embedded(job.files().folder())
            .filter(job.endpoints()::equals)
            .map(Endpoints::ledger);
    if (privateRedis.isEmpty()) {
      warnOfLoopback(job.endpoints(), notices);
    }
    Duration silence = maxSilence();
    ProgramBundle program = ProgramBundle.of(software.classPath());
    Logins logins = new Logins(settings.setup(), silence, env, notices);
    Bootstrap bootstrap =
        new Bootstrap(
            program,
            new JavaRuntime(env, /* allModules= */ description.handler().classpath() != null),
            new Bootstrap.Terms(
                software.minJava(),
                settings.remoteDir(),
                !settings.setup().isBlank(),
                Path.of("").toAbsolutePath(),
                env,
                silence,
                description.handler().resources()));
    AgentConnection.Workload workload =
        new AgentConnection.Workload(
            program, software.launch(), description.command(), exported(), privateRedis);
    return host ->
        (started, loggedIn) -> {
          if (host.isThisMachine()) {
            return new ThisMachine(
                HostCapacity.measure(description.handler().resources(), env), job, local);
          }
          SshProcess ssh = logins.login(host, started);
          loggedIn.run();
          byte[] session = (job.uid() + host.command()).getBytes(StandardCharsets.UTF_8);
          Bootstrap.Ready ready =
              bootstrap.run(
                  ssh,
                  UUID.nameUUIDFromBytes(session).toString().substring(0, 13),
                  step -> notices.accept(host.name() + ": " + step));
          return AgentConnection.open(ssh, ready, workload, silence);
        };
  }

  /** A host is not given up while its leases last, because its items could still be committed. */
  private Duration maxSilence() {
    Duration lease = description.policy().lease();
    return Collections.max(List.of(MIN_SILENCE, lease.plusSeconds(5)));
  }

  /** Returns the variables and exported bash functions that the user has named for the hosts. */
  private Map<String, String> exported() {
    Map<String, String> callers = new HashMap<>(env);
    CallerEnvironment.restore(callers);
    List<String> names =
        description.handler().setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .flatMap(name -> Stream.of(name, "BASH_FUNC_" + name + "%%"))
            .toList();
    callers.keySet().retainAll(names);
    return callers;
  }

  private static void warnOfLoopback(Endpoints servers, Consumer<String> notices) {
    if (Stream.of(servers.broker(), servers.ledger())
        .map(uri -> uri.getRawAuthority().replaceFirst(".*@", ""))
        .anyMatch(place -> place.matches("(localhost|127\\.[0-9.]+|\\[::1])(:.*)?"))) {
      notices.accept(
          "workers connect to the configured servers directly (%s), and on another host a loopback address means that host. Use an address that the hosts can reach."
              .formatted(servers));
    }
  }

  /** The hosts either run commands in this folder or get their files from it. */
  @Override
  public Optional<Path> workingFolder() {
    return Optional.of(Path.of("").toAbsolutePath());
  }

  @Override
  public Duration stopOverhead() {
    return HostPool.SILENCE_AT_END.multipliedBy(2);
  }

  @Override
  public String toString() {
    return "SSH to " + settings.hosts();
  }
}
