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

/** The result of probing a local port with the Redis commands AUTH and PING. */
public enum RedisAnswer {
  /** The server is ready and accepts the password. */
  READY,
  /** The server is still loading its data. */
  LOADING,
  /** Nothing answers, the password is wrong, or the program on the port is not Redis. */
  NONE;

  private static final int TIMEOUT_MS = 2_000;

  /** Returns 127.0.0.1, on which the embedded server listens even if the machine prefers IPv6. */
  public static InetAddress loopback() throws IOException {
    return InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
  }

  /** Probes a server. */
  public static RedisAnswer of(URI server) {
    String pong = reply(server, "PING");
    return pong.startsWith("-LOADING") ? LOADING : pong.equals("+PONG") ? READY : NONE;
  }

  /**
   * Sends a command, and returns the first line of the reply, or an empty string if there is none.
   * It uses a plain socket, because the ledger's Redis client takes longer to start than the server
   * does.
   */
  static String reply(URI server, String command) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(loopback(), server.getPort()), TIMEOUT_MS);
      socket.setSoTimeout(TIMEOUT_MS);
      String greeting = "AUTH " + server.getUserInfo().substring(1) + "\r\n" + command + "\r\n";
      socket.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
      BufferedReader replies =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
      if (!Objects.equals(replies.readLine(), "+OK")) {
        return "";
      }
      return Objects.requireNonNullElse(replies.readLine(), "");
    } catch (IOException e) {
      return "";
    }
  }
}
