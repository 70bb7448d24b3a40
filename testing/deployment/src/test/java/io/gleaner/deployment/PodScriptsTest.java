package io.gleaner.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.config.JobValues;
import io.gleaner.coordinator.cli.GleanerMain;
import io.gleaner.jvm.StandInProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the scripts that start a Job's pods, with a stand-in for gleaner that records its arguments.
 */
@EnabledOnOs(
    value = OS.LINUX,
    disabledReason = "the scripts use GNU date and find, as the image has")
class PodScriptsTest {
  private static final String STAND_IN =
      """
      #!/bin/sh
      if [ "$1" = overlay-plan-night ]; then exec "$JAVA" -XX:TieredStopAtLevel=1 "$MAIN" "$@"; fi
      echo "${GLEANER_COMPOSE_FROM_BROKER_FILE-}" >"$TOP/from-broker-file"
      if [ "$1" = delete ]; then eval echo "\\${$#}" >>"$TOP/deleted"; exit; fi
      if [ "$1" = status ]; then cat "$TOP/status"; exit; fi
      printf '%s\\n' "$@" >"$TOP/arguments"
      if [ "$CODE" = wait ]; then trap 'exit 75' TERM; echo started; while :; do sleep 0.05; done; fi
      exit "$CODE"
      """;
  private static final long FIFTH_OF_JANUARY_2027 = 29_985_240;

  @TempDir private Path top;
  private String startOptions = "";

  @BeforeEach
  void mountTheConfigMap() throws IOException {
    Files.createDirectory(top.resolve("job"));
    Files.createDirectory(top.resolve("results"));
    for (String script : List.of("common", "coordinator", "nightly", "release", "worker")) {
      String name = "gleaner-" + script + ".sh";
      Path source = Kustomize.SOURCES.resolve("components/values").resolve(name);
      value(name, Files.readString(source).replace("/opt/gleaner", top.toString()));
    }
    Files.writeString(top.resolve("version"), "gleaner " + projectVersion() + "\n");
    StandInProgram.makeExecutable(Files.writeString(top.resolve("gleaner"), STAND_IN));
    value("JOB", "j");
    value("PARALLELISM", "2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"coordinator", "nightly", "worker"})
  void anImageOfAnotherReleaseIsRefusedBeforeAnythingChanges(String script) throws Exception {
    Files.writeString(top.resolve("version"), "gleaner 99.0.0\n");
    assertThat(refusal(script)).contains("has gleaner 99.0.0", projectVersion(), "Upgrade");

    Files.delete(top.resolve("version"));
    assertThat(refusal(script)).contains("has an earlier release", "Upgrade");

    assertThat(top.resolve("results")).isEmptyDirectory();
    assertThat(top.resolve("arguments")).doesNotExist();
  }

  @Test
  void optionsAreSplitAsInAShellAndReplaceTheDefaults() throws Exception {
    value("FILL_OPTIONS", "--results r.csv\n--csv=/t.csv --on-end \"echo 'a  b'\" --key '$x' *");

    assertThat(start("coordinator", "3", "", "--results=results.jsonl", "--chunk=32").waitFor())
        .isEqualTo(3);

    assertThat(arguments())
        .containsOnlyOnce("--chunk=32")
        .noneMatch(word -> word.matches("--(results|items)=.*"))
        .containsSequence(
            "--job=j",
            "--follow",
            "--on=kubernetes",
            "--results",
            "r.csv",
            "--csv=/t.csv",
            "--on-end",
            "echo 'a  b'",
            "--key",
            "$x",
            "*");
    assertThat(lines("results/j/.state/exit-code")).containsExactly("3");
  }

  @Test
  void aQueueTakesThePlaceOfTheListAndIsOnTheProducersHostIfTheSecretNamesOne() throws Exception {
    for (String script : List.of("coordinator", "nightly")) {
      Files.deleteIfExists(top.resolve("from-broker"));
      assertThat(sources(script, "--from-queue=q")).containsExactly("--from-queue=q");
      assertThat(lines("from-broker-file")).containsExactly("");

      Files.createFile(top.resolve("from-broker"));
      assertThat(sources(script, "--from-queue q")).containsExactly("--from-queue");
      assertThat(lines("from-broker-file")).containsExactly(top + "/from-broker");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"coordinator", "nightly"})
  void anOverlayWithoutItemsUsesTheListOnTheVolume(String script) throws Exception {
    Path stored = Files.createFile(top.resolve("results/j.items")).toRealPath();
    assertThat(sources(script, "")).containsExactly("--items=" + stored);

    value("ITEMS", "a");
    assertThat(sources(script, "")).containsExactly("--items=" + top + "/job/ITEMS");
  }

  @Test
  void anUnclosedQuoteIsAConfigurationError() throws Exception {
    value("FILL_OPTIONS", "--on-end 'echo");

    Process script = start("coordinator", "0", "");

    assertThat(script.inputReader().lines())
        .anyMatch(line -> line.contains("FILL_OPTIONS is not a list of options"));
    assertThat(script.waitFor()).isEqualTo(2);
    assertThat(top.resolve("arguments")).doesNotExist();
  }

  @Test
  void aSignalReachesGleanerAndNoEarlierExitCodeStays() throws Exception {
    assertThat(start("coordinator", "0", "").waitFor()).isZero();
    Process script = start("coordinator", "wait", "");
    assertThat(script.inputReader().readLine()).isEqualTo("started");
    assertThat(top.resolve("results/j/.state/exit-code")).doesNotExist();

    script.toHandle().destroy();

    assertThat(script.waitFor()).isEqualTo(75);
  }

  @Test
  void onlyCompleteNightsBeforeTheLastThreeAreDeletedAndEachOnce() throws Exception {
    String log = "results/j/20270105-0200/j-20270105-0200.messages.jsonl";
    List<String> codes = List.of("0", "3", "0", "75", "0", "0", "0");
    for (int day = 0; day < codes.size(); day++) {
      String name = "j-nightly-" + (FIFTH_OF_JANUARY_2027 + day * 24L * 60);
      assertThat(start("nightly", codes.get(day), name).waitFor()).hasToString(codes.get(day));
      if (day == 0) {
        Files.writeString(top.resolve(log), "a message");
      }
    }

    assertThat(lines("deleted")).containsExactly("j-20270105-0200", "j-20270107-0200");
    assertThat(lines("results/j/.state/latest")).containsExactly("20270111-0200");
    assertThat(top.resolve(log)).hasContent("a message");
  }

  @Test
  void aNightWithMessagesThatHaveNotRunIsContinuedByTheNext() throws Exception {
    value("FILL_OPTIONS", "--from-queue q");
    String status = "{\n  \"total\" : 5,\n  \"running\" : 0,\n  \"waiting\" : %s,\n}\n";
    assertThat(start("nightly", "75", "j-nightly-" + FIFTH_OF_JANUARY_2027).waitFor())
        .isEqualTo(75);
    Files.writeString(top.resolve("results/j/20270105-0200/log"), "{\"event\":\"message-log\",");

    Files.writeString(top.resolve("status"), status.formatted(5));
    assertThat(start("nightly", "3", "by-hand").waitFor()).isEqualTo(3);
    assertThat(lines("arguments")).contains("--job=j-20270105-0200", "--update", "--new-command");
    assertThat(lines("results/j/.state/latest")).containsExactly("20270105-0200");

    Files.writeString(top.resolve("status"), status.formatted(0));
    assertThat(start("nightly", "0", "by-hand").waitFor()).isZero();
    assertThat(lines("arguments")).contains("--job=j-manual-1a2b3c4d").doesNotContain("--update");
  }

  @Test
  void aNightThatIsStartedByHandIsNamedAfterItsUid() throws Exception {
    value("COMMAND", "sh " + top + "/job/work {} >{output}");
    value("work", "");

    assertThat(start("nightly", "0", "j-nightly-again").waitFor()).isZero();

    assertThat(lines("arguments"))
        .contains("--job=j-manual-1a2b3c4d", "--parallelism=2")
        .endsWith("--send=" + top + "/job/work", "--", "sh " + top + "/job/work {} >{output}");
  }

  @Test
  void nightlyWorkersGetOnlyTheFilesThatTheirCommandLeadsTo() throws Exception {
    value("COMMAND", "sh %s/job/main.sh {}".formatted(top));
    value("FILL_OPTIONS", "--csv %s/job/lib.csv".formatted(top));
    value("WORKER_OPTIONS", "--pod-template=%s/job/pod.yaml".formatted(top));
    for (String file : List.of("lister.sh", ".env", "ITEMS", "lib.csv", "pod.yaml")) {
      value(file, "");
    }
    value("main.sh", "python -m lib");
    value("lib.py", "open('.env')");

    assertThat(start("nightly", "0", "by-hand").waitFor()).isZero();

    assertThat(lines("arguments"))
        .filteredOn(word -> word.startsWith("--send="))
        .map(word -> word.substring(word.lastIndexOf('/') + 1))
        .containsExactlyInAnyOrder("main.sh", "lib.py", ".env");
  }

  @Test
  void theOptionsOfOneStartAreAddedUnlessTheOverlayHasThem() throws Exception {
    value("FILL_OPTIONS", "--update");
    startOptions = "--update --new-command";

    for (String script : List.of("coordinator", "nightly")) {
      assertThat(start(script, "0", "by-hand").waitFor()).isZero();
      assertThat(arguments()).containsOnlyOnce("--update", "--new-command");
    }
  }

  @Test
  void refreshedNightsContinueOneJob() throws Exception {
    value("FILL_OPTIONS", "--refresh");

    assertThat(start("nightly", "0", "j-nightly-" + FIFTH_OF_JANUARY_2027).waitFor()).isZero();

    assertThat(lines("arguments")).contains("--job=j");
    assertThat(lines("results/j/.state/exit-code")).containsExactly("0");
  }

  @Test
  void aRefreshAmongThePodsArgumentsAlsoContinuesOneJob() throws Exception {
    assertThat(start("nightly", "0", "by-hand", "--refresh").waitFor()).isZero();

    assertThat(lines("arguments")).contains("--job=j", "--refresh");
  }

  @Test
  void aChangeIsAcceptedForOneNightOnly() throws Exception {
    value("FILL_OPTIONS", "--refresh --new-command --max-attempts 2");
    List<Boolean> passedOn = new ArrayList<>();

    for (String code : List.of("75", "3", "2", "0")) {
      assertThat(start("nightly", code, "by-hand").waitFor()).hasToString(code);
      assertThat(lines("arguments")).containsSubsequence("--refresh", "--max-attempts", "2");
      passedOn.add(lines("arguments").contains("--new-command"));
    }
    value("FILL_OPTIONS", "--refresh --redo-all");
    assertThat(start("nightly", "0", "by-hand").waitFor()).isZero();

    assertThat(passedOn).containsExactly(true, true, false, false);
    assertThat(lines("arguments")).contains("--redo-all");
  }

  @Test
  void aJobThatWasNightlyNoLongerPointsToANight() throws Exception {
    assertThat(start("nightly", "0", "by-hand").waitFor()).isZero();

    assertThat(start("coordinator", "0", "").waitFor()).isZero();

    assertThat(top.resolve("results/j/.state/latest")).doesNotExist();
  }

  /** Returns what a script prints before it exits with code 2. */
  private String refusal(String script) throws Exception {
    Process process = start(script, "0", "by-hand");
    String printed = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(printed).isEqualTo(2);
    return printed;
  }

  @Test
  void composeHasItsOwnCopyOfTheCheckForAnotherRelease() {
    assertThat(Path.of("../../compose/gleaner-release.sh"))
        .hasSameBinaryContentAs(
            Path.of("../../k8s-manifests/components/values/gleaner-release.sh"));
  }

  /** Returns the version that packaging/images/assemble writes into the images. */
  private static String projectVersion() throws IOException {
    return Files.readString(Path.of("../../pom.xml")).split("</?version>", 3)[1];
  }

  /** Returns the options that tell Gleaner where its items come from. */
  private List<String> sources(String script, String fillOptions) throws Exception {
    value("FILL_OPTIONS", fillOptions);
    assertThat(start(script, "0", "by-hand").waitFor()).isZero();
    return arguments().stream().filter(word -> word.matches("--(from-|items).*")).toList();
  }

  /** Returns the arguments with which Gleaner goes on, once it has added the defaults. */
  private List<String> arguments() throws IOException {
    List<String> given = lines("arguments");
    return given.get(0).equals("fill")
        ? new JobValues(Map.of("GLEANER_START_OPTIONS", startOptions))
            .fillArguments(given.subList(1, given.size()))
        : given;
  }

  private void value(String name, String text) throws IOException {
    Files.writeString(top.resolve("job").resolve(name), text);
  }

  private List<String> lines(String file) throws IOException {
    return Files.readAllLines(top.resolve(file));
  }

  private Process start(String script, String code, String kubernetesJob, String... defaults)
      throws IOException {
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", top + "/job/gleaner-" + script + ".sh"));
    command.addAll(List.of(defaults));
    ProcessBuilder builder = new ProcessBuilder(command).directory(top.resolve("results").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH",
                top + ":" + System.getenv("PATH"),
                "TOP",
                top.toString(),
                "GLEANER_BROKER_FILE",
                top + "/broker",
                "GLEANER_START_OPTIONS",
                startOptions,
                "CODE",
                code,
                "KUBERNETES_JOB",
                kubernetesJob,
                "KUBERNETES_JOB_UID",
                "1a2b3c4d-0000"));
    builder.environment().put("JAVA", System.getProperty("java.home") + "/bin/java");
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    builder.environment().put("MAIN", GleanerMain.class.getName());
    return builder.redirectErrorStream(true).start();
  }
}
