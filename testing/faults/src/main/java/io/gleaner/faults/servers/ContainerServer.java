package io.gleaner.faults.servers;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.process.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * A server in its own container, published on a loopback port. Its data lasts as long as the
 * container.
 */
final class ContainerServer implements Server {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final String name;
  private final List<String> create;
  private final List<String> askVersion;
  private final IntPredicate answers;
  private final int port;
  private boolean created;

  /**
   * Describes a container, which is created at the first start.
   *
   * @param options options for {@code docker create}
   * @param arguments the arguments for the image
   * @param askVersion a command that prints the server's version inside the container
   * @param answers tests whether the server answers at a port
   */
  ContainerServer(
      String image,
      int innerPort,
      List<String> options,
      List<String> arguments,
      List<String> askVersion,
      IntPredicate answers) {
    this.name = "gleaner-faults-" + Secret.random();
    this.port = Ports.reserve();
    this.askVersion = askVersion;
    this.answers = answers;
    this.create = new ArrayList<>(List.of("docker", "create", "--name", name));
    create.addAll(List.of("--hostname", "gleaner-faults", "--pull", "never"));
    create.addAll(List.of("--publish", "127.0.0.1:" + port + ":" + innerPort));
    create.addAll(options);
    create.add(image);
    create.addAll(arguments);
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void start() {
    if (!created) {
      created = true;
      Command.output(create);
    }
    docker("start", name);
    Polling.require(PATIENCE, name + " answers", () -> answers.test(port));
  }

  @Override
  public void stop() {
    docker("stop", "--time", "30", name);
  }

  @Override
  public void kill() {
    docker("kill", "--signal", "KILL", name);
    Polling.require(
        PATIENCE,
        name + " has ended",
        () ->
            Command.output(List.of("docker", "inspect", "--format", "{{.State.Running}}", name))
                .strip()
                .equals("false"));
  }

  @Override
  public void pause() {
    docker("pause", name);
  }

  @Override
  public void resume() {
    docker("unpause", name);
  }

  @Override
  public String version() {
    List<String> command = new ArrayList<>(List.of("docker", "exec", name));
    command.addAll(askVersion);
    return Command.output(command).strip();
  }

  @Override
  public void close() {
    if (created) {
      Command.quietly(List.of("docker", "rm", "--force", "--volumes", name));
    }
  }

  private static void docker(String... words) {
    List<String> command = new ArrayList<>(List.of("docker"));
    command.addAll(List.of(words));
    Command.output(command);
  }
}
