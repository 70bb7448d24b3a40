package io.gleaner.faults.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A proxy between one client process and one server. Its address survives restarts of the server,
 * and its connections can be cut without affecting other clients.
 */
public final class TcpProxy implements AutoCloseable {
  private static final int CONNECT_MILLIS = 2_000;

  private final ServerSocket listener;
  private final int target;
  private final Valve valve = new Valve();
  private final Set<Passage> passages = ConcurrentHashMap.newKeySet();

  private TcpProxy(ServerSocket listener, int target) {
    this.listener = listener;
    this.target = target;
  }

  /** Starts a proxy on a free loopback port, for the server at this loopback port. */
  public static TcpProxy to(int target) {
    return to(target, InetAddress.getLoopbackAddress());
  }

  /** Starts a proxy that listens on another address of this machine, for clients on test hosts. */
  public static TcpProxy to(int target, InetAddress address) {
    try {
      ServerSocket listener = new ServerSocket(0, 64, address);
      TcpProxy proxy = new TcpProxy(listener, target);
      Thread thread = new Thread(proxy::accept, "proxy to " + target);
      thread.setDaemon(true);
      thread.start();
      return proxy;
    } catch (IOException e) {
      throw new UncheckedIOException("the proxy cannot listen", e);
    }
  }

  /** Returns the address and port to connect to, as in a URI. */
  public String authority() {
    return listener.getInetAddress().getHostAddress() + ":" + port();
  }

  /** Returns the port that clients connect to. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Sets the flow for both open and future connections. */
  public void set(Flow flow) {
    valve.set(flow);
    if (flow == Flow.RESETTING) {
      passages.forEach(Passage::reset);
    }
  }

  /** Returns the number of open connections. */
  public int connections() {
    return passages.size();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException("the proxy's port does not close", e);
    } finally {
      set(Flow.RESETTING);
    }
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        // Connect on another thread, so that an unreachable server does not delay other clients.
        Thread thread = new Thread(() -> open(client), "proxy connects to " + target);
        thread.setDaemon(true);
        thread.start();
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void open(Socket client) {
    if (valve.flow() == Flow.RESETTING) {
      Passage.reset(client);
      return;
    }
    Socket server = new Socket();
    try {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      server.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), target), CONNECT_MILLIS);
    } catch (IOException noServer) {
      Passage.reset(client);
      Passage.reset(server);
      return;
    }
    Passage passage = new Passage(client, server, valve, passages::remove);
    passages.add(passage);
    passage.start();
    if (valve.flow() == Flow.RESETTING) {
      passage.reset();
    }
  }
}
