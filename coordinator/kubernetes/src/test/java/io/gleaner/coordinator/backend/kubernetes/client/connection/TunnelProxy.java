package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** A proxy that speaks HTTP CONNECT and SOCKS 5, and leads every tunnel to one local port. */
final class TunnelProxy implements AutoCloseable {
  private static final int SOCKS_VERSION = 5;
  private static final int SOCKS_HOST_NAME = 3;

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  TunnelProxy(int targetPort) throws IOException {
    threads.execute(() -> acceptAll(targetPort));
  }

  String address() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Returns the header of each CONNECT request, and {@code SOCKS HOST:PORT} for the others. */
  List<String> requests() {
    return List.copyOf(requests);
  }

  private void acceptAll(int targetPort) {
    try {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        PushbackInputStream in = new PushbackInputStream(client.getInputStream());
        int first = in.read();
        in.unread(first);
        DataInputStream data = new DataInputStream(in);
        if (first == SOCKS_VERSION) {
          acceptSocks(data, client.getOutputStream());
        } else {
          acceptConnect(data, client.getOutputStream());
        }
        Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort);
        sockets.add(target);
        threads.execute(() -> copy(client, target));
        threads.execute(() -> copy(target, client));
      }
    } catch (IOException ignored) {
      // The proxy was closed.
    }
  }

  private void acceptConnect(DataInputStream in, OutputStream out) throws IOException {
    StringBuilder header = new StringBuilder();
    while (header.indexOf("\r\n\r\n") < 0) {
      header.append((char) in.readUnsignedByte());
    }
    requests.add(header.toString());
    out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(ISO_8859_1));
  }

  private void acceptSocks(DataInputStream in, OutputStream out) throws IOException {
    in.skipNBytes(1);
    in.skipNBytes(in.readUnsignedByte());
    out.write(new byte[] {SOCKS_VERSION, 0});
    in.skipNBytes(3);
    String host =
        in.readUnsignedByte() == SOCKS_HOST_NAME
            ? new String(in.readNBytes(in.readUnsignedByte()), ISO_8859_1)
            : InetAddress.getByAddress(in.readNBytes(4)).getHostAddress();
    requests.add("SOCKS " + host + ":" + in.readUnsignedShort());
    out.write(new byte[] {SOCKS_VERSION, 0, 0, 1, 0, 0, 0, 0, 0, 0});
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException ignored) {
      // One side has closed; closing the other passes that on.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.shutdown();
  }
}
