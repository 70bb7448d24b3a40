package io.gleaner.servers;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.testcontainers.containers.Container;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.builder.ImageFromDockerfile;

/** A Redis, or what speaks its language, in a container, which goes with {@link #close}. */
public final class RedisContainer implements AutoCloseable {
  private static final int PORT = 6379;

  private final String password = Containers.secret();
  private final GenericContainer<?> container;

  /** What runs. */
  public enum Image {
    /** Redis 8, as its makers pack it. */
    REDIS_8,
    /** Debian's Valkey 8. */
    VALKEY_8,
    /** Valkey 9, which only Debian's unstable distribution has. */
    VALKEY_9;

    private GenericContainer<?> container() {
      return switch (this) {
        case REDIS_8 -> new GenericContainer<>("redis:8");
        case VALKEY_8 -> new GenericContainer<>(valkey("8", "trixie"));
        case VALKEY_9 -> new GenericContainer<>(valkey("9", "sid"));
      };
    }

    /** Made once; the engine keeps it. */
    private static ImageFromDockerfile valkey(String version, String distribution) {
      String sources = "deb http://deb.debian.org/debian " + distribution + " main";
      return new ImageFromDockerfile("gleaner-test-valkey:" + version, false)
          .withDockerfileFromBuilder(file ->
              file.from("debian:trixie-slim")
                  .run(
                      "echo '"
                          + sources
                          + "' >/etc/apt/sources.list.d/valkey.list"
                          + " && apt-get -q -o Acquire::Check-Valid-Until=false update"
                          + " && apt-get -q -y --no-install-recommends install valkey-server"
                          + " && ln -s valkey-cli /usr/bin/redis-cli"
                          + " && ln -s valkey-server /usr/bin/redis-server"
                          + " && rm -rf /var/lib/apt/lists/*")
                  .build());
    }
  }

  private RedisContainer(Image image) {
    container =
        image
            .container()
            .withExposedPorts(PORT)
            .withEnv("REDISCLI_AUTH", password)
            .withCommand(
                "redis-server",
                "--protected-mode",
                "no",
                "--requirepass",
                password,
                "--appendonly",
                "yes",
                "--appendfsync",
                "always",
                "--save",
                "");
  }

  /** Starts a Redis 8. */
  public static RedisContainer start() {
    return start(Image.REDIS_8);
  }

  /** Starts one. */
  public static RedisContainer start(Image image) {
    Containers.required();
    RedisContainer server = new RedisContainer(image);
    server.container.start();
    return server;
  }

  /** Where it is, with its password. */
  public URI uri() {
    return URI.create(
        "redis://:" + password + "@" + container.getHost() + ":" + container.getMappedPort(PORT));
  }

  /** Where it is, for another user. */
  public URI uri(String user, String password) {
    return URI.create(
        "redis://"
            + user
            + ":"
            + password
            + "@"
            + container.getHost()
            + ":"
            + container.getMappedPort(PORT));
  }

  /** Runs redis-cli inside; fails if the server does not answer OK. */
  public void cli(String... words) {
    List<String> command = new ArrayList<>(List.of("redis-cli", "--no-auth-warning"));
    command.addAll(List.of(words));
    try {
      Container.ExecResult result = container.execInContainer(command.toArray(String[]::new));
      if (!result.getStdout().strip().equals("OK")) {
        throw new IllegalStateException(command + ": " + result.getStdout() + result.getStderr());
      }
    } catch (IOException e) {
      throw new IllegalStateException(String.join(" ", command), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    container.stop();
  }
}
