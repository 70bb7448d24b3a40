package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gleaner.failure.GleanerException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Lets the JDK's HTTP client, which supports only HTTP proxies, use a SOCKS proxy. The bridge is an
 * HTTP proxy on the loopback interface that forwards every request to one fixed API server. TLS
 * passes through it unchanged, so it sees no credentials and adds none.
 */
final class SocksBridge implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int MAX_HEADER_BYTES = 64 * 1024;

  private final ServerSocket listener;
  private final Proxy proxy;
  private final InetSocketAddress server;

  private SocksBridge(ServerSocket listener, Proxy proxy, InetSocketAddress server) {
    this.listener = listener;
    this.proxy = proxy;
    this.server = server;
  }

  /** Starts listening. An unresolved server address is resolved by the proxy. */
  static SocksBridge start(InetSocketAddress proxy, InetSocketAddress server) {
    try {
      ServerSocket listener =
          new ServerSocket(0, 0, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
      SocksBridge bridge = new SocksBridge(listener, new Proxy(Proxy.Type.SOCKS, proxy), server);
      inBackground(bridge::acceptAll);
      return bridge;
    } catch (IOException e) {
      throw GleanerException.permanent(
          "No local port can be opened for the SOCKS proxy: " + e.getMessage(), e);
    }
  }

  int port() {
    return listener.getLocalPort();
  }

  private void acceptAll() {
    try {
      while (true) {
        Socket client = listener.accept();
        inBackground(() -> serve(client));
      }
    } catch (IOException ignored) {
      // The bridge was closed.
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket upstream = new Socket(proxy)) {
      client.setSoTimeout(TIMEOUT_MILLIS);
      String header = readHeader(client.getInputStream());
      client.setSoTimeout(0);
      upstream.connect(server, TIMEOUT_MILLIS);
      if (header.startsWith("CONNECT ")) {
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
      } else {
        upstream.getOutputStream().write(header.getBytes(ISO_8859_1));
      }
      inBackground(() -> copy(upstream, client));
      copy(client, upstream);
    } catch (IOException ignored) {
      // The client sees the connection close, and reports the cluster as unreachable.
    }
  }

  private static String readHeader(InputStream in) throws IOException {
    StringBuilder header = new StringBuilder();
    while (header.indexOf("\r\n\r\n", header.length() - 4) < 0) {
      int next = in.read();
      if (next < 0 || header.length() > MAX_HEADER_BYTES) {
        throw new EOFException();
      }
      header.append((char) next);
    }
    return header.toString();
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ignored) {
      // One side has closed; closing the other passes that on.
    }
  }

  private static void inBackground(Runnable work) {
    Thread thread = new Thread(work, "socks-bridge");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException ignored) {
      // Nothing is left to release.
    }
  }
}
