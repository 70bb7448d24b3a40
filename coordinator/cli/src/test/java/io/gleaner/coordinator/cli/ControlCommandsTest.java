package io.gleaner.coordinator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.MemoryStore;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply.Leading;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands over what was applied, on a store in memory. */
class ControlCommandsTest {
  private static final String PI =
      """
      apiVersion: batch/v1
      kind: Job
      metadata: {name: pi}
      spec:
        template:
          spec:
            restartPolicy: Never
            containers: [{name: pi, image: perl, command: [perl]}]
      """;
  private static final String HELLO =
      """
      apiVersion: batch/v1
      kind: CronJob
      metadata: {name: hello}
      spec:
        schedule: "* * * * *"
        jobTemplate:
          spec:
            template:
              spec:
                restartPolicy: Never
                containers: [{name: hello, image: busybox, command: [date]}]
      """;

  @TempDir Path home;
  private final MemoryStore store = new MemoryStore();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @Test
  void apply_says_created_then_unchanged_then_configured() {
    assertThat(run(PI, "apply", "-f", "-")).isZero();
    assertThat(run(PI, "apply", "-f", "-")).isZero();
    assertThat(run(PI.replace("spec:\n  t", "spec:\n  parallelism: 2\n  t"), "apply", "-f", "-"))
        .isZero();
    assertThat(text(out))
        .isEqualTo("job.batch/pi created\njob.batch/pi unchanged\njob.batch/pi configured\n");
    assertThat(object(Kind.JOB, "pi").generation()).isEqualTo(2);
  }

  @Test
  void what_a_command_has_set_stays_when_the_file_does_not_say_it() {
    run(PI, "apply", "-f", "-");
    assertThat(run("", "scale", "job/pi", "--parallelism", "3")).isZero();
    assertThat(run("", "suspend", "job", "pi")).isZero();
    out.reset();
    run(PI, "apply", "-f", "-");
    assertThat(text(out)).isEqualTo("job.batch/pi unchanged\n");
    assertThat(object(Kind.JOB, "pi").manifest().toString())
        .contains("\"parallelism\":3")
        .contains("\"completions\":1")
        .contains("\"suspend\":true");
    run("", "resume", "job/pi");
    assertThat(object(Kind.JOB, "pi").manifest().toString()).contains("\"suspend\":false");
  }

  @ParameterizedTest
  @CsvSource({
    "suspend job/pi,Complete,suspend",
    "resume job/pi,Failed,resume",
    "scale job/pi --parallelism 3,Complete,scale"
  })
  void a_job_that_has_ended_is_not_changed(String line, String end, String verb) {
    run(PI, "apply", "-f", "-");
    out.reset();
    String status = "{\"conditions\":[{\"type\":\"%s\",\"status\":\"True\"}]}".formatted(end);
    StoredObject ended =
        store.replace(object(Kind.JOB, "pi").withStatus(Json.of(status))).orElseThrow();
    assertThat(run("", line.split(" ", -1))).isEqualTo(1);
    assertThat(text(out)).isEmpty();
    assertThat(text(err))
        .contains("job.batch/pi has ended (%s): there is nothing to %s.".formatted(end, verb));
    assertThat(object(Kind.JOB, "pi")).isEqualTo(ended);
  }

  @Test
  void create_makes_up_names_and_refuses_one_that_is_taken() {
    String unnamed = PI.replace("{name: pi}", "{generateName: pi-}");
    assertThat(run(unnamed, "create", "-f", "-", "-o", "name")).isZero();
    assertThat(text(out)).matches("job.batch/pi-[a-z0-9]{5}\n");

    assertThat(run(PI, "create", "-f", "-")).isZero();
    assertThat(run(PI, "create", "-f", "-")).isEqualTo(1);
    assertThat(text(err)).contains("\"pi\" already exists");
  }

  @Test
  void a_client_dry_run_does_not_look_at_stored_objects() {
    run(PI, "apply", "-f", "-");
    out.reset();

    assertThat(run(PI, "apply", "-f", "-", "--dry-run=client")).isZero();
    assertThat(run(PI, "apply", "-f", "-", "--dry-run=server")).isZero();
    assertThat(text(out))
        .isEqualTo("job.batch/pi created (dry run)\njob.batch/pi unchanged (dry run)\n");
  }

  @Test
  void a_secret_shows_its_values_only_when_they_are_asked_for() {
    String secret =
        "{apiVersion: v1, kind: Secret, metadata: {name: s}, stringData: {word: made-up}}";
    assertThat(run(secret, "apply", "-f", "-")).isZero();
    assertThat(run("", "get", "secrets")).isZero();
    assertThat(run("", "describe", "secret/s")).isZero();
    assertThat(run(secret.replace("made-up", "987654"), "apply", "-f", "-")).isEqualTo(2);
    assertThat(text(out) + text(err))
        .contains("7 bytes")
        .doesNotContain("made-up", "bWFkZS11cA", "987654");

    out.reset();
    assertThat(run("", "get", "secret/s", "-o", "jsonpath={.data.word}")).isZero();
    assertThat(text(out)).isEqualTo("bWFkZS11cA==");
  }

  @Test
  void a_selector_limits_get_and_delete() {
    run(
        PI + "---\n" + PI.replace("{name: pi}", "{name: e, labels: {app: math}}"),
        "apply",
        "-f",
        "-");
    out.reset();

    assertThat(
            run(
                "",
                "get",
                "jobs",
                "-l",
                "app in (math,art)",
                "-o",
                "jsonpath={.items[*].metadata.name}"))
        .isZero();
    assertThat(text(out)).isEqualTo("e");
    assertThat(run("", "delete", "jobs", "-l", "app=math")).isZero();
    assertThat(object(Kind.JOB, "e").deletion()).isNotNull();
    assertThat(object(Kind.JOB, "pi").deletion()).isNull();
  }

  @Test
  void get_lists_the_objects_of_a_file() {
    run(PI + "---\n" + HELLO, "apply", "-f", "-");
    out.reset();

    assertThat(run(HELLO, "get", "-f", "-", "-o", "name")).isZero();
    assertThat(text(out)).isEqualTo("cronjob.batch/hello\n");
  }

  @Test
  void a_config_map_is_made_from_literals_and_an_env_file_saved_on_windows() {
    String file = "\ufeffA=1=2\r\n# comment\r\n\r\nB=\r\n";
    assertThat(run(file, "create", "cm", "c", "--from-env-file=-", "--from-literal=C=x")).isZero();
    assertThat(object(Kind.CONFIG_MAP, "c").manifest().get("data"))
        .isEqualTo(Json.of("{\"A\": \"1=2\", \"B\": \"\", \"C\": \"x\"}"));
  }

  @Test
  void a_secret_is_updated_by_applying_the_output_of_a_dry_run() {
    assertThat(run("old", "create", "secret", "generic", "s", "--from-file=k=-")).isZero();
    out.reset();
    run("new", "create", "secret", "generic", "s", "--from-file=k=-", "--dry-run=client", "-oyaml");

    assertThat(run(text(out), "apply", "-f", "-")).isZero();
    assertThat(object(Kind.SECRET, "s").manifest().at("/data/k").asText()).isEqualTo("bmV3");
  }

  @Test
  void missing_objects_can_be_ignored() {
    assertThat(run("", "delete", "job", "x", "--ignore-not-found")).isZero();
    assertThat(run("", "get", "job", "x", "--ignore-not-found=true")).isZero();
    assertThat(text(out) + text(err)).isEmpty();
  }

  @Test
  @Timeout(60)
  void waiting_for_a_failed_job_to_complete_ends_at_once() {
    run(PI, "apply", "-f", "-");
    String failed =
        "{\"conditions\":[{\"type\":\"Failed\",\"status\":\"True\",\"reason\":\"DeadlineExceeded\"}]}";
    store.replace(object(Kind.JOB, "pi").withStatus(Json.of(failed)));

    assertThat(run("", "wait", "job/pi", "--for=condition=complete", "--timeout", "1h"))
        .isEqualTo(1);
    assertThat(text(err)).contains("job.batch/pi has failed", "DeadlineExceeded");
  }

  @Test
  void waiting_continues_while_a_retry_is_pending() {
    String retried = PI.replace("{name: pi}", "{name: pi, annotations: {gleaner.io/retry: r1}}");
    run(retried, "apply", "-f", "-");
    String failed = "{\"conditions\":[{\"type\":\"Failed\",\"status\":\"True\"}]}";
    store.replace(object(Kind.JOB, "pi").withStatus(Json.of(failed)));

    assertThat(run("", "wait", "job/pi", "--for=condition=complete", "--timeout=10ms"))
        .isEqualTo(1);
    assertThat(text(err)).contains("timed out").doesNotContain("has failed");
  }

  @Test
  void a_dry_run_keeps_nothing() {
    assertThat(run(PI, "apply", "-f", "-", "--dry-run")).isZero();
    assertThat(text(out)).isEqualTo("job.batch/pi created (dry run)\n");
    assertThat(store.list(Kind.JOB)).isEmpty();
  }

  @Test
  void an_immutable_field_is_refused_and_nothing_of_the_file_is_applied() {
    run(PI, "apply", "-f", "-");
    String changed = HELLO + "---\n" + PI.replace("[perl]", "[python]");
    assertThat(run(changed, "apply", "-f", "-")).isEqualTo(1);
    assertThat(text(err))
        .startsWith("gleaner: Job.batch \"pi\" is invalid: spec.template: Invalid value: ")
        .contains("field is immutable");
    assertThat(store.list(Kind.CRON_JOB)).isEmpty();
  }

  @Test
  void one_bad_document_of_two_and_nothing_is_applied() {
    assertThat(run(PI + "---\n" + HELLO.replace("schedule", "shedule"), "apply", "-f", "-"))
        .isEqualTo(2);
    assertThat(text(err))
        .contains("nothing was done")
        .contains(
            "standard input:14:3: spec.shedule: there is no such field. Did you mean schedule");
    assertThat(store.list(Kind.JOB)).isEmpty();
  }

  @Test
  void get_shows_tables_names_and_objects() {
    run(PI + "---\n" + HELLO, "apply", "-f", "-");
    out.reset();
    assertThat(run("", "get", "jobs,cronjobs", "-o", "name")).isZero();
    assertThat(text(out)).isEqualTo("job.batch/pi\ncronjob.batch/hello\n");
    out.reset();
    assertThat(run("", "get", "cj")).isZero();
    assertThat(text(out)).startsWith("NAME    SCHEDULE    TIMEZONE   SUSPEND   ACTIVE");
    out.reset();
    assertThat(run("", "get", "job/pi", "-o", "yaml")).isZero();
    assertThat(text(out)).startsWith("apiVersion: batch/v1\nkind: Job\n");
    assertThat(run("", "get", "workers")).isZero();
    assertThat(text(err)).contains("No resources found");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '^',
      value = {
        "get job x|1|Error from server (NotFound): jobs.batch \"x\" not found",
        "describe cronjob/x|1|cronjobs.batch \"x\" not found",
        "get|2|Give a TYPE",
        "get frogs|2|There is no type 'frogs'",
        "get jobs -o xml|2|'xml' is not wide, json, yaml, name or jsonpath",
        "suspend job|2|Which job?",
        "scale job/pi --parallelism -1|2|must not be negative",
        "scale j|2|Give --parallelism, --rate or both",
        "scale j --rate 0/s|2|To lift the limit, write none",
        "scale job/pi --rate 5/s|2|--rate needs the name of one Job",
        "delete job/x|1|not found",
        "delete job/x --cascade=all|2|expected one of [BACKGROUND, FOREGROUND, ORPHAN] (case-insensitive) but was 'all'",
        "wait job/pi|2|Say what to wait for",
        "wait job/x --for=condition=complete|1|not found",
        "create job a --from=job/b|2|only from a cronjob",
        "apply|2|Give -f FILE",
        "run --memory 1Gi -- true|2|add --on kubernetes",
        "run --csv - --colsep \" -- true|2|must be one character",
        "apply -f no/such/file|2|There is no file no/such/file.",
        "logs cronjob/hello|1|not found"
      })
  void what_cannot_be_done_is_told(String line, int code, String sentence) {
    assertThat(run("", line.split(" ", -1))).isEqualTo(code);
    assertThat(text(err)).contains(sentence).doesNotContain("\tat ");
  }

  @Test
  void delete_asks_for_the_deletion_with_its_policy() {
    run(PI, "apply", "-f", "-");
    out.reset();
    assertThat(run(PI, "delete", "-f", "-", "--cascade=orphan")).isZero();
    assertThat(text(out)).isEqualTo("job.batch \"pi\" deleted\n");
    Deletion deletion = object(Kind.JOB, "pi").deletion();
    assertThat(deletion).isNotNull();
    assertThat(deletion.policy()).isEqualTo(Deletion.Policy.ORPHAN);
  }

  @Test
  void one_word_after_delete_and_wait_is_still_the_job_of_a_run() {
    assertThat(run("", "delete", "job")).isEqualTo(2);
    assertThat(text(err)).contains("Job job is not known on this machine");
  }

  @Test
  void a_job_is_created_from_a_cron_job_and_belongs_to_it() {
    run(HELLO, "apply", "-f", "-");
    assertThat(run("", "create", "job", "now", "--from=cronjob/hello")).isZero();
    StoredObject job = object(Kind.JOB, "now");
    assertThat(job.belongsTo(object(Kind.CRON_JOB, "hello"))).isTrue();
    assertThat(job.manifest().toString())
        .contains("\"cronjob.kubernetes.io/instantiate\":\"manual\"");
    out.reset();
    assertThat(run("", "tree", "cronjob/hello")).isZero();
    assertThat(text(out)).contains("CronJob/hello").contains("└─Job/now");
  }

  @Test
  void wait_returns_when_the_condition_is_there_and_gives_up_in_time() {
    run(PI, "apply", "-f", "-");
    out.reset();
    assertThat(run("", "wait", "job/pi", "--for=condition=complete", "--timeout", "10ms"))
        .isEqualTo(1);
    assertThat(text(err)).contains("timed out waiting for the condition on jobs/pi");
    store.replace(
        object(Kind.JOB, "pi")
            .withStatus(Json.of("{\"conditions\":[{\"type\":\"Complete\",\"status\":\"True\"}]}")));
    assertThat(run("", "wait", "job/pi", "--for=condition=Complete")).isZero();
    assertThat(text(out)).isEqualTo("job.batch/pi condition met\n");
  }

  @Test
  void logs_shows_a_jobs_workers_and_the_lines_of_an_item() throws IOException {
    run(PI, "apply", "-f", "-");
    out.reset();
    Path log =
        Files.writeString(home.resolve("log"), "3.14\n[item 7 \"a\"] seven\n[item 70 \"b\"] no\n");
    Leading lead = (Leading) store.lead("test", Duration.ofMinutes(1));
    store.put(
        lead.token(),
        new WorkerRecord(
            "pi-aaaaa",
            "u",
            object(Kind.JOB, "pi").asOwner(),
            0,
            CompletionSlot.ANY,
            Instant.EPOCH,
            null,
            "here",
            log.toString(),
            WorkerRecord.PodPhase.SUCCEEDED,
            0,
            null,
            null,
            null));
    assertThat(run("", "logs", "-f", "job/pi")).isZero();
    assertThat(text(out)).isEqualTo(Files.readString(log));
    out.reset();
    assertThat(run("", "logs", "-l", "job-name=pi", "--tail=1")).isZero();
    assertThat(text(out)).isEqualTo("[item 70 \"b\"] no\n");
    out.reset();
    assertThat(run("", "logs", "pi-aaaaa", "--item", "7")).isZero();
    assertThat(text(out)).isEqualTo("[item 7 \"a\"] seven\n");
  }

  @Test
  @Timeout(60)
  void logs_does_not_wait_for_workers_of_a_job_that_has_ended_without_any() {
    run(PI, "apply", "-f", "-");
    store.replace(
        object(Kind.JOB, "pi").withStatus(Json.of("{\"conditions\":[{\"type\":\"Failed\"}]}")));
    assertThat(run("", "logs", "-f", "job/pi")).isZero();
  }

  @ParameterizedTest
  @CsvSource({"Input/output error,1", "Broken pipe,0"})
  void output_that_is_lost_is_an_error_unless_its_reader_has_left(String reason, int code) {
    OutputStream failing =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException(reason);
          }
        };
    assertThat(run(failing, "", "get", "jobs", "-o", "yaml")).isEqualTo(code);
  }

  private StoredObject object(Kind kind, String name) {
    return store.get(new ObjectKey(kind, name)).orElseThrow();
  }

  private int run(String input, String... args) {
    return run(out, input, args);
  }

  private int run(OutputStream to, String input, String... args) {
    CliContext context =
        new CliContext(
            Map.of("XDG_STATE_HOME", home.toString(), "HOME", home.toString()),
            new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
            to,
            new PrintStream(err, true, StandardCharsets.UTF_8),
            new ControlPlane(store, store, () -> {}),
            new AtomicReference<>());
    return GleanerMain.run(args, context);
  }

  private static String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }
}
