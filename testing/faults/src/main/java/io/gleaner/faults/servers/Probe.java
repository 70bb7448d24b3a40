package io.gleaner.faults.servers;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * Tests whether a server answers in its own protocol. An open port alone does not mean that it is
 * ready.
 */
final class Probe {
  private static final byte[] AMQP = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
  private static final int MILLIS = 1_000;

  private Probe() {}

  /** Returns true if a broker begins the AMQP handshake. */
  static boolean broker(int port) {
    // Connection.start is a method frame, which begins with 1.
    return answer(port, AMQP, 1).startsWith("\1");
  }

  /**
   * Returns true if a Redis accepts the password and answers PING, which it does not while loading
   * its data.
   */
  static boolean ledger(int port, String secret) {
    byte[] request = ("AUTH " + secret + "\r\nPING\r\n").getBytes(StandardCharsets.US_ASCII);
    return answer(port, request, "+OK\r\n+PONG\r\n".length()).equals("+OK\r\n+PONG\r\n");
  }

  private static String answer(int port, byte[] request, int length) {
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(MILLIS);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), MILLIS);
      socket.getOutputStream().write(request);
      InputStream in = socket.getInputStream();
      return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
    } catch (IOException notYet) {
      return "";
    }
  }
}
