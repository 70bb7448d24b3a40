package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.Channel;
import io.gleaner.agent.HostAgent;
import io.gleaner.agent.HostCapacity;
import io.gleaner.agent.Tunnel;
import io.gleaner.agent.WorkerProtocol.Launch;
import io.gleaner.agent.WorkerProtocol.Watch;
import io.gleaner.coordinator.backend.bundle.ProgramBundle;
import io.gleaner.coordinator.backend.shipment.Shipment;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.UriFile;
import io.gleaner.prepare.Preparation;
import io.gleaner.settings.HandlerSettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SocketChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The connection to the agent on a host, through which workers start and reach the private Redis.
 */
final class AgentConnection implements HostConnection {
  private static final String HANDLER_CLASS_PATH = "--handler-classpath=";

  private final SshProcess ssh;
  private final Tunnel tunnel;
  private final AgentNote note;
  private final AgentFacts host;
  private final Workload workload;
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  // These are set before the connection is handed to other threads.
  private UnaryOperator<HandlerSettings> withShipment = UnaryOperator.identity();
  private List<Bytes> command;

  /**
   * What the workers on all hosts have in common.
   *
   * @param launch the options of a worker's JVM, followed by its main class
   * @param variables what is added to a worker's environment
   * @param privateRedis the embedded server, or empty if workers connect to configured ones
   * @param nextReports the number of each worker's next report, across connections
   */
  record Workload(
      ProgramBundle program,
      List<String> launch,
      List<Bytes> command,
      Map<String, String> variables,
      Optional<URI> privateRedis,
      Map<String, Long> nextReports) {
    @Override
    public String toString() {
      return "a workload, whose addresses and variables may be secret";
    }
  }

  private AgentConnection(SshProcess ssh, Tunnel tunnel, AgentNote note, Workload workload) {
    this.ssh = ssh;
    this.tunnel = tunnel;
    this.note = note;
    this.host = note.facts;
    this.workload = workload;
    this.command = workload.command();
  }

  /** Takes over a connection whose agent has just said that it is ready. */
  static AgentConnection open(SshProcess ssh, AgentNote note, Workload workload) {
    Tunnel tunnel =
        Tunnel.start(
            Tunnel.Side.COORDINATOR,
            ssh.input(),
            ssh.output(),
            HostAgent.MAX_SILENCE,
            channel -> DaemonThreads.start("relay-to-redis", () -> relay(channel, workload)));
    return new AgentConnection(ssh, tunnel, note, workload);
  }

  /** Makes sure that the host has a shipment, which the workers of this connection then use. */
  void deliver(Shipment shipment, Consumer<String> progress)
      throws HostFailure, InterruptedException {
    try {
      String place =
          new ShipmentSender(shipment, tunnel.open(), progress)
              .send()
              .orElse(shipment.folder().toString());
      withShipment = handler -> shipment.adapt(handler, place);
      command = shipment.adapt(command, place);
    } catch (InterruptedIOException | ClosedByInterruptException | Preparation.Interrupted e) {
      throw (InterruptedException) new InterruptedException().initCause(e);
    } catch (IOException e) {
      String failed = "copying %s failed: ".formatted(shipment.name());
      throw tunnel.isOpen()
          ? new HostFailure(
              HostFailure.Kind.UNFIT,
              failed
                  + (e instanceof FileSystemException known ? known.getFile() + ": " : "")
                  + DiskSpace.reason(e))
          : new HostFailure(HostFailure.Kind.UNREACHABLE, failed + tunnel.awaitEnd());
    }
  }

  /**
   * Connects a channel to the private Redis, which is the only thing that a host can reach here.
   */
  private static void relay(Channel channel, Workload workload) {
    try (channel;
        SocketChannel socket = SocketChannel.open()) {
      if (workload.privateRedis().isPresent()) {
        URI redis = workload.privateRedis().get();
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.connect(new InetSocketAddress(redis.getHost(), redis.getPort()));
        channel.relay(socket);
      }
    } catch (IOException e) {
      // Redis is restarting. The worker sees its connection close, and tries again.
    }
  }

  @Override
  public HostCapacity capacity() {
    return host.capacity();
  }

  @Override
  public boolean sharesFolder() {
    return host.sharesFolder();
  }

  @Override
  public WorkerOrder adapt(WorkerOrder order) {
    Endpoints servers =
        relayedRedis()
            .map(new UriFile(Path.of(host.folder(), HostAgent.URI_FILE))::attachTo)
            .map(relayed -> new Endpoints(relayed, relayed))
            .orElse(order.endpoints());
    List<String> options = order.options().stream().map(this::withCopiedHandler).toList();
    return new WorkerOrder(order.job(), order.uid(), servers, options, /* commandFile= */ null);
  }

  /** Returns the URI under which the host reaches the private Redis. */
  private Optional<URI> relayedRedis() {
    String socket =
        URLEncoder.encode(host.socketFolder() + "/" + HostAgent.REDIS_SOCKET, UTF_8)
            .replace("+", "%20");
    return workload.privateRedis().map(redis -> URI.create(redis + "?socket=" + socket));
  }

  @Override
  public HandlerSettings adapt(HandlerSettings handler) {
    HandlerSettings adapted = withShipment.apply(HostConnection.super.adapt(handler));
    // The folder that holds the program outlasts the scratch folder.
    return sharesFolder()
        ? adapted
        : adapted
            .workingFor(Path.of("").toAbsolutePath().toString())
            .keepingCheckpointsIn(String.valueOf(Path.of(host.programFolder()).getParent()));
  }

  /** A Java program's handler is on its class path, and so has been copied with the program. */
  private String withCopiedHandler(String option) {
    if (!option.startsWith(HANDLER_CLASS_PATH)) {
      return option;
    }
    return workload
        .program()
        .nameOf(Path.of(option.substring(HANDLER_CLASS_PATH.length())))
        .map(name -> HANDLER_CLASS_PATH + host.programFolder() + "/" + name)
        .orElse(option);
  }

  @Override
  public StartedWorker.Starter starter(int position) {
    return (id, order, log) -> {
      boolean isNew = !note.workers().containsKey(id);
      if (isNew) {
        note.add(id, position);
        workload.nextReports().put(id, 0L);
      }
      long from = isNew ? Watch.NEW_WORKER : workload.nextReports().getOrDefault(id, Watch.UNSENT);
      Channel channel = tunnel.open();
      channel.writeNow(new Watch(id, from, relayedRedis().map(URI::toString).orElse("")).encode());
      if (isNew) {
        channel.writeNow(launch(id, order, position).encode());
      }
      return new RemoteWorker(
          channel, log, ended, number -> workload.nextReports().put(id, number + 1));
    };
  }

  private Launch launch(String id, WorkerOrder order, int position) {
    Map<String, String> environment = new HashMap<>(workload.variables());
    environment.putAll(order.environment());
    environment.putAll(order.assignments());
    List<String> variables = new ArrayList<>();
    environment.forEach((name, value) -> variables.add(name + "=" + value));
    List<String> arguments = order.command(workload.launch(), id, /* tied= */ true);
    String subfolder = sharesFolder() ? "" : Integer.toString(position + 1);
    return new Launch(subfolder, arguments, variables, command);
  }

  @Override
  public Map<String, Integer> earlierWorkers() {
    return note.workers();
  }

  @Override
  public CompletableFuture<Boolean> tieWorkers() {
    return tunnel.markAsLast();
  }

  @Override
  public boolean isOpen() {
    return tunnel.isOpen();
  }

  @Override
  public Duration silence() {
    return tunnel.silence();
  }

  @Override
  public String awaitEnd() {
    String reason = tunnel.awaitEnd();
    if (tunnel.silence().toSeconds() > 1) {
      ssh.kill();
    }
    // After its last connection, the agent exits. The script then removes its files, and ssh exits.
    SshProcess.End end = ssh.end();
    ended.complete(reason.equals(Tunnel.CLOSED) ? end.reason() : reason);
    return ended.join();
  }

  @Override
  public void close() {
    var _ = tieWorkers();
    tunnel.close();
  }
}
