package io.gleaner.coordinator.embedded;

import io.gleaner.failure.GleanerException;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * The configuration for one start of the embedded Redis. The password is passed in a file, so that
 * it does not appear in the process list.
 */
record RedisConfiguration(int port, String password) {
  /**
   * The name of the configuration file. Its path on a command line also identifies the Job's server
   * process.
   */
  static final String FILE = StateEntry.REDIS_CONFIGURATION.fileName();

  static final String LOG = StateEntry.REDIS_LOG.fileName();

  /** The name of the file that holds the pid of the running server. */
  static final String PID = StateEntry.REDIS_PID.fileName();

  /** A password has 192 random bits, which make 32 characters of base64. */
  private static final int PASSWORD_BYTES = 24;

  /** Returns a configuration with a free port and a new password. */
  static RedisConfiguration create() {
    try (ServerSocket socket = new ServerSocket(0, 1, RedisAnswer.loopback())) {
      return new RedisConfiguration(socket.getLocalPort(), newPassword());
    } catch (IOException e) {
      throw GleanerException.unreachable("No free port was found on 127.0.0.1.", e);
    }
  }

  /** Returns the URI that clients connect to, including the password. */
  URI uri() {
    return URI.create("redis://:%s@127.0.0.1:%s".formatted(password, port));
  }

  /**
   * Returns a random password of letters, digits, '-' and '_', which needs no escaping in a URI or
   * a file.
   */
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
            // Keep the original command line, because the process is recognized by this file's path
            // in it.
            "set-proc-title no",
            // The data is in the working folder, which only the owner of the state folder can
            // enter.
            "dir ./",
            "logfile " + quoted(folder.file(LOG)),
            // Redis checks for SIGTERM only this many times a second, and every run waits for it to
            // exit.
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

  /** Quotes a path for redis.conf. Redis decodes \xHH inside quotes, so any path can be written. */
  private static String quoted(Path path) {
    StringBuilder quoted = new StringBuilder("\"");
    for (byte b : path.toString().getBytes(StandardCharsets.UTF_8)) {
      boolean plain = b > ' ' && b < 0x7f && b != '"' && b != '\\';
      quoted.append(plain ? String.valueOf((char) b) : "\\x%02x".formatted(b));
    }
    return quoted.append('"').toString();
  }
}
