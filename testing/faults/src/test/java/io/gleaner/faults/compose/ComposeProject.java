package io.gleaner.faults.compose;

import io.gleaner.faults.servers.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Runs the repository's compose files under a unique project name, with free ports and a test's own
 * items and command. Closing it removes its containers, volumes and network.
 */
final class ComposeProject implements AutoCloseable {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Duration PATIENCE = Duration.ofMinutes(6);

  private final String name = "gleaner-e2e-" + UUID.randomUUID().toString().substring(0, 8);
  private final Path folder;
  private final List<String> files = new ArrayList<>();
  private final Map<String, String> env = new HashMap<>();

  /**
   * Describes the project without starting it.
   *
   * @param folder the folder for the items and a generated overlay
   * @param tag the tag of the images
   * @param overlays the names of files in the folder compose to apply on top of compose.yaml
   */
  ComposeProject(Path folder, String tag, String... overlays) {
    this.folder = folder;
    files.add(ROOT.resolve("compose/compose.yaml").toString());
    for (String overlay : overlays) {
      files.add(ROOT.resolve("compose").resolve(overlay).toString());
    }
    env.putAll(
        Map.of(
            "GLEANER_COORDINATOR_IMAGE",
            "gleaner-coordinator:" + tag,
            "GLEANER_WORKER_IMAGE",
            "gleaner-worker:" + tag,
            "FOLDER",
            folder.toString(),
            "ITEMS",
            "items",
            "PAGE_PORT",
            String.valueOf(Ports.reserve())));
    for (String port :
        List.of("RABBITMQ_PORT", "RABBITMQ_TLS_PORT", "MANAGEMENT_PORT", "REDIS_PORT")) {
      env.put(port, "0");
    }
  }

  /** Writes the items, and sets the command through the sample's variable instead of an overlay. */
  ComposeProject prepareSample(int items, String command) throws IOException {
    env.put("COMMAND", command);
    return prepare(items);
  }

  /** Writes the items, and an overlay that runs this shell script with each item as $1. */
  ComposeProject prepare(int items, String fillOptions, String script) throws IOException {
    return prepare(items, fillOptions, "--, sh, -c, '%s', sh, '{}'", script);
  }

  /** Writes the items, and an overlay that runs this shell script as a stream handler. */
  ComposeProject prepareStream(int items, String script) throws IOException {
    return prepare(items, "", "--handler, stream, --, sh, -c, '%s'", script);
  }

  private ComposeProject prepare(int items, String fillOptions, String handler, String script)
      throws IOException {
    Path overlay = folder.resolve("overlay.yaml");
    Files.writeString(
        overlay,
        """
        services:
          coordinator:
            command: [fill, --job, e2e, --items, items, --follow, --await-servers, 2m%s]
          worker:
            command: [--job, e2e, --await-servers, 2m, %s]
        """
            .formatted(
                fillOptions, handler.formatted(script.replace("$", "$$").replace("'", "''"))));
    files.add(overlay.toString());
    return prepare(items);
  }

  private ComposeProject prepare(int items) throws IOException {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < items; i++) {
      lines.append("item-").append(i).append('\n');
    }
    Files.writeString(folder.resolve("items"), lines);
    // The containers run as a different user.
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    return this;
  }

  /** Sets one of the compose file's variables for the following commands. */
  ComposeProject set(String variable, String value) {
    env.put(variable, value);
    return this;
  }

  /** Runs the Job as the guide does, and returns the output with a last line "exit CODE". */
  String runJob() {
    return paste("docker compose run --rm coordinator; echo exit $?").strip();
  }

  /** Runs a line in a shell in which {@code docker compose} means this project. */
  String paste(String line) {
    Map<String, String> all = new HashMap<>(env);
    all.put("COMPOSE_PROJECT_NAME", name);
    all.put("COMPOSE_FILE", String.join(":", files));
    return output(List.of("sh", "-c", "exec </dev/null; " + line), all, folder);
  }

  void up() {
    compose("up", "--detach", "--quiet-pull");
  }

  /** Waits for the coordinator to exit, and returns its exit code. */
  int outcome() {
    return Integer.parseInt(docker("wait", container("coordinator", 1)).strip());
  }

  /** Returns the outputs of finished items that the coordinator has printed. */
  List<String> results() {
    return docker("logs", container("coordinator", 1))
        .lines()
        .filter(line -> line.startsWith("item-"))
        .toList();
  }

  /** Waits until a container has exited and is not being restarted, and returns its exit code. */
  int exitCode(String container) {
    String format = "{{.State.Status}} {{.State.ExitCode}}";
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> docker("inspect", "--format", format, container).startsWith("exited "));
    String state = docker("inspect", "--format", format, container).strip();
    return Integer.parseInt(state.substring("exited ".length()));
  }

  /** Builds both images from a distribution. */
  static void buildImages(Path distribution, String tag, Path scratch) {
    output(
        List.of(
            ROOT.resolve("packaging/images/build").toString(),
            "--distribution",
            distribution.toString(),
            "--tag",
            tag),
        Map.of(),
        scratch);
  }

  String container(String service, int number) {
    return name + "-" + service + "-" + number;
  }

  String volume(String volume) {
    return name + "_" + volume;
  }

  String network() {
    return name + "_default";
  }

  String logs(String service) {
    return compose("logs", "--no-color", service);
  }

  String compose(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker", "compose", "-p", name));
    files.forEach(file -> command.addAll(List.of("-f", file)));
    command.addAll(List.of(arguments));
    return output(command, env, folder);
  }

  String docker(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker"));
    command.addAll(List.of(arguments));
    return output(command, env, folder);
  }

  @Override
  public void close() {
    compose("--profile", "monitor", "down", "--volumes", "--remove-orphans", "--timeout", "5");
  }

  private static String output(List<String> command, Map<String, String> env, Path scratch) {
    try {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().putAll(env);
      Path said = Files.createTempFile(scratch, "said", ".txt");
      Process process = builder.redirectOutput(said.toFile()).start();
      if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(String.join(" ", command) + " does not end");
      }
      String text = Files.readString(said, StandardCharsets.UTF_8);
      if (process.exitValue() != 0) {
        throw new AssertionError(String.join(" ", command) + " failed: " + text);
      }
      return text;
    } catch (IOException e) {
      throw new AssertionError("cannot run " + command.get(0), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }
}
