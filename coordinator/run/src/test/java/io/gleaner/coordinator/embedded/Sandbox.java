package io.gleaner.coordinator.embedded;

import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** A home folder of its own for a test's Jobs, and clients of the servers that it starts. */
record Sandbox(Path home) {
  /** The environment of a coordinator in this sandbox. */
  Map<String, String> env() {
    return Map.of("PATH", System.getenv("PATH"), "XDG_STATE_HOME", home.toString());
  }

  StateFolder folder(String job) {
    return StateFolder.of(new JobName(job), env());
  }

  EmbeddedServers start(String job) {
    return EmbeddedServers.start(folder(job), env());
  }

  /** Runs one command of plain words on a Redis, with the password of its URI. */
  static String redis(URI ledger, String... command) throws IOException {
    return lastReply(ledger.getPort(), "AUTH " + password(ledger), String.join(" ", command));
  }

  /** The first line of the answer to the last of some commands, or to one that was refused. */
  static String lastReply(int port, String... commands) throws IOException {
    try (Socket redis = new Socket(RedisAnswer.loopback(), port)) {
      BufferedReader replies =
          new BufferedReader(
              new InputStreamReader(redis.getInputStream(), StandardCharsets.US_ASCII));
      String reply = "";
      for (String command : commands) {
        redis.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.US_ASCII));
        reply = replies.readLine();
        if (reply == null) {
          throw new EOFException();
        }
        if (reply.startsWith("-")) {
          return reply;
        }
      }
      return reply;
    }
  }

  static String password(URI uri) {
    return uri.getUserInfo().substring(uri.getUserInfo().indexOf(':') + 1);
  }
}
