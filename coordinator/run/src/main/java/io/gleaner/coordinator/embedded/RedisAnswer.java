package io.gleaner.coordinator.embedded;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** What whoever listens on a port of this machine says to the greeting of a Redis. */
enum RedisAnswer {
  /** It is up, and the password is right. */
  READY,
  /** It is reading its data. */
  LOADING,
  /** Nobody answers, the password is wrong, or it is no Redis. */
  NONE;

  private static final int TIMEOUT_MS = 2_000;

  /** 127.0.0.1, on which the servers listen also where a machine prefers IPv6. */
  static InetAddress loopback() throws IOException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  }

  /** Asks. Without the ledger's driver, whose start would take longer than the server's. */
  static RedisAnswer of(URI server) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(loopback(), server.getPort()), TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      String greeting = "AUTH " + server.getUserInfo().substring(1) + "\r\nPING\r\n";
      socket.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
      BufferedReader replies =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      if (!Objects.equals(replies.readLine(), "+OK")) {
        return NONE;
      }
      String pong = String.valueOf(replies.readLine());
      return pong.startsWith("-LOADING") ? LOADING : pong.equals("+PONG") ? READY : NONE;
    } catch (IOException e) {
      return NONE;
    }
  }
}
