package io.gleaner.coordinator.embedded;

import io.gleaner.config.StateFolder;
import io.gleaner.failure.GleanerException;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * The configuration of one start of the embedded Redis. The file holds the password, so that no
 * process list shows it.
 */
record RedisConfiguration(int port, String password) {
  /** The configuration file: its path also tells our server's process from any other. */
  static final String FILE = "redis.conf";

  static final String DATA = "redis";

  static final String LOG = "redis.log";

  /** Holds the pid of the running server. */
  static final String PID = "redis.pid";

  /** 192 bits: 32 characters of base64. */
  private static final int PASSWORD_BYTES = 24;

  /** One with a free port and a new password. */
  static RedisConfiguration create() {
    try (ServerSocket socket = new ServerSocket(0, 1, RedisAnswer.loopback())) {
      return new RedisConfiguration(socket.getLocalPort(), newPassword());
    } catch (IOException e) {
      throw GleanerException.unreachable("No free port was found on 127.0.0.1.", e);
    }
  }

  /** Where clients connect, with the password. */
  URI uri() {
    return URI.create("redis://:%s@127.0.0.1:%s".formatted(password, port));
  }

  /** Of letters, digits, '-' and '_': it needs no encoding in a URI or a file. */
  static String newPassword() {
    byte[] random = new byte[PASSWORD_BYTES];
    new SecureRandom().nextBytes(random);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /** Writes the configuration file, readable by its owner alone. */
  void write(StateFolder folder) {
    String text =
        String.join(
            "\n",
            "# Written by Gleaner at every start.",
            "bind 127.0.0.1",
            "protected-mode yes",
            "port " + port,
            "requirepass " + password,
            "daemonize no",
            // Its process must be found by this file's name on the command line.
            "set-proc-title no",
            "dir " + quoted(folder.file(DATA)),
            "logfile " + quoted(folder.file(LOG)),
            // It looks for SIGTERM only so often, and each run waits for its end.
            "hz 100",
            "appendonly yes",
            "appendfsync always",
            "no-appendfsync-on-rewrite no",
            "aof-load-truncated yes",
            "save \"\"",
            "maxmemory 0",
            "maxmemory-policy noeviction");
    folder.write(FILE, text + "\n");
  }

  /** Redis reads \xHH in a quoted word, so that any path can be named. */
  private static String quoted(Path path) {
    StringBuilder quoted = new StringBuilder("\"");
    for (byte b : path.toString().getBytes(StandardCharsets.UTF_8)) {
      boolean plain = b > ' ' && b < 0x7f && b != '"' && b != '\\';
      quoted.append(plain ? String.valueOf((char) b) : "\\x%02x".formatted(b));
    }
    return quoted.append('"').toString();
  }
}
