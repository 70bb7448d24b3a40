package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkDigest;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.bundle.JavaRuntime;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.shipment.Shipment;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.job.sources.Expectations;
import io.gleaner.coordinator.job.sources.Surroundings;
import io.gleaner.coordinator.job.sources.WorkSources;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.process.Executables;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateEntry;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs workers on hosts that are reached through SSH, with one connection to each. */
public final class SshBackend implements WorkerBackend {
  private final JobDescription description;
  private final SshSettings settings;
  private final WorkerSoftware software;
  private final Map<String, String> env;

  // These read many files, so they are computed once, on first use.
  private @Nullable ProgramBundle program;
  private @Nullable String digest;

  private Optional<Shipment> shipment = Optional.empty();

  /** Creates the backend of one Job. {@code env} is the environment of this process. */
  public SshBackend(
      JobDescription description,
      SshSettings settings,
      WorkerSoftware software,
      Map<String, String> env) {
    this.description = description;
    this.settings = settings;
    this.software = software;
    this.env = env;
  }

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
  public Surroundings surroundings() {
    boolean hasThisMachine = settings.hosts().stream().anyMatch(SshHost::isThisMachine);
    return (hasThisMachine ? Surroundings.LOCAL : Surroundings.remote(null))
        .with(Surroundings.Setup.SSH_SETUP, settings.setup());
  }

  @Override
  public boolean adopts(OpenJob job, Leftover workers) {
    return workers instanceof SshLeftover left && fits(left.note, job);
  }

  private boolean fits(AgentNote note, OpenJob job) {
    return settings.hosts().stream().anyMatch(note::isOn)
        && note.origin.digest().equals(digest(job));
  }

  @Override
  public WorkerPool start(OpenJob job, PoolListener listener) {
    Notices notices = listener.notices();
    StartedWorker.Starter local = software.local().apply(job);
    HostLauncher launcher =
        new HostLauncher(description, settings.fixedConcurrency(), job, local, listener);
    shipment =
        Shipment.of(
            description,
            job.files().folder().own().child(StateEntry.PACKED_SOFTWARE.fileName()),
            env,
            notices);
    Connections connections = connections(job, local, listener.frontEnd(), notices);
    List<HostWorkers> hosts = new ArrayList<>();
    List<AgentNote> adopted =
        AgentNote.readAll(job.files().folder()).stream().filter(it -> fits(it, job)).toList();
    // A host with adopted workers keeps its slot numbers, wherever it is in the list now.
    BitSet taken = new BitSet();
    adopted.forEach(note -> taken.set(note.origin.index()));
    for (SshHost host : settings.hosts()) {
      List<AgentNote> notes = adopted.stream().filter(note -> note.isOn(host)).toList();
      int index = notes.isEmpty() ? taken.nextClearBit(0) : notes.get(0).origin.index();
      taken.set(index);
      HostAgents agents = new HostAgents(notes, listener);
      HostConnector.Attempt attempt =
          connections.to(new AgentNote.Origin(host, index, digest(job)), agents);
      HostConnector connector = new HostConnector(host, attempt, agents::holdLeases, notices);
      hosts.add(
          new HostWorkers(
              host, index, connector, agents, launcher, settings.backoffLimit(), notices));
    }
    hosts.forEach(workers -> workers.connector.start());
    return new HostPool(settings, hosts, launcher, notices);
  }

  @FunctionalInterface
  private interface Connections {
    HostConnector.Attempt to(AgentNote.Origin origin, HostAgents agents);
  }

  private Connections connections(
      OpenJob job, StartedWorker.Starter local, FrontEnd frontEnd, Notices notices) {
    Optional<URI> privateRedis = privateRedis(job);
    if (privateRedis.isEmpty()) {
      warnOfLoopback(job.endpoints(), notices);
    }
    ProgramBundle bundle = program();
    Logins logins = new Logins(settings.setup(), /* hurried= */ false, env, notices);
    HostGaps gaps =
        new HostGaps(
            new Expectations(description, env),
            description.handler().usesContainer(),
            frontEnd,
            notices);
    Bootstrap bootstrap =
        new Bootstrap(
            bundle,
            new JavaRuntime(env, /* allModules= */ description.handler().classpath() != null),
            new Bootstrap.Terms(
                software.minJava(),
                settings.remoteDir(),
                Path.of("").toAbsolutePath(),
                env,
                description.handler().resources(),
                gaps.question()));
    AgentConnection.Workload workload =
        new AgentConnection.Workload(
            bundle,
            software.launch(),
            description.command(),
            WorkSources.exported(description, env),
            privateRedis,
            new ConcurrentHashMap<>());
    return (origin, agents) ->
        (started, loggedIn) -> {
          SshHost host = origin.host();
          if (host.isThisMachine()) {
            return new ThisMachine(
                HostCapacity.measure(description.handler().resources(), env), job, local);
          }
          SshProcess ssh = logins.login(host, started);
          loggedIn.run();
          HostShell shell = HostShell.open(ssh, !settings.setup().isBlank());
          Consumer<String> progress = step -> notices.remark(host.name() + ": " + step);
          HostAgents.Start start =
              () ->
                  new AgentNote(
                      job.files().folder(),
                      origin,
                      bootstrap.run(shell, progress, missing -> gaps.report(host, missing)));
          AgentConnection connection =
              AgentConnection.open(ssh, agents.connect(shell, bundle, start), workload);
          if (shipment.isPresent()) {
            connection.deliver(shipment.get(), progress);
          }
          return connection;
        };
  }

  private static Optional<URI> privateRedis(OpenJob job) {
    return EmbeddedRun.endpoints(job.files().folder())
        .filter(job.endpoints()::equals)
        .map(Endpoints::ledger);
  }

  private ProgramBundle program() {
    if (program == null) {
      program = ProgramBundle.of(software.classPath());
    }
    return program;
  }

  /** Returns a digest of everything that an adopted worker must have in common with a new one. */
  private String digest(OpenJob job) {
    if (digest == null) {
      List<String> terms = new ArrayList<>(software.launch());
      terms.addAll(List.of(job.uid(), program().files().hash()));

      if (settings.fixedConcurrency()) {
        terms.add(Integer.toString(description.handler().concurrency()));
      }
      if (privateRedis(job).isEmpty()) {
        terms.add(job.endpoints().broker() + " " + job.endpoints().ledger());
      }
      digest = WorkDigest.of(description, env, surroundings(), terms);
    }
    return digest;
  }

  private static void warnOfLoopback(Endpoints servers, Notices notices) {
    if (Stream.of(servers.broker(), servers.ledger())
        .map(uri -> uri.getRawAuthority().replaceFirst(".*@", ""))
        .anyMatch(place -> place.matches("(localhost|127\\.[0-9.]+|\\[::1])(:.*)?"))) {
      notices.say(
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
  public void close() {
    shipment.ifPresent(Shipment::close);
  }

  @Override
  public String toString() {
    return "SSH to " + settings.hosts();
  }
}
