package io.gleaner.agent;

import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.io.BufferedInputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The program at the far end of an SSH connection. Its standard input and output are a {@link
 * Tunnel} to the coordinator. It runs a worker for each channel that the coordinator opens, and
 * opens a channel to the coordinator's Redis for each connection to its Unix socket.
 *
 * <p>The agent outlives its connection while any worker runs, and a later connection reaches it
 * through an {@link AgentLink}. It ends its workers itself only on SIGTERM, or after a tunnel that
 * was marked as the last one.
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

  /** How long either end of a connection waits for the other. */
  public static final Duration MAX_SILENCE = Duration.ofSeconds(20);

  /** The socket that leads to the coordinator's Redis. */
  public static final String REDIS_SOCKET = "redis.sock";

  /** The file in the agent's folder that holds the current URI of the coordinator's Redis. */
  public static final String URI_FILE = "redis.uri";

  static final String LINK_SOCKET = "link.sock";

  /** How long after its connection an agent stays only to report that a worker has failed. */
  private static final Duration REPORT_WAIT = Duration.ofMinutes(3);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How often the folders in use are marked, so that no other run removes them as old. */
  private static final Duration TOUCH_INTERVAL = Duration.ofMinutes(30);

  private final AgentWorkers workers;
  private volatile Tunnel tunnel;
  private boolean ending;

  private HostAgent(Path folder, OutputStream out) {
    this.workers = new AgentWorkers(folder);
    this.tunnel = startTunnel(System.in, out, workers);
  }

  /**
   * Runs the agent. The arguments are what each item needs, a folder that only the user can enter,
   * and the other folders that it has in use.
   */
  public static void main(String[] args) throws IOException {
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    // A logged line would break the tunnel.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    try {
      HostCapacity capacity = HostCapacity.measure(HostCapacity.decode(args[0]), System.getenv());
      say(out, "capacity " + capacity.usual() + " " + capacity.max());
    } catch (GleanerException e) {
      say(out, "error " + e.getMessage());
      return;
    }
    run(out, Stream.of(args).skip(1).map(Path::of).toList());
  }

  private static void say(OutputStream out, String line) throws IOException {
    out.write(("\n" + MARK + " " + line + "\n").getBytes(StandardCharsets.UTF_8));
  }

  private static void run(OutputStream out, List<Path> folders) throws IOException {
    // A JVM that exits waits 300 ms for threads that are blocked, so the sockets are closed first.
    try (ServerSocketChannel redis = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        ServerSocketChannel links = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      Path sockets = bind(redis, folders.get(0));
      links.bind(UnixDomainSocketAddress.of(sockets.resolve(LINK_SOCKET)));
      List<Path> inUse = new ArrayList<>(folders);
      inUse.addAll(List.of(sockets, sockets.resolve(REDIS_SOCKET), sockets.resolve(LINK_SOCKET)));
      System.err.println(STEP_MARK);
      say(out, "pid " + ProcessHandle.current().pid());
      say(out, "sockets " + sockets);
      say(out, "ready");
      HostAgent agent = new HostAgent(folders.get(0), out);
      Runtime.getRuntime().addShutdownHook(new Thread(agent::end, "end-workers"));
      DaemonThreads.start("redis-socket", () -> accept(redis, agent::relay));
      DaemonThreads.start("link-socket", () -> accept(links, agent::takeOver));
      DaemonThreads.start("touch", () -> keepTouching(inUse));
      agent.awaitNoUse();
    }
  }

  /** Binds the socket in a folder that no other user can enter, and returns that folder. */
  private static Path bind(ServerSocketChannel redis, Path folder) throws IOException {
    try {
      redis.bind(UnixDomainSocketAddress.of(folder.resolve(REDIS_SOCKET)));
      return folder;
    } catch (IOException e) {
      // The path of a socket is limited to about 100 bytes, and some file systems have no sockets.
      OwnPath temporary = OwnPath.createTempFolder("gleaner-");
      Stream.of(temporary, temporary.child(REDIS_SOCKET), temporary.child(LINK_SOCKET))
          .forEach(OwnPath::deleteOnExit);
      redis.bind(UnixDomainSocketAddress.of(temporary.path().resolve(REDIS_SOCKET)));
      return temporary.path();
    }
  }

  private static void accept(ServerSocketChannel server, Consumer<SocketChannel> handler) {
    while (server.isOpen()) {
      try {
        SocketChannel client = server.accept();
        DaemonThreads.start("socket-client", () -> handler.accept(client));
      } catch (IOException e) {
        // The agent is exiting, or is short of file descriptors for the moment.
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private static void keepTouching(List<Path> paths) {
    while (true) {
      LockSupport.parkNanos(TOUCH_INTERVAL.toNanos());
      paths.forEach(path -> path.toFile().setLastModified(System.currentTimeMillis()));
    }
  }

  private static Tunnel startTunnel(InputStream in, OutputStream out, AgentWorkers workers) {
    return Tunnel.start(
        Tunnel.Side.AGENT,
        in,
        out,
        MAX_SILENCE,
        channel -> DaemonThreads.start("requests", () -> workers.serve(channel)));
  }

  /** Without a connection, the worker sees its socket close, and tries again. */
  private void relay(SocketChannel worker) {
    tunnel.open().relay(worker);
  }

  /** Replaces the current tunnel, whose end this host may not have noticed yet. */
  private synchronized void takeOver(SocketChannel link) {
    tunnel.close();
    if (ending || tunnel.isLast()) {
      return;
    }
    OutputStream out = Channels.newOutputStream(link);
    try {
      say(out, "ready");
    } catch (IOException e) {
      // The tunnel fails in the same way, and closes the socket.
    }
    tunnel = startTunnel(new BufferedInputStream(Channels.newInputStream(link)), out, workers);
  }

  private void awaitNoUse() {
    long lostAt = System.nanoTime();
    while (true) {
      Tunnel current = tunnel;
      if (current.isOpen()) {
        current.awaitEnd();
        lostAt = System.nanoTime();
      } else if (endIfUnused(Duration.ofNanos(System.nanoTime() - lostAt))) {
        return;
      } else {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      }
    }
  }

  private synchronized boolean endIfUnused(Duration alone) {
    boolean needed =
        workers.anyRunning()
            || (workers.anyUnreportedFailure() && alone.compareTo(REPORT_WAIT) < 0);
    ending |= !tunnel.isOpen() && (tunnel.isLast() || !needed);
    return ending;
  }

  /** Ends the workers. Their exits are not reported, because their items are not to blame. */
  private synchronized void end() {
    ending = true;
    tunnel.close();
    workers.endAll();
    long deadline = System.nanoTime() + SupervisedWorker.STOP_TIMEOUT.multipliedBy(2).toNanos();
    while (workers.anyRunning() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }
}
