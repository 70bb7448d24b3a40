package io.gleaner.faults.compose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gleaner.faults.servers.Ports;
import io.gleaner.ledger.redis.InstalledRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives the same command and options to {@code gleaner run}, to compose and to an overlay, and
 * compares the results. It needs no containers: the program runs here, with what compose renders
 * for its services, or from the scripts of the pods.
 */
@Tag("compose")
class SameValuesE2E {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String PROGRAM =
      Path.of(System.getProperty("gleaner.program", "gleaner")).toAbsolutePath().toString();
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String RESULTS = "--results results.jsonl ";

  @TempDir private Path top;
  private final InstalledRedis redis = InstalledRedis.start();
  private final Map<Process, Path> logs = new HashMap<>();

  static Stream<ValuePair> pairs() {
    return Stream.of(
            ValuePair.alike(),
            ValuePair.different(),
            ValuePair.generated(Long.getLong("gleaner.seed", 1), 5))
        .flatMap(List::stream);
  }

  @AfterEach
  void stopProcesses() {
    logs.keySet().forEach(Process::destroyForcibly);
    redis.close();
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void theValuesMeanTheSameEverywhere(ValuePair pair) throws Exception {
    String list = Files.writeString(top.resolve("list"), pair.list()).toString();
    String fillOptions = pair.fillOptions().replace("$LIST", list);

    String expected = underRun(pair, fillOptions, list);

    assertThat(expected).isNotBlank();
    assertThat(underCompose(pair, fillOptions, list))
        .as("under compose")
        .isEqualTo(pair.underCompose().orElse(expected));
    assertThat(inOverlay(pair, fillOptions))
        .as("in an overlay")
        .isEqualTo(pair.inOverlay().orElse(expected));
    assertThat(List.of(pair.underCompose(), pair.inOverlay()))
        .noneMatch(difference -> difference.filter(expected::equals).isPresent());
  }

  private String underRun(ValuePair pair, String fillOptions, String list) throws Exception {
    Path folder = project("run");
    String line =
        "exec \"$0\" run --job run -p 1 %s %s %s %s -- \"$1\""
            .formatted(
                fillOptions.contains(list) ? "" : "-a \"$2\"",
                RESULTS,
                fillOptions,
                pair.workerOptions());
    await(start(folder, Map.of(), List.of("sh", "-c", line, PROGRAM, pair.command(), list)));
    return results(folder);
  }

  private String underCompose(ValuePair pair, String fillOptions, String list) throws Exception {
    Path folder = project("compose");
    Map<String, String> values =
        Map.of(
            "JOB",
            "compose",
            "ITEMS",
            list,
            "COMMAND",
            pair.command(),
            "FILL_OPTIONS",
            RESULTS + fillOptions,
            "WORKER_OPTIONS",
            pair.workerOptions(),
            "PAGE_PORT",
            String.valueOf(Ports.reserve()));
    List<String> render =
        List.of("docker", "compose", "-f", ROOT + "/compose.yaml", "config", "--format", "json");
    JsonNode services = JSON.readTree(await(start(folder, values, render))).path("services");

    Process worker = startService(folder, services.path("worker"), PROGRAM, "worker");
    String said = await(startService(folder, services.path("coordinator"), PROGRAM));
    await(worker);
    assertNoticeOfBatches(pair, said);
    return results(folder);
  }

  private Process startService(Path folder, JsonNode service, String... program)
      throws IOException {
    List<String> command = new ArrayList<>(List.of(program));
    for (JsonNode word : service.path("command")) {
      command.add(word.asText().replace("$$", "$").replace("0.0.0.0:", "127.0.0.1:"));
    }
    Map<String, String> env = new HashMap<>();
    service.path("environment").properties().stream()
        .filter(variable -> !variable.getKey().endsWith("_FILE"))
        .forEach(it -> env.put(it.getKey(), it.getValue().asText().replace("$$", "$")));
    return start(folder, env, command);
  }

  private String inOverlay(ValuePair pair, String fillOptions) throws Exception {
    Path image = Files.createDirectory(top.resolve("image"));
    Files.writeString(
        image.resolve("version"), await(start(top, Map.of(), List.of(PROGRAM, "--version"))));
    Files.writeString(image.resolve("worker-in-any-image"), "exec \"$PROGRAM\" worker \"$@\"");
    Path values = Files.createDirectory(top.resolve("job"));
    for (String script : List.of("common", "coordinator", "release", "worker")) {
      String name = "gleaner-" + script + ".sh";
      Files.writeString(
          values.resolve(name),
          Files.readString(ROOT.resolve("k8s-manifests/components/values").resolve(name))
              .replace("/opt/gleaner", image.toString())
              .replace(" gleaner \"$@\"", " \"$PROGRAM\" \"$@\"")
              .replace(" --on=kubernetes", ""));
    }
    Files.writeString(values.resolve("JOB"), "overlay");
    Files.writeString(values.resolve("ITEMS"), pair.list());
    Files.writeString(values.resolve("COMMAND"), pair.command());
    Files.writeString(values.resolve("FILL_OPTIONS"), fillOptions);
    Files.writeString(values.resolve("WORKER_OPTIONS"), pair.workerOptions());
    Path volume = Files.createDirectory(top.resolve("volume"));
    Map<String, String> env = Map.of("PROGRAM", PROGRAM);

    Process worker = start(project("overlay"), env, List.of("sh", values + "/gleaner-worker.sh"));
    String said =
        await(
            start(
                volume,
                env,
                List.of("sh", values + "/gleaner-coordinator.sh", "--results=results.jsonl")));
    await(worker);
    assertNoticeOfBatches(pair, said);
    return results(volume.resolve("overlay"));
  }

  private static void assertNoticeOfBatches(ValuePair pair, String said) {
    assertThat(said.contains("add --columns to WORKER_OPTIONS"))
        .as(said)
        .isEqualTo(pair.inOverlay().isPresent());
  }

  private Path project(String name) throws IOException {
    Path folder = Files.createDirectory(top.resolve(name));
    Files.writeString(folder.resolve("a.txt"), "tea\tfor  two\n");
    Files.writeString(folder.resolve("b c.txt"), "sweet tea\ttests\n");
    return folder;
  }

  /** Returns the items' outputs in their order, and then the files that they have made. */
  private static String results(Path folder) throws IOException {
    Map<Long, String> outputs = new TreeMap<>();
    for (String line : Files.readAllLines(folder.resolve("results.jsonl"))) {
      JsonNode result = JSON.readTree(line);
      outputs.put(result.path("index").asLong(), result.path("output").asText());
    }
    StringBuilder all = new StringBuilder(String.join("", outputs.values()));
    if (Files.exists(folder.resolve("out"))) {
      try (Stream<Path> files = Files.walk(folder.resolve("out"))) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          all.append(folder.relativize(file)).append(": ").append(Files.readString(file));
        }
      }
    }
    return all.toString();
  }

  private Process start(Path folder, Map<String, String> variables, List<String> command)
      throws IOException {
    Path log = Files.createTempFile(top, "output", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(log.toFile())
            .redirectErrorStream(true);
    Map<String, String> env = builder.environment();
    env.keySet().removeIf(name -> name.startsWith("GLEANER_"));
    env.putAll(variables);
    env.put("GLEANER_BROKER", redis.uri().toString());
    env.put("GLEANER_LEDGER", redis.uri().toString());
    env.put("XDG_STATE_HOME", top.resolve("state").toString());
    env.put("WORD", "expanded");
    Process process = builder.start();
    logs.put(process, log);
    return process;
  }

  /** Returns what a process has printed, once it has succeeded. */
  private String await(Process process) throws Exception {
    boolean ended = process.waitFor(90, TimeUnit.SECONDS);
    String printed = Files.readString(Objects.requireNonNull(logs.get(process)));
    assertThat(ended && process.exitValue() == 0).as(printed).isTrue();
    return printed;
  }
}
