package io.gleaner.servers;

import com.rabbitmq.client.ConnectionFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.Assumptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node of the machine's own rabbitmq-server: ports, port mapper, cookie and data of its own. */
public final class InstalledRabbit implements RabbitServer {
  /** Debian's wrapper in /usr/sbin changes user and folder; the programs behind it do not. */
  private static final List<Path> PROGRAMS =
      List.of(
          Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server"),
          Path.of("/usr/local/sbin/rabbitmq-server"));

  private static final Logger LOG = LoggerFactory.getLogger(InstalledRabbit.class);

  private final Path program;
  private final Path folder;
  private final int port = Ports.reserve();
  private final int managementPort = Ports.reserve();
  private final int distributionPort = Ports.reserve();
  private final int mapper = Ports.reserve();
  private final String password = Containers.secret();
  private final Process process;

  private InstalledRabbit(Path program, Path folder, Duration consumerTimeout, List<String> plugins)
      throws IOException {
    this.program = program;
    this.folder = folder;
    Files.writeString(
        folder.resolve("rabbitmq.conf"),
        "listeners.tcp.local = 127.0.0.1:%d%ndefault_user = gleaner%ndefault_pass = %s%n"
                .formatted(port, password)
            + (plugins.isEmpty() ? "" : "management.tcp.port = %d%n".formatted(managementPort))
            + RabbitServer.conf(consumerTimeout));
    Files.writeString(folder.resolve("advanced.config"), RabbitServer.advanced());
    Files.writeString(folder.resolve("plugins"), plugins + ".\n");
    ProcessBuilder start =
        new ProcessBuilder(program.toString())
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("console").toFile());
    start.environment().putAll(environment());
    process = start.start();
  }

  /**
   * Skips the test on servers from 3.12 on: they obey the consumer timeout that a queue asks for,
   * and their insides differ. They are among the containers.
   */
  public static void assumeBefore312() {
    Path folder = Path.of("/usr/lib/rabbitmq/lib");
    String old = "rabbitmq_server-3.{8,9,10,11}.*";
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, old)) {
      if (found.iterator().hasNext()) {
        return;
      }
    } catch (NoSuchFileException e) {
      LOG.debug("nothing is installed in {}", folder, e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Assumptions.abort("skipped: no RabbitMQ before 3.12 is installed in " + folder);
  }

  /** Starts one; skips the test where none is installed, and fails it if servers are promised. */
  public static InstalledRabbit start(Duration consumerTimeout) {
    return start(consumerTimeout, List.of());
  }

  /** The same with the management plugin. */
  public static InstalledRabbit startManaged() {
    return start(Duration.ofMinutes(30), List.of("rabbitmq_management"));
  }

  private static InstalledRabbit start(Duration consumerTimeout, List<String> plugins) {
    Path program = PROGRAMS.stream().filter(Files::isExecutable).findFirst().orElse(null);
    if (program == null) {
      Promised.missing("servers", "no rabbitmq-server is installed");
      throw new AssertionError("missing never returns");
    }
    try {
      Path folder = Files.createTempDirectory("rabbitmq-");
      InstalledRabbit server = new InstalledRabbit(program, folder, consumerTimeout, plugins);
      if (server.awaitUp()) {
        return server;
      }
      String said = Files.readString(folder.resolve("console"));
      server.close();
      throw new IllegalStateException("RabbitMQ does not start: " + said);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String uri() {
    return "amqp://gleaner:" + password + "@127.0.0.1:" + port;
  }

  /** Where the management plugin answers. */
  public URI management() {
    return URI.create("http://127.0.0.1:" + managementPort);
  }

  /** Its address for another user. */
  public String uri(String user, String password) {
    return "amqp://" + user + ":" + password + "@127.0.0.1:" + port;
  }

  /**
   * Changes something through the management plugin.
   *
   * @param what behind /api/
   * @param json as the plugin wants it; deletes it if empty
   */
  public void manage(String what, String json) {
    String login = "gleaner:" + password;
    HttpRequest request =
        HttpRequest.newBuilder(management().resolve("/api/" + what))
            .header(
                "Authorization",
                "Basic "
                    + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)))
            .method(json.isEmpty() ? "DELETE" : "PUT", HttpRequest.BodyPublishers.ofString(json))
            .build();
    // It answers some time after the broker does.
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptions()
        .until(() ->
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .build()
                    .send(request, HttpResponse.BodyHandlers.discarding())
                    .statusCode()
                < 300);
  }

  /** Returns the lines that it has logged so far. */
  public List<String> log() throws IOException {
    return Files.readAllLines(
        folder.resolve("log").resolve("gleaner-test-" + port + "@localhost.log"));
  }

  /** Runs rabbitmqctl on it, and returns its output. Fails if that does. */
  public String ctl(String... words) throws IOException {
    ProcessBuilder ctl = new ProcessBuilder(program.resolveSibling("rabbitmqctl").toString());
    ctl.command().addAll(List.of(words));
    ctl.environment().putAll(environment());
    Process run = ctl.redirectErrorStream(true).start();
    String said = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (run.onExit().join().exitValue() != 0) {
      throw new IllegalStateException(ctl.command() + ": " + said);
    }
    return said;
  }

  @Override
  public void close() {
    List<ProcessHandle> all = process.descendants().toList();
    all.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    all.forEach(each -> each.onExit().join());
    process.onExit().join();
    endMapper();
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the server accepts a login before it exits or the time runs out. */
  private boolean awaitUp() {
    try {
      Awaitility.await()
          .atMost(Duration.ofMinutes(3))
          .ignoreExceptions()
          .until(() -> {
            if (process.isAlive()) {
              ConnectionFactory login = new ConnectionFactory();
              login.setUri(uri());
              login.newConnection().close();
            }
            return true;
          });
    } catch (ConditionTimeoutException e) {
      return false;
    }
    return process.isAlive();
  }

  /** The node has started it as a daemon. */
  private void endMapper() {
    ProcessBuilder end = new ProcessBuilder("epmd", "-kill").redirectErrorStream(true);
    end.environment().put("ERL_EPMD_PORT", Integer.toString(mapper));
    try {
      end.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().onExit().join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, String> environment() {
    return Map.ofEntries(
        Map.entry("HOME", folder.toString()),
        Map.entry("ERL_EPMD_PORT", Integer.toString(mapper)),
        Map.entry("ERL_EPMD_ADDRESS", "127.0.0.1"),
        // Otherwise epmd refuses to stop until it has noticed the end of the node.
        Map.entry("ERL_EPMD_RELAXED_COMMAND_CHECK", "1"),
        Map.entry("RABBITMQ_CONF_ENV_FILE", folder.resolve("none").toString()),
        Map.entry("RABBITMQ_NODENAME", "gleaner-test-" + port + "@localhost"),
        Map.entry("RABBITMQ_NODE_PORT", Integer.toString(port)),
        Map.entry("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1"),
        Map.entry("RABBITMQ_DIST_PORT", Integer.toString(distributionPort)),
        Map.entry(
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}"),
        Map.entry("RABBITMQ_CONFIG_FILE", folder.resolve("rabbitmq.conf").toString()),
        Map.entry("RABBITMQ_ADVANCED_CONFIG_FILE", folder.resolve("advanced.config").toString()),
        Map.entry("RABBITMQ_ENABLED_PLUGINS_FILE", folder.resolve("plugins").toString()),
        Map.entry("RABBITMQ_MNESIA_BASE", folder.resolve("mnesia").toString()),
        Map.entry("RABBITMQ_LOG_BASE", folder.resolve("log").toString()),
        Map.entry("RABBITMQ_PID_FILE", folder.resolve("pid").toString()));
  }
}
