package io.gleaner.agent;

import io.gleaner.jvm.DaemonThreads;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * The program at the far end of a later SSH connection. It joins its standard input and output to
 * the {@link HostAgent} that an earlier connection started.
 */
public final class AgentLink {
  /** The exit code if no agent listens. Nothing has been read from standard input then. */
  private static final int NO_AGENT = 9;

  private final BlockingQueue<Boolean> stillOpen = new LinkedBlockingQueue<>();

  private AgentLink() {}

  /** Runs the link. The only argument is the agent's folder of sockets. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path path = Path.of(args[0], HostAgent.LINK_SOCKET);
    try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
      new AgentLink().run(Channels.newInputStream(socket), Channels.newOutputStream(socket));
    } catch (IOException e) {
      if (e instanceof ConnectException || Files.notExists(path)) {
        System.exit(NO_AGENT);
      }
      throw e;
    }
  }

  private void run(InputStream fromAgent, OutputStream toAgent) throws InterruptedException {
    DaemonThreads.start("to-agent", () -> copy(System.in, toAgent));
    DaemonThreads.start(
        "from-agent", () -> copy(fromAgent, new FileOutputStream(FileDescriptor.out)));
    while (Objects.equals(
        stillOpen.poll(HostAgent.MAX_SILENCE.toSeconds(), TimeUnit.SECONDS), true)) {
      // The wait is limited, because after a cut both threads may be blocked for hours.
    }
  }

  private void copy(InputStream in, OutputStream out) {
    byte[] buffer = new byte[Tunnel.MAX_FRAME_BYTES];
    try {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        out.write(buffer, 0, count);
        stillOpen.add(true);
      }
    } catch (IOException e) {
      // Either side has closed the connection.
    }
    stillOpen.add(false);
  }
}
