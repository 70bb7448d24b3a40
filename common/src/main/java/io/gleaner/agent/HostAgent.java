package io.gleaner.agent;

import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The program at the far end of an SSH connection. Its standard input and output are a {@link
 * Tunnel} to the coordinator. It runs a worker for each channel that the coordinator opens, and
 * opens a channel to the coordinator's Redis for each connection to its Unix socket. When the
 * tunnel ends or falls silent, it ends its workers and exits.
 */
public final class HostAgent {
  /** Begins each line that a host sends before the tunnel starts. Other lines are ignored. */
  public static final String MARK = "GLEANER-HOST";

  /**
   * Ends a line on standard error after each successful step: the login, the setup and the agent's
   * start. Earlier lines explain no later failure. A message on standard output cannot tell that,
   * because the two streams may overtake each other.
   */
  public static final String STEP_MARK = "GLEANER-STEP-DONE";

  /** How often the folders in use are marked, so that no other run removes them as old. */
  private static final Duration TOUCH_INTERVAL = Duration.ofMinutes(30);

  private static final String SOCKET = "redis.sock";

  private final Set<Thread> workers = ConcurrentHashMap.newKeySet();
  private final Path folder;

  private HostAgent(Path folder) {
    this.folder = folder;
  }

  /**
   * Runs the agent. The arguments are the seconds of silence after which it gives up, what each
   * item needs, a folder that only the user can enter, and the other folders that it has in use.
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Duration maxSilence = Duration.ofSeconds(Long.parseLong(args[0]));
    List<String> inUse = List.of(args).subList(2, args.length);
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    try {
      HostCapacity capacity = HostCapacity.measure(HostCapacity.decode(args[1]), System.getenv());
      say(out, "capacity " + capacity.usual() + " " + capacity.max());
    } catch (GleanerException e) {
      say(out, "error " + e.getMessage());
      return;
    }
    new HostAgent(Path.of(args[2])).run(out, maxSilence, inUse);
  }

  private static void say(OutputStream out, String line) throws IOException {
    out.write(("\n" + MARK + " " + line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private void run(OutputStream out, Duration maxSilence, List<String> inUse)
      throws IOException, InterruptedException {
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    System.err.println(STEP_MARK);
    say(out, "ready " + bind(server));
    Tunnel tunnel = Tunnel.start(Tunnel.Side.AGENT, System.in, out, maxSilence, this::startWorker);
    DaemonThreads.start("redis-socket", () -> accept(server, tunnel));
    while (!tunnel.awaitEnd(TOUCH_INTERVAL)) {
      inUse.forEach(name -> Path.of(name).toFile().setLastModified(System.currentTimeMillis()));
    }
    for (Thread worker : workers) {
      worker.join(SupervisedWorker.STOP_TIMEOUT.multipliedBy(2).toMillis());
    }
    // A JVM that exits waits 300 ms for threads that are blocked in a system call.
    server.close();
  }

  /** Binds the socket in a folder that no other user can enter, and returns its path. */
  private Path bind(ServerSocketChannel server) throws IOException {
    Path socket = folder.resolve(SOCKET);
    try {
      server.bind(UnixDomainSocketAddress.of(socket));
    } catch (IOException e) {
      // The path of a socket is limited to about 100 bytes, and some file systems have no sockets.
      Path temporary = Files.createTempDirectory("gleaner-");
      socket = temporary.resolve(SOCKET);
      temporary.toFile().deleteOnExit();
      socket.toFile().deleteOnExit();
      server.bind(UnixDomainSocketAddress.of(socket));
    }
    return socket;
  }

  private static void accept(ServerSocketChannel server, Tunnel tunnel) {
    try (tunnel) {
      while (true) {
        SocketChannel client = server.accept();
        DaemonThreads.start("relay-to-socket", () -> tunnel.open().relay(client));
      }
    } catch (ClosedChannelException e) {
      // The agent is exiting.
    } catch (IOException e) {
      System.err.println("The agent cannot accept connections from workers: " + e);
    }
  }

  private void startWorker(Channel channel) {
    workers.removeIf(thread -> !thread.isAlive());
    workers.add(DaemonThreads.start("worker", new SupervisedWorker(channel, folder)::run));
  }
}
