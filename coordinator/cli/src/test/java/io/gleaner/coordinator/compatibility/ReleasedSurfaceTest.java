package io.gleaner.coordinator.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gleaner.api.Gleaner;
import io.gleaner.api.GleanerClient;
import io.gleaner.api.Job;
import io.gleaner.api.Result;
import io.gleaner.api.RunningWorker;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.InstalledRedis;
import io.gleaner.worker.cli.WorkerMain;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import picocli.CommandLine;

/**
 * Fails when something that the manual of 0.8.0 documents disappears. Bring the lists up to date at
 * each release. Remove an entry only together with an upgrade step in the changelog.
 */
@Timeout(120)
class ReleasedSurfaceTest {
  private static final JsonMapper JSON = new JsonMapper();

  @Test
  void everyCommandKeepsItsOptions() throws IOException {
    CommandLine root = GleanerMain.commandLine(CliContext.ofProcess(), "");
    Map<String, CommandLine> commands = new HashMap<>(root.getSubcommands());
    commands.put("worker", WorkerMain.commandLine(Map.of(), new PrintWriter(new StringWriter())));

    assertThat(root.getCommandSpec().optionsMap()).containsKeys("-h", "--help", "--version");
    for (String line : Files.readAllLines(Path.of("src/test/resources/released-commands.txt"))) {
      if (!line.startsWith("#")) {
        List<String> words = words(line);
        assertThat(commands)
            .hasEntrySatisfying(
                words.get(0),
                command ->
                    assertThat(command.getCommandSpec().optionsMap().keySet())
                        .as(words.get(0))
                        .containsAll(words.subList(1, words.size())));
      }
    }
  }

  @Test
  void exitCodesKeepTheirMeanings() {
    assertThat(Stream.of(ExitCode.values()).map(code -> code.name() + "=" + code.code()))
        .containsAll(
            words(
                "COMPLETE=0 ERROR=1 USAGE=2 JOB_FAILED=3 STOPPED=75 INTERRUPTED=130 TERMINATED=143"));
  }

  @Test
  void compiledHandlersStillLink() throws NoSuchMethodException {
    assertThat(signatures(WorkHandler.class))
        .contains("Bytes handle(WorkContext,Bytes)", "String name()");
    assertThat(WorkHandler.class.getMethods())
        .filteredOn(method -> Modifier.isAbstract(method.getModifiers()))
        .as("a new abstract method would break every handler")
        .hasSize(1);
    assertThat(signatures(WorkContext.class))
        .contains(
            "String job()",
            "long index()",
            "int attempt()",
            "long fencingToken()",
            "String worker()",
            "void more(Bytes)",
            "Object parameters(Class)",
            "Path checkpoint()",
            "boolean warned()",
            "boolean cancelled()");
    assertThat(signatures(Bytes.class))
        .contains(
            "Bytes wrap(byte[])",
            "Bytes utf8(String)",
            "Bytes latin1(String)",
            "String latin1()",
            "byte[] array()",
            "int size()",
            "String text()",
            "boolean isUtf8()",
            "String textOrLatin1()");
    assertThat(Bytes.EMPTY.size()).isZero();
    assertThat(PermanentFailure.class.getConstructor(String.class)).isNotNull();
    assertThat(PermanentFailure.class.getConstructor(String.class, Throwable.class)).isNotNull();
  }

  @Test
  void compiledCallersOfTheJavaApiStillLink() throws IOException, ClassNotFoundException {
    for (String line : Files.readAllLines(Path.of("src/test/resources/released-api.txt"))) {
      if (!line.startsWith("#")) {
        String[] parts = line.split(": ", 2);
        Class<?> type = Class.forName("io.gleaner.api." + parts[0]);
        List<String> members = new ArrayList<>(signatures(type));
        Stream.of(type.getFields()).forEach(field -> members.add(field.getName()));
        assertThat(members).as(parts[0]).contains(parts[1].split("; ", -1));
      }
    }
  }

  @Test
  void theObjectsOfTheJavaApiKeepTheirJsonFields() throws InterruptedException {
    WorkHandler failing =
        (context, item) -> {
          throw new PermanentFailure("cannot do " + item.text());
        };
    try (InstalledRedis redis = InstalledRedis.start();
        GleanerClient client = Gleaner.connect(redis.uri(), redis.uri());
        RunningWorker worker = client.worker("new").handler(failing).start();
        Job job = client.job("new").items(List.of("a")).submit()) {
      assertFields(
          JSON.valueToTree(job.await()),
          "name state reason total succeeded failed running createdAt endedAt endHandled");
      try (Stream<Result> failures = job.failures()) {
        assertFields(
            JSON.valueToTree(failures.findFirst().orElseThrow()),
            "index item succeeded output error errorOutput exitCode attempt host durationMillis");
      }
      assertFields(JSON.valueToTree(client.checkServers().get(0)), "role address problem");
      assertFields(JSON.valueToTree(worker.state()), "phase problem jobs standstills");
    }
  }

  @Test
  void aRunKeepsItsJsonFieldsAndTheVariablesOfItsCommands() throws IOException {
    try (Fixture folder = new Fixture("0.1.0-2026-12-27", "embedded")) {
      Files.writeString(folder.file("fail"), "env; exit 1\n");
      Path end = folder.file("end.json");
      // The words of a line are separated by spaces, so the shell gets a tab.
      folder.gleaner(
          3,
          "run --job %new -p 1 -a ./good.txt --max-attempts 2 --retry-delay 1ms --results ./new.jsonl --on-end cat\t>"
              + end
              + " -- sh ./fail");

      JsonNode result = JSON.readTree(folder.file("new.jsonl").toFile());
      assertFields(
          result,
          "index status uid number job item attempt worker exitCode startedAtMillis durationMillis output error earlier");
      assertFields(
          result.at("/earlier/0"), "attempt worker exitCode endedAtMillis durationMillis error");
      assertThat(result.path("output").asText().lines().map(line -> line.replaceFirst("=.*", "")))
          .containsAll(
              words(
                  "GLEANER_JOB GLEANER_WORKER GLEANER_ITEM_INDEX GLEANER_ATTEMPT GLEANER_FENCING_TOKEN GLEANER_MORE GLEANER_SLOT"));

      assertFields(
          JSON.readTree(folder.gleaner(0, "status %new -o json").out()),
          "job uid phase reason total filled done failed running waiting retries waitingResults waitingResultBytes quiescent suspended leader queue workers standstill");

      JsonNode letter = JSON.readTree(folder.gleaner(0, "dead-letters %new -o json").out());
      assertFields(
          letter, "index number item itemBase64 attempts exitCode error errorTail failures");
      assertFields(
          letter.at("/failures/0"), "attempt worker exitCode endedAt durationMillis error");

      JsonNode notice = JSON.readTree(end.toFile());
      assertFields(
          notice, "job uid generation phase reason openedAt total done failed retries failures");
      assertFields(notice.at("/failures/0"), "number item attempts exitCode error errorTail");
    }
  }

  /** The tests of each feature check what these names do; this one checks that none is renamed. */
  @Test
  void theProgramStillHasItsVariablesRoutesAndMetrics() throws IOException {
    assertStringsIn(
        "common worker coordinator",
        "GLEANER_BROKER GLEANER_LEDGER GLEANER_BROKER_FILE GLEANER_LEDGER_FILE GLEANER_CLUSTER_BROKER GLEANER_CLUSTER_LEDGER GLEANER_TERMINATION_LOG GLEANER_JAVA_OPTS GLEANER_OUTPUT GLEANER_CHECKPOINT XDG_STATE_HOME /metrics /api/look /api/act gleaner_job_items gleaner_job_items_open gleaner_job_oldest_item_age_seconds gleaner_job_items_running gleaner_worker_items_running gleaner_job_items_done_total gleaner_worker_items_done_total gleaner_job_items_failed gleaner_worker_items_failed_total gleaner_job_attempts_failed_total gleaner_job_workers gleaner_job_suspended gleaner_job_results_waiting_bytes gleaner_worker_slots /api/log gleaner_job_standstill gleaner_job_phase gleaner_job_cancelled gleaner_job_end_timestamp_seconds gleaner_monitor_server_up");
  }

  @Test
  void theProgramStillHasItsFieldsForMessagesAndItsKeysInTheMdc() throws IOException {
    assertStringsIn("coordinator/cli", "round taken givenUp");
    assertStringsIn("worker", "gleaner.job gleaner.index gleaner.attempt");
  }

  @Test
  void theSpringStarterStillHasItsPropertiesAndMeters() throws IOException {
    assertStringsIn(
        "coordinator/spring",
        "gleaner.broker gleaner.ledger gleaner.workers.enabled gleaner.service. items.done items.failed attempts.failed attempts.duration jobs.complete jobs.failed standstills disconnected pattern");
  }

  /**
   * Checks that each of the names is a string literal in the Java sources below one of these
   * folders.
   */
  private static void assertStringsIn(String modules, String names) throws IOException {
    StringBuilder sources = new StringBuilder();
    for (String module : words(modules)) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module))) {
        for (Path file : files.filter(ReleasedSurfaceTest::isMainSource).toList()) {
          sources.append(Files.readString(file));
        }
      }
    }

    assertThat(words(names))
        .allMatch(name -> sources.indexOf('"' + name + '"') >= 0, "is a string in the program");
  }

  private static boolean isMainSource(Path file) {
    return file.toString().contains("/src/main/java/") && Files.isRegularFile(file);
  }

  private static void assertFields(JsonNode json, String released) {
    List<String> fields = new ArrayList<>();
    json.fieldNames().forEachRemaining(fields::add);
    assertThat(fields).containsAll(words(released));
  }

  private static List<String> signatures(Class<?> type) {
    return Stream.of(type.getMethods()).map(ReleasedSurfaceTest::signature).toList();
  }

  private static String signature(Method method) {
    return Stream.of(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(
            Collectors.joining(
                ",", method.getReturnType().getSimpleName() + " " + method.getName() + "(", ")"));
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }
}
