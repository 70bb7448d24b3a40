package io.gleaner.faults.servers;

import io.gleaner.faults.process.ProcFs;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The installed rabbitmq-server, with its own node name, port mapper and Erlang cookie. */
final class NativeRabbitMq extends NativeProcess {
  private final String program;
  private final String secret;
  private final int distribution = Ports.reserve();
  private final int mapper = Ports.reserve();

  NativeRabbitMq(String program, Path folder, String secret) {
    super(folder);
    this.program = program;
    this.secret = secret;
  }

  @Override
  public void start() {
    try {
      Files.createDirectories(folder);
      Files.writeString(
          folder.resolve("rabbitmq.conf"),
          "listeners.tcp.local = 127.0.0.1:%d\ndefault_user = %s\ndefault_pass = %s\n"
              .formatted(port, Backend.USER, secret));
      Files.writeString(folder.resolve("plugins"), "[].\n");
      Files.deleteIfExists(folder.resolve("pid"));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write RabbitMQ's configuration", e);
    }
    super.start();
  }

  @Override
  List<String> command() {
    return List.of(program);
  }

  @Override
  Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>();
    variables.put("HOME", folder.toString());
    variables.put("ERL_EPMD_PORT", Integer.toString(mapper));
    variables.put("ERL_EPMD_ADDRESS", "127.0.0.1");
    // Otherwise epmd refuses to stop until it has noticed the end of the node.
    variables.put("ERL_EPMD_RELAXED_COMMAND_CHECK", "1");
    variables.put("RABBITMQ_CONF_ENV_FILE", folder.resolve("none").toString());
    variables.put("RABBITMQ_NODENAME", "gleaner-faults-" + port + "@localhost");
    variables.put("RABBITMQ_NODE_PORT", Integer.toString(port));
    variables.put("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1");
    variables.put("RABBITMQ_DIST_PORT", Integer.toString(distribution));
    variables.put(
        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}");
    variables.put("RABBITMQ_CONFIG_FILE", folder.resolve("rabbitmq.conf").toString());
    variables.put("RABBITMQ_ADVANCED_CONFIG_FILE", folder.resolve("none.config").toString());
    variables.put("RABBITMQ_ENABLED_PLUGINS_FILE", folder.resolve("plugins").toString());
    variables.put("RABBITMQ_MNESIA_BASE", folder.resolve("mnesia").toString());
    variables.put("RABBITMQ_LOG_BASE", folder.resolve("log").toString());
    variables.put("RABBITMQ_PID_FILE", folder.resolve("pid").toString());
    return variables;
  }

  /** Changes the password of the user, and closes all connections. */
  void changePassword(String password) {
    control(password + "\n", "change_password", Backend.USER);
    control("", "close_all_connections", "the password has changed");
  }

  /** Runs rabbitmqctl with this standard input, and returns its output. */
  String control(String input, String... arguments) {
    List<String> command = new ArrayList<>(List.of(arguments));
    command.add(0, Path.of(program).resolveSibling("rabbitmqctl").toString());
    Path log = folder.resolve("rabbitmqctl.log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().putAll(variables());
    try {
      Process process = builder.start();
      try (OutputStream in = process.getOutputStream()) {
        in.write(input.getBytes(StandardCharsets.UTF_8));
      }
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalStateException("rabbitmqctl failed: " + Files.readString(log));
      }
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot run rabbitmqctl", e);
    }
  }

  @Override
  boolean answers() {
    return Probe.broker(port);
  }

  @Override
  long serverPid(Process started) {
    // The start script either waits for the Erlang VM or execs it.
    return ProcFs.pids().stream()
        .filter(pid -> ProcFs.parent(pid) == started.pid())
        .filter(pid -> ProcFs.commandLine(pid).stream().anyMatch(w -> w.endsWith("beam.smp")))
        .findFirst()
        .orElse(started.pid());
  }

  @Override
  public String version() {
    // Read the version from the package's folder, because asking the program would start an Erlang
    // VM.
    Path root = Path.of("/usr/lib/rabbitmq/lib");
    try (var folders = Files.newDirectoryStream(root, "rabbitmq_server-*")) {
      for (Path found : folders) {
        return "RabbitMQ " + String.valueOf(found.getFileName()).replace("rabbitmq_server-", "");
      }
    } catch (IOException elsewhere) {
      return "RabbitMQ";
    }
    return "RabbitMQ";
  }

  @Override
  public void close() {
    try {
      super.close();
    } finally {
      endMapper();
    }
  }

  /** Stops the port mapper, which the node has started as a daemon. */
  private void endMapper() {
    ProcessBuilder end = new ProcessBuilder("epmd", "-port", Integer.toString(mapper), "-kill");
    try {
      end.redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .waitFor();
    } catch (IOException e) {
      // If epmd is not on the PATH, it is assumed not to be running.
      return;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
